"""Selects a cluster's networks and uplinks for a given number of NICs, in assignment order.

An uplink is a NIC or a NIC team, with or without a virtual switch, that carries networks. Sources:
NET-01 to NET-09 for the number of NICs; STO-ISCSI-04 and -05, STO-SMB-05, S2D-04 and S2D-29 for
storage; TEAM-03 to TEAM-14 for teams.
"""

from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.schema.fields import Purpose

StorageKind = Literal["iscsi", "block", "smb"]  # over NICs, over HBAs, over SMB between hosts
Variant = Literal["separate", "converged"]
MAX_IN_SET = 8


@dataclass(frozen=True, slots=True)
class WantedNetwork:
    """A network that the layout needs, with its name and purposes."""

    name: str
    purposes: tuple[Purpose, ...]


@dataclass(frozen=True, slots=True)
class UplinkSpec:
    """An uplink that a layout needs: its networks, ``width`` NICs, and perhaps a virtual switch."""

    key: str
    networks: tuple[WantedNetwork, ...]
    width: int = 1
    has_switch: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class LayoutRequirements:
    """The facts about a plan that determine its network layout.

    ``nics`` is the number of usable NICs. ``switch_team`` is the type of team that a virtual switch
    can use, and ``plain_team`` says whether hosts can team NICs without a virtual switch.
    ``storage_on_team`` is the number of storage networks on a team, one for each RDMA NIC in it
    (TEAM-14), or 0 if storage cannot use the team. ``management_with_vms`` and
    ``migration_with_others`` say which traffic already shares a network in the plan.
    """

    nics: int
    storage: StorageKind
    converged: bool = False
    switch_team: Literal["set", "lbfo"] | None = None
    plain_team: bool = False
    storage_on_team: int = 0
    management_with_vms: bool = False
    migration_with_others: bool = False


LAN = WantedNetwork("LAN", ("management", "vm"))
MANAGEMENT = WantedNetwork("Management", ("management",))
VMS = WantedNetwork("VM", ("vm",))
HEARTBEAT = WantedNetwork("Heartbeat", ("cluster", "live_migration"))
ONLY_HEARTBEAT = WantedNetwork("Heartbeat", ("cluster",))
MIGRATION = WantedNetwork("Live-Migration", ("live_migration",))
ISCSI = WantedNetwork("iSCSI", ("iscsi",))
ISCSI_A = replace(ISCSI, name="iSCSI-A")
ISCSI_B = replace(ISCSI, name="iSCSI-B")
HEARTBEAT_AND_ISCSI = WantedNetwork("Heartbeat-iSCSI", ("cluster", "live_migration", "iscsi"))
STORAGE_1 = WantedNetwork("Storage-1", ("cluster", "live_migration", "smb"))
STORAGE_2 = replace(STORAGE_1, name="Storage-2")
ISCSI_UPLINKS = (UplinkSpec("iscsi-a", (ISCSI_A,)), UplinkSpec("iscsi-b", (ISCSI_B,)))
SMB_UPLINKS = (UplinkSpec("storage-1", (STORAGE_1,)), UplinkSpec("storage-2", (STORAGE_2,)))


def needed_uplinks(requirements: LayoutRequirements) -> tuple[UplinkSpec, ...]:
    """Return the uplinks of a converged or separate layout, with the essential ones first."""
    if requirements.converged:
        return _build_converged_uplinks(requirements)
    return _build_separate_uplinks(requirements)


