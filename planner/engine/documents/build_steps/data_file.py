"""Generates ``cluster.psd1``, the data file with the plan values that the build scripts need.

The file contains no secrets. None is written as ``$null`` and marks a missing value, at which a
script stops. A setting that does not apply is left out instead, which is what ``omit_empty`` does
with None. The keys are the names that the scripts read.
"""

import ipaddress

from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.analysis.fault_domains import fault_domains
from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.analysis.preferred_site import preferred_site
from planner.engine.core.hardware.link_speeds import link_gbps
from planner.engine.core.hardware.name_resolution import dns_servers
from planner.engine.core.hardware.traffic_classes import has_roce, roce_nics, traffic_classes
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.backup import without_backup_vm
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.networks.network_atc import intent_data
from planner.engine.documents.build_steps.nodes.node_data import node_data
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    disk_name,
    is_2008r2,
    is_rolling_upgrade,
    migration_performance,
    simultaneous_migrations,
    time_server,
    upgrade_needs_maintenance_mode,
    uses_mpio,
    uses_s2d,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.psd1 import Data, Shown, omit_empty, write
from planner.engine.documents.build_steps.storage.storage_data import encrypted_csvs, storage_data
from planner.engine.documents.build_steps.workload.replica_steps import replica_data
from planner.engine.documents.build_steps.workload.vm_data import vm_data
from planner.engine.documents.host_turns import first_node_names, host_turns
from planner.engine.schema import Network, Node

NAME = "cluster.psd1"
HEAD = """\
# This file contains all the plan values that the scripts need. It contains no secrets.
# $null marks a value that is missing from the plan. A script that needs the value stops and
# reports which one is missing.
"""
# Values of CrashDumpEnabled; an active dump is a complete one with a filter.
DUMPS = {"complete": 1, "active": 1, "kernel": 2, "small": 3, "automatic": 7}
ROLES = {"none": 0, "cluster_only": 1, "cluster_and_client": 3, None: None}
HEARTBEAT = {
    "SameSubnetDelay": "same_subnet_delay_ms",
    "SameSubnetThreshold": "same_subnet_threshold",
    "CrossSubnetDelay": "cross_subnet_delay_ms",
    "CrossSubnetThreshold": "cross_subnet_threshold",
}
DIRECTORY_TEST = "Validate Active Directory Configuration"  # ignored in a workgroup
POOL_TESTS = (
    "Storage Spaces Direct",
    "Hyper-V Configuration",
    "Inventory",
    "Network",
    "System Configuration",
)
AUTHENTICATION = {"kerberos": "Kerberos", "credssp": "CredSSP"}
# Share of the bandwidth for SMB that live migration may take (RDMA-07).
SMB_PERCENT = 29


def data_file(plan: Plan) -> str:
    return f"{HEAD}{write(plan_data(plan) | _kept_host_data(plan))}\n"


def _kept_host_data(plan: Plan) -> dict[str, Data]:
    """Return what Protect-hosts.ps1 reads, and the nodes in an order that starts with the build's.

    Build-node.ps1 does the cluster-wide steps on the first node, which must stay the same.
    """
    turns = host_turns(plan)
    if not turns:
        return {}
    first_names = first_node_names(plan)
    nodes = sorted(plan.nodes, key=lambda node: node.name not in first_names)
    hosts: list[Data] = [
        {
            "Name": Shown(turn.host),
            "Node": turn.node,
            "Task": turn.task.number,
            "JoinsLater": turn.joins_later,
        }
        for turn in turns
    ]
    return {"Nodes": [node_data(plan, node) for node in nodes], "KeptHosts": hosts}


