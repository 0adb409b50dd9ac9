"""Finds the hardware that the client already owns, but that the plan describes only by assumption.

An assumed value for new hardware says what to order. For owned hardware, it may simply be wrong.

A list has no value that could be marked as assumed, so one field stands for each item's existence:
``kind`` for a switch or an HBA, and ``card`` for a NIC.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Literal, NamedTuple

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.hardware.known_hardware.nodes import is_known_value
from planner.engine.core.paths import field_path, path
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.core.running.ownership import existing_array, existing_server, with_ownership
from planner.engine.schema import Node, StorageArray, Switch

Topic = Literal["cores", "memory", "cards", "hbas", "drives", "switches", "capacity"]
SERVER_SIZES: frozenset[Topic] = frozenset({"cores", "memory"})
SIZES: frozenset[Topic] = SERVER_SIZES | {"drives", "capacity"}
LISTS: dict[type, tuple[str, ...]] = {
    Node: ("nodes",),
    Switch: ("switches",),
    StorageArray: ("storage", "arrays"),
}
RESULTS_ON_GUESSES = (
    "These results apply only if the client's hardware is as the plan assumes, which has not been "
    "confirmed."
)
RESULTS_ON_GUESSED_LAYOUT = "These results are based on an assumed port layout."
GUESSED_VOLUMES = "The volumes are guesses based on the size of the VMs."


class Guess(NamedTuple):
    """What to ask the client for: the value or list ``field`` of the object at ``subject``."""

    topic: Topic
    subject: str
    field: str


@once_per_plan
def guessed_hardware(plan: Plan) -> tuple[Guess, ...]:
    """Return at most one guess per topic for each owned server or array, and for the switches."""
    return tuple(_guesses(with_ownership(plan)))


def guessed_topics(plan: Plan) -> frozenset[Topic]:
    return frozenset(guess.topic for guess in guessed_hardware(plan))


def guessed_places(plan: Plan) -> frozenset[str]:
    """Return the paths of the guessed values and lists, such as ``nodes/HV01/memory_gib``."""
    return frozenset(field_path(guess.subject, guess.field) for guess in guessed_hardware(plan))


def has_guessed_feeds(plan: Plan, device: Node | Switch | StorageArray) -> bool:
    """Return whether the plan merely assumes that the client's device has redundant power."""
    if not device.owned or not device.power_feeds:
        return False
    return is_assumed(plan, *LISTS[type(device)], device.name, "power_feeds")


def assumes_client_feeds(plan: Plan) -> bool:
    """Return whether all devices have two power feeds, if the client's are as the plan assumes."""
    devices: list[Node | Switch | StorageArray] = [
        *plan.nodes,
        *plan.switches,
        *physical_arrays(plan),
    ]
    if not any(has_guessed_feeds(plan, device) for device in devices):
        return False
    return all(len(set(map(str.casefold, device.power_feeds))) > 1 for device in devices)


def has_guessed_controllers(plan: Plan, array: StorageArray) -> bool:
    """Return whether the plan merely assumes that the client's array has several controllers."""
    array = existing_array(with_ownership(plan).array_by_name.get(array.name.casefold(), array))
    is_stated = array.standby_controller or array.runs_on_nodes
    if is_stated or not array.owned or len({port.controller for port in array.ports}) < 2:
        return False
    ports = ("storage", "arrays", array.name, "ports")
    return all(is_assumed(plan, *ports, port.name, "controller") for port in array.ports)


def has_guessed_layout(plan: Plan) -> bool:
    """Return whether nobody has entered what the NIC ports of a running cluster carry.

    The first node stands for all nodes, as it does in the wizard's table.
    """
    if not (plan.is_existing and plan.nodes):
        return False
    node = with_ownership(plan).nodes[0]
    if not node.owned or len(node.nics) < 2 or not node.interfaces:
        return False
    if plan.baseline and not has_guessed_layout(plan.baseline):
        return False
    return all(
        _is_guess(plan, node, interface, "interfaces", interface.network, "via")
        for interface in node.interfaces
    )


@once_per_plan
def has_guessed_speeds(plan: Plan) -> bool:
    """Return whether it is a guess how fast the client's ports are, or which speed serves what."""
    for node in (existing_server(node) for node in with_ownership(plan).nodes if node.owned):
        ports = [("nics", nic) for nic in node.nics] + [("hbas", hba) for hba in node.hbas]
        if any(_is_guess(plan, node, port, kind, port.name, "speed_gbps") for kind, port in ports):
            return True
        if len({nic.speed_gbps for nic in node.nics}) > 1 and has_guessed_layout(plan):
            return True
    return False


