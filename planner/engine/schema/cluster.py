"""Cluster-wide settings: name, Active Directory, hosts, quorum, live migration and operations."""

from typing import Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Address,
    Count,
    CountFromOne,
    Name,
    NetworkRef,
    NodeRef,
    Number,
    PartPercent,
    SiteRef,
    Text,
    Version,
    VmRef,
    VolumeRef,
)
from planner.engine.schema.purchases import ImmutableDays, Place


@plan_model
class ClusterAddress:
    """A static IP address of the cluster name on one client-access network."""

    network: NetworkRef = required("Network", unique=True)
    address: Address | None = optional("IP address", client_data=True, unique=True)


@plan_model
class ClusterProperties:
    """Cluster settings that differ from their defaults."""

    same_subnet_delay_ms: Count | None = optional(
        "Heartbeat delay, same subnet", "Leave blank to use the default.", unit="ms"
    )
    same_subnet_threshold: Count | None = optional(
        "Heartbeat threshold, same subnet", "Leave blank to use the default.", unit="heartbeats"
    )
    cross_subnet_delay_ms: Count | None = optional(
        "Heartbeat delay, cross subnet", "Leave blank to use the default.", unit="ms"
    )
    cross_subnet_threshold: Count | None = optional(
        "Heartbeat threshold, cross subnet", "Leave blank to use the default.", unit="heartbeats"
    )
    csv_cache_mib: Count | None = optional(
        "CSV read cache",
        "The cache uses memory on each node. Leave blank to use the default.",
        unit="MiB",
    )
    enforced_anti_affinity: bool | None = optional(
        "Enforce anti-affinity",
        "When anti-affinity is enforced, a VM stays off instead of running on the same node as "
        "another VM in its group.",
    )


@plan_model
class Cluster:
    """The cluster name object (CNO), its IP addresses and the cluster properties."""

    name: Text | None = optional(
        "Cluster name", "Use up to 15 letters, digits and hyphens.", client_data=True
    )
    addressing: Literal["static", "dhcp", "distributed"] | None = optional(
        "Cluster IP assignment",
        "Select Static unless the servers get their IP addresses from DHCP.",
    )
    addresses: tuple[ClusterAddress, ...] = optional("Cluster IP addresses", default=())
    organizational_unit: Text | None = optional(
        "Organizational unit",
        "Enter the OU that will contain the cluster name object (CNO).",
        client_data=True,
    )
    prestaged: bool | None = optional(
        "Prestaged CNO",
        "Select Yes if an administrator will create the cluster's computer object in advance.",
        work="never",
    )
    upgrade_from: Version | None = optional(
        "Rolling upgrade from",
        "Select the Windows Server version that the nodes run before the upgrade.",
        empty="None",
        work="never",
    )
    properties: ClusterProperties = optional("Cluster properties", factory=ClusterProperties)
    creates_objects: bool | None = optional(
        "CNO can create computer objects",
        "The CNO needs this permission in its OU for clustered roles that have their own network "
        "name.",
        added=True,
        work="never",
    )


@plan_model
class DomainController:
    """A domain controller. ``on_cluster`` is true if it runs as a VM on this cluster."""

    name: Name = required("Domain controller")
    site: SiteRef | None = optional("Site", work="if_changed")
    writable: bool | None = optional(
        "Writable", "Select No for a read-only domain controller (RODC).", work="if_changed"
    )
    on_cluster: bool | None = optional("Runs on this cluster", work="if_changed")


@plan_model
class Directory:
    """The cluster's Active Directory and DNS settings."""

    mode: Literal["domain", "ad_detached", "workgroup"] | None = optional(
        "Domain membership", "Almost all clusters are joined to a domain."
    )
    domain: Text | None = optional(
        "Domain", "Enter the domain's DNS name. Example: corp.example.com.", client_data=True
    )
    functional_level: Version | None = optional(
        "Domain functional level",
        "To find the level, run Get-ADDomain and check the DomainMode property.",
    )
    dns_servers: tuple[Address, ...] = optional(
        "DNS servers",
        "Separate the IP addresses with commas.",
        default=(),
        client_data=True,
    )
    domain_controllers: tuple[DomainController, ...] = optional("Domain controllers", default=())
    domain_controllers_outside_cluster: bool | None = optional(
        "Domain controller outside the cluster",
        "You need a domain controller outside the cluster to sign in while the cluster is down.",
    )
    primary_dns_suffix: Text | None = optional(
        "Primary DNS suffix", "A workgroup cluster requires a primary DNS suffix.", client_data=True
    )

    @property
    def controller_outside(self) -> bool | None:
        """Return whether a domain controller runs outside the cluster, or None if unknown.

        The ``on_cluster`` flags in ``domain_controllers`` decide. If that list is empty or unset
        flags leave the answer open, ``domain_controllers_outside_cluster`` is used.
        """
        controllers = self.domain_controllers
        if any(controller.on_cluster is False for controller in controllers):
            return True
        if controllers and all(controller.on_cluster for controller in controllers):
            return False
        return self.domain_controllers_outside_cluster


