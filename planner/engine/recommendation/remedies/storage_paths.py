"""Adds an HBA, an array controller or a Fibre Channel fabric."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.connections.storage_paths import storage_hbas
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.grouping import common
from planner.engine.core.hardware import host_ports
from planner.engine.core.hardware.array_types import is_single_controller_nas
from planner.engine.core.paths import Names, map_parts, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.edit import Edit
from planner.engine.designer.stages import array_ports, cable_ends
from planner.engine.designer.stages.controllers import ports_for_controllers
from planner.engine.designer.stages.storage import has_direct_hbas
from planner.engine.recommendation.change import (
    Option,
    Outcome,
    RecommendedChange,
    Remedy,
    Step,
    apply_steps,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.new_parts import (
    NO_SLOT,
    owned_names,
    server_change,
    to_buy,
)
from planner.engine.recommendation.remedies.redundant_ports import partner_of
from planner.engine.recommendation.remedies.replacement import (
    can_remove,
    remove_nodes,
    replace_arrays,
)
from planner.engine.recommendation.remedies.switches import add_partner_switches, spread_cables
from planner.engine.recommendation.remedies.upgrade_room import slot_check
from planner.engine.rules import Finding
from planner.engine.schema import ArrayPort, Hba, Node

REDUNDANT_FILE_SERVER = (
    "Choose a Scale-Out File Server with two nodes, or a NAS with two controllers. It must offer "
    "continuously available SMB 3 shares."
)
NAS_LIMIT = "This kind of NAS cannot take a second controller."
MOVED_CABLES = "Half of each node's storage cables move to it, so it needs no new ones."
PATH_RULES = (
    "paths.single-path",
    "paths.one-card",
    "paths.one-switch",
    "reach.array-on-one-switch",
    "storage.single-controller",
    "single_points.single-switch",
)


def _options(
    others: Sequence[Plan], declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Option]:
    fabric_steps = [
        partial(spread_cables, "fibre_channel"),
        partial(add_partner_switches, "fibre_channel", others),
    ]
    controller: list[Step] = [partial(_add_second_controller, ("iscsi", "fibre_channel", "sas"))]
    arrays = [fault for fault in faults if fault.rule.id == "storage.single-controller"]
    successor = "a dual-controller array"
    if "controller" in declined:
        controller.insert(0, partial(replace_arrays, arrays, successor))
    elif nas_faults := [fault for fault in arrays if fault.subject in _nas_paths(plan)]:
        controller = [partial(_replace_nas, nas_faults, successor, controller[0])]
    yield [*controller, _add_second_hba, *fabric_steps]
    yield [_add_second_hba, *fabric_steps]
    yield [*controller, *fabric_steps]


def _nas_paths(plan: Plan) -> set[str]:
    return {
        path("storage", "arrays", array.name)
        for array in plan.storage.arrays
        if is_single_controller_nas(array)
    }


def _replace_nas(
    faults: Sequence[Finding], successor: str, add_controller: Step, plan: Plan
) -> Outcome | None:
    """Replace a NAS in one step, so that the search cannot keep only the second controller."""
    outcome = replace_arrays(faults, successor, plan, actions=(NAS_LIMIT,))
    if outcome is None:
        return None
    new_plan, change = outcome
    return apply_steps(new_plan, [add_controller]), change


def _file_server_options(
    declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Option]:
    """Yield a new file server, because a second server cannot share the first one's local disks."""
    if "replace-array" in declined:
        return
    second_server = partial(_add_second_controller, ("smb",))
    yield [partial(replace_arrays, faults, "a redundant file server"), second_server]
    if owned_names(plan).isdisjoint(array.name for array in plan.arrays_of("smb")):
        yield [second_server]  # It is already being replaced.


def max_sas_nodes(plan: Plan) -> int:
    """Return how many nodes can have two cables to the SAS storage."""
    return sum(len(array.ports) for array in plan.arrays_of("sas")) // 2


def _fewer_node_options(plan: Plan, _: Sequence[Finding]) -> Iterator[Option]:
    """Yield orders that a SAS array can connect. The search then sizes the remaining nodes."""
    for count in (max_sas_nodes(plan), max_sas_nodes(plan) - 1):
        surplus = [node.name for node in plan.nodes[count:]]
        if surplus and owned_names(plan).isdisjoint(surplus) and can_remove(plan, surplus):
            yield [partial(_leave_out_sas_nodes, surplus)]


def _leave_out_sas_nodes(names: Sequence[str], plan: Plan) -> Outcome | None:
    outcome = remove_nodes(names, plan)
    cabled_plan = with_direct_cables(plan, outcome[0]) if outcome else None
    if not (outcome and cabled_plan):
        return None
    alternative = (
        f"The array connects at most {max_sas_nodes(plan)} nodes to both controllers. For more, "
        "order iSCSI or Fibre Channel storage."
    )
    return cabled_plan, replace(outcome[1], alternative=alternative)


def with_mpio(plan: Plan) -> Plan:
    mpio = plan.storage.mpio
    return with_value(
        plan, "storage/mpio", replace(mpio, enabled=True, dsm=mpio.dsm or "microsoft")
    )


