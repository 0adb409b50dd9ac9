"""Finds the array ports that a new cluster's build changes while the running one uses them."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.live_paths import inferences
from planner.engine.change_plan.effects.states import Edits, edited
from planner.engine.change_plan.effects.storage_effects import unplugging_effect
from planner.engine.change_plan.work import ArrayPortChange, CableArray
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list


def shared_cabling(today: Plan, target: Plan) -> Iterator[CableArray]:
    for key, array in target.array_by_name.items():
        if old_array := today.array_by_name.get(key):
            ports = (
                ArrayPortChange(old.name, old, find_item(array.ports, old.name))
                for old in old_array.ports
            )
            changed = [port for port in ports if _moves(port) or _changes_address(port)]
            for group in by_key((port.new.switch, port) for port in changed if port.new).values():
                yield CableArray(old_array.name, tuple(group))


def _moves(port: ArrayPortChange) -> bool:
    _, old, new = port
    return bool(old and new and (old.switch or "").casefold() != (new.switch or "").casefold())


def _changes_address(port: ArrayPortChange) -> bool:
    _, old, new = port
    return bool(old and new and old.address and new.address and old.address != new.address)


def recabled(today: Plan, target: Plan, work: CableArray) -> Plan:
    """Return the running cluster once the new switches are in and the array's cables have moved."""
    retired = [old for key, old in today.switch_by_name.items() if key not in target.switch_by_name]
    moves: Edits = {
        ("storage", "arrays", work.array, "ports", port.name, "switch"): port.new.switch
        for port in work.ports
        if port.new
    }
    cluster: Plan = edited(replace(today, switches=(*target.switches, *retired)), moves)
    return cluster


def recabling_effect(today: Plan, work: CableArray) -> Effect:
    array = today.array_by_name[work.array.casefold()]
    if lost := [port.name for port in work.ports if not _stays_reachable(today, port)]:
        remedy = "Reconnect them to each changed port"
        if today.type_of(array) == "fibre_channel":
            remedy = "Cable and zone an HBA port of each node to the moved port's fabric"
        return Effect(
            "unknown",
            f"The old nodes may not regain their paths through {and_list(lost)} on "
            f"{array.name}. {remedy} before you change the next.",
        )
    for port in work.ports:
        if effect := unplugging_effect(today, array, port, inferences(today)):
            return effect
    return Effect()


def _stays_reachable(today: Plan, port: ArrayPortChange) -> bool:
    """Return whether a VLAN between the switches restores the paths, which needs Ethernet."""
    _, old, new = port
    if not (old and old.switch and new and new.switch) or _changes_address(port):
        return False
    switch = today.switch_by_name.get(old.switch.casefold())
    return switch is not None and switch.kind == "ethernet"
