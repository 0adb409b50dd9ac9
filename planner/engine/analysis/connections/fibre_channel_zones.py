"""Generates Fibre Channel aliases and zones, with one initiator and one array per zone.

A zone holds the paths that ``storage_paths`` finds from one HBA port, so that zones and path counts
agree. Names are valid on the switches of all common vendors. They use letters, digits and
underscores, start with a letter, have at most 64 characters, and are unique regardless of case.
"""

import re
import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.connections.storage_paths import (
    StoragePath,
    fabric_of,
    paths,
    storage_hbas,
)
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.schema import ArrayPort, Hba, Node, StorageArray, Switch, Vm

MAX_NAME_LENGTH = 64


@dataclass(frozen=True, slots=True)
class Alias:
    """A Fibre Channel alias for one HBA or array port. ``wwpn`` is None if it is not set."""

    name: str
    owner: str
    port: str
    wwpn: str | None
    initiator: bool


@dataclass(frozen=True, slots=True)
class Zone:
    """A Fibre Channel zone with one initiator and all the ports that it reaches on one array."""

    name: str
    initiator: Alias
    targets: tuple[Alias, ...]


@dataclass(frozen=True, slots=True)
class GuestZone:
    """A zone for a VM's virtual HBA, whose two WWPNs Hyper-V generates with the VM."""

    name: str
    vm: Vm
    targets: tuple[Alias, ...]


@dataclass(frozen=True, slots=True)
class Fabric:
    """A Fibre Channel fabric with its switches, aliases and zones. ``name`` may be empty."""

    name: str
    switches: tuple[str, ...]
    aliases: tuple[Alias, ...]
    zones: tuple[Zone, ...]
    guests: tuple[GuestZone, ...]


class SwitchNames:
    """Generates unique alias and zone names that a Fibre Channel switch accepts."""

    def __init__(self) -> None:
        self._taken: set[str] = set()

    def take(self, *parts: str) -> str:
        """Reserve and return a name joined from the parts, adding a number if it is taken."""
        base_name = "_".join(filter(None, map(switch_safe_name, parts)))
        if not base_name[:1].isalpha():
            base_name = f"P_{base_name}" if base_name else "P"
        name = base_name[:MAX_NAME_LENGTH]
        number = 2
        while name.casefold() in self._taken:
            suffix = f"_{number}"
            name = f"{base_name[: MAX_NAME_LENGTH - len(suffix)]}{suffix}"
            number += 1
        self._taken.add(name.casefold())
        return name


def switch_safe_name(text: str) -> str:
    """Strip accents from ``text`` and replace each run of other symbols with an underscore."""
    plain = unicodedata.normalize("NFKD", text).encode("ascii", "ignore").decode("ascii")
    return re.sub(r"[^A-Za-z0-9]+", "_", plain).strip("_")


@dataclass(frozen=True, slots=True)
class _Initiator:
    """A node's HBA port and the ports that it reaches on each storage array."""

    node: Node
    hba: Hba
    arrays: tuple[tuple[StorageArray, tuple[ArrayPort, ...]], ...]


def build_fabric_zones(plan: Plan) -> tuple[Fabric, ...]:
    """Return the aliases and zones of every Fibre Channel fabric that a node's HBA is in.

    The result is empty if the plan has no Fibre Channel storage. An HBA that is cabled directly to
    an array needs no zone.
    """
    if "fibre_channel" not in plan.storage_types:
        return ()
    names = SwitchNames()
    by_fabric: dict[str | None, list[_Initiator]] = {}
    for initiator_port in _initiators(plan):
        if not is_direct(initiator_port.hba):
            fabric = fabric_of(plan, initiator_port.hba.switch)
            by_fabric.setdefault(fabric, []).append(initiator_port)
    return tuple(_build_fabric(plan, key, members, names) for key, members in by_fabric.items())


def _initiators(plan: Plan) -> Iterator[_Initiator]:
    for node in plan.nodes:
        paths_by_array = [(array, paths(plan, node, array)) for array in plan.storage.arrays]
        for hba in storage_hbas(plan, node, "fibre_channel"):
            yield _Initiator(node, hba, tuple(_targets_by_array(hba, paths_by_array)))


def _targets_by_array(
    hba: Hba, paths_by_array: list[tuple[StorageArray, tuple[StoragePath, ...]]]
) -> Iterator[tuple[StorageArray, tuple[ArrayPort, ...]]]:
    for array, array_paths in paths_by_array:
        targets = tuple(path.target for path in array_paths if path.port.name == hba.name)
        if targets:
            yield array, targets


def _build_fabric(
    plan: Plan, key: str | None, members: list[_Initiator], names: SwitchNames
) -> Fabric:
    switches = [switch for switch in plan.switches if key and fabric_of(plan, switch.name) == key]
    targets: dict[tuple[str, str], Alias] = {}
    initiators: list[Alias] = []
    zones: list[Zone] = []
    for member in members:
        node = member.node
        hba = member.hba
        alias_name = names.take(node.name, hba.name)
        initiator = Alias(alias_name, node.name, hba.name, hba.wwpn, initiator=True)
        initiators.append(initiator)
        for array, ports in member.arrays:
            zone_targets = tuple(_target_alias(array, port, targets, names) for port in ports)
            zone_name = names.take("Z", node.name, hba.name, array.name)
            zones.append(Zone(zone_name, initiator, zone_targets))
    name = _fabric_name(switches) or key or ""
    return Fabric(
        name=name,
        switches=tuple(switch.name for switch in switches),
        aliases=(*initiators, *targets.values()),
        zones=tuple(zones),
        guests=tuple(_guest_zones(plan, name, tuple(targets.values()), names)),
    )


def _fabric_name(switches: list[Switch]) -> str:
    """Return the name that the plan gives a fabric, or else a list of its switches."""
    for switch in switches:
        if switch.fabric:
            return switch.fabric
    return ", ".join(switch.name for switch in switches)


def _target_alias(
    array: StorageArray, port: ArrayPort, aliases: dict[tuple[str, str], Alias], names: SwitchNames
) -> Alias:
    key = (array.name.casefold(), port.name.casefold())
    if key not in aliases:
        alias = names.take(array.name, port.name)
        aliases[key] = Alias(alias, array.name, port.name, port.wwpn, initiator=False)
    return aliases[key]


def _guest_zones(
    plan: Plan, fabric: str, targets: tuple[Alias, ...], names: SwitchNames
) -> Iterator[GuestZone]:
    """Yield a zone in ``fabric`` for each VM that has a virtual HBA.

    Each zone contains the array ports in ``targets``. If there are none, no zone is yielded.
    """
    for vm in plan.vms:
        if vm.has_virtual_hba and targets:
            yield GuestZone(names.take("Z", vm.name, "vFC", fabric), vm, targets)
