"""The rows of the proposal's failure table, each with the worst outcome of one type of failure."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.analysis.capacity.owned_licenses import is_licensed_for
from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.effects import (
    RANKS,
    UNNOTICED,
)
from planner.engine.analysis.failures.replicas import serving_arrays
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.hardware.rooms import room_routes
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import assumes_client_feeds
from planner.engine.documents.proposal.failures import (
    LOCATIONS,
    FailureCase,
    Outcome,
    Subject,
    failure_cases,
    failure_in_maintenance,
    maintenance_outcomes,
    outcomes_of,
    room_split,
    unless_guessed,
    without_ratio,
)


@dataclass(frozen=True, slots=True)
class FailureLine:
    """A row of the proposal's failure table: what fails, and the worst impact on users.

    ``subjects`` are the component types that the row covers, such as "switch". ``outcome`` is what
    happens if one such component fails, and ``component_count`` is how many of them there are.

    If sites or arrays differ in their outcomes, ``names`` lists those that this row applies to.
    ``is_worst`` means that other components of the type cause less harm. ``has_copy`` means that
    the affected data has a replica. ``servers`` counts the servers in the one rack that the row is
    about, and ``holds_storage`` means that an array is in it too. ``storage`` says what provides
    the storage. ``is_outgrown`` means that all VMs run after the failure today, but that some would
    find no room after the planned growth. ``card`` is set if no cable or port does as much harm as
    a whole card. ``is_unlicensed`` means that the remaining servers lack licenses for the VMs.
    """

    subjects: tuple[Subject, ...]
    outcome: Outcome
    names: tuple[str, ...] = ()
    component_count: int = 1
    is_worst: bool = False
    has_copy: bool = False
    servers: int = 0
    holds_storage: bool = False
    storage: Literal["array", "file_server", "software"] = "array"
    is_outgrown: bool = False
    card: Literal["", "network", "storage"] = ""
    is_unlicensed: bool = False


@once_per_plan
def failure_lines(plan: Plan) -> tuple[FailureLine, ...]:
    """Return each type of failure with its impact on users, least harmful first."""
    lines = [
        line
        for subject, subject_cases in failure_cases(plan).items()
        for line in _subject_lines(plan, subject, subject_cases)
    ]
    if len(plan.nodes) > 1:
        differ = _have_different_kinds(maintenance_outcomes(plan))
        line = FailureLine(("maintenance",), failure_in_maintenance(plan), is_worst=differ)
        if line.outcome.is_survived and not line.outcome.stopped:
            line = replace(line, is_unlicensed=not is_licensed_for(plan, 2))
        lines.append(_with_growth(plan, line, ()))
    return tuple(sorted(_merge_related_lines(lines), key=_table_order))


def with_assumed_feeds(plan: Plan, lines: Iterable[FailureLine]) -> tuple[FailureLine, ...]:
    """Return the rows as they are if the client's devices have the feeds that the plan assumes."""
    if not assumes_client_feeds(plan):
        return tuple(lines)
    others = (line for line in lines if "power" not in line.subjects)
    return tuple(sorted((*others, FailureLine(("power",), Outcome(UNNOTICED))), key=_table_order))


def assumes_power_feeds(plan: Plan) -> bool:
    """Return whether a power failure goes unnoticed only because of unconfirmed power feeds."""
    if assumes_client_feeds(plan):
        return True
    if not any(place.endswith("/power_feeds") for place in assumed_places(plan)):
        return False
    outcomes = outcomes_of(plan, "power")
    return bool(outcomes) and all(outcome.effect == UNNOTICED for outcome in outcomes)


def _have_different_kinds(outcomes: Iterable[Outcome]) -> bool:
    return len({outcome.kind for outcome in outcomes}) > 1


def _subject_lines(plan: Plan, subject: Subject, cases: list[FailureCase]) -> Iterator[FailureLine]:
    outcomes = {case.outcome for case in cases}
    worst = max(outcomes, key=lambda outcome: outcome.badness)
    if subject == "line" and (split := room_split(plan)):
        yield from _room_link_lines(plan, worst, split)
    elif subject == "line" and worst.effect == UNNOTICED:
        return
    elif subject == "storage":
        yield from _storage_lines(plan, cases)
    elif subject in LOCATIONS:
        yield from _location_lines(plan, subject, cases)
    else:
        line = FailureLine((subject,), worst, is_worst=_have_different_kinds(outcomes))
        if subject == "connection":
            parts = [case.part for case in cases if case.outcome.kind == worst.kind]
            line = replace(line, card=_kind_of_cards(plan, parts))
        yield _with_growth(plan, line, cases)


def _kind_of_cards(plan: Plan, parts: Sequence[Component]) -> Literal["", "network", "storage"]:
    """Return "" unless all of the parts are cards. A card with any NIC is a network card."""
    if any(part.kind != "card" for part in parts):
        return ""
    nic_cards = {(nic.card or "").casefold() for node in plan.nodes for nic in node.nics}
    return "network" if any(part.last.casefold() in nic_cards for part in parts) else "storage"


def _room_link_lines(plan: Plan, one_link: Outcome, split: FailureCase) -> Iterator[FailureLine]:
    """Yield the rows for one link and for all links between two rooms, which may be the same."""
    subjects: tuple[Subject, ...] = ("line", "split")
    if len(room_routes(plan)) > 1:
        yield FailureLine(("line",), unless_guessed(plan, "switch", one_link))
        subjects = ("split",)
    yield _with_growth(plan, FailureLine(subjects, split.outcome, is_worst=True), [split])


