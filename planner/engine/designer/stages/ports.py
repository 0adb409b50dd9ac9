"""Designs the network layout: which NIC ports, teams and virtual switches carry each network."""

from dataclasses import replace

from planner.engine.analysis.network_layout.cables import is_cabled_directly, port_groups
from planner.engine.analysis.network_layout.nics import slots
from planner.engine.analysis.network_layout.requirements import MIN_NICS, storage_kind
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.best_layout import best_layout
from planner.engine.designer.networks.chosen_layout import (
    chosen_layout,
    follows_choices,
    wants_direct_nics,
)
from planner.engine.designer.networks.nic_cards import (
    MAX_NICS,
    USUAL_NIC_PORTS,
    card_signature,
    has_like_nics,
    usual_nics,
    with_spread_nics,
)
from planner.engine.designer.networks.port_layout import PATHS
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, NICS, WIRING
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.networks.rewiring import apply_layout
from planner.engine.designer.networks.teaming import (
    may_change_kind,
    teaming_of,
    usual_teaming,
    with_teaming,
)
from planner.engine.designer.networks.unlike_cards import (
    fits_card_tables,
    unlike_nodes,
    with_first_cards,
    with_own_nics,
)
from planner.engine.designer.networks.wiring import (
    duties,
    extend_layout,
    keeps_entered_values,
    unplug,
    with_traffic_settings,
    without_stale_cables,
)
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.networks import with_lan
from planner.engine.designer.stages.storage import ARRAY_MODEL, POOL
from planner.engine.schema import Node

LAYOUT_INPUTS = (
    "windows_server",
    "environment",
    "storage/type",
    f"{NICS}/speed_gbps",
    f"{NICS}/rdma",
    f"{NICS}/card",
)
# These answers may replace an entered layout, as may those that request ``WIRING``.
ANSWERS_THAT_REWIRE = ("nodes", "array_model", "windows_server", "switches")


@stage(reads=["storage/type", "nodes/*"], fills=[WIRING])
def provide_mesh_ports(plan: Plan, edit: Edit) -> Plan:
    """Suggest two ports for each other node of a switchless pool, until the cards are entered."""
    former_count = _usual_port_count(edit.before, is_direct=has_direct_nics(edit.before))
    count = _usual_port_count(plan, is_direct=wants_direct_nics(plan, edit))
    if count == former_count or edit.answers.get("ports") or not edit.designs(f"{NICS}/card"):
        return plan
    for names, _ in parts_at(plan, NICS):
        if any(edit.is_entered(*names, field) for field in ("card", "speed_gbps", "rdma", "model")):
            return plan
    usual_kind = usual_nics(plan)[0]
    draft = with_spread_nics(plan, (usual_kind,) * count)
    if edit.is_from_wizard or keeps_entered_values(plan, draft, edit):
        return edit.suggest(draft, NICS, {"sr_iov": False})
    return plan


def _usual_port_count(plan: Plan, *, is_direct: bool) -> int:
    if not is_direct or plan.storage.type != POOL:
        return USUAL_NIC_PORTS
    return min(MAX_NICS, max(USUAL_NIC_PORTS, PATHS * len(plan.nodes)))


@stage(
    reads=[*LAYOUT_INPUTS, "nodes/*", "switches/*", *ARRAY_MODEL, "storage/arrays/*/single_subnet"],
    fills=[WIRING],
)
def lay_out_ports(plan: Plan, edit: Edit) -> Plan:
    """Lay out the ports. Only an answer in the wizard replaces values that were entered."""
    names = unlike_nodes(plan) | unlike_nodes(edit.before)
    if not (names and edit.is_from_wizard and fits_card_tables(edit.before)):
        return _lay_out_like_nodes(plan, edit)

    twins = with_first_cards(plan, names)
    before = with_first_cards(edit.before, names)
    draft = _lay_out_like_nodes(
        twins, replace(edit, before=before, after=with_first_cards(edit.after, names))
    )
    has_new_layout = duties(draft, draft.nodes[0]) != duties(before, before.nodes[0])
    nodes = []
    for node, twin in zip(plan.nodes, draft.nodes, strict=True):
        if node.name not in names:
            nodes.append(twin)
        elif (
            has_new_layout
            or _network_names(twin) != _network_names(node)
            or _needs_refit(node, twin, edit)
        ):
            nodes.append(with_own_nics(draft, twin, node.nics))
        else:
            nodes.append(node)
    return with_value(draft, "nodes", tuple(nodes))


