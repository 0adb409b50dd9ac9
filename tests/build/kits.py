"""Small test plans, one for each way to build a cluster."""

from dataclasses import replace

from planner.engine.analysis.network_atc import with_network_atc
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Interface
from tests.designs import DESIGNS
from tests.documents.build_steps.plans import read
from tests.support.builders import a_network

ANSWERS = {
    "client": "Contoso",
    "windows_server": "2025",
    "nodes": 2,
    "nics": "4 x 25",
    "storage": "iSCSI, Dell PowerStore 500T, 40 TB",
    "vms": "3 x 2/8/80",
    "domain": "corp.contoso.com, DNS 10.20.4.11",
    "lan": "10.20.10.0/24, gateway 10.20.10.1, VLAN 10",
}


def small(plan, *, nodes=2, vms=3):
    """Return the plan reduced to its first nodes and VMs, so that a build takes only seconds."""
    kept = {node.name for node in plan.nodes[:nodes]}
    few = (
        replace(
            vm,
            count=min(vm.count, 2),
            owners=tuple(name for name in vm.owners if name in kept),
            depends_on=(),
        )
        for vm in plan.vms[:vms]
    )
    return replace(
        plan,
        nodes=plan.nodes[:nodes],
        vms=tuple(few),
        quorum=replace(
            plan.quorum, no_vote=tuple(name for name in plan.quorum.no_vote if name in kept)
        ),
    )


def with_fewer_copies(plan):
    """Return the plan with every kind of VM, but no more than two identical VMs of each kind."""
    return replace(plan, vms=tuple(replace(vm, count=min(vm.count, 2)) for vm in plan.vms))


def by_network_atc(plan):
    """Return the plan converted to Network ATC, with a backup network that no intent covers."""
    backup = a_network("Backup", "backup", vlan=700, subnet="10.88.7.0/24")
    backup = replace(backup, cluster_use="none", dns_registration=False)
    nodes = (
        replace(
            node,
            interfaces=(
                *node.interfaces,
                Interface(network="Backup", via="VM switch", address=f"10.88.7.{number}"),
            ),
        )
        for number, node in enumerate(plan.nodes, start=1)
    )
    host = replace(plan.host, smb_priority=4)
    plan = replace(plan, networks=(*plan.networks, backup), nodes=tuple(nodes), host=host)
    return with_network_atc(plan)


KITS = {
    "iscsi": lambda: small(read("iscsi-2node-2025")),
    "fibre_channel": lambda: DESIGNS["direct_fibre_2022"](),
    "sas": lambda: small(DESIGNS["shared_sas_2012"]()),
    "storage_spaces_direct": lambda: small(DESIGNS["roce_on_three_nodes_2022"](), nodes=3),
    "smb": lambda: small(DESIGNS["file_server_2016"]()),
    "vendor_team_2008r2": lambda: small(DESIGNS["vendor_team_2008r2"]()),
    "network_atc": lambda: by_network_atc(small(DESIGNS["converged_direct_2025"]())),
    "workgroup_2025": lambda: small(DESIGNS["workgroup_2025"]()),
    "quick_start": lambda: small(quick_start(ANSWERS)),
}
