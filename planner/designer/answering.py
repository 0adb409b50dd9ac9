"""Reads the wizard's answers from any plan, and writes them to it as an ordinary edit."""

from collections.abc import Collection
from dataclasses import replace
from functools import lru_cache
from typing import Any

from planner.core.assumptions import confirm, follow_assumed, is_assumed
from planner.core.caching import once_per_plan
from planner.core.grouping import by_key
from planner.core.paths import path, pattern_of
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.core.structure import UNSET
from planner.core.value_changes import changes
from planner.designer.assumptions import assume, assume_changes, assume_fields, with_current_reasons
from planner.designer.design import design_edit
from planner.designer.edit import Edit
from planner.designer.node_copies import has_usual_count
from planner.designer.questions.answers import EMPTY, QUESTIONS, Answers, default_answers
from planner.designer.questions.identity import with_renamed_nodes
from planner.designer.questions.question import AnswersError, Question, Turn
from planner.designer.stages.addresses import lan_of, with_lan
from planner.designer.stages.servers import CORES, MEMORY
from planner.rules.team_policy import TeamPolicy
from planner.schema import Storage
from planner.schema.fields import normalize_line
from planner.sizing.node_count import max_cluster_nodes

KEPT = 16  # The wizard needs the default plan again whenever a first answer changes.


@once_per_plan
def answers_of(plan: Plan) -> Answers:
    """Return the answers that describe a plan.

    Where the plan lacks a value, or only assumes it, the answer counts as a default.
    """
    values, defaults = {}, {"nodes"} if has_usual_count(plan) else set()
    for name, question in QUESTIONS.items():
        value = question.read_from(plan)
        if question.usual and (value in UNSET or question.is_assumed(plan)):
            defaults.add(name)
            value = question.usual(plan) if value in UNSET else value
        if value is not None:
            values[name] = value
    return Answers(**values, defaults=frozenset(defaults))


