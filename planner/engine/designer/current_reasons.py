"""The reason to show for an assumed value. Later edits to a plan can outdate the stored one.

The edit pages use these conditions too, so none of them runs the failure analysis.

For example, "With two power supplies, a server keeps running" is hidden once a node has only one.
"""

from collections.abc import Callable, Iterable

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.connections.switch_links import switch_links, uplinks
from planner.engine.core.editing.assumptions import reason_key
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.running.guessed_hardware import GUESSED_VOLUMES, has_guessed_volumes
from planner.engine.designer.decision_reasons import DECISION_TEXTS, DECISIONS
from planner.engine.designer.reasons import (
    ESTIMATED_VCPUS,
    EXAMPLE_SUBNET,
    REASONS,
    SAN_KEPT,
    USUAL_NODE_COUNT,
    field_pattern,
)
from planner.engine.designer.stages.capacity import arrays_fit, pool_fits
from planner.engine.designer.stages.kept_hosts import needs_compatibility
from planner.engine.designer.stages.servers import memory_fits, vcpus_fit
from planner.engine.schema import Assumption, Node, StorageArray, Switch

# These say where a value came from, which no edit changes.
ORIGINS = {
    reason.key: reason.text
    for reason in (ESTIMATED_VCPUS, EXAMPLE_SUBNET, USUAL_NODE_COUNT, SAN_KEPT)
}


def _is_redundant(names: Iterable[str | None]) -> bool:
    """Return whether there are at least two different names."""
    return len({name.casefold() for name in names if name}) > 1


def _have_two_power_feeds(devices: Iterable[Node | Switch | StorageArray]) -> bool:
    return all(_is_redundant(device.power_feeds) for device in devices)


def _nics_span_cards(plan: Plan) -> bool:
    return all(_is_redundant(nic.card for nic in node.nics) for node in plan.nodes)


def _nics_span_switches(plan: Plan) -> bool:
    return all(_is_redundant(nic.switch for nic in node.nics) for node in plan.nodes)


def _hbas_span_cards(plan: Plan) -> bool:
    return all(_is_redundant(hba.card for hba in node.hbas) for node in plan.nodes)


def _hbas_span_switches(plan: Plan) -> bool:
    return all(_is_redundant(hba.switch for hba in node.hbas) for node in plan.nodes)


def _arrays_have_two_controllers(plan: Plan) -> bool:
    arrays = plan.storage.arrays
    return all(_is_redundant(port.controller for port in array.ports) for array in arrays)


def _has_two_fabrics(plan: Plan) -> bool:
    return _is_redundant(switch.fabric for switch in plan.switches)


def _switch_links_are_redundant(plan: Plan) -> bool:
    links = switch_links(plan)
    return bool(links) and all(link.cables > 1 for link in links)


def _has_one_numa_node_per_socket(plan: Plan) -> bool:
    return all(node.numa_nodes == node.processor.sockets for node in plan.nodes)


def _compatibility_suits_processors(plan: Plan) -> bool:
    if needs_compatibility(plan):
        return bool(plan.live_migration.processor_compatibility)
    return len({(node.processor.vendor, node.processor.model) for node in plan.nodes}) == 1


def _has_voting_witness(plan: Plan) -> bool:
    return plan.quorum.witness.type not in ("none", "disk_only")


def _vms_are_equally_important(plan: Plan) -> bool:
    return all(vm.highly_available and vm.priority in (None, "medium") for vm in plan.vms)


def _volumes_keep_three_copies(plan: Plan) -> bool:
    return all(volume.resiliency in (None, "three_way_mirror") for volume in plan.storage.volumes)


def _volumes_fit(plan: Plan) -> bool:
    return all(space.taken_gib <= (space.volume.size_gib or 0) for space in volume_spaces(plan))


def _vms_are_on_lan(plan: Plan) -> bool:
    vlans = {network.vlan for network in plan.networks_for("management")}
    return all(nic.vlan in vlans for vm in plan.vms for nic in vm.nics)


