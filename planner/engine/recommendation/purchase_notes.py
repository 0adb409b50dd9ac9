"""Explains the purchases that do not follow from a change's title, and how to avoid them."""

from collections import Counter
from collections.abc import Iterator, Sequence

from planner.engine.analysis.capacity.license_needs import MAX_STANDARD_SETS
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.baseline import retired_devices
from planner.engine.core.text.formatting import and_list
from planner.engine.offers.licenses import is_pack, single_licenses
from planner.engine.offers.pieces import hardware, priced_ports
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.remedies.capacity import MEMORY_RULES, PROCESSOR_RULES
from planner.engine.recommendation.remedies.new_parts import NO_SLOT
from planner.engine.rules import Finding
from planner.engine.schema import Node, Switch


def purchase_notes(
    change: RecommendedChange, faults: Sequence[Finding], before: Plan, after: Plan
) -> Iterator[str]:
    rules = {fault.rule.id for fault in faults}
    if change.key == "ports" and change.objection == NO_SLOT:
        yield (
            "Each kind of traffic needs two sufficiently fast ports that do not fail together, "
            "and the present cards cannot provide them."
        )
    if rules.intersection(PROCESSOR_RULES):
        yield (
            "This is based on the VMs' assigned vCPUs, so measure the actual load before you "
            "order. If it is low, remove vCPUs or accept a higher ratio instead."
        )
    if rules.intersection(MEMORY_RULES):
        yield "This is based on the VMs' assigned memory, so first check whether any is oversized."
    yield from _switch_notes(before, after)
    yield from _license_notes(before, after)


def _switch_notes(before: Plan, after: Plan) -> Iterator[str]:
    """Name the switches on order that need more ports, since they are not an added purchase."""
    old_sizes = _ordered_switch_sizes(before)
    names_by_sizes = by_key(
        ((old_sizes[name], size), name)
        for name, size in _ordered_switch_sizes(after).items()
        if 0 < old_sizes.get(name, 0) < size
    )
    for (old_size, size), names in names_by_sizes.items():
        yield f"Order {and_list(names)} with {size} ports instead of {old_size}."


def _ordered_switch_sizes(plan: Plan) -> dict[str, int]:
    return {
        part.device.name: priced_ports(part.piece)
        for part in hardware(plan)
        if isinstance(part.device, Switch) and not part.piece.owned
    }


def _license_notes(before: Plan, after: Plan) -> Iterator[str]:
    added = Counter(single_licenses(after)) - Counter(single_licenses(before))
    if not any(map(is_pack, added)):
        return
    if (before.windows_server, before.edition) != (after.windows_server, after.edition):
        if not after.is_existing:
            yield "These licenses replace those in the order."
        elif before.windows_server != after.windows_server and after.licenses is None:
            yield "Deduct any licenses that the client has with active Software Assurance."
        return
    if after.licenses:
        yield "The client's own licenses are deducted wherever they can be used."
    elif _retired_servers(after) > _retired_servers(before):
        yield (
            "Licenses are listed because OEM licenses cannot move to a new server. If the client "
            "has volume licenses, reassign them, and buy only what they do not cover."
        )
    elif after.edition == "standard":
        old_cores, new_cores = (
            sum(node.processor.cores or 0 for node in plan.nodes) for plan in (before, after)
        )
        cause = "adds cores" if new_cores > old_cores else "lets a node take over more VMs"
        yield (
            "Standard edition licenses all of a node's cores again for every two Windows VMs that "
            f"it may have to run, and this change {cause}. Compare Datacenter, which is "
            f"usually cheaper above {2 * MAX_STANDARD_SETS} Windows VMs on a node."
        )
    else:
        yield "Windows Server is licensed by the physical core, so new cores need licenses."
    if after.windows_server != VERSIONS[-1]:
        yield "Buy licenses for the current version, and use their downgrade rights."


def _retired_servers(plan: Plan) -> int:
    return sum(isinstance(device, Node) for device in retired_devices(plan))
