"""Derives a layout's requirements from the plan."""

from planner.engine.analysis.network_layout.existing_networks import switch_for_vms
from planner.engine.analysis.network_layout.hosts import TeamKind
from planner.engine.analysis.network_layout.network_sets import (
    MAX_IN_SET,
    LayoutRequirements,
    StorageKind,
    Variant,
    min_nics_for_converged,
)
from planner.engine.analysis.network_layout.nics import differ_in, slots
from planner.engine.core.hardware.team_members import SAME_IN_SET
from planner.engine.core.plan import VERSIONS, Plan, at_least

MIN_NICS = 2


def layout_obstacle(plan: Plan) -> str | None:
    """Return what the user must do before the ports can be laid out, if anything."""
    if plan.storage.type is None:
        return "Select the storage type first, because iSCSI and SMB require different networks."
    if len(slots(plan)) < MIN_NICS:
        return "Give every node at least two NICs, with the same names on all nodes."
    if local := next((network.name for network in plan.networks if network.site), None):
        return (
            f"{local} is limited to one site, but a suggested layout requires networks that "
            "reach all nodes. Clear the network's site, or assign the NICs manually."
        )
    return None


def storage_kind(plan: Plan) -> StorageKind:
    """Return how storage connects: ``iscsi`` over NICs, ``block`` over HBAs, or ``smb``.

    If the plan has several storage types, the first one that needs networks is used.
    """
    has_iscsi_hbas = all(any(hba.kind == "iscsi" for hba in node.hbas) for node in plan.nodes)
    for kind in plan.storage_types:
        if kind in ("smb", "storage_spaces_direct"):
            return "smb"
        if kind == "iscsi" and not has_iscsi_hbas:
            return "iscsi"
    return "block"


def switch_team_of(plan: Plan) -> TeamKind | None:
    """Return the team type that all nodes support under a virtual switch, or None."""
    newest_version = max((plan.version_of(node) for node in plan.nodes), key=VERSIONS.index)
    if at_least(plan.oldest_version, "2016"):
        return "set"
    if at_least(plan.oldest_version, "2012") and not at_least(newest_version, "2022"):
        return "lbfo"
    return None


def layout_requirements(plan: Plan, variant: Variant) -> LayoutRequirements:
    """Return the facts that determine a layout. It is converged only if the plan allows that."""
    dedicated = {vm.dedicated_nic.casefold() for vm in plan.vms if vm.dedicated_nic}
    nics = sum(slot.name.casefold() not in dedicated for slot in slots(plan))
    kind = storage_kind(plan)
    on_team = _storage_on_team(plan, nics)
    can_team = switch_team_of(plan) is not None and nics >= min_nics_for_converged(kind, on_team)
    purposes = [set(network.purposes) for network in plan.networks]
    return LayoutRequirements(
        nics=nics,
        storage=kind,
        converged=variant == "converged" and can_team and not _has_unteamed_traffic(plan),
        switch_team=switch_team_of(plan),
        plain_team=at_least(plan.oldest_version, "2012"),
        storage_on_team=on_team,
        management_with_vms=any({"management", "vm"} <= traffic for traffic in purposes),
        migration_with_others=any(
            "live_migration" in traffic and len(traffic) > 1 for traffic in purposes
        ),
    )


def _storage_on_team(plan: Plan, nics: int) -> int:
    """Return how many storage networks a converged team of ``nics`` NICs would carry.

    The result is one per NIC if all NICs support RDMA, and otherwise two. It is 0 if the NICs
    differ or the Windows Server version does not support RDMA under a virtual switch.
    """
    members = slots(plan)[: min(nics, MAX_IN_SET)]
    identical = not any(differ_in(SAME_IN_SET, members[0], other) for other in members[1:])
    if not identical or not at_least(plan.oldest_version, "2016"):
        return 0
    return len(members) if all(slot.rdma for slot in members) else 2


def _has_unteamed_traffic(plan: Plan) -> bool:
    """Return whether the VMs' switch or a non-storage network is already on a single NIC."""
    for connection in plan.connections:
        is_on_single_nic = connection.team is None and bool(connection.nics)
        if is_on_single_nic and not {"iscsi", "smb"} & set(connection.network.purposes):
            return True
    if any(connection.virtual_switch and connection.team for connection in plan.connections):
        return False
    switch = switch_for_vms(plan, None)
    return bool(switch and switch.via and switch.via.casefold() not in plan.team_by_name)
