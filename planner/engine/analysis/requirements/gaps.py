"""Finds and describes the missing plan values that keep a client requirement open."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.failures.components import powered_components
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.paths import names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.core.workload.vms import virtual_nics
from planner.engine.schema import Node, StorageArray, Switch


def basic_gaps(plan: Plan) -> tuple[PlanField, ...]:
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


def wiring_gaps(plan: Plan) -> tuple[PlanField, ...]:
    """Return the missing cables and power feeds, whose failure cannot be simulated."""
    gaps = list(_missing_cables(plan))
    gaps += [(device_path(array), "ports") for array in plan.storage.arrays if not array.ports]
    gaps += [(path("vms", vm.name), "nics") for vm in plan.vms if not vm.nics]
    for vm, nic in virtual_nics(plan):
        if not nic.virtual_switch:
            gaps.append((path("vms", vm.name, "nics", nic.name), "virtual_switch"))
    for device in powered_components(plan):
        if not device.power_feeds:
            gaps.append((device_path(device), "power_feeds"))
    return tuple(gaps)


def _missing_cables(plan: Plan) -> Iterator[PlanField]:
    """Yield the NICs and HBAs in use that have no switch, and the nodes without networking.

    A port without a switch would appear to survive the failure of any switch.
    """
    for node in plan.nodes:
        if not node.nics or not node.interfaces:
            yield device_path(node), "interfaces" if node.nics else "nics"
        names = {interface.via for interface in node.interfaces}
        names |= {switch.name for switch in plan.virtual_switches}
        used_nics = {nic.name for name in names for nic in plan.nics_below(node, name).nics}
        for port in ports(node):
            is_used = port.name in used_nics or (port in node.hbas and port.kind == "fibre_channel")
            if is_used and not (port.switch or port.direct_cable):
                kind = "nics" if port in node.nics else "hbas"
                yield path("nodes", node.name, kind, port.name), "switch"


def device_path(device: Node | Switch | StorageArray) -> str:
    if isinstance(device, StorageArray):
        return path("storage", "arrays", device.name)
    return path("nodes" if isinstance(device, Node) else "switches", device.name)


def describe_gaps(gaps: tuple[PlanField, ...]) -> str:
    """Return a message that names one missing field and the objects that lack it.

    ``gaps`` holds (object path, field) pairs, and the first pair determines the field.
    """
    first, field = gaps[0]
    owners = [
        subject_label(subject)
        for subject, other in gaps
        if other == field and len(names_in(subject)) > 1
    ]
    name = lower_first(label(*field_at(first, field)))
    if owners:
        name += f" for {join_names(owners)}"
    return f"A required value is not set: {name}."


def space_gaps(plan: Plan) -> tuple[PlanField, ...]:
    """Return the missing sizes of volumes and virtual disks."""
    if not volume_spaces(plan):
        return (("storage", "volumes"),)
    volumes = tuple(
        (path("storage", "volumes", space.volume.name), "size_gib")
        for space in volume_spaces(plan)
        if space.volume.size_gib is None
    )
    disks = tuple(gap for space in volume_spaces(plan) for gap in space.undecided)
    vms_without_disks = tuple((path("vms", vm.name), "disks") for vm in plan.vms if not vm.disks)
    return volumes or disks or vms_without_disks