def _switches_have_uplinks(plan: Plan) -> bool:
    ethernet = {switch.name for switch in plan.switches if switch.kind == "ethernet"}
    return len(ethernet) > 1 and ethernet <= {uplink.switch for uplink in uplinks(plan)}


# Columns: a part's pattern, its fields, and the condition under which their reason is true.
ROWS: tuple[tuple[str, list[str], Callable[[Plan], object]], ...] = (
    ("", ["windows_server"], lambda plan: plan.windows_server == VERSIONS[-1]),
    ("", ["edition"], lambda plan: plan.edition == "datacenter"),
    ("storage", ["type"], lambda plan: plan.storage.type == "iscsi"),
    (
        "directory",
        ["domain_controllers_outside_cluster"],
        lambda plan: plan.directory.controller_outside,
    ),
    ("switches/*", ["power_feeds"], lambda plan: _have_two_power_feeds(plan.switches)),
    ("switches/*", ["connected_to", "link_cables"], _switch_links_are_redundant),
    ("switches/*", ["uplink_cables"], _switches_have_uplinks),
    ("switches/*", ["fabric"], _has_two_fabrics),
    ("nodes/*/processor", ["sockets", "cores_per_socket"], vcpus_fit),
    ("nodes/*", ["memory_gib"], memory_fits),
    ("nodes/*", ["numa_nodes"], _has_one_numa_node_per_socket),
    ("nodes/*", ["power_feeds"], lambda plan: _have_two_power_feeds(plan.nodes)),
    ("nodes/*/nics/*", ["name", "card"], _nics_span_cards),
    ("nodes/*/nics/*", ["switch", "switch_port", "team"], _nics_span_switches),
    ("nodes/*/hbas/*", ["name", "kind", "card"], _hbas_span_cards),
    ("nodes/*/hbas/*", ["switch", "switch_port"], _hbas_span_switches),
    ("nodes/*/drives/*", ["name", "media", "bus", "count", "size_gib", "role"], pool_fits),
    ("storage/arrays/*", ["usable_gib"], arrays_fit),
    ("storage/arrays/*", ["power_feeds"], lambda plan: _have_two_power_feeds(plan.storage.arrays)),
    (
        "storage/arrays/*/ports/*",
        ["name", "controller", "switch", "network", "address"],
        _arrays_have_two_controllers,
    ),
    ("storage/volumes/*", ["name", "array", "size_gib", "purpose"], _volumes_fit),
    ("storage/volumes/*", ["resiliency"], _volumes_keep_three_copies),
    ("quorum/witness", ["type", "volume", "path", "on_cluster", "uses_dfs"], _has_voting_witness),
    ("live_migration", ["processor_compatibility"], _compatibility_suits_processors),
    ("vms/*/nics/*", ["virtual_switch", "vlan"], _vms_are_on_lan),
    ("vms/*", ["priority", "highly_available"], _vms_are_equally_important),
    (
        "operations",
        ["backup_interval_days"],
        lambda plan: plan.operations.backup_interval_days == 1,
    ),
)
CONDITIONS = {
    field_pattern(part, field): condition for part, fields, condition in ROWS for field in fields
}


def current_reason(plan: Plan, assumption: Assumption) -> str:
    """Return the reason in today's wording, or "" if it is no longer true of the plan.

    A field that the wizard never assumes keeps its stored reason.
    """
    field, key = assumption.field, reason_key(assumption)
    if field not in REASONS:
        return assumption.reason or ""
    if field in ("storage/volumes/*/name", "storage/volumes/*/size_gib") and has_guessed_volumes(
        plan
    ):
        return GUESSED_VOLUMES
    if key in ORIGINS:
        return ORIGINS[key]
    if key and field in DECISIONS and key == DECISIONS[field](plan):
        return DECISION_TEXTS[key]
    if field in CONDITIONS and not CONDITIONS[field](plan):
        return ""
    return REASONS[field].text