def _build_separate_uplinks(requirements: LayoutRequirements) -> tuple[UplinkSpec, ...]:
    """Start with the fewest uplinks, and use each spare NIC for the next most useful thing.

    The order is a second storage path, a NIC for VMs, a NIC for live migration, and then teams.
    """
    uplinks = [UplinkSpec("lan", (LAN,), has_switch=True), *_essential_uplinks(requirements)]
    spare_nics = requirements.nics - len(uplinks)
    if spare_nics and requirements.storage == "iscsi" and requirements.nics > 2:
        _replace_uplink(uplinks, "iscsi-a", *ISCSI_UPLINKS)
        spare_nics -= 1
    if spare_nics and requirements.storage == "smb":
        _replace_uplink(uplinks, "storage-1", *SMB_UPLINKS)
        spare_nics -= 1
    if spare_nics and not requirements.management_with_vms:
        for_vms = UplinkSpec("vm", (VMS,), has_switch=True)
        _replace_uplink(uplinks, "lan", UplinkSpec("lan", (MANAGEMENT,)), for_vms)
        spare_nics -= 1
    if spare_nics and requirements.storage != "smb" and not requirements.migration_with_others:
        _replace_uplink(uplinks, "heartbeat", UplinkSpec("heartbeat", (ONLY_HEARTBEAT,)))
        uplinks.append(UplinkSpec("migration", (MIGRATION,)))
        spare_nics -= 1
    return tuple(_team_spare_nics(uplinks, spare_nics, requirements))


def _replace_uplink(uplinks: list[UplinkSpec], key: str, *replacements: UplinkSpec) -> None:
    index = [uplink.key for uplink in uplinks].index(key)
    uplinks[index : index + 1] = replacements


def _essential_uplinks(requirements: LayoutRequirements) -> list[UplinkSpec]:
    """Return the uplinks that a separate layout needs in addition to the LAN."""
    if requirements.storage == "smb":
        return [UplinkSpec("storage-1", (STORAGE_1,))]
    if requirements.storage == "block":
        return [UplinkSpec("heartbeat", (HEARTBEAT,))]
    if requirements.nics == 2:
        return [UplinkSpec("heartbeat", (HEARTBEAT_AND_ISCSI,))]
    return [UplinkSpec("heartbeat", (HEARTBEAT,)), UplinkSpec("iscsi-a", (ISCSI,))]


def _team_spare_nics(
    uplinks: list[UplinkSpec], spare_nics: int, requirements: LayoutRequirements
) -> list[UplinkSpec]:
    """Return the uplinks, widened to two-NIC teams for as long as spare NICs remain.

    The uplink for VM traffic gets a second NIC first, followed by the management uplink.
    """
    for uplink in sorted(uplinks, key=lambda uplink: not uplink.has_switch):
        if uplink.has_switch:
            may_team = requirements.switch_team is not None
        else:
            may_team = requirements.plain_team and uplink.key == "lan"
        if spare_nics and may_team:
            _replace_uplink(uplinks, uplink.key, replace(uplink, width=2))
            spare_nics -= 1
    return uplinks


def _build_converged_uplinks(requirements: LayoutRequirements) -> tuple[UplinkSpec, ...]:
    storage_uplinks = _unteamed_storage_uplinks(requirements)
    width = min(requirements.nics - len(storage_uplinks), MAX_IN_SET)
    networks: tuple[WantedNetwork, ...] = (MANAGEMENT, VMS)
    if requirements.storage != "smb":
        networks += (ONLY_HEARTBEAT, MIGRATION)
    elif not storage_uplinks:
        networks += tuple(
            _storage_network(number) for number in range(1, requirements.storage_on_team + 1)
        )
    return (UplinkSpec("converged", networks, width=width, has_switch=True), *storage_uplinks)


def _storage_network(number: int) -> WantedNetwork:
    return replace(STORAGE_1, name=f"Storage-{number}")


def _unteamed_storage_uplinks(requirements: LayoutRequirements) -> list[UplinkSpec]:
    """Return the storage uplinks that stay outside the converged team.

    iSCSI is never teamed. SMB storage between hosts is separate if its NICs cannot be teamed.
    """
    if requirements.storage == "iscsi" and requirements.nics > 3:
        return list(ISCSI_UPLINKS)
    if requirements.storage == "iscsi":
        return [UplinkSpec("iscsi-a", (ISCSI,))]
    if requirements.storage == "smb" and not requirements.storage_on_team:
        return list(SMB_UPLINKS)
    return []


def min_nics_for_converged(kind: StorageKind, storage_on_team: int) -> int:
    """Return the NICs that a converged layout needs: two to team, plus any for storage."""
    if kind == "iscsi":
        return 3
    return 4 if kind == "smb" and not storage_on_team else 2