def plan_data(plan: Plan) -> dict[str, Data]:
    """Return the values for ``cluster.psd1``, grouped by the part of the build that uses them."""
    return {
        "Cluster": cluster_data(plan),
        "Nodes": [node_data(plan, node) for node in plan.nodes],
        "Networks": [network_data(plan, network) for network in plan.networks],
        **omit_empty(
            NetworkIntents=intent_data(plan),
            LiveMigrationNetworks=plan.live_migration.networks,
            FaultDomains=fault_domain_data(plan),
        ),
        "Heartbeat": heartbeat_data(plan),
        "HostSettings": host_settings(plan),
        "Features": features(plan),
        **storage_data(plan),
        "Validation": validation_data(plan),
        "Quorum": quorum_data(plan),
        "HyperV": hyper_v_data(plan),
        **vm_data(without_backup_vm(plan)),
        **replica_data(plan),
    }


def cluster_data(plan: Plan) -> dict[str, Data]:
    cluster = plan.cluster
    mode = plan.directory.mode
    # Subnets with DHCP on which the cluster must not get its own address.
    ignored_subnets = [
        network.subnet
        for network in plan.networks
        if network.dhcp and network.subnet and network.cluster_use != "cluster_and_client"
    ]
    without_object = mode in ("ad_detached", "workgroup")
    flags = {
        # New-Cluster would add local SAS disks too. Add-cluster-disks.ps1 adds the shared disks
        # instead.
        "NoStorage": True,
        "Pooled": uses_s2d(plan),
        "StorageMaintenance": upgrade_needs_maintenance_mode(plan),
        "Workgroup": mode == "workgroup",
        "WithoutComputerObject": without_object,
        "Distributed": cluster.addressing == "distributed",
        "EnforcedAntiAffinity": cluster.properties.enforced_anti_affinity is True,
    }
    settings: dict[str, Data] = {
        "Name": cluster.name,
        "Addresses": _static_addresses(plan),
        **omit_empty(
            IgnoreNetworks=ignored_subnets,
            OrganizationalUnit=cluster.organizational_unit,
            CacheMB=cluster.properties.csv_cache_mib,
            CacheModels=cache_models(plan),
        ),
    }
    if mode == "workgroup":
        settings["DnsSuffix"] = plan.directory.primary_dns_suffix
        settings |= omit_empty(TimeServer=time_server(plan))
    return settings | {key: True for key, is_set in flags.items() if is_set}


def _static_addresses(plan: Plan) -> Data:
    """Return the cluster's IP addresses: [] if it needs none, or None if they are missing."""
    if plan.cluster.addressing in ("dhcp", "distributed"):
        return []
    return [cluster_ip.address for cluster_ip in plan.cluster.addresses] or None


def heartbeat_data(plan: Plan) -> dict[str, Data]:
    values = {key: getattr(plan.cluster.properties, name) for key, name in HEARTBEAT.items()}
    return omit_empty(**values)


def cache_models(plan: Plan) -> list[Data]:
    """Return the models of cache drives that have the same media type as the capacity drives.

    Windows cannot select these as cache automatically.
    """
    if not uses_s2d(plan):
        return []
    models: list[Data] = []
    for node in plan.nodes:
        roles = drive_roles(node)
        capacity_media = {drive.media for drive in roles.capacity}
        for drive in roles.cache:
            if drive.media in capacity_media and drive.model not in models:
                models.append(drive.model)
    return models


def network_data(plan: Plan, network: Network) -> dict[str, Data]:
    subnet = ipaddress.ip_network(network.subnet) if network.subnet else None
    settings: dict[str, Data] = {
        "Name": network.name,
        "PrefixLength": subnet.prefixlen if subnet else None,
    }
    if subnet and is_2008r2(plan):
        settings["Mask"] = str(subnet.netmask)
    settings |= omit_empty(
        Gateway=network.gateway,
        DnsServers=dns_servers(plan, network),
        Metric=network.metric,
        RegisterInDns=network.dns_registration,
        Mtu=network.mtu,
        Dhcp=network.dhcp or None,
        Management=True if "management" in network.purposes else None,
    )
    if plan.connections_by_network[network.name.casefold()]:
        settings["Start"] = (
            derived(
                str(subnet.network_address), network.subnet, f"subnet address of {network.name}"
            )
            if subnet
            else None
        )
        settings["Role"] = ROLES[network.cluster_use]
    return settings


