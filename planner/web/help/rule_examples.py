"""Rule examples: pairs of plans that differ in one respect, so that only one passes the rule.

They are stored by rule ID in ``data/examples/<module>.json``. An example starts from a valid plan
and applies edits that are keyed by name-based paths, such as ``{"networks/iSCSI/gateway":
"10.0.0.1"}``.
"""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cache, lru_cache
from typing import Any

from planner.engine import plan_json
from planner.engine.comparison.changed_values import ChangedValue, changed_values
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.paths import first_field
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.text.subject_labels import open_question_text
from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.schema.fields import Version
from planner.paths import DATA, PACKAGE
from planner.web.help.example_edits import Edits, apply_edits

EXAMPLES = DATA / "examples"
DESIGNS = DATA / "designs"
PLAN_FOLDERS = (PACKAGE / "examples", DESIGNS)

MESSAGES_SHOWN = 3
PAGES_KEPT = 256
HINTS = {
    "fails": "the edits that make the rule report a problem",
    "finds": 'the problems that the "fails" edits cause, each in the format "subject: message"',
    "unknown": (
        "the edits that make the rule raise an open question, or a sentence explaining why it "
        "never does"
    ),
}
EXAMPLE_KEYS = ("from", "given", "passes", *HINTS, "not_applicable", "facts", "versions")


class InvalidExampleError(ValueError):
    """A rule example has a missing or misspelled key; the message names the rule and the key."""


@dataclass(frozen=True, slots=True)
class RuleExample:
    """An example for a rule, defined as sets of edits to a starting plan.

    The base plan is the plan named ``start`` ("" for an empty plan) with the edits in ``given``.
    ``passes``, ``fails``, ``unknown`` and ``not_applicable`` each hold further edits that produce
    that result.

    ``fails`` is None if the rule only reports open questions. If the rule never reports an open
    question, ``unknown`` is a sentence that explains why. ``not_applicable`` is None if an empty
    plan already serves as the plan that the rule does not apply to.

    ``versions`` are the Windows Server versions that the example applies to. ``finds`` lists the
    problems that ``fails`` causes in the last of them, each as "subject: message". ``facts`` are
    the documented facts that the example demonstrates.
    """

    rule: str
    start: str
    given: Edits
    passes: Edits
    fails: Edits | None
    finds: tuple[str, ...]
    unknown: Edits | str
    not_applicable: Edits | None
    facts: tuple[str, ...]
    versions: tuple[Version, ...]

    def plan(self, edits: Edits, version: Version | None = None) -> Plan:
        """Build the example's base plan and apply ``edits``, such as ``passes`` or ``fails``.

        ``version`` overrides the Windows Server version of the starting plan.
        """
        plan = _build_base_plan(self.start, json.dumps(self.given), version)
        return _edit_plan(plan, edits) if edits else plan


@cache
def examples() -> dict[str, tuple[RuleExample, ...]]:
    """Load all examples by rule ID. In the files, a rule has one example or a list of them."""
    examples_by_rule = {}
    for file in sorted(EXAMPLES.glob("*.json")):
        for rule_id, content in json.loads(file.read_text("utf-8")).items():
            entries = content if isinstance(content, list) else [content]
            examples_by_rule[rule_id] = tuple(read_example(rule_id, entry) for entry in entries)
    return examples_by_rule


def read_example(rule_id: str, content: Mapping[str, Any]) -> RuleExample:
    _check_keys(rule_id, content)
    rule = RULES[rule_id]
    return RuleExample(
        rule_id,
        content.get("from", ""),
        content.get("given", {}),
        content.get("passes", {}),
        content.get("fails", None),
        tuple(content.get("finds", ())),
        content["unknown"],
        content.get("not_applicable", None),
        tuple(content.get("facts", rule.facts)),
        tuple(content.get("versions", rule.levels)),
    )


def _check_keys(rule_id: str, content: Mapping[str, Any]) -> None:
    """Raise ``InvalidExampleError`` if the rule is unknown, or a key is misspelled or missing."""
    start = f"The example for {rule_id} in {rule_id.partition('.')[0]}.json"
    if rule_id not in RULES:
        raise InvalidExampleError(f"{start} does not match any rule. Check the rule ID.")
    if misspelled := next((key for key in content if key not in EXAMPLE_KEYS), None):
        allowed = ", ".join(EXAMPLE_KEYS)
        raise InvalidExampleError(
            f'{start} contains the unknown key "{misspelled}". Use one of the following: {allowed}.'
        )
    required = ["unknown"]
    # A rule that never raises an open question must at least be able to fail.
    never_asks = isinstance(content.get("unknown"), str)
    if "finds" in content or never_asks:
        required.append("fails")
    if content.get("fails"):
        required.append("finds")
    if missing := next((key for key in required if key not in content), None):
        raise InvalidExampleError(f'{start} is missing the key "{missing}". Add {HINTS[missing]}.')