def _needs_refit(node: Node, twin: Node, edit: Edit) -> bool:
    """Return whether a node has other cards now. An installed server's added ones are spares."""
    if card_signature(node) == card_signature(twin):
        return True
    old_ports = set(card_signature(edit.former("nodes", node.name) or node))
    ports = set(card_signature(node))
    return not old_ports <= ports if edit.is_installed("nodes", node.name) else old_ports != ports


def _lay_out_like_nodes(plan: Plan, edit: Edit) -> Plan:
    if plan.is_change and not _asks_for_other_layout(plan, edit):
        return plan
    if edit.answers.get("ports"):
        plan = with_lan(plan)
    if follows_choices(plan, edit):
        return _lay_out_as_chosen(plan, edit)
    is_requested_for_storage = WIRING in edit.requested_fields and "storage" in edit.answers
    has_new_inputs = is_requested_for_storage or edit.changed(plan, *LAYOUT_INPUTS)
    if has_new_inputs and _needs_new_suggestion(plan, edit):
        return _lay_out_as_suggested(plan, edit)
    return plan


def _asks_for_other_layout(plan: Plan, edit: Edit) -> bool:
    """Return whether an edit is reason enough to rewire a running cluster."""
    if WIRING in edit.requested_fields or edit.changed(plan, "storage/type"):
        return True
    return "switches" in edit.answers or ("nodes" in edit.answers and has_direct_nics(plan))


def _lay_out_as_chosen(plan: Plan, edit: Edit) -> Plan:
    is_requested = WIRING in edit.requested_fields
    resizes_mesh = "nodes" in edit.answers and plan.storage.type == POOL
    if not (edit.designs("networks") or is_requested or resizes_mesh):
        return plan
    rewired_plan = chosen_layout(plan, edit, lambda: _apply_best_layout(plan, edit))
    if rewired_plan is plan:
        return plan
    may_override = is_requested or any(answer in edit.answers for answer in ANSWERS_THAT_REWIRE)
    if may_override or keeps_entered_values(plan, rewired_plan, edit):
        return unplug(rewired_plan, edit, ARRAY_PORTS)
    return plan


def _apply_best_layout(plan: Plan, edit: Edit) -> Plan | None:
    return apply_layout(plan, edit, best_layout(plan, edit).layout)


def _needs_new_suggestion(plan: Plan, edit: Edit) -> bool:
    """Return whether another layout is best now, or an answer left the current one incomplete."""
    if not (edit.designs(WIRING) and _can_lay_out(plan)):
        return False
    if not (has_like_nics(plan) or edit.changed(plan, "storage/type")):
        return False
    if not _can_lay_out(edit.before) or best_layout(plan, edit) != best_layout(edit.before, edit):
        return True
    return WIRING in edit.requested_fields and not _carries_all_traffic(plan, original=plan)


def _lay_out_as_suggested(plan: Plan, edit: Edit) -> Plan:
    """Apply the best layout, or only extend the current one if entered values would be lost.

    An answer in the wizard replaces even an entered layout if the remaining ports cannot carry it.
    """
    has_same_nic_names = len(slots(plan)) == min(len(node.nics) for node in plan.nodes)
    rewired_plan = _apply_best_layout(plan, edit) if has_same_nic_names else None
    if rewired_plan and keeps_entered_values(plan, rewired_plan, edit):
        if _has_same_duties(rewired_plan, edit.before):
            return _with_cables_of(plan, rewired_plan)
        return unplug(rewired_plan, edit, ARRAY_PORTS)

    extended_plan = extend_layout(plan, edit)
    if rewired_plan and WIRING in edit.requested_fields:
        is_broken = reference_faults(plan) or not _carries_all_traffic(extended_plan, original=plan)
        if is_broken:
            return without_stale_cables(rewired_plan, plan)
    if keeps_entered_values(without_broken_references(plan), extended_plan, edit):
        return extended_plan
    return plan


