"""Keeps the build of a new cluster from harming the running one, which is the plan's baseline."""

from dataclasses import replace

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.inherited_guesses import inherited_guesses
from planner.engine.change_plan.shared_space import temporary_volume
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.caching import copy_cached, once_per_plan
from planner.engine.core.editing.derived_values import default_vm_path
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.paths import Names, find_value, map_parts, values_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.text.name_series import next_name
from planner.engine.documents.build_steps.guesses import NETWORK_LABELS, guess
from planner.engine.schema import Hba, Nic, Volume

# The fields whose values two clusters cannot share.
UNIQUE_FIELDS = (
    "cluster/name",
    "cluster/addresses/*/address",
    "nodes/*/interfaces/*/address",
    "nodes/*/management_address",
    "nodes/*/iscsi_initiator",
    "nodes/*/hbas/*/address",
    "quorum/witness/path",
)


def replaces_cluster(plan: Plan) -> bool:
    return _build_work(plan) is not None


def has_only_tasks(plan: Plan) -> bool:
    """Return whether a change builds no cluster, and so has no scripts or acceptance tests."""
    return plan.is_change and not replaces_cluster(plan)


def printed_plan(plan: Plan) -> Plan:
    """Return the plan to print. A change that needs a new cluster becomes a migration to it."""
    return _printed_change(plan) if plan.is_change else plan


@once_per_plan
def _printed_change(plan: Plan) -> Plan:
    if replaces_cluster(plan):
        cluster = replace(plan.cluster, upgrade_from=None)
        migration = replace(with_ownership(plan), scenario="hyper_v_migration", cluster=cluster)
        printed = _without_values_in_use(migration)
    else:
        printed = replace(plan, scenario="existing_cluster")
    copy_cached(change_plan, plan, printed)
    return printed


def built_plan(plan: Plan) -> Plan:
    """Return the printed plan without the volumes to hand over, which a build would format."""
    work = _build_work(plan)
    if work is None:
        return printed_plan(plan)
    return _with_guesses(_before_handover(plan) if work.handed_over else _with_first_sizes(plan))


@once_per_plan
def _with_first_sizes(plan: Plan) -> Plan:
    """Return the printed plan with the sizes that its volumes have beside the old ones."""
    work, printed = _build_work(plan), printed_plan(plan)
    first_volumes = work.cluster.storage.volumes if work else ()
    sizes: dict[Names, float | None] = {
        ("storage", "volumes", volume.name, "size_gib"): volume.size_gib for volume in first_volumes
    }
    built: Plan = map_parts(printed, "storage/volumes/*/size_gib", sizes.get)
    copy_cached(change_plan, plan, built)
    return built


@once_per_plan
def _with_guesses(plan: Plan) -> Plan:
    """Mark what is only assumed about the networks that both clusters use."""
    marked = plan
    for pattern, label in NETWORK_LABELS.items():
        guesses = {
            names: guess(find_value(plan, names), label.format(*names))
            for names in inherited_guesses(plan, pattern)
        }
        marked = map_parts(marked, pattern, guesses.get)
    copy_cached(change_plan, plan, marked)
    return marked


@once_per_plan
def _before_handover(plan: Plan) -> Plan:
    work, built = _build_work(plan), _with_first_sizes(plan)
    awaited = work.handed_over if work else ()
    names = [volume.name for volume in awaited]
    volumes = [volume for volume in built.storage.volumes if volume.name not in names]
    if temporary := temporary_volume(built, awaited):
        volumes.append(temporary)
    home = next(volume for volume in volumes if volume.purpose == "csv")
    built = with_value(built, "storage/volumes", tuple(volumes))
    built = rename_all_references(built, "volumes", dict.fromkeys(names, home.name))
    built = with_value(built, "host/vm_path", default_vm_path(built))
    copy_cached(change_plan, plan, built)
    return built


def _without_values_in_use(plan: Plan) -> Plan:
    """Clear the names and addresses that the running cluster has, so that commands get blanks."""
    today = renamed_baseline(plan)
    in_use = {
        value.casefold() for field in UNIQUE_FIELDS for value in values_at(today, field).values()
    }
    for field in UNIQUE_FIELDS:
        plan = map_parts(
            plan, field, lambda _, value: None if value and value.casefold() in in_use else value
        )
    return _with_unused_node_names(_without_occupied_ports(plan, today), today)


def _without_occupied_ports(plan: Plan, today: Plan) -> Plan:
    occupied = {(port.switch, port.switch_port) for port in cabled_ports(today) if port.switch}

    def clear(_: Names, port: Nic | Hba) -> Nic | Hba:
        is_occupied = (port.switch, port.switch_port) in occupied
        return replace(port, switch_port=None) if is_occupied else port

    return map_parts(map_parts(plan, "nodes/*/nics/*", clear), "nodes/*/hbas/*", clear)


def _with_unused_node_names(plan: Plan, today: Plan) -> Plan:
    """Continue the numbering for a node that would take over a running node's computer account."""
    taken = [node.name for node in (*today.nodes, *plan.nodes)]
    new_names: dict[str, str] = {}
    for node in plan.nodes:
        if node.name.casefold() in today.node_by_name:
            numbered = node.name if any(map(str.isdigit, node.name)) else f"{node.name}1"
            new_names[node.name] = next_name(numbered, (*taken, *new_names.values()))
    nodes = tuple(replace(node, name=new_names.get(node.name, node.name)) for node in plan.nodes)
    return rename_all_references(replace(plan, nodes=nodes), "nodes", new_names)


def _build_work(plan: Plan) -> BuildCluster | None:
    tasks = change_plan(plan).tasks if plan.is_change else ()
    return next((task.work for task in tasks if isinstance(task.work, BuildCluster)), None)


def space_shortfalls(plan: Plan) -> tuple[str, ...]:
    return change_plan(plan).shortfalls if plan.is_change else ()


def kept_shares(plan: Plan) -> tuple[Volume, ...]:
    work = _build_work(plan)
    return work.kept_shares if work else ()
