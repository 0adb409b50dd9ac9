"""Extra logic for predicting validation test results that the plan's findings do not explain.

Each function handles one Test-Cluster test. It yields an ``Unknown`` for each missing plan value
that the test needs, and remarks about predictable warnings.
"""

from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.rules import Unknown
from planner.engine.validation.forecast.tests import DesignRemark, ExpectedOutcome

Notes = Iterator[DesignRemark | Unknown]


def _find_missing_addresses(plan: Plan) -> Iterator[Unknown]:
    """Yield an ``Unknown`` for each node without interfaces and each missing static address."""
    for node in plan.nodes:
        if not node.interfaces:
            yield Unknown(path("nodes", node.name), "interfaces")
    for connection in plan.connections:
        if connection.interface.address is None and not connection.network.dhcp:
            subject = path("nodes", connection.node.name, "interfaces", connection.network.name)
            yield Unknown(subject, "address")


def network_configuration(plan: Plan) -> Notes:
    yield from _find_missing_addresses(plan)


def ip_configuration(plan: Plan) -> Notes:
    """Report missing IP addresses, and add remarks about DHCP addresses and cloned nodes."""
    yield from _find_missing_addresses(plan)
    dhcp_networks = list(
        dict.fromkeys(
            connection.network.name for connection in plan.connections if connection.network.dhcp
        )
    )
    if dhcp_networks:
        text = (
            f"IP addresses on {', '.join(dhcp_networks)} are assigned by DHCP, so they are not "
            "known until the test runs."
        )
        yield DesignRemark(text, ExpectedOutcome.LIVE)
    yield DesignRemark(
        "If nodes were cloned after Failover Clustering was installed, this test fails with a "
        "duplicate physical address error. To fix the error, remove and reinstall the feature."
    )


def several_subnets(plan: Plan) -> Notes:
    """Yield a note on whether clients connect to the cluster from one subnet or from several.

    Yield an ``Unknown`` instead for each missing plan value that would decide this.
    """
    if not plan.networks:
        yield Unknown("", "networks")
    site_networks = [network for network in plan.networks if network.site]
    undecided = [network for network in site_networks if network.cluster_use is None]
    client_sites = {
        network.site for network in site_networks if network.cluster_use == "cluster_and_client"
    }
    if undecided and len({network.site for network in site_networks}) > 1:
        for network in undecided:
            yield Unknown(path("networks", network.name), "cluster_use")
    elif len(client_sites) > 1:
        yield DesignRemark(
            "Clients connect from multiple subnets. The DNS time to live (TTL) for the cluster "
            "name is configured on the cluster and cannot be specified in the plan.",
            ExpectedOutcome.LIVE,
        )
    elif plan.networks:
        yield DesignRemark("All nodes serve clients from the same subnets.")


def one_team(plan: Plan) -> Notes:
    """Explain that the single-network warning is harmless if every node uses a NIC team."""
    if not plan.networks:
        yield Unknown("", "networks")
    by_node = [connections for connections in plan.connections_by_node.values() if connections]
    has_one_network = all(len(connections) == 1 for connections in by_node)
    is_teamed = all(len(connections[0].nics) > 1 for connections in by_node)
    if by_node and has_one_network and is_teamed:
        yield DesignRemark(
            "You can safely ignore this warning because the test counts network interfaces, not "
            "the individual NICs in a team."
        )


def firewall(plan: Plan) -> Notes:
    """Report an unset firewall type, or note that the test checks only Windows Firewall."""
    if plan.host.firewall is None:
        yield Unknown("host", "firewall")
    elif plan.host.firewall == "third_party":
        yield DesignRemark("The test does not check third-party firewall rules.")
    elif plan.host.firewall == "off":
        yield DesignRemark("The plan specifies that the firewall is disabled.")


def virtual_sans(plan: Plan) -> Notes:
    """Yield a note on whether the nodes need virtual SANs for VMs with virtual Fibre Channel.

    Yield an ``Unknown`` instead if such VMs exist but the plan has no virtual SANs, or for each VM
    that might use virtual Fibre Channel but does not say so.
    """
    if any(vm.has_virtual_hba for vm in plan.vms):
        if plan.virtual_sans:
            yield DesignRemark("Every node needs an HBA in each virtual SAN.")
        else:
            yield Unknown("", "virtual_sans")
        return
    hbas = [hba.kind for node in plan.nodes for hba in node.hbas]
    may_have_fibre_channel = (
        "fibre_channel" in (*hbas, *plan.storage_types) or not plan.storage_types
    )
    undecided = [vm for vm in plan.vms if may_have_fibre_channel and vm.has_virtual_hba is None]
    for vm in undecided:
        yield Unknown(path("vms", vm.name), "virtual_fibre_channel")
    if not undecided:
        yield DesignRemark("No VMs use virtual Fibre Channel, so the nodes have no virtual SANs.")


