"""Adds an HBA, an array controller or a Fibre Channel fabric."""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from planner.analysis.connections.storage_paths import storage_hbas
from planner.core import host_ports
from planner.core.copies import copy_as
from planner.core.formatting import and_list
from planner.core.grouping import common
from planner.core.name_series import next_name
from planner.core.paths import map_parts, with_value
from planner.core.plan import Plan
from planner.designer.edit import Edit
from planner.designer.questions.shared_storage import ports_for_controllers
from planner.designer.stages import cables
from planner.designer.stages.storage import has_direct_hbas
from planner.recommendation.change import (
    Changed,
    Option,
    Purchase,
    RecommendedChange,
    Remedy,
    nodes_text,
)
from planner.recommendation.remedies.replacement import card_text, counted, to_buy
from planner.recommendation.remedies.switches import partner_of, recabled, with_partners
from planner.schema import ArrayPort, Hba, Node

FABRIC = "fibre_channel"


def _options(*_: object) -> Iterator[Option]:
    fabric = [partial(recabled, FABRIC), partial(with_partners, FABRIC)]
    yield [_with_second_controller, _with_second_hba, *fabric]
    yield [_with_second_hba, *fabric]
    yield [_with_second_controller, *fabric]


def with_mpio(plan: Plan) -> Plan:
    mpio = plan.storage.mpio
    return with_value(
        plan, "storage/mpio", replace(mpio, enabled=True, dsm=mpio.dsm or "microsoft")
    )


def _with_second_hba(plan: Plan) -> Changed:
    """Give a second card to each node that has one. It takes over half of the cables."""
    cards = {node.name: ports for node in plan.nodes if (ports := _second_card(plan, node))}
    if not cards:
        return None

    def equipped(_: object, node: Node) -> Node:
        ports = {hba.name: hba for hba in (*node.hbas, *cards.get(node.name, ()))}
        return replace(node, hbas=tuple(ports.values()))

    first = next(iter(cards))
    is_zoned = bool(cards[first][0].switch)
    is_moved = len(storage_hbas(plan, plan.node_by_name[first.casefold()])) > 1
    names = and_list(hba.name for hba in cards[first])
    new = with_mpio(map_parts(plan, "nodes/*", equipped))
    if (cabled := new if is_moved else with_direct_cables(plan, new)) is None:
        return None
    return cabled, RecommendedChange(
        "hba",
        f"Add a second HBA to {nodes_text(plan, list(cards))}",
        (
            f"Move the connection of {names} to the new card."
            if is_moved
            else "Cable it as a second path, and use MPIO.",
            f"Register the new ports on the array{', and zone them' if is_zoned else ''}.",
            *more_host_ports(plan, cabled),
        ),
        counted([card_text(card[0], len(card)) for card in cards.values()]),
        tuple(("nodes", name, "hbas", ports[0].name) for name, ports in cards.items()),
    )


def _second_card(plan: Plan, node: Node) -> list[Hba]:
    ports = storage_hbas(plan, node, FABRIC, "sas")
    cards = {hba.card for hba in ports}
    if len(cards) != 1 or (ports[1:] and None in cards):
        return []
    first = ports[0]
    card = next_name(first.card or "HBA card", (port.card or "" for port in host_ports.ports(node)))
    added = copy_as(first, next_name(first.name, (hba.name for hba in node.hbas)))
    added = replace(added, switch=partner_of(plan, first.switch) or first.switch)
    return [replace(to_buy(hba), card=card, port=None) for hba in ports[1::2] or [added]]


def _with_second_controller(plan: Plan) -> Changed:
    arrays = plan.arrays_of("iscsi", FABRIC, "sas")
    single = [
        array.name
        for array in arrays
        if not array.runs_on_nodes and common(port.controller for port in array.ports) is not None
    ]
    if not single:
        return None
    new = map_parts(
        plan,
        "storage/arrays/*/ports",
        lambda at, ports: _on_two_controllers(ports) if at[2] in single else ports,
    )
    if (cabled := with_direct_cables(plan, with_mpio(new))) is None:
        return None
    return cabled, RecommendedChange(
        "controller",
        f"Add a second controller to {and_list(single)}",
        (
            "Give every node a path to each controller.",
            "If the model has no slot for a second controller, replace it with one that has two.",
        ),
        tuple(Purchase(1, f"Second controller for {name}") for name in single),
        tuple(("storage", "arrays", name) for name in single),
    )


def _on_two_controllers(ports: tuple[ArrayPort, ...]) -> tuple[ArrayPort, ...]:
    """Copy the controller. A direct iSCSI cable is a network, so half of those move instead."""
    doubled = ports_for_controllers(ports, 2)
    if not (ports[1:] and all(port.network and not port.switch for port in ports)):
        return doubled
    return tuple(
        replace(port, controller=doubled[-1].controller) if index % 2 else port
        for index, port in enumerate(ports)
    )


def with_direct_cables(before: Plan, plan: Plan) -> Plan | None:
    """Cable directly attached HBAs to the controllers in turn. Return None if ports are lacking."""
    if not has_direct_hbas(plan):
        return plan
    plan = cables.array_ports.run(plan, Edit(before, plan))
    plan = cables.direct_hbas.run(plan, Edit(before, plan, replaces=True))
    return plan if has_direct_hbas(plan) else None


def more_host_ports(before: Plan, after: Plan) -> list[str]:
    pairs = zip(before.storage.arrays, after.storage.arrays, strict=True)
    return [
        f"Check that {storage_array.name} has {len(storage_array.ports)} host ports."
        for old, storage_array in pairs
        if storage_array != old
    ]


REMEDIES = (
    Remedy(
        (
            *("paths.single-path", "paths.one-card", "paths.one-switch"),
            *(
                "reach.array-on-one-switch",
                "storage.single-controller",
                "single_points.single-switch",
            ),
        ),
        _options,
    ),
)
