"""The usual changes to a running cluster. Each takes Today or a change, and returns a change."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.analysis.new_cluster import is_new_cluster
from planner.engine.core.dates.lifecycle import is_rolling_upgrade_path
from planner.engine.core.faults import InputError
from planner.engine.core.hardware.rooms import ROOM_COUNT, rooms_of
from planner.engine.core.paths import with_value
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.pending_purchases import as_change
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.labels import version_name
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.changes.move_defaults import with_usual_validation
from planner.engine.designer.changes.new_array import with_new_array
from planner.engine.designer.changes.new_cluster import follow_new_cluster
from planner.engine.designer.changes.new_servers import with_new_servers
from planner.engine.designer.changes.new_switches import (
    with_independent_teams,
    with_new_switches,
    without_stacks,
)
from planner.engine.designer.changes.new_volumes import with_new_volumes
from planner.engine.designer.networks.nic_cards import USUAL_NIC_PORTS, usual_nics
from planner.engine.designer.networks.port_traffic import fits_one_table, has_direct_nics
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.capacity import resiliency_values
from planner.engine.designer.stages.inherited_settings import (
    with_current_settings,
    with_supported_teams,
    with_version_requirements,
)
from planner.engine.designer.stages.kept_array import has_ports_for_another_node
from planner.engine.designer.stages.storage import POOL
from planner.engine.schema.fields import Version
from planner.engine.sizing.node_count import max_cluster_nodes
from planner.engine.sizing.pool import NESTED

TOO_MANY_NODES = "This cluster can have no more than {} nodes."


class ChangeError(InputError):
    """Raised when a change does not suit a cluster. The message says why."""


def add_nodes(plan: Plan, count: int) -> Plan:
    total = len(plan.nodes) + count
    if total > max_cluster_nodes(plan):
        raise ChangeError(TOO_MANY_NODES.format(max_cluster_nodes(plan)))
    while len(plan.nodes) < total:
        plan = add_node(plan)
    return plan


def add_node(plan: Plan) -> Plan:
    """Add a server like the largest one, so that VMs can move freely between old and new."""
    plan = _start(plan, node_obstacle)
    plan = with_supported_teams(plan, plan.windows_server)
    plan = _with_answers(plan, nodes=len(plan.nodes) + nodes_to_add(plan))
    # Nested resiliency needs exactly two nodes, and a volume's resiliency cannot be changed.
    mirrors = {
        volume.name: resiliency_values("three_way_mirror")
        for volume in plan.storage.volumes
        if volume.resiliency in NESTED
    }
    return with_new_volumes(plan, mirrors) if mirrors else plan


def nodes_to_add(plan: Plan) -> int:
    """Return 2 if that keeps two rooms even. A single node goes into the smaller room."""
    sizes = {sum(node.site == room for node in plan.nodes) for room in rooms_of(plan)}
    return ROOM_COUNT if len(sizes) == 1 else 1


def replace_servers(
    plan: Plan,
    names: Collection[str] = (),
    others: Sequence[Plan] = (),
    *,
    checks_ports: bool = True,
) -> Plan:
    """Replace today's servers, or only the named ones, with ones sized for the workload."""
    start = _start(plan, partial(servers_obstacle, checks_ports=checks_ports))
    plan = with_new_servers(start, names, others)
    if any(existing_device(plan, node) for node in plan.nodes):
        return with_usual_validation(start, with_supported_teams(plan, plan.windows_server))
    return follow_new_cluster(start, assume_changes(plan, with_current_settings(plan)), others)


def with_usual_ports(plan: Plan) -> Plan:
    """Give a new cluster on new switches the suggested layout instead of the old one's ports."""
    is_free = is_new_cluster(plan) and not (replaceable_switches(plan) or has_direct_nics(plan))
    has_one_lan = len(plan.virtual_switches) == 1 and fits_one_table(plan)
    if not (is_free and has_one_lan and len(plan.nodes[0].nics) > USUAL_NIC_PORTS):
        return plan
    usual_gbps, _ = usual_nics(plan)[0]
    if any((nic.speed_gbps or 0) > usual_gbps for nic in plan.nodes[0].nics):
        return plan
    laid_out = _with_answers(plan, nics=usual_nics(plan), ports=())
    return assume_changes(plan, replace(laid_out, assumed=plan.assumed))


def replace_array(plan: Plan) -> Plan:
    """Move all volumes to a new array or file server of the same storage type."""
    start = _start(plan, array_obstacle)
    return follow_new_cluster(start, with_new_array(start))


def replace_switches(plan: Plan, kept: Collection[str] = ()) -> Plan:
    """Replace the Ethernet switches with independent ones."""
    plan = _start(plan, switches_obstacle)
    names = [name for name in replaceable_switches(plan) if name not in kept]
    return with_independent_teams(without_stacks(with_new_switches(plan, names), names))


