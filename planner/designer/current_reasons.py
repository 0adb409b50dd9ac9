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
ORIGINS = {each.key: each.text for each in (EXAMPLE_SUBNET, USUAL_NODE_COUNT, SAN_KEPT)}


def _are_doubled(groups: Iterable[Iterable[str | None]]) -> bool:
    """Return whether each group holds at least two different names."""
    return all(len({name.casefold() for name in names if name}) > 1 for names in groups)


def _pool_fits(plan: Plan) -> bool:
    pool = pool_space(plan)
    return pool is not None and not pool.undecided and pool.spare_gib >= 0


def _arrays_fit(plan: Plan) -> bool:
    return all(each.spare_gib is not None and each.spare_gib >= 0 for each in array_spaces(plan))


def _vms_are_on_lan(plan: Plan) -> bool:
    vlans = {each.vlan for each in plan.networks_for("management")}
    return all(nic.vlan in vlans for vm in plan.vms for nic in vm.nics)


def _switches_have_uplinks(plan: Plan) -> bool:
    ethernet = {each.name for each in plan.switches if each.kind == "ethernet"}
    return len(ethernet) > 1 and ethernet <= {each.switch for each in uplinks(plan)}


# Columns: object path, fields, and the condition under which their entry in ``REASONS`` is true.
ROWS: tuple[tuple[str, str, Callable[[Plan], object]], ...] = (
    ("", "windows_server", lambda p: p.windows_server == VERSIONS[-1]),
    ("", "edition", lambda p: p.edition == "datacenter"),
    ("storage", "type", lambda p: p.storage.type == "iscsi"),
    ("directory", "domain_controllers_outside_cluster", lambda p: p.directory.controller_outside),
    ("switches/*", "power_feeds", lambda p: _are_doubled(e.power_feeds for e in p.switches)),
    (
        "switches/*",
        "connected_to link_cables",
        lambda p: switch_links(p) and all(e.cables > 1 for e in switch_links(p)),
    ),
    ("switches/*", "uplink_cables", _switches_have_uplinks),
    ("switches/*", "fabric", lambda p: _are_doubled([[e.fabric for e in p.switches]])),
    ("nodes/*/processor", "sockets cores_per_socket", vcpus_fit),
    ("nodes/*", "memory_gib", memory_fits),
    ("nodes/*", "numa_nodes", lambda p: all(e.numa_nodes == e.processor.sockets for e in p.nodes)),
    ("nodes/*", "power_feeds", lambda p: _are_doubled(e.power_feeds for e in p.nodes)),
    (
        "nodes/*/nics/*",
        "name card",
        lambda p: _are_doubled([e.card for e in node.nics] for node in p.nodes),
    ),
    (
        "nodes/*/nics/*",
        "switch switch_port team",
        lambda p: _are_doubled([e.switch for e in node.nics] for node in p.nodes),
    ),
    (
        "nodes/*/hbas/*",
        "name kind card",
        lambda p: _are_doubled([e.card for e in node.hbas] for node in p.nodes),
    ),
    (
        "nodes/*/hbas/*",
        "switch switch_port",
        lambda p: _are_doubled([e.switch for e in node.hbas] for node in p.nodes),
    ),
    ("nodes/*/drives/*", "name media bus count size_gib role", _pool_fits),
    ("storage/arrays/*", "usable_gib", _arrays_fit),
    (
        "storage/arrays/*",
        "power_feeds",
        lambda p: _are_doubled(e.power_feeds for e in p.storage.arrays),
    ),
    (
        "storage/arrays/*/ports/*",
        "name controller switch network address",
        lambda p: _are_doubled([e.controller for e in array.ports] for array in p.storage.arrays),
    ),
    (
        "storage/volumes/*",
        "name array size_gib purpose",
        lambda p: all(e.taken_gib <= (e.volume.size_gib or 0) for e in volume_spaces(p)),
    ),
    (
        "storage/volumes/*",
        "resiliency",
        lambda p: {e.resiliency for e in p.storage.volumes} <= {None, "three_way_mirror"},
    ),
    (
        "quorum/witness",
        "type volume path on_cluster uses_dfs",
        lambda p: p.quorum.witness.type not in ("none", "disk_only"),
    ),
    (
        "live_migration",
        "processor_compatibility",
        lambda p: len({(e.processor.vendor, e.processor.model) for e in p.nodes}) == 1,
    ),
    ("vms/*/nics/*", "virtual_switch vlan", _vms_are_on_lan),
    (
        "vms/*",
        "priority highly_available",
        lambda p: all(e.highly_available and e.priority in (None, "medium") for e in p.vms),
    ),
    ("operations", "backup_interval_days", lambda p: p.operations.backup_interval_days == 1),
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
