"""Finds the assumed values without which a change would be needless or impossible."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.capacity.guessed_demands import with_eased_growth
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_controllers
from planner.engine.core.text.formatting import gib
from planner.engine.offers.licenses import single_licenses
from planner.engine.recommendation.change import Premise
from planner.engine.recommendation.remedies.capacity import (
    FITTING_RULES,
    MEMORY_RULES,
    PROCESSOR_RULES,
)
from planner.engine.recommendation.remedies.drives import POOL_SIZE_RULES
from planner.engine.recommendation.remedies.space import SPACE_RULES
from planner.engine.rules import RULES, Finding
from planner.engine.rules.fixes.edits import faulty_subjects
from planner.engine.rules.port_layout import depends_on_guessed_layout
from planner.engine.rules.report import FAULTS

RELAXED_RESERVE_GIB = 32
STORAGE_RULES = (*SPACE_RULES, *POOL_SIZE_RULES)
SIZE_RULES = (*MEMORY_RULES, *FITTING_RULES, *PROCESSOR_RULES, *STORAGE_RULES)


def sizing_premises(plan: Plan, faults: Sequence[Finding]) -> list[Premise]:
    """Name the assumed host memory reserve if it alone causes these faults."""
    rules = {fault.rule.id for fault in faults}
    is_about_size = all(rule.startswith(SIZE_RULES) for rule in rules)
    if not is_about_size or plan.capacity.host_reserve_gib is not None:
        return []
    for family in ((*MEMORY_RULES, *FITTING_RULES), PROCESSOR_RULES, STORAGE_RULES):
        # A shortage of another size is reported by another rule of the same family.
        if any(rule.startswith(family) for rule in rules):
            rules.update(
                rule for rule in RULES if rule.startswith(family) and _is_fault(plan, rule)
            )
    relaxed = with_value(with_eased_growth(plan), "capacity/host_reserve_gib", RELAXED_RESERVE_GIB)
    if any(faulty_subjects(relaxed, rule) for rule in rules):
        return []
    text = (
        f"This is not needed with a host memory reserve of {gib(RELAXED_RESERVE_GIB)} instead of "
        "the assumed 10%."
    )
    return [Premise(text, "Confirm the reserve", "capacity", "host_reserve_gib")]


def _is_fault(plan: Plan, rule_id: str) -> bool:
    return RULES[rule_id].level_for(plan.windows_server) in FAULTS


def controller_premises(original: Plan, before: Plan, after: Plan) -> Iterator[Premise]:
    """Name each array that a change recables, although its second controller is only assumed."""
    for array in original.storage.arrays:
        old, new = (plan.array_by_name.get(array.name.casefold()) for plan in (before, after))
        if not (old and new and has_guessed_controllers(original, array)) or new.owned is False:
            continue
        if [port.switch for port in old.ports] != [port.switch for port in new.ports]:
            text = f"This assumes that {array.name} has two controllers."
            subject = path("storage", "arrays", array.name)
            yield Premise(text, "Confirm the controllers", subject, "ports")


def layout_premises(plan: Plan, reason: Finding) -> Iterator[Premise]:
    """Point out a change that is needed only if the ports are used as assumed."""
    if depends_on_guessed_layout(plan, reason):
        text = "This is based on an assumed port layout, so check that first."
        subject = path("nodes", plan.nodes[0].name)
        yield Premise(text, "Confirm the port layout", subject, "interfaces")


def edition_premises(original: Plan, before: Plan, after: Plan) -> Iterator[Premise]:
    """Point out licenses that depend on an assumed edition."""
    if before.edition != after.edition and is_assumed(original, "edition"):
        text = (
            "The edition was not entered, so this uses the cheaper one. Enter Standard to keep it."
        )
        yield Premise(text, "Confirm the edition", "", "edition")
        return
    is_guess = original.is_existing and is_assumed(original, "edition")
    old_count, new_count = (sum(single_licenses(plan).values()) for plan in (before, after))
    if is_guess and original.edition == "standard" and new_count > old_count:
        text = "The number of licenses assumes that the nodes run Standard edition."
        yield Premise(text, "Confirm the edition", "", "edition")