def _with_growth(plan: Plan, line: FailureLine, cases: Sequence[FailureCase]) -> FailureLine:
    """Return the row, marked if its VMs fit on the remaining servers only at today's load."""
    if not any(plan.capacity.growth) or not line.outcome.is_survived or line.outcome.stopped:
        return line
    unlimited = without_ratio(plan)
    if down := {"server": 1, "maintenance": 2}.get(line.subjects[0]):
        return replace(line, is_outgrown=placement_tolerance(unlimited, down).fits is False)
    placements = (
        place_after_failure(unlimited, {name.casefold() for name in case.nodes_up}, growth=True)
        for case in cases
        if case.outcome.restarted and not case.outcome.in_place
    )
    return replace(line, is_outgrown=any(placement.not_placed for placement in placements))


def _storage_lines(plan: Plan, cases: list[FailureCase]) -> Iterator[FailureLine]:
    """Yield the failure table's row for the loss of a storage array.

    ``cases`` holds the simulated failure of each array. Arrays whose failure users would not
    notice, such as idle replicas, are ignored, unless a mirror hides the failure of every array.
    """
    listed_cases = [case for case in cases if case.outcome.effect != UNNOTICED]
    if not listed_cases and any(len(serving_arrays(plan, name)) > 1 for name in plan.array_by_name):
        # Reaching the mirror takes the same hardware as surviving a failed connection.
        listed_cases = [
            replace(case, outcome=unless_guessed(plan, "connection", case.outcome))
            for case in cases
        ]
    if listed_cases:
        names = tuple(case.part.last for case in listed_cases)
        worst = max((case.outcome for case in listed_cases), key=lambda outcome: outcome.badness)
        arrays = [plan.array_by_name[name.casefold()] for name in names]
        has_copy = all(array.replicates_to for array in arrays)
        line = FailureLine(("storage",), worst, names, len(cases), has_copy=has_copy)
        if all(is_hosted(plan, array) for array in arrays):
            line = replace(line, storage="software")
        elif all(plan.type_of(array) == "smb" for array in arrays):
            line = replace(line, storage="file_server")
        yield replace(line, is_worst=_have_different_kinds(case.outcome for case in listed_cases))


def _location_lines(
    plan: Plan, subject: Subject, cases: list[FailureCase]
) -> Iterator[FailureLine]:
    """Yield the failure table's rows for the loss of a chassis, rack or site.

    ``subject`` selects which of the three, and ``cases`` holds the simulated failure of each such
    location. Locations whose failure has the same effect share a row. Those whose failure users
    would not notice are skipped.
    """
    noticed_cases = [case for case in cases if case.outcome.effect != UNNOTICED]
    by_effect = by_key(
        ((case.outcome.effect, case.outcome.is_open), case) for case in noticed_cases
    )
    for similar_cases in by_effect.values():
        worst = max((case.outcome for case in similar_cases), key=lambda outcome: outcome.badness)
        names = tuple(case.part.last for case in similar_cases)
        has_copy = subject == "site" and all(_has_copy_elsewhere(plan, name) for name in names)
        is_worst = _have_different_kinds(case.outcome for case in similar_cases)
        line = FailureLine((subject,), worst, names, len(noticed_cases), is_worst, has_copy)
        line = _with_growth(plan, line, similar_cases)
        yield _with_contents(plan, line) if subject == "rack" and len(names) == 1 else line


def _with_contents(plan: Plan, line: FailureLine) -> FailureLine:
    """Return the row for one rack with what the plan places in that rack."""
    rack = line.names[0].casefold()
    return replace(
        line,
        servers=sum((node.rack or "").casefold() == rack for node in plan.nodes),
        holds_storage=any((array.rack or "").casefold() == rack for array in plan.storage.arrays),
    )


def _has_copy_elsewhere(plan: Plan, site: str) -> bool:
    sites = {array.name.casefold(): (array.site or "").casefold() for array in plan.storage.arrays}
    arrays = [
        array for array in plan.storage.arrays if sites[array.name.casefold()] == site.casefold()
    ]
    replica_sites = [sites.get((array.replicates_to or "").casefold()) for array in arrays]
    if not arrays:
        return False
    return all(replica_site and replica_site != site.casefold() for replica_site in replica_sites)


def _merge_related_lines(lines: Sequence[FailureLine]) -> Iterator[FailureLine]:
    """Yield the failure table's rows without those that repeat a related row.

    Cables share a row with switches if the outcome is the same, and a rack or chassis is omitted
    if losing it is no different from losing a site.
    """
    by_subject = {line.subjects[0]: line for line in lines if line.subjects[0] not in LOCATIONS}
    location_lines = [line for line in lines if line.subjects[0] in LOCATIONS]
    cable = by_subject.get("connection")
    switch = by_subject.get("switch")
    if cable and switch and cable.outcome.kind == switch.outcome.kind and not cable.is_worst:
        del by_subject["switch"]
        by_subject["connection"] = replace(cable, subjects=("connection", "switch"))
    site_outcomes = {line.outcome for line in location_lines if line.subjects == ("site",)}
    for line in location_lines:
        if line.subjects == ("site",) or line.outcome not in site_outcomes:
            yield line
    yield from by_subject.values()


def _table_order(line: FailureLine) -> tuple[int, int]:
    order = ("connection", "switch", "power", "controller", "drive", "server", "maintenance")
    position = order.index(line.subjects[0]) if line.subjects[0] in order else len(order)
    return RANKS[line.outcome.effect], position