@once_per_plan
def guessed_volumes(plan: Plan) -> frozenset[str]:
    """Return the names of a running cluster's volumes that nobody has entered."""
    if not plan.is_existing:
        return frozenset()
    is_witness_guessed = is_assumed(plan, "quorum", "witness", "type")
    names = frozenset(
        volume.name
        for volume in plan.storage.volumes
        if (volume.purpose != "witness" or is_witness_guessed)
        and volume.size_gib
        and is_assumed(plan, "storage", "volumes", volume.name, "size_gib")
    )
    return names & guessed_volumes(plan.baseline) if plan.baseline else names


def has_guessed_volumes(plan: Plan) -> bool:
    """Return whether any volume for VMs is a guess. Nobody is asked about the small disks."""
    names = guessed_volumes(plan)
    return any(volume.purpose == "csv" and volume.name in names for volume in plan.storage.volumes)


@once_per_plan
def leftover_volumes(plan: Plan) -> frozenset[str]:
    """Return the names of the guessed volumes that remain after real ones were entered."""
    today = plan.baseline or plan
    names = {volume.name for volume in today.storage.volumes if volume.purpose == "csv"}
    has_real_volumes = bool(names - guessed_volumes(today))
    return guessed_volumes(plan) & names if has_real_volumes else frozenset()


def without_leftover_volumes(plan: Plan) -> Plan:
    """Return a plan for adding up the space that is certainly taken. Its VMs are not moved."""
    names = leftover_volumes(plan)
    return _without_volumes(plan, names) if names else plan


def _without_volumes(plan: Plan, names: frozenset[str]) -> Plan:
    volumes = tuple(volume for volume in plan.storage.volumes if volume.name not in names)
    baseline = _without_volumes(plan.baseline, names) if plan.baseline else None
    return replace(plan, storage=replace(plan.storage, volumes=volumes), baseline=baseline)


def owns_servers(plan: Plan) -> bool:
    return any(node.owned for node in with_ownership(plan).nodes)


def _has_existing_network(plan: Plan) -> bool:
    """Return whether the client owns Ethernet switches, or servers that must be cabled to some.

    A kept host says nothing about the cluster's switches, to which it is cabled in its turn.
    """
    return any(node.owned for node in other_nodes(plan)) or any(
        switch.owned and switch.kind == "ethernet" for switch in plan.switches
    )


def _guesses(plan: Plan) -> Iterator[Guess]:
    for node in plan.nodes:
        if node.owned:
            yield from _server_guesses(plan, existing_server(node))
    if _has_existing_network(plan) and _has_guessed_switches(plan):
        yield Guess("switches", "", "switches")
    for array in plan.storage.arrays:
        names = ("storage", "arrays", array.name)
        if array.owned and array.usable_gib and is_assumed(plan, *names, "usable_gib"):
            yield Guess("capacity", path(*names), "usable_gib")


def _has_guessed_switches(plan: Plan) -> bool:
    for switch in plan.switches:
        is_to_be_bought = switch.owned is False
        if switch.kind != "ethernet" or is_to_be_bought:
            continue
        if is_assumed(plan, "switches", switch.name, "kind"):
            return True
    return False


def _server_guesses(plan: Plan, node: Node) -> Iterator[Guess]:
    subject = path("nodes", node.name)
    for field in ("cores_per_socket", "sockets"):
        if _is_guess(plan, node, node.processor, "processor", field) and not is_known_value(
            node, field
        ):
            yield Guess("cores", subject, path("processor", field))
            break
    if _is_guess(plan, node, node, "memory_gib"):
        yield Guess("memory", subject, "memory_gib")
    if any(_is_guess(plan, node, nic, "nics", nic.name, "card") for nic in node.nics):
        yield Guess("cards", subject, "nics")
    if _has_guessed_hbas(plan, node):
        yield Guess("hbas", subject, "hbas")
    if _has_guessed_drives(plan, node):
        yield Guess("drives", subject, "drives")


def _has_guessed_hbas(plan: Plan, node: Node) -> bool:
    if any(_is_guess(plan, node, hba, "hbas", hba.name, "kind") for hba in node.hbas):
        return True
    if len(node.hbas) < 2:
        return False
    # Several ports are redundant only on separate cards and switches.
    if any(_is_guess(plan, node, hba, "hbas", hba.name, "card") for hba in node.hbas):
        return True
    new_switches = {switch.name for switch in plan.switches if switch.owned is False}
    existing_switches = {hba.switch for hba in node.hbas if hba.switch} - new_switches
    return any(is_assumed(plan, "switches", name, "kind") for name in existing_switches)


def _has_guessed_drives(plan: Plan, node: Node) -> bool:
    return any(
        _is_guess(plan, node, drive, "drives", drive.name, field)
        for drive in node.drives
        for field in ("count", "size_gib")
    )


def _is_guess(plan: Plan, node: Node, part: object, *names: str) -> bool:
    """Return whether a field of ``part`` is set but assumed. ``names`` lead to it from the node."""
    return getattr(part, names[-1]) is not None and is_assumed(plan, "nodes", node.name, *names)
