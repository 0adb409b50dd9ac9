"""Checks whether a plan meets the client's requirements, and gives the supporting figures.

A missing value never counts as a pass. The requirement stays open until the value is set.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations_with_replacement

from planner.analysis.capacity.volume_space import TOGETHER, spaces_to_check, volume_spaces
from planner.analysis.failures import Component, FailureResult, simulate_failure
from planner.analysis.failures.components import KINDS, components_text, powered_components
from planner.analysis.failures.effects import OUTAGE, RANKS, Outage
from planner.analysis.failures.explanations import LIMITS
from planner.analysis.failures.identical_components import group_components
from planner.analysis.failures.vm_outcomes import SharedResults
from planner.analysis.failures.vm_requirements import initial_volumes
from planner.analysis.placement import place_all
from planner.analysis.placement.tolerance import placement_tolerance
from planner.analysis.plan_field import PlanField
from planner.analysis.recovery import GroupRecovery, duration, recovery_groups
from planner.analysis.replica_gaps import replica_gaps, takeover_gaps
from planner.core.caching import once_per_plan
from planner.core.formatting import date, growth_text, join_names, pluralize, whole_gib
from planner.core.guessed_hardware import guessed_hardware
from planner.core.host_ports import ports
from planner.core.labels import label, lower_first
from planner.core.paths import names_in, path
from planner.core.plan import Plan
from planner.core.subject_labels import field_at, subject_label
from planner.core.vms import total_load, virtual_nics
from planner.schema import Node, Requirement, StorageArray, Switch

COMPONENTS = tuple(kind for kind in KINDS if kind not in ("rack", "site"))


@dataclass(frozen=True, slots=True)
class Answer:
    """The result of checking one client requirement, with the reason as text.

    ``is_met`` is None if the result cannot be determined yet. If the check simulated failures,
    ``failure`` is the worst of them, which the reason refers to. ``needs_site_failover`` marks a
    result that relies on one site taking over from another by itself.
    """

    is_met: bool | None
    reason: str
    failure: FailureResult | None = None
    needs_site_failover: bool = False

    @property
    def title(self) -> str:
        if self.is_met is None:
            return "Open"
        return "Met" if self.is_met else "Not met"


@dataclass(frozen=True, slots=True)
class AnsweredRequirement:
    """A numbered client requirement and the result of checking a plan against it."""

    number: int
    requirement: Requirement
    answer: Answer

    @property
    def title(self) -> str:
        """Return the numbered title, such as ``R3 All VMs run with one server down``."""
        return f"R{self.number} {self.requirement.name}"

    @property
    def said(self) -> str:
        """Return who stated the requirement and when: ``Petra Lang, IT manager, 12 Nov 2026``."""
        day = self.requirement.said_on
        return ", ".join(filter(None, (self.requirement.said_by, day and date(day))))


def answer_requirement(plan: Plan, requirement: Requirement, support: Answer) -> Answer:
    """Check a plan against a client requirement, and return the result with its reason.

    ``support`` is the result of the rule check, which is used if the client requires a supported
    design. If a user marked the requirement as met, that counts only if no analysis can decide. If
    a user marked it as not met, for example after a failed test, that always counts.
    """
    measure = requirement.measure
    evidence = requirement.evidence or ""
    if requirement.met is False:
        return Answer(False, evidence or "This requirement was manually marked as not met.")
    answer = Answer(
        None, evidence or "This requirement must be verified by a test or a manual review."
    )
    if measure:
        answer = support if measure == "supported" else _evaluate_measure(plan, measure)
        if answer.is_met and guessed_hardware(plan):
            answer = Answer(None, "The client's hardware has not been confirmed.")
    if requirement.met and answer.is_met is None:
        if not evidence:
            return Answer(None, "No evidence has been entered for this requirement.")
        return Answer(True, evidence)
    return answer


def _evaluate_measure(plan: Plan, measure: str) -> Answer:
    """Run the analysis named ``measure`` in ``MEASURES``, and return its result and reason."""
    if measure in FAILURES:
        if gaps := _basic_gaps(plan):
            return Answer(None, _describe_gaps(gaps))
        lost_volumes = initial_volumes(plan).lost
        if names := [
            volume.name for volume in plan.storage.volumes if volume.name.casefold() in lost_volumes
        ]:
            return Answer(None, f"As currently planned, no node can access {join_names(names)}.")
    return MEASURES[measure](plan)


def _check_failures(
    plan: Plan, failures: Sequence[FailureResult], gaps: tuple[PlanField, ...] = ()
) -> Answer:
    """Return an ``Answer`` that says whether all VMs run after the worst of these failures.

    ``gaps`` are missing plan values that prevented other failures from being simulated. If there
    are any, the requirement cannot count as met.
    """
    worst = max(failures, key=_severity)
    if _unavailable_vms(worst) or worst.effect == OUTAGE:
        return _answer_for_stopped_vms(plan, worst)
    for failure in failures:
        gaps += takeover_gaps(plan, failure)
    if gaps:
        return Answer(None, _describe_gaps(tuple(dict.fromkeys(gaps))))

    reason = f"With {components_text(worst.parts)} down"
    if len(failures) > 1:
        reason += " (the worst case)"
    reason += ", all VMs can still run"
    if moved := len(worst.restarted) + len(worst.moved):
        fail_over = "fails over to another node" if moved == 1 else "fail over to other nodes"
        reason += f", and {moved:,} of {total_load(plan).vms:,} {fail_over}"
    return Answer(True, f"{reason}.", worst)


def _answer_for_stopped_vms(plan: Plan, failure: FailureResult) -> Answer:
    """Return "not met" for a failure that stops VMs, or "open" if it is not certain to do so."""
    if failure.rests_on:
        return Answer(None, _describe_gaps(failure.rests_on), failure)
    scenario = f"With {components_text(failure.parts)} down"
    stopped = len(_unavailable_vms(failure))
    total = total_load(plan).vms
    vms = f"{stopped:,} of {total:,} VMs"
    if not failure.proven:
        return Answer(None, f"{scenario}, the analysis could not find a node for {vms}.", failure)
    if failure.outage is Outage.UNREACHABLE:
        return Answer(False, f"{scenario}, users cannot reach any VM.", failure)
    if 0 < stopped < total:
        verb = "stops" if stopped == 1 else "stop"
        return Answer(False, f"{scenario}, {vms} {verb}. {failure.why}", failure)
    return Answer(False, f"{scenario}, no VMs can run. {failure.why}", failure)


def _unavailable_vms(failure: FailureResult) -> tuple[str, ...]:
    """Return the VMs that are down or have lost their network after a failure."""
    return (*failure.vms_not_placed, *failure.gone, *failure.cut_off)


def _severity(failure: FailureResult) -> tuple[bool, int, int, int]:
    """Return a sort key that is largest for the worst failure, ranking proven outages highest."""
    stopped = len(_unavailable_vms(failure))
    moved = len(failure.restarted) + len(failure.moved)
    is_certain = failure.proven and not failure.rests_on
    stops = bool(stopped) or failure.effect == OUTAGE
    return (stops and is_certain, stopped, RANKS[failure.effect], moved)


def _single_failures(plan: Plan, *kinds: str) -> tuple[FailureResult, ...]:
    """Return the simulated result of each single failure of the component types in ``kinds``.

    Identical components share one result.
    """
    failures = _every_single_failure(plan)
    return tuple(failure for part, failure in failures.items() if part.kind in kinds)


@once_per_plan
def _every_single_failure(plan: Plan) -> dict[Component, FailureResult]:
    memory = SharedResults(plan)
    parts = (group.part for group in group_components(plan) if group.part.kind != "rack")
    return {part: simulate_failure(plan, (part,), memory=memory) for part in parts}


@once_per_plan
def _check_node_failure(plan: Plan) -> Answer:
    return _check_failures(plan, _single_failures(plan, "node"))


@once_per_plan
def _check_maintenance_failure(plan: Plan) -> Answer:
    """Check whether all VMs still run if a node fails while another is down for maintenance.

    The two nodes go down one after the other, and the cluster recovers in between.
    """
    if len(plan.nodes) < 3:
        return Answer(
            False,
            "If a node fails while another is down for maintenance, no node is left to take over.",
        )
    memory = SharedResults(plan)
    groups = [group for group in group_components(plan) if group.part.kind == "node"]
    failures = []
    for group, other in combinations_with_replacement(groups, 2):
        second_node = group.twin if group is other else other.part
        if second_node is not None:
            nodes = (group.part, second_node)
            failures.append(simulate_failure(plan, nodes, in_order=True, memory=memory))
    return _check_failures(plan, failures)


@once_per_plan
def _check_component_failure(plan: Plan) -> Answer:
    return _check_failures(plan, _single_failures(plan, *COMPONENTS), _wiring_gaps(plan))


@once_per_plan
def _check_redundancy(plan: Plan) -> Answer:
    kinds = (kind for kind in COMPONENTS if kind != "array")
    return _check_failures(plan, _single_failures(plan, *kinds), _wiring_gaps(plan))


@once_per_plan
def _check_site_failure(plan: Plan) -> Answer:
    if sum(not site.witness_only for site in plan.sites) < 2:
        return Answer(False, "The cluster is located at a single site.")
    missing_sites = [
        (_device_path(component), "site")
        for component in powered_components(plan)
        if not component.site
    ]
    if plan.quorum.witness.type == "file_share" and not plan.quorum.witness.site:
        missing_sites.append(("quorum", "witness/site"))
    answer = _check_failures(plan, _single_failures(plan, "site"), tuple(missing_sites))
    return replace(answer, needs_site_failover=True)


def _basic_gaps(plan: Plan) -> tuple[PlanField, ...]:
    """Return the missing values that make it impossible to tell how failures affect the VMs."""
    if not plan.nodes or not plan.vms:
        return (("", "vms" if plan.nodes else "nodes"),)
    if place_all(plan).undecided:
        return place_all(plan).undecided
    if plan.storage.type is None:
        return (("storage", "type"),)
    if not volume_spaces(plan):
        return (("storage", "volumes"),)
    return ()


def _wiring_gaps(plan: Plan) -> tuple[PlanField, ...]:
    """Return the missing cables and power feeds, whose failure cannot be simulated."""
    gaps = list(_missing_cables(plan))
    gaps += [(_device_path(array), "ports") for array in plan.storage.arrays if not array.ports]
    gaps += [(path("vms", vm.name), "nics") for vm in plan.vms if not vm.nics]
    for vm, nic in virtual_nics(plan):
        if not nic.virtual_switch:
            gaps.append((path("vms", vm.name, "nics", nic.name), "virtual_switch"))
    for device in powered_components(plan):
        if not device.power_feeds:
            gaps.append((_device_path(device), "power_feeds"))
    return tuple(gaps)


def _missing_cables(plan: Plan) -> Iterator[PlanField]:
    """Yield the NICs and HBAs in use that have no switch, and the nodes without networking.

    A port without a switch would appear to survive the failure of any switch.
    """
    for node in plan.nodes:
        if not node.nics or not node.interfaces:
            yield _device_path(node), "interfaces" if node.nics else "nics"
        names = {interface.via for interface in node.interfaces}
        names |= {switch.name for switch in plan.virtual_switches}
        used_nics = {nic.name for name in names for nic in plan.nics_below(node, name)[0]}
        for port in ports(node):
            is_used = port.name in used_nics or (port in node.hbas and port.kind == "fibre_channel")
            if is_used and not (port.switch or port.direct_cable):
                kind = "nics" if port in node.nics else "hbas"
                yield path("nodes", node.name, kind, port.name), "switch"


def _device_path(device: Node | Switch | StorageArray) -> str:
    if isinstance(device, StorageArray):
        return path("storage", "arrays", device.name)
    return path("nodes" if isinstance(device, Node) else "switches", device.name)


def _describe_gaps(places: tuple[PlanField, ...]) -> str:
    """Return a message that names one missing field and the objects that lack it.

    ``places`` holds (object path, field) pairs, and the first pair determines the field.
    """
    first, field = places[0]
    owners = [
        subject_label(subject)
        for subject, other in places
        if other == field and len(names_in(subject)) > 1
    ]
    name = lower_first(label(*field_at(first, field)))
    if owners:
        name += f" for {join_names(owners)}"
    return f"A required value is not set: {name}."


@once_per_plan
def _check_growth(plan: Plan) -> Answer:
    """Check whether the VMs and their disks fit with growth after the tolerated node failures."""
    growth = plan.capacity.growth
    down = plan.capacity.node_failures_to_tolerate
    if not any(growth):
        return Answer(
            None, "The growth reserve is 0%. Enter the expected growth in the capacity policy."
        )
    tolerance = placement_tolerance(plan)
    if missing := tolerance.undecided or _space_gaps(plan):
        return Answer(None, _describe_gaps(missing))
    with_growth = f"With growth of {growth_text(growth)}"
    scenario = f"{with_growth} and {pluralize(down, 'node')} down" if down else with_growth
    unplaced = tolerance.placement.not_placed
    if not tolerance.placement.proven:
        return Answer(None, f"{scenario}, the analysis could not determine whether all VMs fit.")
    if unplaced:
        limit = LIMITS.get(tolerance.limiting or "", "capacity")
        fit = f"{pluralize(len(unplaced), 'VM')} {'does' if len(unplaced) == 1 else 'do'} not fit"
        return Answer(False, f"{scenario}, {fit} because of insufficient {limit}.")
    if shortfall := _volume_shortfall(plan):
        return Answer(False, f"{with_growth}, {shortfall}.")
    memory = (
        f"{whole_gib(tolerance.needed_gib or 0)} of the available "
        f"{whole_gib(tolerance.available_gib or 0)}"
    )
    return Answer(
        True, f"{scenario}, the VMs require {memory} of memory, and their disks fit on the volumes."
    )


def _volume_shortfall(plan: Plan) -> str:
    """Describe the volume with the largest shortfall after growth, or return an empty string.

    The space that the plan keeps free on a volume counts as usable here.
    """
    spaces = spaces_to_check(plan)
    min_spare_gib, name = min(
        ((space.spare_gib or 0) + (space.free_gib or 0), space.volume.name) for space in spaces
    )
    location = lower_first(name) if name == TOGETHER else name
    return (
        f"there is a shortfall of {whole_gib(-min_spare_gib)} on {location}"
        if round(min_spare_gib) < 0
        else ""
    )


def _space_gaps(plan: Plan) -> tuple[PlanField, ...]:
    """Return the missing sizes of volumes and virtual disks."""
    if not volume_spaces(plan):
        return (("storage", "volumes"),)
    volumes = tuple(
        (path("storage", "volumes", space.volume.name), "size_gib")
        for space in volume_spaces(plan)
        if space.volume.size_gib is None
    )
    disks = tuple(place for space in volume_spaces(plan) for place in space.undecided)
    vms_without_disks = tuple((path("vms", vm.name), "disks") for vm in plan.vms if not vm.disks)
    return volumes or disks or vms_without_disks


def _check_recovery(plan: Plan) -> Answer:
    """Check disaster recovery for each recovery group of VMs, and return the worst result.

    The result is undecided if it depends on a time that is only an estimate.
    """
    groups = recovery_groups(plan)
    if not groups:
        return Answer(None, "No recovery groups have been defined yet.")
    answers = [_check_recovery_group(plan, group) for group in groups]
    methods = {group.key for group in groups}
    is_stretched = "stretched_cluster" in methods
    if is_stretched and (outages := _site_outages(plan)):
        answers.append(_check_failures(plan, outages))
    uses_replica = is_stretched or not methods.isdisjoint(("array", "storage_replica"))
    if uses_replica and (gaps := replica_gaps(plan, plan.array_by_name)):
        answers.append(Answer(None, _describe_gaps(gaps)))
    worst_first = (False, None, True)
    worst = min(answers, key=lambda answer: worst_first.index(answer.is_met))
    return replace(worst, needs_site_failover=is_stretched)


def _site_outages(plan: Plan) -> list[FailureResult]:
    """Return the site failures after which no VM is available, whatever its recovery group."""
    return [result for result in _single_failures(plan, "site") if result.outage]


def _check_recovery_group(plan: Plan, recovery: GroupRecovery) -> Answer:
    """Check a recovery group's method against its RPO, its RTO and its bandwidth."""
    group = recovery.group
    method = recovery.method
    for field in ("lost_minutes", "down_hours", "method"):
        if getattr(group, field) is None:
            return _missing_group_field(recovery, field)
    if method is None or recovery.minutes is None:
        return Answer(None, f"No recovery method could be determined for {group.name}.")
    sites = {node.site for node in plan.nodes if node.site}
    if recovery.key == "stretched_cluster" and len(sites) < 2:
        return Answer(False, f"The recovery method for {group.name} requires nodes at two sites.")

    data_loss = duration(recovery.minutes)
    if recovery.minutes > (group.lost_minutes or 0):
        rpo = duration(group.lost_minutes) if group.lost_minutes else "zero"
        return Answer(
            False,
            f"The RPO for {group.name} is {rpo}, but its recovery method can lose up to "
            f"{data_loss} of data.",
        )

    min_hours, max_hours = method.hours
    rto_hours = group.down_hours or 0
    estimate = f"{group.name} typically recovers {_describe_hours(min_hours, max_hours)}"
    rto = f"the RTO is {duration(rto_hours * 60)}"
    if min_hours > rto_hours:
        return Answer(False, f"{estimate}, but {rto}.")
    if method.copies_disks and (problem := _bandwidth_problem(recovery)):
        return problem
    if max_hours > rto_hours:
        return Answer(
            None,
            f"{estimate}, and {rto}. A recovery test is needed to confirm that the RTO can be met.",
        )
    return Answer(True, f"{estimate}, and {rto}. The maximum data loss is {data_loss}.")


