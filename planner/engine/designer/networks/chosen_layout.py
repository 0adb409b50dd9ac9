"""The layouts that follow the user's choices: a table of ports, direct cables or one subnet.

The table (``Ports``) lists each NIC with the traffic that it carries. The *suggested* layout is the
one that the designer would choose by itself. It supplies the table if the user has entered none.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import cache
from string import ascii_uppercase

from planner.engine.analysis.network_layout.cables import (
    TO_CLIENTS,
    is_cabled_directly,
    port_groups,
)
from planner.engine.analysis.network_layout.requirements import storage_kind
from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.nic_cards import nic_kind
from planner.engine.designer.networks.port_layout import (
    PATHS,
    Wiring,
    has_virtual_nics,
    with_storage_apart,
)
from planner.engine.designer.networks.port_traffic import (
    Ports,
    entered_ports,
    fit_ports_to_plan,
    fits_one_table,
    has_direct_nics,
    has_shared_subnet,
    is_storage_path,
    missing_traffic,
    ports_of,
    storage_nics,
    traffic_types,
)
from planner.engine.designer.networks.rewiring import apply_wiring
from planner.engine.designer.networks.teaming import teaming_of, usual_teaming
from planner.engine.designer.networks.wiring import without_stale_cables
from planner.engine.designer.stages.storage import POOL
from planner.engine.designer.stages.switches import storage_switches
from planner.engine.schema import Node

STORAGE = frozenset({"storage"})


def wants_direct_nics(plan: Plan, edit: Edit) -> bool:
    if plan.storage.type not in ("iscsi", POOL):
        return False
    if "storage_cabling" in edit.answers:
        return bool(edit.answers["storage_cabling"] == "direct")
    return has_direct_nics(edit.before)


def _wants_one_subnet(plan: Plan) -> bool:
    return any(map(uses_single_subnet, plan.arrays_of("iscsi")))


def _needs_special_layout(plan: Plan) -> bool:
    """Return whether the hardware rules out the layouts that the designer normally suggests."""
    has_smb_switches = storage_kind(plan) == "smb" and bool(storage_switches(plan))
    has_one_port = any(len(node.nics) == 1 for node in plan.nodes)
    return has_smb_switches or has_one_port or _wants_one_subnet(plan) or has_direct_nics(plan)


def _has_port_table(edit: Edit) -> bool:
    """Return whether the user edits the table of ports, or an earlier table still applies."""
    if edit.answers.get("ports"):
        return True
    # An empty table means that the user reset it, except in a first design, which gets all answers.
    if "ports" in edit.answers and not edit.is_first_design:
        return True
    may_apply_earlier_table = edit.designs("networks/*/purposes") or "cards" in edit.answers
    return may_apply_earlier_table and bool(entered_ports(edit.before))


def _keeps_storage_switches(plan: Plan, edit: Edit) -> bool:
    """Return whether SMB takes over ports whose switches carry nothing for the clients.

    The suggested layout could put them in the VMs' team.
    """
    before = edit.before
    if storage_kind(plan) != "smb" or storage_kind(before) == "smb" or not entered_ports(before):
        return False
    switches = {nic.switch for nic in storage_nics(before, before.nodes[0]) if nic.switch}
    for group in port_groups(before, before.nodes[0]):
        if group.purposes & TO_CLIENTS:
            switches -= {nic.switch for nic in group.nics}
    return bool(switches)


def follows_choices(plan: Plan, edit: Edit) -> bool:
    """Return whether the user's choices decide the layout, rather than the suggestion alone."""
    has_choices = (
        _has_port_table(edit)
        or _keeps_storage_switches(plan, edit)
        or wants_direct_nics(plan, edit)
        or _needs_special_layout(plan)
        or _needs_special_layout(edit.before)
    )
    if not (has_choices and plan.networks_for("management")):
        return False
    # Judge the layout that would be replaced, if there was one.
    return fits_one_table(edit.before if edit.before.connections else plan)


def chosen_layout(plan: Plan, edit: Edit, suggest: Callable[[], Plan | None]) -> Plan:
    """Return the plan laid out as chosen. ``suggest`` returns it in the suggested layout."""
    is_direct = wants_direct_nics(plan, edit)
    has_one_subnet = _wants_one_subnet(plan) and not is_direct
    ports = fit_ports_to_plan(edit.answers.get("ports", entered_ports(edit.before)), plan)
    if "ports" not in edit.answers and storage_kind(edit.before) != storage_kind(plan):
        ports = _adapt_to_storage(ports, plan)
    has_several_ports = len(ports) > 1

    @cache
    def suggestion() -> Plan | None:
        return suggest() if has_several_ports else None

    if missing_traffic(ports, plan):  # The table is empty or incomplete.
        ports = _suggested_ports(plan, suggestion(), is_direct=is_direct)
    ports = _in_order_of_sides(ports, edit.answers.get("iscsi_sides", ()))
    wiring = Wiring(ports, _choose_teaming(plan, edit), is_direct, has_one_subnet)
    if _is_in_place(plan, edit, wiring):
        return plan
    # A table that equals the suggestion must give exactly the suggested plan.
    draft = None if is_direct or has_one_subnet else suggestion()
    if draft is None or ports != ports_of(draft):
        draft = apply_wiring(plan, edit, wiring)
    return _with_storage_cable_type(without_stale_cables(draft, plan), is_direct=is_direct)