def change_answers(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with changed answers and what follows from them, or raise ``AnswersError``.

    ``answers`` starts from ``answers_of(plan)``.
    """
    before = answers_of(plan)
    changed = answers.changed_from(before)
    entered_names = (
        name for name in changed & before.defaults if getattr(answers, name) not in (None, "")
    )
    answers = replace(answers, defaults=answers.defaults.difference(entered_names))
    repeated = (
        name
        for name, question in QUESTIONS.items()
        if changed & set(question.repeats_after.split())
    )
    return _answered(
        plan, answers, changed.union(name for name in repeated if _is_given(answers, name))
    )


@lru_cache(maxsize=KEPT)
def derive(answers: Answers) -> Plan:
    """Design a new plan for the answers, or raise ``AnswersError``."""
    empty = Plan(
        title="",
        environment=answers.environment,
        windows_server=answers.windows_server,
        storage=Storage(type=answers.storage),
    )
    empty = assume_fields(empty, "capacity/growth_percent")
    missing = (name for name in default_answers().defaults if getattr(answers, name) is None)
    return _answered(empty, answers.handed_back(*missing), QUESTIONS, is_first=True)


def default_plan(policy: TeamPolicy) -> Plan:
    """Return the default plan, with the team's capacity requirements wherever they are stricter."""
    plan = derive(default_answers())
    usual = answers_of(plan)
    strict = answers_of(replace(plan, capacity=policy.tighten(plan.capacity)))
    strict = replace(strict, failures=min(strict.failures, max_cluster_nodes(plan) - 1))
    stricter = {
        name: getattr(strict, name)
        for name in QUESTIONS
        if getattr(strict, name) != getattr(usual, name)
    }
    return derive(default_answers(**stricter))


def is_bare(plan: Plan) -> bool:
    """Return whether the plan has no nodes, networks or storage yet, so all can be designed."""
    parts = (plan.nodes, plan.networks, plan.switches, plan.virtual_switches, plan.teams)
    return not any((*parts, plan.storage.volumes, plan.storage.arrays))


def first_design(plan: Plan, answers: Answers) -> Plan:
    """Design a bare plan around the values that it has. ``answers`` starts from its own."""
    names = {*answers.changed_from(answers_of(plan)), *answers.defaults, "storage", "switches"}
    return _answered(plan, answers, names - ({"vms"} if plan.vms else set()), is_first=True)


def with_design(plan: Plan, others: tuple[Plan, ...] = ()) -> Plan:
    """Return the plan with the default design, if it has none yet and its values allow one."""
    if not is_bare(plan):
        return plan
    try:
        return first_design(plan, replace(answers_of(plan), others=others))
    except AnswersError:  # The wizard then shows the plan as it is, with its findings.
        return plan


def replaces_entered_values(before: Plan, after: Plan) -> bool:
    """Return whether a change overwrites or removes anything that a user entered."""
    old_answers, now = answers_of(before), answers_of(after)
    if any(
        getattr(old_answers, name) != getattr(now, name)
        for name in {"nodes", "nics"} - old_answers.defaults
    ):
        return True  # Even adding some replaces the number that was entered.
    if now.node_names and not old_answers.node_names and old_answers.nodes == now.nodes:
        before = with_renamed_nodes(before, [node.name for node in after.nodes])
    replaced = (change for change in changes(before, after) if change.old is not None)
    # The names of the example VMs, their disks and their NICs are not recorded as assumed.
    replaced_paths = (
        change.names
        for change in replaced
        if (change.names[0], change.names[-1]) != ("vms", "name")
    )
    return not all(is_assumed(before, *names) for names in replaced_paths)


def _answered(
    plan: Plan, answers: Answers, names: Collection[str], *, is_first: bool = False
) -> Plan:
    """Write the answers with these names, and design what follows from them."""
    for turn in Turn:
        due = [name for name in names if QUESTIONS[name].turn is turn]
        if is_first and turn is not Turn.FIRST:
            due = [name for name in due if _is_given(answers, name)]
        if due:
            plan = _designed(plan, answers, due, is_first=is_first and turn is Turn.FIRST)
    if answers.teaming and "teaming" not in names and QUESTIONS["teaming"].is_assumed(plan):
        plan = _designed(plan, answers, ["teaming"])  # A new layout has brought new teams.
    for name, question in QUESTIONS.items():
        is_checked = name in names and _is_given(answers, name)
        if message := question.unmet(plan, answers) if question.unmet and is_checked else None:
            raise AnswersError(name, message)
    return plan


def _is_given(answers: Answers, name: str) -> bool:
    if QUESTIONS[name].usual:
        return name not in answers.defaults
    return bool(getattr(answers, name) != getattr(EMPTY, name))


def _designed(
    plan: Plan, answers: Answers, names: Collection[str], *, is_first: bool = False
) -> Plan:
    new, requested = plan, set() if plan.nodes else {CORES, MEMORY}
    for name in (question for question in QUESTIONS if question in names):
        answers, question = _checked(new, answers, name), QUESTIONS[name]
        new = _with_lan(new) if question.at.startswith("networks/") else new
        answered_plan = question.write_to(new, answers, getattr(answers, name))
        requested.update(
            question.asks.split() if question.is_designed or answered_plan != new else ()
        )
        is_given = _is_given(answers, name)
        is_pending = question.is_designed and is_given  # Its values are confirmed once they exist.
        new = answered_plan if is_pending else _marked(answered_plan, question, is_given=is_given)
    values = {name: getattr(answers, name) for name in names}
    edit = Edit(
        plan,
        follow_assumed(plan, new),
        answers.others,
        is_first,
        frozenset(requested),
        answers=values,
    )
    new = with_current_reasons(without_broken_references(design_edit(edit), plan))
    for name in (
        candidate
        for candidate in names
        if QUESTIONS[candidate].is_designed and _is_given(answers, candidate)
    ):
        new = _marked(new, QUESTIONS[name], is_given=True)
    return new


def _with_lan(plan: Plan) -> Plan:
    if not lan_of(plan) and "lan" in plan.network_by_name:
        raise AnswersError("subnet", "First give a network the traffic type “Management”.")
    return assume_changes(plan, with_lan(plan))


def _checked(plan: Plan, answers: Answers, name: str) -> Answers:
    """Return the answers with one of them ready to write, or raise ``AnswersError``."""
    question = QUESTIONS[name]
    usual = question.usual if name in answers.defaults else None
    value: Any = usual(plan) if usual else getattr(answers, name)
    try:
        value = normalize_line(value) if isinstance(value, str) else value
    except ValueError as error:
        raise AnswersError(name, f"The text {error}.") from None
    answers = replace(answers, **{name: value})
    if message := question.check and question.check(plan, answers):
        raise AnswersError(name, message)
    return answers


def _marked(plan: Plan, question: Question, *, is_given: bool) -> Plan:
    """Mark an answer's values as confirmed or assumed. A default subnet leaves the VLAN alone."""
    only_first = not is_given and question is QUESTIONS["subnet"]
    values = question.values(plan, only_first=only_first)
    wrong = [names for names, _ in values if is_assumed(plan, *names) == is_given]
    if is_given:
        return (
            confirm(plan, {path(*names) for names in wrong}, question.at.split()) if wrong else plan
        )
    return assume(plan, by_key((pattern_of(Plan, names), path(*names)) for names in wrong))
