"""The layouts that follow the user's choices: a table of ports, direct cables or one subnet."""

from collections.abc import Callable
from dataclasses import replace
from functools import cache

from planner.analysis.network_layout.cables import is_cabled_directly
from planner.analysis.network_layout.requirements import storage_kind
from planner.core.array_types import uses_single_subnet
from planner.core.paths import Names, map_parts
from planner.core.plan import Plan
from planner.designer.edit import Edit
from planner.designer.nic_cards import nic_kind
from planner.designer.port_layout import PATHS, Wiring, has_virtual_nics, with_storage_apart
from planner.designer.port_traffic import (
    Ports,
    entered_ports,
    fits_one_table,
    fitted,
    has_direct_nics,
    has_shared_subnet,
    is_storage_path,
    missing_traffic,
    ports_of,
    storage_nics,
    traffic_types,
)
from planner.designer.stages.storage import POOL
from planner.designer.stages.switches import storage_switches
from planner.designer.teaming import teaming_of, usual_teaming
from planner.designer.wiring import rewired, without_stale_cables
from planner.schema import Node

STORAGE = frozenset({"storage"})


def wants_direct_nics(plan: Plan, edit: Edit) -> bool:
    if plan.storage.type not in ("iscsi", POOL):
        return False
    if edit.is_answered("storage_cabling"):
        return bool(edit.answers["storage_cabling"] == "direct")
    return has_direct_nics(edit.before)


def _wants_one_subnet(plan: Plan) -> bool:
    return any(map(uses_single_subnet, plan.arrays_of("iscsi")))


def _has_choices(plan: Plan) -> bool:
    is_apart = storage_kind(plan) == "smb" and bool(storage_switches(plan))
    has_one_port = any(len(node.nics) == 1 for node in plan.nodes)
    return is_apart or has_one_port or _wants_one_subnet(plan) or has_direct_nics(plan)


def follows_choices(plan: Plan, edit: Edit) -> bool:
    """Return whether the user's choices decide the layout, rather than the suggestion alone."""
    before = edit.before
    is_changed = edit.answers.get("ports") if edit.is_first else edit.is_answered("ports")
    is_kept = edit.designs("networks/*/purposes") or edit.is_answered("cards")
    has_table = is_changed or (is_kept and entered_ports(before))
    has_choices = wants_direct_nics(plan, edit) or _has_choices(plan) or _has_choices(before)
    is_due = (has_table or has_choices) and plan.networks_for("management")
    return bool(is_due) and fits_one_table(before if before.connections else plan)


def chosen_layout(plan: Plan, edit: Edit, suggest: Callable[[], Plan | None]) -> Plan:
    """Return the plan laid out as chosen. ``suggest`` returns it in the suggested layout."""
    is_direct = wants_direct_nics(plan, edit)
    has_one_subnet = _wants_one_subnet(plan) and not is_direct
    ports = fitted(edit.answers.get("ports", entered_ports(edit.before)), plan)
    if not edit.is_answered("ports") and storage_kind(edit.before) != storage_kind(plan):
        ports = _for_other_storage(ports, plan)
    suggestion = cache(suggest if ports[1:] else lambda: None)
    if missing_traffic(ports, plan):
        ports = _suggested_ports(plan, suggestion(), is_direct=is_direct)
    is_entered = any(edit.is_entered("teams", each.name, "kind") for each in plan.teams)
    wiring = Wiring(
        ports, (is_entered and teaming_of(plan)) or usual_teaming(plan), is_direct, has_one_subnet
    )
    if _is_in_place(plan, edit, wiring):
        return plan
    suggested = None if is_direct or has_one_subnet else suggestion()
    new = suggested if suggested and ports == ports_of(suggested) else rewired(plan, edit, wiring)
    return _with_direct_nics(without_stale_cables(new, plan), is_direct=is_direct)


def _for_other_storage(ports: Ports, plan: Plan) -> Ports:
    """Give the new storage spare ports if it has none, and iSCSI ports that it does not share."""
    table = dict(ports)
    if missing_traffic(ports, plan) == ["storage"]:
        spares = sorted((nic for nic in plan.nodes[0].nics if not table[nic.name]), key=nic_kind)
        table |= {nic.name: STORAGE for nic in spares[-PATHS:]}
    if storage_kind(plan) == "iscsi":
        paths = [name for name, each in ports if is_storage_path(each)]
        moved = {kind for name in paths for kind in table[name]} - STORAGE
        table |= {name: each | moved for name, each in ports if "management" in each}
        table |= dict.fromkeys(paths, STORAGE)
    return tuple(table.items())


def _suggested_ports(plan: Plan, suggested: Plan | None, *, is_direct: bool) -> Ports:
    if suggested is None:
        return tuple((nic.name, frozenset(traffic_types(plan))) for nic in plan.nodes[0].nics)
    if storage_kind(plan) == "smb" and (is_direct or storage_switches(plan)):
        return with_storage_apart(plan, max(1, len(plan.nodes) - 1) if is_direct else 1)
    return ports_of(suggested)


def _is_in_place(plan: Plan, edit: Edit, wiring: Wiring) -> bool:
    """Return whether the plan already has this layout, and the edit does not affect it."""
    before = edit.before
    in_use = {
        tuple(e for e in each if e[1]) for each in (wiring.ports, ports_of(plan), ports_of(before))
    }
    return (
        len(in_use) == 1
        and not edit.changed(plan, "storage/type nodes/*" if wiring.is_direct else "storage/type")
        and has_virtual_nics(plan) == has_virtual_nics(before)
        and has_direct_nics(plan) == wiring.is_direct
        and wiring.has_one_subnet in (has_shared_subnet(plan), _wants_one_subnet(before))
    )


def _with_direct_nics(plan: Plan, *, is_direct: bool) -> Plan:
    """Unplug the storage ports whose kind of cable changes. Later stages find the other ends."""

    def cabled(_: Names, node: Node) -> Node:
        other = [e for e in storage_nics(plan, node) if is_direct or is_cabled_directly(e)]
        nics = (
            replace(e, switch=None, switch_port=None, direct_cable=is_direct or None)
            if e in other
            else e
            for e in node.nics
        )
        return replace(node, nics=tuple(nics))

    return map_parts(plan, "nodes/*", cabled)
