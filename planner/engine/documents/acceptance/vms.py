"""Acceptance tests for the VMs and for everyday operations, such as maintenance and backup."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.backup import sells_backup, sold_protection
from planner.engine.core.workload.vms import virtual_nics_by_vlan
from planner.engine.documents.acceptance.conditions import (
    MaintenanceLimit,
    backup_product,
    declines_backup,
    is_declined,
    maintenance_limit,
    needs_storage_maintenance_mode,
    runs_at_least,
    storage_is_repaired,
    with_nominal_vm_sizes,
)
from planner.engine.documents.acceptance.model import Wording, functional_test
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    cluster_manager,
    is_rolling_upgrade,
)
from planner.engine.documents.build_steps.workload.backup_copies import copy_test, immutability_test
from planner.engine.rules.queries.backup import backs_up_inside_guests

MAINTENANCE = "Updating or restarting a node"


@functional_test("vlans", "VM networks", "NET-38", each_node=True)
def vm_networks(plan: Plan) -> Wording | None:
    if all(switch.type in ("internal", "private") for switch in plan.virtual_switches):
        return None
    gateway_by_vlan = {network.vlan: network.gateway for network in plan.networks_for("vm")}
    used_vlans = {*gateway_by_vlan, *virtual_nics_by_vlan(plan)}
    vlans = sorted(vlan for vlan in used_vlans if vlan is not None)
    targets = and_list(_ping_targets(vlans, gateway_by_vlan))
    ping = f"From the VM, ping {targets or 'another computer on its network'}."
    if len(vlans) > 1:
        ping = (
            "Connect it to one network at a time by changing its VLAN ID and IP address. "
            f"{ping} Restore the original settings afterward."
        )
    nodes = every_node(plan, "each node in turn")
    return Wording((f"Run the test VM on {nodes}.", ping), "The pings succeed.")


def _ping_targets(vlans: list[int], gateway_by_vlan: dict[int | None, str | None]) -> Iterator[str]:
    """Yield what to ping on each VLAN. Several VLANs without a gateway share one phrase."""
    without_gateway = [vlan for vlan in vlans if vlan and not gateway_by_vlan.get(vlan)]
    combined_vlans = without_gateway if len(without_gateway) > 1 else []
    for vlan in vlans:
        network = f"VLAN {vlan}" if vlan else "the untagged network"
        if gateway := gateway_by_vlan.get(vlan):
            yield f"the gateway ({gateway}) on {network}"
        elif vlan not in combined_vlans:
            yield f"another computer on {network}"
    if combined_vlans:
        yield f"another computer on each of VLANs {and_list(map(str, combined_vlans))}"


def _limit_during_tests(plan: Plan) -> MaintenanceLimit | None:
    """Return what limits maintenance. A missing size does not matter before the VM exists."""
    return maintenance_limit(plan if is_rolling_upgrade(plan) else with_nominal_vm_sizes(plan))


@functional_test("node-maintenance", "Node maintenance", "OPS-10", "OPS-11")
def node_maintenance(plan: Plan) -> Wording | None:
    limit = _limit_during_tests(plan)
    can_move_all_vms = limit is None or limit == "quick_migration"
    if not can_move_all_vms or is_rolling_upgrade(plan):
        return None
    # A build step already drains a node if nothing limits maintenance with the VMs' real sizes.
    if maintenance_limit(plan) is None and not needs_storage_maintenance_mode(plan):
        return None
    node = plan.nodes[-1].name
    vms = "No VM stops."
    if limit == "quick_migration":
        vms = "The VM resumes after a short interruption."
    storage = " and reconnects to its LUNs" if plan.has_storage(*BLOCK) else ""
    return Wording(
        f"With the test VM on {node}, restart that node by following “{MAINTENANCE}”.",
        f"{vms} {node} rejoins the cluster{storage}.",
    )


@functional_test("core-owner-shutdown", "Shutdown without a drain", "HAS-40")
def core_owner_shutdown(plan: Plan) -> Wording | None:
    """Test the case in which Windows Server 2025 can lose quorum, while nothing is at stake."""
    if (
        not runs_at_least(plan, "2025")
        or is_rolling_upgrade(plan)
        or _limit_during_tests(plan) in ("outage", "unknown")
    ):
        return None
    preparation, deadline = "", "go-live"
    if kept_hosts(plan) or awaits_nodes(plan):
        preparation = "Move the core cluster resources to a node that runs no production VM."
        deadline = "you continue"
    return Wording(
        (
            preparation,
            f"Shut down the node that {cluster_manager(plan)} shows as Current Host Server.",
            f"Start it, and wait until {and_list(['it is Up', *storage_is_repaired(plan)])}.",
        ),
        f"The cluster keeps quorum. Otherwise, update Windows and retest before {deadline}.",
    )


@functional_test("updating-run", "Cluster-Aware Updating", "OPS-12", "PORT-09")
def updating_run(plan: Plan) -> Wording | None:
    is_used = plan.operations.updating == "cluster_aware" and runs_at_least(plan, "2012")
    if not is_used or plan.environment == "lab" or _limit_during_tests(plan):
        return None
    return Wording(
        run("Set-CauClusterRole -UpdateNow -Force"),
        "The run ends with all nodes Up, and no VM stops.",
    )


@functional_test("vm-restore", "Backup and restore", "OPS-14")
def backup(plan: Plan) -> Wording | None:
    product = backup_product(plan)
    is_needless = plan.environment == "lab" and not (product or sells_backup(plan))
    if declines_backup(plan) or is_needless:
        return None
    if backs_up_inside_guests(plan):
        return Wording(
            (
                "Install the backup agent in the test VM, create a file and back it up.",
                "Delete the file, and then restore it from the backup.",
            ),
            "The restored file has its original contents.",
        )
    tool = f" with {product}" if product else ""
    return Wording(
        (
            f"Create a file in the test VM, and back up the VM{tool}.",
            "Delete the file, and restore the VM over the original. Add its clustered role again "
            "if necessary.",
        ),
        "The clustered VM has the file.",
    )


@functional_test("copy-restore", "Restore from the second copy", "OPS-14")
def backup_copy(plan: Plan) -> Wording | None:
    return copy_test(sold_protection(plan))


@functional_test("immutable-backup", "Immutable backup", "OPS-14")
def immutable_backup(plan: Plan) -> Wording | None:
    return immutability_test(sold_protection(plan))


@functional_test("monitoring", "Monitoring", "OPS-16")
def monitoring(plan: Plan) -> Wording | None:
    if not plan.operations.monitoring or is_declined(plan.operations.monitoring):
        return None
    return Wording(
        (
            f"Add the test VM to {plan.operations.monitoring}, and stop the VM.",
            "Start it again after the alert has arrived.",
        ),
        "The operations team receives an alert.",
    )


VMS = (vm_networks,)
OPERATIONS = (
    node_maintenance,
    core_owner_shutdown,
    updating_run,
    backup,
    backup_copy,
    immutable_backup,
    monitoring,
)
