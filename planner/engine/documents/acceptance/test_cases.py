"""Chooses the failure tests from the failure analysis, each with the result that it predicts.

Components with the same result share a test. A failure is not tested if it causes an outage or
takes data offline, or if its result depends on values that are not set.
"""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.assessment import Assessment, assess, impact_of_each_step
from planner.engine.analysis.failures.components import components_text, with_kind
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.analysis.failures.identical_components import ComponentGroup, group_components
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.replicas import serving_arrays, standby_arrays
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import with_nominal_vm_sizes
from planner.engine.documents.acceptance.expected_results import expected_result, lost_paths
from planner.engine.documents.acceptance.failure_actions import (
    TITLES,
    failure_actions,
    failure_title,
    is_active_standby_controller,
    routine_instructions,
)
from planner.engine.documents.acceptance.model import AcceptanceTest
from planner.engine.documents.acceptance.node_cables import NodeLink, node_link
from planner.engine.documents.build_steps.plan_terms import is_rolling_upgrade
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.shared_hardware import serves_running_cluster
from planner.engine.rules.checks.network.network import spare_nics

FAILURE_FACTS = ("LM-22", "CERT-29", "OPS-08")
KINDS = tuple(TITLES)  # the components that are tested, from the mildest failure to the gravest

# Why a failure is not tested: it causes an outage, it takes volumes or a site's VMs offline, its
# result is unknown, it is unknown what a rack holds, the cluster survives it but a test of its
# own is not practical, or the cluster that is being replaced uses the component.
Reason = Literal["outage", "interruption", "unknown", "no_rack", "impractical", "in_use"]
POWER_TESTS = ("feed", "switch", "site")  # which a lab leaves out


@dataclass(frozen=True, slots=True)
class FailoverTests:
    """A plan's failure tests, and the components whose failure is not tested, with the reason."""

    tests: tuple[AcceptanceTest, ...] = ()
    untested: tuple[tuple[ComponentGroup, Reason], ...] = ()

    @property
    def kinds(self) -> frozenset[str]:
        return frozenset(test.fails.kind for test in self.tests if test.fails)


class _Failure(NamedTuple):
    """A group of identical components, and what happens when one of them fails."""

    components: ComponentGroup
    impact: Impact


@once_per_plan
def choose_failover_tests(plan: Plan) -> FailoverTests:
    """Choose a plan's failure tests. A cluster that is already in production has none."""
    if plan.is_existing or is_rolling_upgrade(plan) or not plan.nodes:
        return FailoverTests()
    failures_by_effect: dict[Hashable, list[_Failure]] = {}
    untested: list[tuple[ComponentGroup, Reason]] = []
    for group, result in _assess_each_group(plan):
        reason = _reason_not_to_test(result)
        if reason == "impractical" and _is_single_switch_fabric(plan, group.part):
            continue  # the test of its switch covers the fabric
        if reason:
            untested.append((group, reason))
            continue
        if plan.environment == "lab" and group.part.kind in POWER_TESTS:
            continue
        failure = _Failure(group, result.impact)
        failures_by_effect.setdefault(_grouping_key(failure.impact), []).append(failure)
    mildest_first = sorted(failures_by_effect.values(), key=_severity)
    return FailoverTests(tuple(map(_failure_test, mildest_first)), tuple(untested))


def _assess_each_group(plan: Plan) -> Iterator[tuple[ComponentGroup, Assessment]]:
    """Simulate the failure of one component from each group of identical components."""
    plan_cache = SharedResults(plan)
    # A node loses power with only the test VM on it, so the sizes of other VMs do not matter.
    sized_plan = with_nominal_vm_sizes(plan)
    sized_plan_cache = plan_cache if sized_plan is plan else SharedResults(sized_plan)
    for group in group_components(plan):
        if _is_spare_port(plan, group.part):
            continue
        cache = sized_plan_cache if group.part.kind == "node" else plan_cache
        impacts = impact_of_each_step(cache.plan, [group.part], in_order=False, cache=cache)
        yield group, assess(impacts)