def _describe_hours(min_hours: int, max_hours: int) -> str:
    if min_hours:
        return f"in {min_hours} to {max_hours} hours"
    return f"within {pluralize(max_hours, 'hour')}"


def _bandwidth_problem(recovery: GroupRecovery) -> Answer | None:
    if recovery.needed_mbps is None:
        return _missing_group_field(recovery, "changed_gib_per_day")
    if not recovery.line_mbps:
        return _missing_group_field(recovery, "line_mbps")
    if recovery.needed_mbps > recovery.line_mbps:
        name = recovery.group.name
        return Answer(
            False, f"The replication bandwidth for {name} is too low for its data change rate."
        )
    return None


def _missing_group_field(recovery: GroupRecovery, field: str) -> Answer:
    gap = (path("recovery", recovery.group.name), field)
    return Answer(None, _describe_gaps((gap,)))


FAILURES: dict[str, Callable[[Plan], Answer]] = {
    "node_failure": _check_node_failure,
    "maintenance_failure": _check_maintenance_failure,
    "component_failure": _check_component_failure,
    "redundancy": _check_redundancy,
    "site_failure": _check_site_failure,
}
MEASURES: dict[str, Callable[[Plan], Answer]] = {
    **FAILURES,
    "recovery": _check_recovery,
    "growth": _check_growth,
}
