"""The reason to show for an assumed value. Later edits to a plan can outdate the stored one.

The edit pages use these conditions too, so none of them runs the failure analysis.
"""

from collections.abc import Callable, Iterable

from planner.analysis.capacity.array_space import array_spaces
from planner.analysis.capacity.storage_pool import pool_space
from planner.analysis.capacity.volume_space import volume_spaces
from planner.analysis.connections.switch_links import switch_links, uplinks
from planner.core.assumptions import reason_key
from planner.core.plan import VERSIONS, Plan
from planner.designer.decision_reasons import DECISION_TEXTS, DECISIONS
from planner.designer.reasons import EXAMPLE_SUBNET, REASONS, SAN_KEPT, USUAL_NODE_COUNT
from planner.designer.stages.servers import memory_fits, vcpus_fit
from planner.schema import Assumption

# These say where a value came from, which no edit changes.
ORIGINS = {reason.key: reason.text for reason in (EXAMPLE_SUBNET, USUAL_NODE_COUNT, SAN_KEPT)}


def _are_doubled(groups: Iterable[Iterable[str | None]]) -> bool:
    """Return whether each group holds at least two different names."""
    return all(len({name.casefold() for name in names if name}) > 1 for names in groups)


def _pool_fits(plan: Plan) -> bool:
    pool = pool_space(plan)
    return pool is not None and not pool.undecided and pool.spare_gib >= 0


def _arrays_fit(plan: Plan) -> bool:
    return all(space.spare_gib is not None and space.spare_gib >= 0 for space in array_spaces(plan))


def _vms_are_on_lan(plan: Plan) -> bool:
    vlans = {network.vlan for network in plan.networks_for("management")}
    return all(nic.vlan in vlans for vm in plan.vms for nic in vm.nics)


def _switches_have_uplinks(plan: Plan) -> bool:
    ethernet = {switch.name for switch in plan.switches if switch.kind == "ethernet"}
    return len(ethernet) > 1 and ethernet <= {uplink.switch for uplink in uplinks(plan)}


# Columns: object path, fields, and the condition under which their entry in ``REASONS`` is true.
ROWS: tuple[tuple[str, str, Callable[[Plan], object]], ...] = (
    ("", "windows_server", lambda plan: plan.windows_server == VERSIONS[-1]),
    ("", "edition", lambda plan: plan.edition == "datacenter"),
    ("storage", "type", lambda plan: plan.storage.type == "iscsi"),
    (
        "directory",
        "domain_controllers_outside_cluster",
        lambda plan: plan.directory.controller_outside,
    ),
    (
        "switches/*",
        "power_feeds",
        lambda plan: _are_doubled(switch.power_feeds for switch in plan.switches),
    ),
    (
        "switches/*",
        "connected_to link_cables",
        lambda plan: switch_links(plan) and all(link.cables > 1 for link in switch_links(plan)),
    ),
    ("switches/*", "uplink_cables", _switches_have_uplinks),
    (
        "switches/*",
        "fabric",
        lambda plan: _are_doubled([[switch.fabric for switch in plan.switches]]),
    ),
    ("nodes/*/processor", "sockets cores_per_socket", vcpus_fit),
    ("nodes/*", "memory_gib", memory_fits),
    (
        "nodes/*",
        "numa_nodes",
        lambda plan: all(node.numa_nodes == node.processor.sockets for node in plan.nodes),
    ),
    ("nodes/*", "power_feeds", lambda plan: _are_doubled(node.power_feeds for node in plan.nodes)),
    (
        "nodes/*/nics/*",
        "name card",
        lambda plan: _are_doubled([nic.card for nic in node.nics] for node in plan.nodes),
    ),
    (
        "nodes/*/nics/*",
        "switch switch_port team",
        lambda plan: _are_doubled([nic.switch for nic in node.nics] for node in plan.nodes),
    ),
    (
        "nodes/*/hbas/*",
        "name kind card",
        lambda plan: _are_doubled([hba.card for hba in node.hbas] for node in plan.nodes),
    ),
    (
        "nodes/*/hbas/*",
        "switch switch_port",
        lambda plan: _are_doubled([hba.switch for hba in node.hbas] for node in plan.nodes),
    ),
    ("nodes/*/drives/*", "name media bus count size_gib role", _pool_fits),
    ("storage/arrays/*", "usable_gib", _arrays_fit),
    (
        "storage/arrays/*",
        "power_feeds",
        lambda plan: _are_doubled(array.power_feeds for array in plan.storage.arrays),
    ),
    (
        "storage/arrays/*/ports/*",
        "name controller switch network address",
        lambda plan: _are_doubled(
            [port.controller for port in array.ports] for array in plan.storage.arrays
        ),
    ),
    (
        "storage/volumes/*",
        "name array size_gib purpose",
        lambda plan: all(
            space.taken_gib <= (space.volume.size_gib or 0) for space in volume_spaces(plan)
        ),
    ),
    (
        "storage/volumes/*",
        "resiliency",
        lambda plan: (
            {volume.resiliency for volume in plan.storage.volumes} <= {None, "three_way_mirror"}
        ),
    ),
    (
        "quorum/witness",
        "type volume path on_cluster uses_dfs",
        lambda plan: plan.quorum.witness.type not in ("none", "disk_only"),
    ),
    (
        "live_migration",
        "processor_compatibility",
        lambda plan: (
            len({(node.processor.vendor, node.processor.model) for node in plan.nodes}) == 1
        ),
    ),
    ("vms/*/nics/*", "virtual_switch vlan", _vms_are_on_lan),
    (
        "vms/*",
        "priority highly_available",
        lambda plan: all(
            vm.highly_available and vm.priority in (None, "medium") for vm in plan.vms
        ),
    ),
    ("operations", "backup_interval_days", lambda plan: plan.operations.backup_interval_days == 1),
)
CONDITIONS = {
    "/".join(filter(None, (part, field))): condition
    for part, fields, condition in ROWS
    for field in fields.split()
}


def current_reason(plan: Plan, assumption: Assumption) -> str:
    """Return the reason in today's wording, or "" if it is no longer true of the plan.

    A field that the wizard never assumes keeps its stored reason.
    """
    field, key = assumption.field, reason_key(assumption)
    if field not in REASONS:
        return assumption.reason or ""
    if key in ORIGINS:
        return ORIGINS[key]
    if key and field in DECISIONS and key == DECISIONS[field](plan):
        return DECISION_TEXTS[key]
    return REASONS[field].text if field not in CONDITIONS or CONDITIONS[field](plan) else ""