def _add_second_hba(plan: Plan) -> Outcome | None:
    """Give a second card to each node that has only one."""
    new_ports_by_node = {}
    for node in plan.nodes:
        if ports := _second_card_ports(plan, node):
            new_ports_by_node[node.name] = ports
    if not new_ports_by_node:
        return None

    def install_card(_: Names, node: Node) -> Node:
        # A port that moves to the new card keeps its name, so it replaces the old one.
        hba_by_name = {hba.name: hba for hba in node.hbas}
        hba_by_name |= {hba.name: hba for hba in new_ports_by_node.get(node.name, ())}
        return replace(node, hbas=tuple(hba_by_name.values()))

    new_plan = with_mpio(map_parts(plan, "nodes/*", install_card))
    if any(len(storage_hbas(plan, node)) == 1 for node in plan.nodes):
        cabled_plan = with_direct_cables(plan, new_plan)
        if cabled_plan is None:
            return None
        new_plan = cabled_plan
    change = RecommendedChange(
        key="hba",
        title="Add a second HBA to {nodes}",
        actions=(slot_check(plan, new_ports_by_node),),
        parts=tuple(
            ("nodes", name, "hbas", ports[0].name) for name, ports in new_ports_by_node.items()
        ),
        objection=NO_SLOT,
    )
    change = server_change(plan, new_ports_by_node, change, ordered_with="a second HBA")
    actions = (*change.actions, *host_port_instructions(plan, new_plan))
    return new_plan, replace(change, actions=actions)


def _second_card_ports(plan: Plan, node: Node) -> list[Hba]:
    """Return the ports of a second HBA card, unless the node may already have two cards.

    Every second port moves to the new card. A single port is copied instead.
    """
    ports = storage_hbas(plan, node, "fibre_channel", "sas")
    has_one_card = len(ports) == 1 or common(port.card for port in ports) is not None
    if not has_one_card:
        return []
    first = ports[0]
    if len(ports) > 1:
        new_ports = list(ports[1::2])
    else:
        name = next_name(first.name, (hba.name for hba in node.hbas))
        switch = partner_of(plan, first.switch) or first.switch
        new_ports = [replace(copy_as(first, name), switch=switch)]
    card = next_name(first.card or "HBA card", (port.card or "" for port in host_ports.ports(node)))
    return [replace(to_buy(port), card=card, port=None) for port in new_ports]


def _add_second_controller(storage_types: Sequence[str], plan: Plan) -> Outcome | None:
    new_plan = plan
    array_names = []
    for array in plan.arrays_of(*storage_types):
        has_one_controller = common(port.controller for port in array.ports) is not None
        if has_one_controller and not array.runs_on_nodes:
            ports = _on_two_controllers(array.ports)
            new_plan = change_items(new_plan, "storage/arrays/*", [array.name], ports=ports)
            array_names.append(array.name)
    if not array_names:
        return None
    is_file_server = "smb" in storage_types
    cabled_plan = new_plan if is_file_server else with_direct_cables(plan, with_mpio(new_plan))
    if cabled_plan is None:
        return None
    names = and_list(array_names)
    change = RecommendedChange(
        key="controller",
        title=f"Order {names} with two controllers",
        actions=(REDUNDANT_FILE_SERVER,) if is_file_server else (),
        parts=tuple(("storage", "arrays", name) for name in array_names),
        objection="It can't take a second controller",
        alternative=(
            "Many single-controller models have no such version. In that case, quote another "
            "array that is certified for failover clusters."
        ),
    )
    if owned_names(plan).intersection(array_names):
        change = replace(
            change,
            title=f"Add a second controller to {names}",
            actions=(*change.actions, "Ask the vendor whether the array must be shut down for it."),
            alternative="If this model cannot take one, the array must be replaced.",
        )
        if has_direct_hbas(plan) and all(len(storage_hbas(plan, node)) > 1 for node in plan.nodes):
            change = replace(change, actions=(*change.actions, MOVED_CABLES))
    return cabled_plan, change


def _on_two_controllers(ports: tuple[ArrayPort, ...]) -> tuple[ArrayPort, ...]:
    """Return the ports together with their copies on a second controller.

    A direct iSCSI cable is a network with only two ends, so every second one moves instead.
    """
    doubled_ports = ports_for_controllers(ports, 2)
    is_direct_iscsi = all(port.network and not port.switch for port in ports)
    if len(ports) < 2 or not is_direct_iscsi:
        return doubled_ports
    second_controller = doubled_ports[-1].controller
    return tuple(
        replace(port, controller=second_controller) if index % 2 else port
        for index, port in enumerate(ports)
    )


def with_direct_cables(before: Plan, plan: Plan) -> Plan | None:
    """Cable directly attached HBAs to the controllers in turn. Return None if ports are lacking."""
    if not has_direct_hbas(plan):
        return plan
    plan = array_ports.provide_array_ports.run(plan, Edit(before, plan))
    plan = cable_ends.plug_direct_hbas.run(plan, Edit(before, plan, overrides_entered=True))
    # If the array has too few ports, that stage unplugs all direct cables.
    return plan if has_direct_hbas(plan) else None


def host_port_instructions(before: Plan, after: Plan) -> list[str]:
    return [
        f"Check that {new.name} has {len(new.ports)} host ports."
        for old, new in zip(before.storage.arrays, after.storage.arrays, strict=True)
        if len(new.ports) > len(old.ports)
    ]


def remedies(others: Sequence[Plan], declined: Collection[str]) -> tuple[Remedy, ...]:
    """Return the remedies. ``others`` are the project's other clusters."""
    return (
        Remedy(("smb.single-server",), partial(_file_server_options, declined)),
        Remedy(("sas.unconnected-hbas",), _fewer_node_options, has_competing_options=True),
        Remedy(PATH_RULES, partial(_options, others, declined)),
    )