def fault_domain_data(plan: Plan) -> list[Data]:
    domains = fault_domains(plan)
    if domains is None:
        return []
    preferred = preferred_site(plan) if domains.kind == "site" else None
    tables: list[Data] = []
    for name, nodes in domains.nodes.items():
        table: dict[str, Data] = {
            "Name": name,
            "Type": domains.kind.capitalize(),
            "Nodes": list(nodes),
        }
        if preferred and preferred.is_named(name):
            table["Preferred"] = True
        tables.append(table)
    return tables


def host_settings(plan: Plan) -> dict[str, Data]:
    """Return the host baseline settings that a script can apply."""
    host = plan.host
    power = {"high_performance": "SCHEME_MIN", "balanced": "SCHEME_BALANCED"}
    settings = omit_empty(
        TimeZone=host.time_zone,
        PowerPlan=power.get(host.power_plan or ""),
        MemoryDump=DUMPS.get(host.memory_dump or ""),
        ActiveDump=True if host.memory_dump == "active" else None,
        PingRules=_ping_rules(plan),
    )
    if host.remote_registry is not None:
        settings["RemoteRegistry"] = "Automatic" if host.remote_registry else "Disabled"
    if host.automount is not None:
        settings["AutoMount"] = host.automount
    return settings


def _ping_rules(plan: Plan) -> list[str]:
    """Return the firewall rules that allow pings, or their protocols for netsh."""
    stays_alone = len(plan.nodes) < 2 and not awaits_nodes(plan)
    if plan.host.firewall in ("off", "third_party") or stays_alone:
        return []
    ipv4_rule = "icmpv4:8,any" if is_2008r2(plan) else "FPS-ICMP4-ERQ-In"
    ipv6_rule = "icmpv6:128,any" if is_2008r2(plan) else "FPS-ICMP6-ERQ-In"
    rules = set()
    for connection in plan.connections:
        if address := connection.interface.address:
            rules.add(ipv6_rule if ":" in address else ipv4_rule)
    return sorted(rules)


def features(plan: Plan) -> tuple[str, ...]:
    """Return the names of the Windows roles and features to install on every node."""
    uses_atc = uses_network_atc(plan)
    version = plan.oldest_version
    uses_roce = at_least(version, "2012") and has_roce(plan)
    migrates_over_smb = plan.live_migration.performance == "smb" and at_least(version, "2012r2")
    replicates = uses_storage_replica(plan) and at_least(version, "2016")
    backup = (plan.operations.backup_product or "").casefold()
    is_needed_by_feature = {
        "Hyper-V": True,
        "Failover-Clustering": True,
        "Multipath-IO": uses_mpio(plan),
        "BitLocker": bool(encrypted_csvs(plan)),
        "NetworkATC": uses_atc,
        "Data-Center-Bridging": uses_atc or uses_roce,
        "FS-FileServer": plan.storage.type == "storage_spaces_direct" or replicates,
        "Storage-Replica": replicates,
        "FS-SMBBW": uses_atc or migrates_over_smb,
        "Windows-Server-Backup": "windows server backup" in backup and not is_2008r2(plan),
    }
    return tuple(name for name, is_needed in is_needed_by_feature.items() if is_needed)


def validation_data(plan: Plan, *, cluster_exists: bool = False) -> dict[str, Data]:
    storage_tests = ("Storage",) if plan.has_storage(*BLOCK) else ()
    cluster_tests = ("Cluster Configuration",) if cluster_exists else ()
    is_pooled = plan.storage.type == "storage_spaces_direct"
    is_workgroup = plan.directory.mode == "workgroup"
    return omit_empty(
        Include=(*POOL_TESTS, *storage_tests, *cluster_tests) if is_pooled else None,
        Ignore=DIRECTORY_TEST if is_workgroup else None,
    )