@lru_cache(maxsize=64)
def _build_base_plan(start: str, edits: str, version: Version | None) -> Plan:
    """Return the starting plan named ``start`` with a rule example's common edits applied.

    ``edits`` is the example's ``given``, encoded as JSON so that the result can be cached.
    ``version`` overrides the plan's Windows Server version.
    """
    plan = _starting_plan(start, version)
    base_edits = json.loads(edits)
    if version is not None:
        base_edits.pop("windows_server", None)
        _recertify(base_edits, _starting_plan(start, None).windows_server, version)
    return _edit_plan(plan, base_edits) if base_edits else plan


def _edit_plan(plan: Plan, edits: Edits) -> Plan:
    """Return the plan with the edits applied, or raise ``InvalidPlanError``.

    Only the edited parts of the plan are parsed again.
    """
    keys = {first_field(path) for path in edits}
    document = apply_edits({key: plan_json.document(getattr(plan, key)) for key in keys}, edits)
    required = {key: getattr(plan, key) for key in ("title", "environment", "windows_server")}
    parsed_plan = plan_json.part_from_document(Plan, required | document)
    changed = replace(plan, **{key: getattr(parsed_plan, key) for key in keys})
    errors = [
        plan_json.PlanError(plan_json.place_in_document(fault.place), fault.message)
        for fault in reference_faults(changed, plan)
    ]
    if errors:
        raise plan_json.InvalidPlanError(errors)
    return canonical(changed, plan)


@cache
def _starting_plan(name: str, version: Version | None) -> Plan:
    """Load the starting plan ``name`` for rule examples.

    If ``version`` is given, convert the plan to that Windows Server version.
    """
    if version is not None:
        original = _starting_plan(name, None)
        document = plan_json.document(original)
        document["windows_server"] = version
        _recertify(document, original.windows_server, version)
        return plan_json.loads(json.dumps(document))
    if not name:
        return Plan(title="Example", environment="production", windows_server="2022")
    candidates = [folder / f"{name}.json" for folder in PLAN_FOLDERS]
    file = next(candidate for candidate in candidates if candidate.exists())
    return plan_json.loads(file.read_bytes())


def _recertify(part: Any, before: Version, version: Version) -> None:
    """Change hardware certifications from Windows Server version ``before`` to ``version``.

    ``part`` is plan data in JSON form, and is modified in place.
    """
    for certification in _certifications(part):
        if certification.get("windows_server") == before:
            certification["windows_server"] = version


def _certifications(part: Any) -> Iterator[dict[str, Any]]:
    if isinstance(part, list):
        for member in part:
            yield from _certifications(member)
    elif isinstance(part, dict):
        for value in part.values():
            yield from _certifications(value)
        if part.get("certification"):
            yield part["certification"]


@dataclass(frozen=True, slots=True)
class ShownExample:
    """A rule example prepared for display as the differences between two plans.

    In each difference, ``before`` is from the plan that passes the rule. ``after`` is from the plan
    that fails it or, if ``asks`` is true, that causes an open question. ``versions`` lists the
    Windows Server versions that the example applies to, and is empty if it applies to all that the
    rule does.
    """

    plan: str
    differences: tuple[ChangedValue, ...]
    messages: tuple[str, ...]
    versions: tuple[Version, ...]
    asks: bool


@lru_cache(maxsize=PAGES_KEPT)
def present_examples(rule_id: str) -> tuple[ShownExample, ...]:
    return tuple(map(_present_example, examples().get(rule_id, ())))


def _present_example(example: RuleExample) -> ShownExample:
    rule = RULES[example.rule]
    newest_version = example.versions[-1]
    failing_edits = example.unknown if example.fails is None else example.fails
    if isinstance(failing_edits, str):  # an explanation instead of edits
        failing_edits = {}
    passing_plan = example.plan(example.passes, newest_version)
    failing_plan = example.plan(failing_edits, newest_version)
    messages = [_format_problem(problem) for problem in rule.check(failing_plan)]
    distinct_messages = tuple(dict.fromkeys(messages))
    versions = tuple(version for version in VERSIONS if version in example.versions)
    covers_all_versions = len(example.versions) >= len(rule.levels)
    return ShownExample(
        plan=passing_plan.title if example.start else "",
        differences=tuple(changed_values(passing_plan, failing_plan)),
        messages=distinct_messages[:MESSAGES_SHOWN],
        versions=() if covers_all_versions else versions,
        asks=example.fails is None,
    )


def _format_problem(problem: Problem | Unknown) -> str:
    if isinstance(problem, Problem):
        return problem.message
    return open_question_text(problem.subject, problem.field)