def upgrade_windows(plan: Plan, version: Version | None = None) -> Plan:
    """Bring the servers that stay to a later version, which is the next one by default."""
    plan = _start(plan, upgrade_obstacle)
    return with_version(plan, version or _next_version(plan))


def with_version(plan: Plan, version: Version) -> Plan:
    """Put all nodes of a change on a version, with the teams and settings that it requires."""
    newest = (plan.baseline or plan).node_versions[-1]
    if not at_least(version, newest):
        raise ChangeError(
            f"This cluster already runs {version_name(newest)}. Select that version or a later one."
        )
    if plan.node_versions == (version,):
        return plan
    plan = with_version_requirements(plan, version)
    for pattern in ("nodes/*/windows_server", "nodes/*/update_level", "cluster/upgrade_from"):
        plan = with_value(plan, pattern, None)
    return _with_answers(plan, windows_server=version)


def begin_change(plan: Plan) -> Plan:
    if not plan.is_existing:
        raise ChangeError("Only a running cluster can be changed. Edit this design instead.")
    return as_change(plan)


def _start(plan: Plan, obstacle: Callable[[Plan], str]) -> Plan:
    change = begin_change(plan)
    if message := obstacle(change):
        raise ChangeError(message)
    return change


def _with_answers(plan: Plan, **answers: Any) -> Plan:
    try:
        return change_answers(plan, answers_of(plan).given(**answers))
    except AnswersError as error:
        raise ChangeError(error.message) from error


def _next_version(plan: Plan) -> Version:
    """Return the version to upgrade to. An upgrade that has begun is completed first."""
    if len(plan.node_versions) > 1:
        return plan.node_versions[-1]
    return VERSIONS[VERSIONS.index(plan.oldest_version) + 1]


def _new_server_obstacle(plan: Plan) -> str:
    if not any(node.nics for node in plan.nodes):
        return "New servers are connected like the existing ones. First describe their NICs."
    if any(array.runs_on_nodes for array in plan.storage.arrays):
        return "The storage runs on the nodes. Plan the new servers with its vendor."
    return ""


def node_obstacle(plan: Plan) -> str:
    if len(plan.nodes) >= max_cluster_nodes(plan):
        return TOO_MANY_NODES.format(max_cluster_nodes(plan))
    if plan.capacity.node_failures_to_tolerate > len(plan.nodes):
        return "No node would keep running. First reduce the node failures to tolerate."
    if plan.storage.type == POOL and has_direct_nics(plan):
        return "A switchless cluster cannot grow. First cable its storage through switches."
    if plan.storage.type == POOL and len(plan.nodes) == len(rooms_of(plan)) == ROOM_COUNT:
        return "More nodes in each room need a pool with other fault domains. Plan a new cluster."
    if not has_ports_for_another_node(plan):
        return "The array has no free ports for another node. First add ports or switches."
    return _new_server_obstacle(plan)


def servers_obstacle(plan: Plan, *, checks_ports: bool = True) -> str:
    if plan.nodes and not any(existing_device(plan, node) for node in plan.nodes):
        return "This option already replaces all servers."
    if unread := unread_nodes(plan):
        return f"Nothing is known about {unread[0]}. First describe it, or remove it."
    if checks_ports and any(cable.end is None for cable in array_cables(plan).values()):
        return "The array has too few ports for the nodes' cables. First add ports or switches."
    return _new_server_obstacle(plan)


def array_obstacle(plan: Plan) -> str:
    arrays = plan.storage.arrays
    has_array = arrays or (plan.storage.volumes and plan.storage.type not in (None, POOL))
    if not has_array or any(array.runs_on_nodes for array in arrays):
        return "This cluster has no array or file server to replace."
    if len(arrays) > 1:
        return "This cluster has several arrays. Replace one under Storage > Array or drives."
    if arrays and not existing_device(plan, arrays[0]):
        return "This option already replaces the storage."
    return ""


def replaceable_switches(plan: Plan) -> list[str]:
    return [
        switch.name
        for switch in plan.switches
        if switch.kind == "ethernet" and existing_device(plan, switch)
    ]


def switches_obstacle(plan: Plan) -> str:
    return "" if replaceable_switches(plan) else "The plan lists no Ethernet switch to replace."


def upgrade_obstacle(plan: Plan) -> str:
    name = version_name(plan.oldest_version)
    if plan.oldest_version == VERSIONS[-1]:
        return f"{name} is the newest version."
    if not is_rolling_upgrade_path((plan.oldest_version, _next_version(plan))):
        return f"No rolling upgrade is possible from {name}. Replace the servers too."
    return ""