def quorum_data(plan: Plan) -> dict[str, Data]:
    witness = plan.quorum.witness
    quorum: dict[str, Data] = {"Witness": witness.type, "NoVote": plan.quorum.no_vote}
    if witness.type in ("disk", "disk_only"):
        disk = plan.volume_by_name.get((witness.volume or "").casefold())
        quorum["Place"] = None if disk is None else disk_name(plan, disk)
    elif witness.type in ("file_share", "usb"):
        quorum["Place"] = witness.path
        is_workgroup = plan.directory.mode == "workgroup" and at_least(plan.oldest_version, "2019")
        if witness.type == "usb" or is_workgroup:
            quorum["Witness"] = "file_share_with_account"
    if plan.quorum.dynamic_quorum is not None and not is_2008r2(plan):
        quorum["Dynamic"] = plan.quorum.dynamic_quorum
    return quorum


def cluster_limits_smb(plan: Plan) -> bool:
    """Return whether a new cluster applies its default limit to live migration over SMB."""
    return (
        plan.live_migration.performance == "smb"
        and at_least(plan.oldest_version, "2022")
        and hyper_v_data(plan)["MigrationType"] == "Live"
        and not (plan.is_existing or is_rolling_upgrade(plan))
    )


def hyper_v_data(plan: Plan) -> dict[str, Data]:
    """Return the Hyper-V host settings that exist on the plan's Windows Server version."""
    migration = plan.live_migration
    is_workgroup = plan.directory.mode == "workgroup"
    is_compatible = migration.processor_compatibility is True
    settings: dict[str, Data] = {
        "MachineFolder": plan.host.vm_path,
        "DiskFolder": plan.host.vm_path,
    }
    if is_workgroup and not at_least(plan.oldest_version, "2025"):
        return settings | {"MigrationType": "Quick", "Compatible": is_compatible}
    settings |= {
        "Simultaneous": simultaneous_migrations(plan),
        "MigrationType": "Live",
        "Compatible": is_compatible,
    }
    # Nodes of a workgroup use certificates that Windows creates, so there is nothing to set.
    if not is_workgroup and not is_2008r2(plan):
        settings["Authentication"] = AUTHENTICATION.get(migration.authentication or "", "Kerberos")
    if at_least(plan.oldest_version, "2012r2"):
        settings["Performance"] = migration_performance(plan)
    return settings | omit_empty(
        Parallel=migration.simultaneous, SmbBytesPerSecond=_smb_limit(plan)
    )


def _smb_limit(plan: Plan) -> int | None:
    """Return the limit for live migration over SMB in bytes per second, if the build sets one."""
    # On Windows Server 2022 or later, the cluster sets this limit by itself (RDMA-08).
    final_version = plan.windows_server if is_rolling_upgrade(plan) else plan.oldest_version
    if "FS-SMBBW" not in features(plan) or at_least(final_version, "2022"):
        return None
    bytes_per_second = smb_gbps(plan) * 1e9 / 8
    return round(bytes_per_second * SMB_PERCENT / 100) or None


def smb_gbps(plan: Plan) -> float:
    """Return the lowest SMB live migration bandwidth of any node, in Gbit/s.

    On RoCE NICs, and on NICs that a virtual switch shares with VMs, only the share reserved for
    SMB counts (RDMA-04).
    """
    return min((_node_smb_gbps(plan, node) for node in plan.nodes), default=0)


def _node_smb_gbps(plan: Plan, node: Node) -> float:
    migration_networks = {name.casefold() for name in plan.live_migration.networks}
    smb_share = traffic_classes(plan, node).smb.percent / 100
    gbps_by_nic: dict[str, float] = {}
    for connection in plan.connections_by_node[node.name.casefold()]:
        if connection.network.name.casefold() not in migration_networks:
            continue
        for nic in connection.nics:
            gbps = link_gbps(plan, nic) or 0
            if connection.virtual_switch or nic in roce_nics(node):
                gbps *= smb_share
            gbps_by_nic[nic.name] = gbps
    return sum(gbps_by_nic.values())