def _in_order_of_sides(ports: Ports, sides: Sequence[tuple[str, str]]) -> Ports:
    """Move the port for iSCSI A or B to its place, since the paths are lettered in their order."""
    rows = list(ports)
    places = [index for index, (_, traffic) in enumerate(rows) if is_storage_path(traffic)]
    for letter, place in zip(ascii_uppercase, places, strict=False):
        for index in places:
            if (rows[index][0], letter) in sides:
                rows[place], rows[index] = rows[index], rows[place]
                break
    return tuple(rows)


def _choose_teaming(plan: Plan, edit: Edit) -> str:
    if any(edit.is_entered("teams", team.name, "kind") for team in plan.teams):
        return teaming_of(plan) or usual_teaming(plan)
    return usual_teaming(plan)


def _adapt_to_storage(ports: Ports, plan: Plan) -> Ports:
    """Give the new storage the best spare ports if it has none. iSCSI does not share its ports."""
    traffic_by_nic = dict(ports)
    if missing_traffic(ports, plan) == ["storage"]:
        spare_nics = [nic for nic in plan.nodes[0].nics if not traffic_by_nic[nic.name]]
        for nic in sorted(spare_nics, key=nic_kind)[-PATHS:]:
            traffic_by_nic[nic.name] = STORAGE
    if storage_kind(plan) == "iscsi":
        storage_paths = [name for name, traffic in ports if is_storage_path(traffic)]
        displaced_traffic: set[str] = set()  # which moves to the management ports
        for name in storage_paths:
            displaced_traffic |= traffic_by_nic[name] - STORAGE
        for name, traffic in ports:
            if name in storage_paths:
                traffic_by_nic[name] = STORAGE
            elif "management" in traffic:
                traffic_by_nic[name] = traffic | displaced_traffic
    return tuple(traffic_by_nic.items())


def _suggested_ports(plan: Plan, suggested_plan: Plan | None, *, is_direct: bool) -> Ports:
    if suggested_plan is None:  # There are too few ports for a layout, so each carries everything.
        return tuple((nic.name, frozenset(traffic_types(plan))) for nic in plan.nodes[0].nics)
    if storage_kind(plan) == "smb" and (is_direct or storage_switches(plan)):
        peer_count = max(1, len(plan.nodes) - 1) if is_direct else 1
        return with_storage_apart(plan, peer_count)
    return ports_of(suggested_plan)


def _is_in_place(plan: Plan, edit: Edit, wiring: Wiring) -> bool:
    """Return whether the plan already has this layout, and the edit does not affect it."""
    before = edit.before
    if edit.changed(plan, "storage/type") or (wiring.is_direct and edit.changed(plan, "nodes/*")):
        return False
    wanted_ports = _used_ports(wiring.ports)
    if any(_used_ports(ports_of(version)) != wanted_ports for version in (plan, before)):
        return False
    if has_virtual_nics(plan) != has_virtual_nics(before):
        return False
    if has_direct_nics(plan) != wiring.is_direct:
        return False
    has_wanted_subnets = wiring.has_one_subnet == has_shared_subnet(plan)
    is_subnet_choice_unchanged = wiring.has_one_subnet == _wants_one_subnet(before)
    return has_wanted_subnets or is_subnet_choice_unchanged


def _used_ports(ports: Ports) -> Ports:
    return tuple((name, traffic) for name, traffic in ports if traffic)


def _with_storage_cable_type(plan: Plan, *, is_direct: bool) -> Plan:
    """Unplug the storage ports that have or get direct cables. Later stages find the other ends."""

    def unplug_storage_nics(_: Names, node: Node) -> Node:
        nics_for_storage = list(storage_nics(plan, node))
        nics = list(node.nics)
        for index, nic in enumerate(nics):
            if nic in nics_for_storage and (is_direct or is_cabled_directly(nic)):
                nics[index] = replace(
                    nic, switch=None, switch_port=None, direct_cable=is_direct or None
                )
        return replace(node, nics=tuple(nics))

    return map_parts(plan, "nodes/*", unplug_storage_nics)
