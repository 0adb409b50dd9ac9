"""Reads the wizard's answers from any plan, and writes them to it as an ordinary edit.

An answer is *entered* if a person gave it. Otherwise it is its question's default, which the plan
marks as *assumed*, or it is *empty* and leaves the choice to the designer's stages.
"""

from collections.abc import Collection
from dataclasses import replace
from functools import lru_cache
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import (
    assumed_places,
    confirm,
    follow_assumed,
    is_assumed,
    without_garbled_assumptions,
)
from planner.engine.core.editing.derived_values import default_title
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import path, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.device_origins import recorded_kinds, with_origins_recorded
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.purchase_marking import with_purchases_marked
from planner.engine.core.structure import UNSET
from planner.engine.designer.assumptions import (
    assume_changes,
    assume_fields,
    assume_values,
    with_current_reasons,
)
from planner.engine.designer.changes.revised_answers import mean_the_same, without_detour
from planner.engine.designer.design import design_edit
from planner.engine.designer.edit import HARDWARE_BY_SIZE_FIELD, Edit
from planner.engine.designer.node_copies import has_usual_count
from planner.engine.designer.questions.addresses import wrapped_series
from planner.engine.designer.questions.answers import QUESTIONS, SOCKETS, Answers, default_answers
from planner.engine.designer.questions.cards import cards, own_cards_of_hosts
from planner.engine.designer.questions.identity import with_renamed_nodes
from planner.engine.designer.questions.question import AnswersError, Turn, WizardQuestion
from planner.engine.designer.questions.room_limits import refuse_new_obstacles
from planner.engine.designer.stages.networks import lan_of, with_lan
from planner.engine.designer.stages.servers import CORES, MEMORY
from planner.engine.designer.stages.witness import with_usual_share
from planner.engine.rules.team_policy import TeamPolicy
from planner.engine.schema import Storage
from planner.engine.schema.fields import normalize_line
from planner.engine.sizing.node_count import max_cluster_nodes
from planner.engine.sizing.node_size import USUAL_NODES
from planner.engine.sizing.pairs import WITHOUT_TIEBREAKER, has_standard_licenses

# Somebody who gives one of these without a number of nodes may be counting on the usual three.
PER_NODE_ANSWERS = (
    "server_model",
    "processor",
    "cores_per_socket",
    "memory_gib",
    "owns_servers",
    "nics",
    "cards",
    "ports",
    "drives",
    "resiliency",
)
ABOUT_THE_JOB = ("vms", "growth_percent", "subnet", "domain", "domain_controllers")
CACHED_PLANS = 16  # The wizard needs the default plan again whenever a first answer changes.


@once_per_plan
def answers_of(plan: Plan) -> Answers:
    """Return the answers that describe a plan.

    Where the plan's value is empty or assumed, the answer counts as a default.
    """
    values = {}
    defaults = {"nodes"} if has_usual_count(plan) else set()
    for name, question in QUESTIONS.items():
        value = question.read_from(plan)
        if question.default and value in UNSET:
            value = question.default(plan)
            defaults.add(name)
        elif question.default and question.is_assumed(plan):
            defaults.add(name)
        if value is not None:
            values[name] = value
    return Answers(**values, defaults=frozenset(defaults))