def _is_spare_port(plan: Plan, part: Component) -> bool:
    if part.kind != "nic":
        return False
    return part.last in spare_nics(plan, plan.node_by_name[part.names[0].casefold()])


def _severity(failures: Sequence[_Failure]) -> int:
    return KINDS.index(failures[0].components.part.kind)


def _reason_not_to_test(result: Assessment) -> Reason | None:
    impact = result.impact
    if serves_running_cluster(impact.plan, impact.parts[0]):
        return "in_use"
    if result.is_undecided:
        if impact.parts[0].kind == "rack" and not _are_racks_known(impact.plan):
            return "no_rack"
        return "unknown"
    if result.effect == OUTAGE:
        return "outage"
    if impact.state.broken.is_open or (impact.vms.undecided and impact.vms.disturbed):
        return "unknown"
    loses_volumes = bool(impact.lost_data_volumes)
    if loses_volumes or (impact.parts[0].kind == "site" and _leaves_vms_behind(impact)):
        return "interruption"
    return None if _is_practical(impact.plan, impact.parts[0]) else "impractical"


def _are_racks_known(plan: Plan) -> bool:
    nodes_have_racks = all(node.rack for node in plan.nodes)
    return nodes_have_racks and all(array.rack for array in physical_arrays(plan))


def _is_single_switch_fabric(plan: Plan, part: Component) -> bool:
    fabrics = [(switch.fabric or "").casefold() for switch in plan.switches]
    return part.kind == "fabric" and fabrics.count(part.last.casefold()) == 1


def _leaves_vms_behind(impact: Impact) -> bool:
    """Return whether the loss of a site leaves VMs without room or network.

    VMs that are bound to the site are expected to stop with it.
    """
    site = impact.parts[0].last.casefold()
    losses = (loss for loss in site_losses(impact.plan) if loss.site.casefold() == site)
    return bool(impact.vms.cut_off or any(loss.today.left_out for loss in losses))


def _is_practical(plan: Plan, part: Component) -> bool:
    if part.kind == "site":
        sites = {node.site.casefold() for node in plan.nodes if node.site}
        return len(sites) > 1 and part.last.casefold() in sites
    if part.kind == "array":  # only an active-active pair is built to lose an array unnoticed
        pairs = (serving_arrays(plan, name) for name in plan.array_by_name)
        return any(part.last.casefold() in pair and len(pair) > 1 for pair in pairs)
    if part.kind == "drive":
        drives = pool_drives(plan.node_by_name[part.names[0].casefold()])
        drive = next(drive for drive in drives if drive.name == part.last)
        return drive.role != "cache" and drive.media != "pmem"
    return part.kind in KINDS


def _key(part: Component) -> str:
    """Return the key that identifies a component's failure test in recorded progress.

    A name such as "Controller A" loses its type, because ``released_titles`` cannot tell it from a
    controller named "A".
    """
    name = " ".join(part.names).casefold()
    if part.kind in ("nic", "hba"):
        return f"fail-port:{part.names[0]}/{part.last}"
    if part.kind == "controller":
        return f"fail-controller:{part.names[0]}/{part.last.casefold().removeprefix('controller ')}"
    if part.kind in ("node", "site", "array"):
        return f"fail-{part.kind}:{name}"
    if part.kind == "link":
        return f"fail-link:{name.removeprefix('site link ')}"
    fixed = {"witness": "fail-witness", "drive": "drive-removal"}
    return fixed.get(part.kind, f"power-off:{name.removeprefix('power feed ')}")


