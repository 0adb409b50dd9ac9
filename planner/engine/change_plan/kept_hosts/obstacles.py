"""Finds what rules out a migration in any order of work, and says what would help."""

from collections.abc import Iterator
from typing import Literal

from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.kept_hosts.immovable_vms import MAX_NAMES, REMEDIES, immovable_vms
from planner.engine.change_plan.kept_hosts.storage_obstacles import storage_obstacles
from planner.engine.change_plan.new_cluster.old_hosts import hosts_of
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.processors import vendor_of
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.computer_names import computer_name
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.vm_moves.choices import choices_of

Subject = Literal["project", "nodes", "storage", "workload"]


def obstacles(plan: Plan) -> tuple[str, ...]:
    """Return each reason with its remedy. Whether the VMs fit in memory depends on the order."""
    return tuple(reason for reasons in obstacles_by_subject(plan).values() for reason in reasons)


def obstacles_by_subject(plan: Plan) -> dict[Subject, list[str]]:
    """Group the reasons by the part of the plan in which they can be resolved."""
    reasons: dict[Subject, list[str]] = {
        "nodes": list(_unclear_nodes(plan)) or list(_namesakes(plan))
    }
    if kept_hosts(plan):
        reasons["project"] = list(_old_version(plan))
        reasons["nodes"] += (*_mixed_vendors(plan), *_erased_roles(plan))
        reasons["storage"] = list(storage_obstacles(plan))
        reasons["workload"] = [*_vsan(plan), *_stranded_vms(plan)]
    return {subject: found for subject, found in reasons.items() if found}


def _unclear_nodes(plan: Plan) -> Iterator[str]:
    hosts_by_node = by_key(
        (host.becomes_node.casefold(), host) for host in choices_of(plan).hosts if host.becomes_node
    )
    for key, hosts in hosts_by_node.items():
        names, node = join_names(host.name for host in hosts), hosts[0].becomes_node
        if key not in plan.node_by_name:
            yield (
                f"The plan has no node {node} for {names} to become. On the Nodes step, choose "
                "again which existing hosts become nodes."
            )
        elif len(hosts) > 1:
            yield f"Only one of {names} can become {node}. Give each host a node of its own."
        elif not plan.node_by_name[key].owned:
            yield (
                f"{names} becomes a node, but the plan buys {node} as a new server. Mark {node} as "
                "owned by the client, or leave the host out of the cluster."
            )


def _namesakes(plan: Plan) -> Iterator[str]:
    taken_names = {
        computer_name(host.name)
        for host in choices_of(plan).hosts
        if computer_name(host.name) != (host.becomes_node or "").casefold()
    }
    if namesakes := [node.name for node in plan.nodes if node.name.casefold() in taken_names]:
        yield (
            f"The plan lists {join_names(namesakes)} among both the nodes and the existing hosts. "
            'If they are the same servers, select "Becomes a node" on the Nodes step, so that the '
            "VMs move before their host is erased. Otherwise, give the nodes names of their own."
        )


def _old_version(plan: Plan) -> Iterator[str]:
    if not at_least(plan.oldest_version, "2016"):
        yield (
            "The procedure for hosts that become nodes needs a cluster with Windows Server 2016 or "
            "later. Select a newer version, or plan new servers."
        )


def _mixed_vendors(plan: Plan) -> Iterator[str]:
    nodes = by_key((vendor_of(node.processor), node.name) for node in plan.nodes)
    if "intel" in nodes and "amd" in nodes:
        yield (
            f"Running VMs cannot move between the Intel processors of {join_names(nodes['intel'])} "
            f"and the AMD processors of {join_names(nodes['amd'])}. Choose new servers that match "
            "the kept hosts, or replace the hosts that differ."
        )


def _erased_roles(plan: Plan) -> Iterator[str]:
    roles_by_server = by_key((computer_name(server), role) for server, role in _servers(plan))
    for host, _ in kept_hosts(plan):
        for role in roles_by_server.get(computer_name(host.name), ()):
            yield (
                f"{host.name} is erased before it becomes a node, but it is also {role}. Move that "
                "role to another server and update the plan, or leave the host out of the cluster."
            )


def _servers(plan: Plan) -> Iterator[tuple[str, str]]:
    """Yield the name and role of each server that the cluster relies on."""
    for controller in plan.directory.domain_controllers:
        yield controller.name, "a domain controller"
    witness = plan.quorum.witness
    if witness.type == "file_share" and witness.path:
        yield witness.path.lstrip("\\").partition("\\")[0], "the server of the file share witness"
    for array in plan.storage.arrays:
        yield array.name, "the cluster's storage server"
    for group in plan.recovery:
        if group.target:
            yield group.target, f"the recovery target for {group.name}"


def _vsan(plan: Plan) -> Iterator[str]:
    names: list[str] = []
    for vm in migrated_rows(plan):
        is_on_vsan = vm.source and "vsan" in vm.source.traits
        if is_on_vsan and any(host.becomes_node for host in hosts_of(plan, vm)):
            names += instance_names(vm)
    if names:
        yield (
            f"The disks of {describe_vms(plan, names, MAX_NAMES)} are on vSAN, which loses drives "
            "with each host that is erased. Move the disks to an array and import the inventory "
            "again, or plan new servers for all nodes."
        )


def _stranded_vms(plan: Plan) -> Iterator[str]:
    names_by_issue = by_key((vm.issue, vm.name) for vm in immovable_vms(plan) if vm.is_stranded)
    for issue, names in names_by_issue.items():
        cause, remedy = REMEDIES[issue]
        yield (
            f"A host that becomes a node must be emptied, but "
            f"{describe_vms(plan, names, MAX_NAMES)} cannot move because of {cause}. {remedy} and "
            "update the plan's VMs, or leave the host out of the cluster."
        )
