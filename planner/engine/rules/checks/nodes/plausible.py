"""Rules about values that the plan format accepts but that are unusable, such as 0 GiB of RAM."""

from collections.abc import Iterator

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.core.hardware.host_ports import guest_networks, uses_weights
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import (
    disks_with_unusual_size,
    group_by_vm,
    virtual_disks,
    virtual_nics_by_switch,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.network import ALL_WEIGHTS, highest_weights
from planner.engine.rules.vm_limits import vms_near_a_limit
from planner.engine.schema import VirtualSwitch

MIN_MTU = 1280  # the minimum for IPv6 (RFC 8200), which the cluster uses


@rule(
    Level.BLOCKER,
    title="VM without vCPUs or memory",
    why=(
        "A VM cannot start without vCPUs and memory. Until you enter both values, the capacity "
        "calculations underestimate what the VM needs."
    ),
    remedy="Set “vCPUs” and “Memory” to the values that the VM requires.",
    source=source("DERIVED"),
    applies=lambda plan: bool(plan.vms),
)
def nothing_to_run_on(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with 0 vCPUs or 0 GiB of memory.

    Other rules report open questions for values that are not set.
    """
    for vm in vms_near_a_limit(plan):
        zero_sizes = []
        if vm.vcpus == 0:
            zero_sizes.append("0 vCPUs")
        if vm.memory_gib == 0:
            zero_sizes.append("0 GiB of memory")
        if zero_sizes:
            yield Problem(vm_subject(vm), f"{vm.name} has {join_names(zero_sizes)}.")


@rule(
    Level.BLOCKER,
    title="Virtual disk size is zero",
    why=(
        "A 0 GiB virtual disk cannot store any data. Until you enter its actual size, the storage "
        "totals do not include the space that the disk needs."
    ),
    remedy="Enter the size of the virtual disk.",
    source=source("DERIVED"),
    applies=lambda plan: bool(virtual_disks(plan)),
)
def disk_without_size(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that has a virtual disk of 0 GiB.

    Another rule reports open questions for sizes that are not set.
    """
    empty_disks = [(vm, disk) for vm, disk in disks_with_unusual_size(plan) if disk.size_gib == 0]
    for vm, empty in group_by_vm(empty_disks):
        names = join_names(f"“{disk.name}”" for disk in empty)
        noun, verb = ("disk", "has") if len(empty) == 1 else ("disks", "have")
        yield Problem(
            vm_subject(vm), f"Virtual {noun} {names} on {vm.name} {verb} a size of 0 GiB."
        )


@rule(
    Level.RISK,
    title="MTU too small",
    why=(
        "A small MTU reduces throughput, and IPv6, which cluster nodes use by default, requires at "
        "least 1,280 bytes."
    ),
    remedy="Set “MTU” to 1500, or to 9000 for jumbo frames.",
    source=source("PRACTICE"),
    applies=lambda plan: bool(plan.networks),
)
def mtu_too_small(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network with an MTU below 1,280 bytes.

    A network without an MTU uses the Windows default.
    """
    for network in plan.networks:
        if network.mtu is not None and network.mtu < MIN_MTU:
            message = f"The {network.name} network has an MTU of only {network.mtu:,} bytes."
            yield Problem(path("networks", network.name), message)


@rule(
    since("2012", Level.RISK),
    title="Simultaneous live migrations set to zero",
    why=(
        "If simultaneous live migrations are limited to 0, Hyper-V rejects every live migration, "
        "even when you drain a node for maintenance."
    ),
    remedy="Set “Simultaneous live migrations” to 1 or 2.",
    source=source("DERIVED"),
    facts=("LM-04",),
    applies=lambda plan: can_live_migrate(plan) and at_least(plan.oldest_version, "2012"),
)
def no_live_migration_at_once(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a limit of 0 simultaneous live migrations.

    Another rule reports an open question if the limit is not set.
    """
    if plan.live_migration.simultaneous == 0:
        yield Problem("live_migration", "The number of simultaneous live migrations is set to 0.")


@rule(
    since("2012", Level.RISK),
    title="Network without guaranteed bandwidth",
    why=(
        "A network with a bandwidth weight of 0 has no guaranteed bandwidth, so busy networks "
        "can crowd out its traffic."
    ),
    remedy=(
        "Set a “Bandwidth weight” for each network on the virtual switch, including VM networks."
    ),
    source=source("DERIVED"),
    facts=("RDMA-09", "NET-15"),
    applies=lambda plan: any(map(uses_weights, plan.virtual_switches)),
)
def weight_of_nothing(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each network with a bandwidth weight of 0 on a virtual switch that uses weights.

    Also report each virtual switch on which the host networks' weights total 100 or more, leaving
    no bandwidth reserved for the VMs that use the switch.
    """
    for network in plan.networks:
        switches = {
            connection.virtual_switch.name
            for connection in plan.connections_by_network[network.name.casefold()]
            if connection.virtual_switch and uses_weights(connection.virtual_switch)
        }
        if network.bandwidth_weight == 0 and switches:
            message = (
                f"The {network.name} network has a bandwidth weight of 0 on "
                f"{join_names(sorted(switches))}."
            )
            yield Problem(path("networks", network.name), message)
    for switch in filter(uses_weights, plan.virtual_switches):
        total, names = highest_weights(plan, switch)
        if total >= ALL_WEIGHTS and _leaves_out_vms(plan, switch):
            message = (
                f"The bandwidth weights for {join_names(names)} add up to {total} on "
                f"{switch.name}, which leaves no guaranteed bandwidth for VMs."
            )
            yield Problem(path("virtual_switches", switch.name), message)


def _leaves_out_vms(plan: Plan, switch: VirtualSwitch) -> bool:
    """Return whether VMs use the virtual switch but have no bandwidth weight reserved for them.

    They have none if no VM network in the plan has a weight.
    """
    in_use = switch.name.casefold() in virtual_nics_by_switch(plan) or guest_networks(plan, switch)
    return bool(in_use) and not any(network.bandwidth_weight for network in plan.networks_for("vm"))


@rule(
    Level.RISK,
    title="Node in a witness-only site",
    why="Nodes at a witness-only site are left out of the per-site quorum and network checks.",
    remedy="Move the node to another site, or clear the “Witness-only site” checkbox.",
    source=source("DERIVED"),
    applies=lambda plan: any(site.witness_only for site in plan.sites),
)
def node_where_only_the_witness_is(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each witness-only site that contains nodes.

    Another rule reports an open question if a node's site is not set.
    """
    for site in plan.sites:
        nodes = [
            node.name
            for node in plan.nodes
            if node.site and node.site.casefold() == site.name.casefold()
        ]
        if site.witness_only and nodes:
            verb = "is" if len(nodes) == 1 else "are"
            message = f"{join_names(nodes)} {verb} in {site.name}, which is a witness-only site."
            yield Problem(path("sites", site.name), message)
