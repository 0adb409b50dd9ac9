"""Finds the types of traffic whose path cannot be traced yet because values are missing.

A component may look like a single point of failure only because its partner has no cable in the
plan yet. If similar components have a value that is missing here, other rules report it as an open
question.
"""

from collections.abc import Hashable, Iterable, Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan

NODES, MANAGEMENT, VMS, STORAGE = "nodes", "management", "VM", "storage"


@once_per_plan
def untraceable_traffic(plan: Plan) -> frozenset[str]:
    """Return the types of traffic whose path is not completely specified in the plan."""
    return frozenset(_untraceable_types(plan))


def _untraceable_types(plan: Plan) -> Iterator[str]:
    uplinks = (switch for switch in plan.virtual_switches if switch.type in ("external", None))
    if any(switch.via is None for switch in uplinks) or _lacks_nic_switch(plan):
        yield from (NODES, MANAGEMENT, VMS)
    if any(hba.virtual_san is None for vm in plan.vms for hba in vm.hbas):
        yield VMS
    lacks_hba_type = any(hba.kind is None for node in plan.nodes for hba in node.hbas)
    if lacks_hba_type or _lacks_storage_cabling(plan):
        yield STORAGE


def _lacks_nic_switch(plan: Plan) -> bool:
    """Return whether a NIC's switch seems to be missing from the plan.

    This is the case if the NIC has neither a switch nor a direct cable, but another NIC in its team
    or with the same name has a switch.
    """
    with_switch: set[Hashable] = set()
    without_cable: set[Hashable] = set()
    for node in plan.nodes:
        for nic in node.nics:
            peer_groups: set[Hashable] = {nic.name.casefold()}
            if nic.team:
                peer_groups.add((node.name, nic.team))
            if nic.switch:
                with_switch |= peer_groups
            elif nic.direct_cable is None:
                without_cable |= peer_groups
    return bool(with_switch & without_cable)


def _lacks_storage_cabling(plan: Plan) -> bool:
    """Return whether the storage cabling is only partly entered in the plan.

    This is the case if only some of an array's ports have a switch or a controller set, or if only
    some Fibre Channel switches have a fabric set. A switch without a type may be one of them if an
    HBA is cabled to it.
    """
    hba_switches = {(hba.switch or "").casefold() for node in plan.nodes for hba in node.hbas}
    fabrics = [
        switch.fabric
        for name, switch in plan.switch_by_name.items()
        if switch.kind == "fibre_channel" or (switch.kind is None and name in hba_switches)
    ]
    return _is_partly_set(fabrics) or any(
        _is_partly_set(port.switch for port in array.ports)
        or _is_partly_set(port.controller for port in array.ports)
        for array in plan.storage.arrays
    )


def _is_partly_set(values: Iterable[str | None]) -> bool:
    is_unset = [value is None for value in values]
    return any(is_unset) and not all(is_unset)