def _can_lay_out(plan: Plan) -> bool:
    """Return whether the plan has enough NICs, one storage type, one site and no mesh of cables."""
    has_direct_cables = any(is_cabled_directly(nic) for node in plan.nodes for nic in node.nics)
    network_sets = {_network_names(node) for node in plan.nodes}
    is_mesh = has_direct_cables and len(network_sets) > 1
    if is_mesh or any(network.site for network in plan.networks):
        return False
    return plan.storage_types == (plan.storage.type,) and len(slots(plan)) >= MIN_NICS


def _network_names(node: Node) -> frozenset[str]:
    return frozenset(interface.network for interface in node.interfaces)


def _carries_all_traffic(plan: Plan, original: Plan) -> bool:
    """Return whether all traffic and the original's networks have ports, and iSCSI its own."""
    groups = port_groups(plan, plan.nodes[0])
    needed_networks = {
        name
        for name in _network_names(original.nodes[0])
        if name.casefold() in plan.network_by_name
    }
    needed_purposes = {"management", "vm", "cluster"}
    if storage_kind(plan) != "block":  # Block storage uses HBAs.
        needed_purposes.add(storage_kind(plan))
    return (
        needed_networks <= {name for group in groups for name in group.networks}
        and needed_purposes <= {purpose for group in groups for purpose in group.purposes}
        and all(group.is_for_storage for group in groups if "iscsi" in group.purposes)
    )


def _has_same_duties(plan: Plan, before: Plan) -> bool:
    return bool(before.nodes) and duties(plan, plan.nodes[0]) == duties(before, before.nodes[0])


def _with_cables_of(original: Plan, rewired_plan: Plan) -> Plan:
    """Return the rewired plan with the original's NICs and cables, in their new teams."""
    rewired_nodes = []
    for node, original_node in zip(rewired_plan.nodes, original.nodes, strict=True):
        nic_pairs = zip(node.nics, original_node.nics, strict=True)
        nics = tuple(replace(original_nic, team=nic.team) for nic, original_nic in nic_pairs)
        rewired_nodes.append(replace(node, nics=nics))
    return replace(rewired_plan, nodes=tuple(rewired_nodes))


@stage(
    reads=[
        "windows_server",
        "teams/*/kind",
        "virtual_switches/*/via",
        "virtual_switches/*/load_balancing",
        "networks/*/purposes",
    ],
    fills=[WIRING],
)
def configure_teams(plan: Plan, edit: Edit) -> Plan:
    """Use the version's usual kind of team, and fit the virtual switches' settings to it."""
    if not (plan.teams and plan.nodes and edit.designs("virtual_switches")):
        return plan
    has_assumed_kinds = all(may_change_kind(team, edit) for team in plan.teams)
    follows_version = has_assumed_kinds and edit.changed(plan, "windows_server")
    if follows_version and teaming_of(plan) != usual_teaming(plan):
        draft = with_teaming(plan, usual_teaming(plan))
        if edit.is_from_wizard or keeps_entered_values(plan, draft, edit):
            plan = draft
    set_teams = {team.name for team in plan.teams if team.kind == "set"}
    plan = edit.suggest(
        plan,
        "virtual_switches/*",
        lambda switch: {"load_balancing": "hyper_v_port" if switch.via in set_teams else None},
        fill_empty=True,
    )
    needs_new_weights = edit.changed(plan, "virtual_switches/*") or "vm_vlan" in edit.answers
    return with_traffic_settings(plan, edit) if needs_new_weights else plan


STAGES = (provide_mesh_ports, lay_out_ports, configure_teams)