@plan_model
class Host:
    """The host baseline: settings that are the same on every node."""

    system_drive: Text | None = optional("System drive", client_data=False, work="if_changed")
    memory_dump: Literal["small", "kernel", "complete", "automatic", "active"] | None = optional(
        "Memory dump",
        "Select the type of dump that Windows writes after a crash. Default: Automatic.",
    )
    power_plan: Literal["high_performance", "balanced"] | None = optional("Power plan")
    time_zone: Text | None = optional(
        "Time zone",
        "To find the time zone name, run tzutil /g. Example: W. Europe Standard Time.",
        client_data=False,
    )
    time_source: Text | None = optional("Time source", client_data=True)
    locale: Text | None = optional("System locale", "Example: en-US.", client_data=False)
    vm_path: Text | None = optional(
        "Default VM folder",
        "Enter a folder on cluster storage. Example: C:\\ClusterStorage\\CSV01\\VMs.",
        client_data=False,
    )
    firewall: Literal["windows", "third_party", "off"] | None = optional("Firewall")
    remote_registry: bool | None = optional(
        "Remote Registry service running", "Cluster validation requires this service."
    )
    smb_bindings: bool | None = optional(
        "SMB on cluster networks",
        "Select Yes if Client for Microsoft Networks and File and Printer Sharing are enabled on "
        "the cluster networks.",
    )
    credential_guard: bool | None = optional("Credential Guard")
    ntlm_blocked: bool | None = optional("NTLM blocked")
    automount: bool | None = optional(
        "Automount enabled", "To check this setting, run the automount command in DiskPart."
    )
    domain_controller_role: bool | None = optional("Nodes are domain controllers")
    other_roles: tuple[Text, ...] = optional(
        "Other roles on the hosts", "Enter one role per line.", default=(), client_data=False
    )
    antivirus: bool | None = optional("Antivirus on the hosts")
    antivirus_exclusions: bool | None = optional(
        "Antivirus exclusions set",
        "The exclusions should cover Hyper-V, VM files and cluster folders.",
    )
    hardening: tuple[
        Literal[
            "cis_2025_v1",
            "no_custom_ssps",
            "no_local_network_logon",
            "tls_1_3",
            "smb_signing",
            "smb_encryption",
            "ipsec",
            "no_ipv6",
        ],
        ...,
    ] = optional(
        "Hardening",
        "Select the settings that a security baseline or policy applies to the hosts.",
        default=(),
        added=True,
        work="always",
    )
    numa_spanning: bool | None = optional(
        "NUMA spanning allowed", "Default: Yes.", added=True, work="always"
    )
    smb_priority: Count | None = optional(
        "SMB priority (DCB)",
        "Enter a value from 0 to 7. Default: 3.",
        empty="3",
        added=True,
        work="always",
    )
    smb_bandwidth_percent: PartPercent | None = optional(
        "SMB bandwidth (DCB)", "Default: 50%.", unit="%", empty="50", added=True, work="always"
    )
    heartbeat_priority: Count | None = optional(
        "Heartbeat priority (DCB)",
        "Enter a value from 0 to 7. Default: 7.",
        empty="7",
        added=True,
        work="always",
    )
    heartbeat_bandwidth_percent: PartPercent | None = optional(
        "Heartbeat bandwidth (DCB)",
        "Default: 2% for links up to 10 Gbit/s and 1% for faster links.",
        unit="%",
        empty="Automatic",
        added=True,
        work="always",
    )
    secure_boot_2023: bool | None = optional(
        "2023 Secure Boot certificates",
        "Select Yes if all nodes have them. They replace Microsoft's certificates from 2011.",
        added=True,
        work="if_changed",
    )