def change_answers(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with changed answers and what follows from them, or raise ``AnswersError``.

    ``answers`` is a changed copy of ``answers_of(plan)``.
    """
    new_plan = _write_changes(plan, answers)
    if plan.baseline is None or new_plan is plan:
        return new_plan
    today = with_origins_recorded(start_change(plan.baseline), recorded_kinds(plan))
    return _as_if_answered_once(today, plan, new_plan, answers)


def _as_if_answered_once(today: Plan, before: Plan, after: Plan, answers: Answers) -> Plan:
    """Remove from a change what only its former answers caused. See ``revised_answers.py``."""
    former_answers = replace(
        answers_of(before), others=answers.others, keeps_hardware=answers.keeps_hardware
    )
    names = answers.changed_from(former_answers)
    if names.isdisjoint(former_answers.changed_from(answers_of(today))):
        return after
    try:
        direct = _repeat_answers(today, answers, names)
        if not mean_the_same(names, after, direct):
            return after
        halfway = _repeat_answers(today, former_answers, names)
        detour = after if halfway == before else _repeat_answers(halfway, answers, names)
    except AnswersError:  # These answers need the rest of the change, so Today has no say in them.
        return after
    if detour == after:
        return direct
    return without_detour(
        after, detour, direct, answers.others, keeps_hardware=answers.keeps_hardware
    )


def _repeat_answers(plan: Plan, answers: Answers, names: frozenset[str]) -> Plan:
    """Write some of the answers that were given for another plan."""
    own_answers = answers_of(plan)
    values = {
        name: getattr(answers, name) for name in (*names, "others", "leaving", "keeps_hardware")
    }
    defaults = (own_answers.defaults - names) | (answers.defaults & names)
    return _write_changes(plan, replace(own_answers, **values, defaults=defaults))


def _write_changes(plan: Plan, answers: Answers) -> Plan:
    old_answers = answers_of(plan)
    changed_names = answers.changed_from(old_answers)
    # A default that the caller replaced with a value is now an entered answer.
    changed_defaults = changed_names & old_answers.defaults
    newly_entered = {name for name in changed_defaults if getattr(answers, name) not in (None, "")}
    answers = replace(answers, defaults=answers.defaults - newly_entered)

    names_to_write = set(changed_names)
    for name, question in QUESTIONS.items():
        gets_overwritten = changed_names.intersection(question.rewrite_after)
        if gets_overwritten and answers.is_entered(name):
            names_to_write.add(name)
    if not names_to_write:
        return plan
    new_plan = _apply_answers(plan, answers, names_to_write)
    if "networks" in changed_names:
        _refuse_wrapped_series(plan, new_plan)
    return with_purchases_marked(plan, new_plan)


def _refuse_wrapped_series(before: Plan, after: Plan) -> None:
    for network, message in wrapped_series(after).items():
        if network not in wrapped_series(before):
            raise AnswersError("networks", message, (network, "first_address"))


@lru_cache(maxsize=CACHED_PLANS)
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
    plan = _apply_answers(empty, answers.with_defaults(*missing), QUESTIONS, is_first_design=True)
    for name, question in QUESTIONS.items():
        if question.only_for and answers.is_entered(name) and question.read_from(plan) in UNSET:
            message = f"This answer applies only to {question.only_for}."
            raise AnswersError(name, message)
    return plan


def default_plan(policy: TeamPolicy) -> Plan:
    """Return the default plan, with the team's capacity requirements wherever they are stricter."""
    plan = derive(default_answers())
    standard_answers = answers_of(plan)
    team_answers = answers_of(replace(plan, capacity=policy.tighten(plan.capacity)))
    max_failures = max_cluster_nodes(plan) - 1
    team_answers = replace(team_answers, failures=min(team_answers.failures, max_failures))
    stricter_values = {
        name: getattr(team_answers, name)
        for name in QUESTIONS
        if getattr(team_answers, name) != getattr(standard_answers, name)
    }
    return derive(default_answers(**stricter_values))


def is_bare(plan: Plan) -> bool:
    """Return whether the plan has no nodes, networks or storage yet, so all can be designed."""
    parts = (plan.nodes, plan.networks, plan.switches, plan.virtual_switches, plan.teams)
    return not any((*parts, plan.storage.volumes, plan.storage.arrays))


def first_design(plan: Plan, answers: Answers) -> Plan:
    """Design a bare plan around its values. ``answers`` is a changed ``answers_of(plan)``."""
    names = {*answers.changed_from(answers_of(plan)), *answers.defaults, "storage", "switches"}
    if plan.vms:
        names.discard("vms")
    return _apply_answers(plan, answers, names, is_first_design=True)


def suggest_again(plan: Plan) -> Plan:
    """Give a design for the next client a new plan's title and suggestions for all it lacks."""
    plan = replace(without_garbled_assumptions(plan), title=default_title(plan.client.name))
    if is_bare(plan):
        return plan
    answers = answers_of(plan).with_defaults("title")
    if plan.capacity.growth_percent_per_year is None and not plan.capacity.growth_percent:
        plan = assume_fields(plan, "capacity/growth_percent")
        answers = answers.with_defaults("growth_percent")
    names = answers.defaults.intersection(ABOUT_THE_JOB)
    # The example VMs could overload hardware of a fixed size, and a guess must not fault a design.
    if plan.vms or _has_entered_sizes(plan):
        names -= {"vms"}
    plan = _write_and_design(plan, answers, {"title", *names}, is_first_design=True)
    lacks_share = plan.quorum.witness.type == "file_share" and not plan.quorum.witness.path
    return assume_changes(plan, with_usual_share(plan)) if lacks_share else plan


def _has_entered_sizes(plan: Plan) -> bool:
    sizes = [size for field in HARDWARE_BY_SIZE_FIELD for size in values_at(plan, field)]
    return any(size not in assumed_places(plan) for size in sizes)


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
    old, new = answers_of(before), answers_of(after)
    for name in ("nodes", "nics"):
        if old.is_entered(name) and getattr(old, name) != getattr(new, name):
            return True  # Even adding some replaces the number that was entered.
    if new.node_names and not old.node_names and len(before.nodes) == len(after.nodes):
        # Nodes that only get their real names must not look as if they had been removed.
        before = with_renamed_nodes(before, [node.name for node in after.nodes])
    stays_direct = old.storage_cabling == new.storage_cabling == "direct"
    for change in changes(before, after):
        if stays_direct and not old.ports and change.names[-1] == "direct_cable":
            continue  # The user chose direct cables, but left their ports to the designer.
        if change.names[0] == "work":
            continue  # An answer removes only the defaults of ``move_defaults.py`` there.
        # The names of the example VMs, their disks and their NICs are not recorded as assumed.
        is_name_in_vm = change.names[0] == "vms" and change.names[-1] == "name"
        if change.old is not None and not is_name_in_vm and not is_assumed(before, *change.names):
            return True
    return False


def _apply_answers(
    plan: Plan, answers: Answers, names: Collection[str], *, is_first_design: bool = False
) -> Plan:
    """Write the answers with these names, and design what follows from them.

    Some answers are about parts that the designer must create first, such as a network's VLAN. They
    are therefore written in *turns*, and the designer runs after each. ``is_first_design`` means
    that the plan has no design yet.
    """
    if answers.rooms:
        refuse_new_obstacles(answers_of(plan), answers)
    for turn in Turn:
        due_names = [name for name in names if QUESTIONS[name].turn is turn]
        designs_everything = is_first_design and turn is Turn.FIRST
        if is_first_design and not designs_everything:
            # The first turn has designed everything, so only entered answers can add anything.
            due_names = [name for name in due_names if answers.is_entered(name)]
        if due_names:
            before = plan
            plan = _write_and_design(plan, answers, due_names, is_first_design=designs_everything)
            plan = _with_host_cards_reordered(before, plan, answers)
    has_new_teaming = "teaming" in names or (plan.is_change and "windows_server" in names)
    if answers.teaming and not has_new_teaming and QUESTIONS["teaming"].is_assumed(plan):
        # A new layout has replaced the teams, so the entered kind of team is written again.
        plan = _write_and_design(plan, answers, ["teaming"])
    _check_design(plan, answers, names)
    return plan


def _with_host_cards_reordered(before: Plan, plan: Plan, answers: Answers) -> Plan:
    """Decide again which cards the kept hosts lack, once the first node has other ones."""
    own_cards = own_cards_of_hosts(plan)
    if not own_cards or cards(before) == cards(plan):
        return plan
    return _write_and_design(plan, replace(answers, node_cards=own_cards), ["node_cards"])


def _write_and_design(
    before: Plan, answers: Answers, names: Collection[str], *, is_first_design: bool = False
) -> Plan:
    """Write the answers with these names as one edit, and run the designer's stages on it."""
    questions = {name: question for name, question in QUESTIONS.items() if name in names}
    fields_to_design = set() if before.nodes else {CORES, MEMORY}  # The first nodes need sizes.
    to_confirm_after_design = []
    plan = before
    for name, question in questions.items():
        answers = _clean_answer(plan, answers, name)
        if question.is_about_lan:
            plan = _with_lan(plan)
        with_answer = question.write_to(plan, answers, getattr(answers, name))
        if question.is_applied_by_stages or with_answer != plan:
            fields_to_design.update(question.needs_design)
        plan = with_answer

        if not answers.is_entered(name):
            plan = _mark_as_assumed(plan, question)
        elif question.is_applied_by_stages:
            to_confirm_after_design.append(question)  # Its values do not exist yet.
        else:
            plan = _mark_as_entered(plan, question)

    if (kept_hosts(before) or kept_hosts(plan)) and questions.keys() & {"hosts", "nodes"}:
        fields_to_design.update((SOCKETS, CORES, MEMORY))  # for servers that take a host's place
    edit = Edit(
        before=before,
        after=follow_assumed(before, plan),
        others=answers.others,
        is_first_design=is_first_design,
        requested_fields=frozenset(fields_to_design),
        keeps_hardware=answers.keeps_hardware,
        answers={name: getattr(answers, name) for name in names},
    )
    plan = without_broken_references(design_edit(edit), before)
    plan = with_current_reasons(plan)
    for question in to_confirm_after_design:
        plan = _mark_as_entered(plan, question)
    return plan


def _check_design(plan: Plan, answers: Answers, names: Collection[str]) -> None:
    """Raise ``AnswersError`` if the finished design lacks what one of these answers requires."""
    for name, question in QUESTIONS.items():
        if question.check_design and name in names and answers.is_entered(name):
            message = question.check_design(plan, answers)
            if message:
                raise AnswersError(name, message)


def _with_lan(plan: Plan) -> Plan:
    if not lan_of(plan) and "lan" in plan.network_by_name:
        raise AnswersError("subnet", "First give a network the traffic type “Management”.")
    return assume_changes(plan, with_lan(plan))


def _clean_answer(plan: Plan, answers: Answers, name: str) -> Answers:
    """Fill in one answer's default, normalize it and check it, or raise ``AnswersError``."""
    question = QUESTIONS[name]
    value: Any = getattr(answers, name)
    if question.default and name in answers.defaults:
        value = question.default(plan)
        if name == "nodes" and not plan.nodes and _rules_out_pair(answers):
            value = max(value, USUAL_NODES)
    try:
        value = normalize_line(value) if isinstance(value, str) else value
    except ValueError as error:
        raise AnswersError(name, f"The text {error}.") from None
    if value is not getattr(answers, name):
        answers = replace(answers, **{name: value})
    if question.check and (message := question.check(plan, answers)):
        raise AnswersError(name, message)
    return answers


def _rules_out_pair(answers: Answers) -> bool:
    """Look ahead to the answers that a first design writes only after it has created the nodes."""
    return (
        any(map(answers.is_entered, PER_NODE_ANSWERS))
        or len(answers.node_names) > 2
        or answers.witness in WITHOUT_TIEBREAKER
        or has_standard_licenses(answers.licenses)
    )


def _mark_as_entered(plan: Plan, question: WizardQuestion) -> Plan:
    values = question.all_values(plan)
    assumed_paths = {path(*names) for names, _ in values if is_assumed(plan, *names)}
    return confirm(plan, assumed_paths, question.patterns) if assumed_paths else plan


def _mark_as_assumed(plan: Plan, question: WizardQuestion) -> Plan:
    if question is QUESTIONS["subnet"]:
        values = question.main_values(plan)  # An entered VLAN stays entered with a default subnet.
    else:
        values = question.all_values(plan)
    return assume_values(plan, [names for names, _ in values if not is_assumed(plan, *names)])