def _failure_test(failures: Sequence[_Failure]) -> AcceptanceTest:
    """Write one test for failures that have the same effect. The first one supplies the actions."""
    groups = [failure.components for failure in failures]
    impacts = [failure.impact for failure in failures]
    first_group, impact = failures[0]
    trials = tuple(_trials(impact, groups))
    nodes = _trials_on_nodes(impact.plan, first_group.part.kind, groups) if trials else {}
    parts = [group.part for group in groups]
    twins = [group.on(node) for group in groups for node in group.nodes]
    return AcceptanceTest(
        key=_key(first_group.part),
        other_keys=tuple(map(_key, (*parts, *twins))),
        title=failure_title(impact.plan, parts),
        body=tuple(failure_actions(impact)),
        routine=tuple(routine_instructions(impact)),
        trials=trials,
        trial_nodes=tuple(nodes.values()),
        expect=" ".join(expected_result(impacts)),
        facts=FAILURE_FACTS,
        fails=first_group.part,
    )


def _grouping_key(impact: Impact) -> Hashable:
    """Return a key that is equal for components of one type whose failures have the same effect."""
    part = impact.parts[0]
    if part.kind == "site":  # each site has its own test, which names the site's devices
        return part
    if part.kind == "drive":  # pulling one drive is enough, because each repair can take hours
        return part.kind
    vms = impact.vms
    vm_effects = (vms.moved, vms.gone, vms.not_placed, vms.cut_off)
    node_effects = (impact.redirected_csvs, impact.evicted_nodes, impact.unmanaged)
    # It matters only whether an effect occurs, and not which VMs or nodes it affects.
    occurrences = tuple(bool(effect) for effect in (*vm_effects, *node_effects))
    path_losses = frozenset((loss.kind, loss.remaining, loss.total) for loss in lost_paths(impact))
    is_in_standby_array = False
    if part.kind == "controller":
        is_in_standby_array = part.names[0].casefold() in standby_arrays(impact.plan)
    return part.kind, impact.effect, path_losses, occurrences, is_in_standby_array


def _each_cable_once(plan: Plan, ports: dict[str, list[str]]) -> dict[str, list[str]]:
    """Return the ports by node, without the second end of each cable between two nodes."""
    first_node_by_link: dict[NodeLink, str] = {}
    ports_to_pull: dict[str, list[str]] = {}
    for node, names in ports.items():
        for name in names:
            link = node_link(plan, node, name)
            if link is not None:
                first_node = first_node_by_link.setdefault(link, node)
                if node != first_node:
                    continue
            ports_to_pull.setdefault(node, []).append(name)
    return ports_to_pull


def _trials(impact: Impact, groups: Sequence[ComponentGroup]) -> Iterable[str]:
    """Name the component of each run of a test, unless its action names the only one."""
    plan = impact.plan
    parts = [group.part for group in groups]
    kind = parts[0].kind
    if kind in ("drive", "site", "witness"):
        return ()
    if is_active_standby_controller(impact):
        # A takeover swaps the controllers' roles, so a run is named after the array.
        return dict.fromkeys(part.names[0] for part in parts)
    if kind == "switch":  # a stack is powered off as a whole
        return dict.fromkeys(
            and_list(stack_members(plan, part.last)) or part.last for part in parts
        )
    if groups[0].nodes:
        return _trials_on_nodes(plan, kind, groups)
    return [_trial_label(plan, part) for part in parts]


def _trial_label(plan: Plan, part: Component) -> str:
    """Name a component, with a capital letter unless the label starts with its own name."""
    needs_no_array = part.kind == "controller" and len(plan.storage.arrays) == 1
    label = with_kind("controller", part.last) if needs_no_array else components_text([part])
    return label if label.split()[0] in part.last.split() else capitalize(label)


def _trials_on_nodes(plan: Plan, kind: str, groups: Sequence[ComponentGroup]) -> dict[str, str]:
    """Map the name of each node or port that a test is run with to its node."""
    names_by_node: dict[str, list[str]] = {}
    for node in plan.nodes:
        if names := [group.part.last for group in groups if node.name in group.nodes]:
            names_by_node[node.name] = names
    if kind == "node":
        return {node: node for node in names_by_node}
    if kind == "nic":
        names_by_node = _each_cable_once(plan, names_by_node)
    return {f"{node} {port}": node for node, ports in names_by_node.items() for port in ports}