def virtual_switches(plan: Plan) -> Notes:
    if not plan.virtual_switches:
        yield Unknown("", "virtual_switches")


def drives(plan: Plan) -> Notes:
    for node in plan.nodes:
        if not node.drives:
            yield Unknown(path("nodes", node.name), "drives")


def file_systems(plan: Plan) -> Notes:
    if not plan.storage.volumes:
        yield Unknown("storage", "volumes")
    for volume in plan.storage.volumes:
        if volume.file_system is None and volume.purpose != "pass_through":
            yield Unknown(path("storage", "volumes", volume.name), "file_system")


def replicated_luns(plan: Plan) -> Notes:
    """Note that validation skips LUNs that are already replicated between arrays."""
    if any(array.replicates_to for array in plan.storage.arrays):
        yield DesignRemark(
            "Validation skips replicated LUNs, so run it before you enable replication between "
            "the storage arrays."
        )


def arrays(plan: Plan) -> Notes:
    if not plan.storage.arrays:
        yield Unknown("storage", "arrays")


def storage_spaces(plan: Plan) -> Notes:
    """Predict the harmless Storage Spaces warning that LUNs on any array cause."""
    if {"iscsi", "fibre_channel"}.isdisjoint(plan.storage_types):
        yield DesignRemark("LUNs on a RAID array cause a warning that you can safely ignore.")
    else:
        yield DesignRemark(
            "Storage array LUNs always cause this warning. You can safely ignore it because the "
            "test is relevant only to clustered Storage Spaces on non-RAID SAS disks.",
            ExpectedOutcome.WARN,
        )


def directory(plan: Plan) -> Notes:
    """Note that the Active Directory test can fail falsely in a multi-site cluster."""
    if len({node.site for node in plan.nodes if node.site}) > 1:
        yield DesignRemark(
            "This test fails if nodes can reach only the domain controllers in their own site. "
            "You can ignore the failure if those domain controllers replicate with each other."
        )


def memory_dump(plan: Plan) -> Notes:
    """Add the memory dump test's version-specific remarks.

    Before Windows Server 2016, the test also reports pending restarts. In 2016 or later, it
    recommends an active memory dump.
    """
    if not at_least(plan.windows_server, "2016"):
        yield DesignRemark(
            "In Windows Server 2012 R2 and earlier, this test also reports pending restarts.",
            ExpectedOutcome.LIVE,
        )
    elif plan.host.memory_dump in ("kernel", "automatic", "complete"):
        yield DesignRemark(
            "The test recommends an active memory dump on Hyper-V hosts. The documentation does "
            "not state whether other dump types cause a warning.",
            ExpectedOutcome.LIVE,
        )


def versions(plan: Plan) -> Notes:
    """Note whether the nodes run one Windows Server version, or two in a rolling upgrade."""
    if len(plan.node_versions) == 1:
        yield DesignRemark("All nodes run the same Windows Server version.")
    elif plan.is_upgrading:
        yield DesignRemark(
            "The nodes run two Windows Server versions during the rolling upgrade. The test "
            "result for this scenario is not documented.",
            ExpectedOutcome.LIVE,
        )


def service_packs(plan: Plan) -> Notes:
    """Compare the nodes' update levels on 2008 R2, the only version with a service pack."""
    if at_least(plan.windows_server, "2012"):
        yield DesignRemark("Windows Server 2012 and later versions do not have service packs.")
        return
    levels = {node.update_level for node in plan.nodes}
    for node in plan.nodes:
        if node.update_level is None:
            yield Unknown(path("nodes", node.name), "update_level")
    if len(levels - {None}) > 1:
        yield DesignRemark(
            "The nodes have different update levels, so their service pack levels might also "
            "differ.",
            ExpectedOutcome.LIVE,
        )
    elif None not in levels:
        yield DesignRemark("All nodes have the same update level.")


def system_drive(plan: Plan) -> Notes:
    if plan.host.system_drive is None:
        yield Unknown("host", "system_drive")