@plan_model
class Witness:
    type: Literal["none", "disk", "disk_only", "file_share", "cloud", "usb"] | None = optional(
        "Quorum witness",
        "The witness provides an extra vote that breaks the tie if the nodes are split evenly.",
    )
    volume: VolumeRef | None = optional(
        "Witness volume", "This setting applies only to a disk witness."
    )
    path: Text | None = optional(
        "Share path",
        "Enter the path for a file share witness. Example: \\\\server\\share.",
        client_data=True,
    )
    site: SiteRef | None = optional("Witness site", work="if_changed")
    on_cluster: bool | None = optional(
        "Share hosted on this cluster",
        "A witness share in one of the cluster's own VMs fails along with them.",
        work="if_changed",
    )
    uses_dfs: bool | None = optional(
        "DFS path",
        "Is the share part of a DFS namespace? A witness share must not be.",
        work="if_changed",
    )
    internet_at_each_site: bool | None = optional(
        "Internet line at each site",
        "This setting applies only to a cloud witness for nodes in several rooms or sites.",
        client_data=True,
        added=True,
        work="never",
    )


@plan_model
class Quorum:
    """The quorum configuration: witness, dynamic quorum and nodes without a vote."""

    witness: Witness = optional("Quorum witness", factory=Witness)
    dynamic_quorum: bool | None = optional(
        "Dynamic quorum", "Dynamic quorum is enabled by default in Windows Server 2012 or later."
    )
    no_vote: tuple[NodeRef, ...] = optional(
        "Nodes without a vote", "In most clusters, every node has a vote.", default=()
    )


@plan_model
class LiveMigration:
    """Live migration settings. ``networks`` is in order of preference."""

    networks: tuple[NetworkRef, ...] = optional(
        "Live migration networks", "Select the networks in order of preference.", default=()
    )
    authentication: Literal["kerberos", "credssp", "certificate"] | None = optional(
        "Authentication"
    )
    performance: Literal["tcpip", "compression", "smb"] | None = optional("Performance option")
    simultaneous: Count | None = optional(
        "Simultaneous live migrations", "This limit applies to each node."
    )
    processor_compatibility: bool | None = optional(
        "Processor compatibility mode",
        "This mode is needed only if the nodes have different processor generations.",
    )


@plan_model
class Operations:
    """Operational settings: updates, backup, monitoring and the management tool."""

    updating: Literal["cluster_aware", "manual", "third_party"] | None = optional("Update method")
    update_source: Text | None = optional(
        "Update source", "Example: WSUS or Windows Update.", client_data=False, work="if_changed"
    )
    backup_product: Text | None = optional(
        "Backup product",
        "The product must support Cluster Shared Volumes.",
        client_data=False,
        work="if_changed",
    )
    backup_interval_days: Number | None = optional(
        "Backup interval", unit="days", work="if_changed"
    )
    monitoring: Text | None = optional("Monitoring product", client_data=False, work="if_changed")
    migration_window_minutes: Number | None = optional(
        "Maximum drain time", unit="minutes", work="never"
    )
    management_tool: (
        Literal["cluster_manager", "admin_center", "virtualization_mode", "vmm"] | None
    ) = optional(
        "Management tool",
        "Select the tool for day-to-day management, in addition to Failover Cluster Manager.",
        added=True,
        work="if_changed",
    )
    backup_days: CountFromOne | None = optional(
        "Daily backups to keep",
        "Enter this only if you supply the backup.",
        unit="days",
        added=True,
        work="always",
    )
    backup_months: Count | None = optional(
        "Monthly backups to keep", unit="months", added=True, work="never"
    )
    backup_change_percent: Number | None = optional(
        "Daily change for the backup estimate",
        "Default: 5%.",
        unit="%",
        empty="Automatic",
        added=True,
        work="never",
    )
    backup_copy_site: Place | None = optional(
        "Second copy at",
        "Name the building that gets a second backup server.",
        empty="None",
        client_data=True,
        added=True,
        work="always",
    )
    backup_immutable_days: ImmutableDays | None = optional(
        "Immutable for",
        "No one can change or delete a backup for this long.",
        unit="days",
        empty="None",
        added=True,
        work="always",
    )
    backup_vm: VmRef | None = optional(
        "VM for the backup software",
        "This is needed if the only backup server is immutable.",
        empty="None",
        added=True,
        work="never",
    )
