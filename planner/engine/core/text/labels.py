"""Labels, units and help texts for all plan fields, and labels for their enumerated values."""

from dataclasses import is_dataclass
from typing import Any, get_args

from planner.engine import schema
from planner.engine.core.plan import Plan
from planner.engine.schema.field_info import FieldInfo, field_infos
from planner.engine.schema.licenses import LicensedVersion
from planner.engine.schema.work import Weekday

PILOT = "Pilot"  # the first migration wave, if nothing blocks it


SHORT_VERSIONS = {
    "2008": "2008",
    "2008r2": "2008 R2",
    "2012": "2012",
    "2012r2": "2012 R2",
    "2016": "2016",
    "2019": "2019",
    "2022": "2022",
    "2025": "2025",
}
VERSION_WORDS = {version: f"Windows Server {short}" for version, short in SHORT_VERSIONS.items()}

# Labels of enumerated values by field name, or by "Class.field" if the name is ambiguous.
_CHOICES: dict[str, dict[Any, str]] = {
    "sort": {"design": "No one", "order": "Hardware order", "client": "Client"},
    "windows_server": {key: text for key, text in VERSION_WORDS.items() if key != "2008"},
    "upgrade_from": {key: text for key, text in VERSION_WORDS.items() if key != "2008"},
    "functional_level": {key: text for key, text in VERSION_WORDS.items() if key != "2008"},
    "Certification.windows_server": VERSION_WORDS,
    "environment": {"production": "Production", "lab": "Lab"},
    "scenario": {
        "new_cluster": "New cluster",
        "existing_cluster": "Existing cluster",
        "vmware_migration": "Migration from VMware",
        "hyper_v_migration": "Migration from Hyper-V or physical servers",
    },
    "network_setup": {
        "scripts": "Build scripts",
        "network_atc": "Network ATC",
        "vmm": "Virtual Machine Manager (VMM)",
    },
    "management_tool": {
        "cluster_manager": "Failover Cluster Manager and Hyper-V Manager",
        "admin_center": "Windows Admin Center",
        "virtualization_mode": "Windows Admin Center, virtualization mode",
        "vmm": "Virtual Machine Manager (VMM)",
    },
    "edition": {
        "enterprise": "Enterprise",
        "standard": "Standard",
        "datacenter": "Datacenter",
        "datacenter_azure": "Datacenter: Azure Edition",
        "hyper_v_server": "Hyper-V Server",
    },
    "installation": {
        "server_core": "Server Core",
        "desktop_experience": "Desktop Experience (full)",
    },
    "status": {"certified": "Certified", "not_certified": "Not certified", "unknown": "Unknown"},
    "addressing": {
        "static": "Static",
        "dhcp": "DHCP",
        "distributed": "Distributed network name (DNN)",
    },
    "mode": {
        "domain": "Domain",
        "ad_detached": "Domain, AD-detached (no CNO)",
        "workgroup": "Workgroup",
    },
    "NicTeam.mode": {
        "switch_independent": "Switch independent",
        "static": "Static",
        "lacp": "LACP",
    },
    "Switch.kind": {"ethernet": "Ethernet", "fibre_channel": "Fibre Channel"},
    "NicTeam.kind": {
        "lbfo": "Windows NIC Teaming (LBFO)",
        "set": "Switch Embedded Teaming (SET)",
        "vendor": "Vendor teaming software",
    },
    "Hba.kind": {
        "fibre_channel": "Fibre Channel",
        "fcoe": "FCoE",
        "sas": "SAS",
        "iscsi": "iSCSI",
    },
    "VmDisk.kind": {
        "fixed": "Fixed size",
        "dynamic": "Dynamically expanding",
        "differencing": "Differencing",
    },
    "purposes": {
        "management": "Management",
        "vm": "Virtual machines",
        "cluster": "Cluster (heartbeat, CSV)",
        "live_migration": "Live migration",
        "iscsi": "iSCSI",
        "smb": "SMB storage",
        "backup": "Backup",
        "replica": "Replica",
    },
    "cluster_use": {
        "none": "None",
        "cluster_only": "Cluster only",
        "cluster_and_client": "Cluster and client",
    },
    "VirtualSwitch.type": {"external": "External", "internal": "Internal", "private": "Private"},
    "bandwidth_mode": {
        "none": "None",
        "weight": "Weight",
        "absolute": "Absolute",
        "default": "Default",
    },
    "load_balancing": {"dynamic": "Dynamic", "hyper_v_port": "Hyper-V Port"},
    "memory_dump": {
        "small": "Small",
        "kernel": "Kernel",
        "complete": "Complete",
        "automatic": "Automatic",
        "active": "Active",
    },
    "power_plan": {"high_performance": "High performance", "balanced": "Balanced"},
    "hardening": {
        "cis_2025_v1": "CIS benchmark for Windows Server 2025, version 1",
        "no_custom_ssps": "Custom SSPs and APs in LSASS disabled",
        "no_local_network_logon": "Network logon denied to local accounts",
        "tls_1_3": "TLS 1.3 enabled by registry",
        "smb_signing": "SMB signing required",
        "smb_encryption": "SMB encryption required",
        "ipsec": "IPsec required between nodes",
        "no_ipv6": "IPv6 disabled",
    },
    "firewall": {"windows": "Windows Firewall", "third_party": "Third party", "off": "Off"},
    "Processor.vendor": {"intel": "Intel", "amd": "AMD"},
    "tpm": {"none": "None", "1.2": "1.2", "2.0": "2.0"},
    "rdma": {
        "none": "None",
        "roce": "RoCE",
        "roce_v2": "RoCE v2",
        "iwarp": "iWARP",
        "infiniband": "InfiniBand",
    },
    "colour": {
        "blue": "Blue",
        "yellow": "Yellow",
        "red": "Red",
        "green": "Green",
        "orange": "Orange",
        "violet": "Violet",
        "white": "White",
        "grey": "Gray",
        "aqua": "Aqua",
        "black": "Black",
    },
    "media": {"pmem": "Persistent memory", "nvme": "NVMe", "ssd": "SSD", "hdd": "HDD"},
    "bus": {
        "nvme": "NVMe",
        "sas": "SAS",
        "sata": "SATA",
        "pmem": "Persistent memory",
        "raid": "RAID",
        "usb": "USB",
    },
    "controller_mode": {"pass_through": "Pass-through (HBA)", "raid": "RAID"},
    "role": {"cache": "Cache", "capacity": "Capacity"},
    "Storage.type": {
        "iscsi": "iSCSI",
        "fibre_channel": "Fibre Channel",
        "sas": "Shared SAS",
        "smb": "SMB 3",
        "storage_spaces_direct": "Storage Spaces Direct",
    },
    "StorageArray.type": {
        "iscsi": "iSCSI",
        "fibre_channel": "Fibre Channel",
        "sas": "Shared SAS",
        "smb": "SMB 3",
    },
    "owned_type": {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "Shared SAS"},
    "replicated_by": {"array": "Array-based replication", "storage_replica": "Storage Replica"},
    "single_subnet_support": {"yes": "Yes", "no": "No", "unknown": "Not confirmed"},
    "dsm": {"microsoft": "Microsoft DSM", "vendor": "Vendor DSM"},
    "chap": {"none": "None", "one_way": "One-way", "mutual": "Mutual"},
    "purpose": {
        "witness": "Witness",
        "csv": "Cluster Shared Volume",
        "disk": "Cluster disk",
        "pass_through": "Pass-through disk",
    },
    "file_system": {"ntfs": "NTFS", "refs": "ReFS"},
    "partition_style": {"gpt": "GPT", "mbr": "MBR"},
    "resiliency": {
        "two_way_mirror": "Two-way mirror",
        "three_way_mirror": "Three-way mirror",
        "dual_parity": "Dual parity",
        "mirror_accelerated_parity": "Mirror-accelerated parity",
        "nested_two_way_mirror": "Nested two-way mirror",
        "nested_mirror_accelerated_parity": "Nested mirror-accelerated parity",
        "rack_level_nested_mirror": "Rack-level nested mirror (four copies)",
    },
    "Witness.type": {
        "none": "None",
        "disk": "Disk",
        "disk_only": "Disk only (no majority)",
        "file_share": "File share",
        "cloud": "Cloud",
        "usb": "USB share on a router or NAS",
    },
    "authentication": {
        "kerberos": "Kerberos",
        "credssp": "CredSSP",
        "certificate": "Certificate",
    },
    "performance": {"tcpip": "TCP/IP", "compression": "Compression", "smb": "SMB"},
    "format": {"vhdx": "VHDX", "vhd": "VHD", "pass_through": "Pass-through"},
    "generation": {1: "Generation 1", 2: "Generation 2"},
    "origin": {"existing": "VM", "physical": "Physical", "new": "New"},
    "priority": {
        "high": "High",
        "medium": "Medium",
        "low": "Low",
        "no_auto_start": "No Auto Start",
    },
    "roles": {
        "domain_controller": "Domain controller",
        "dns": "DNS",
        "witness": "Witness",
        "management": "Management",
        "exchange": "Exchange Server",
        "sql_server": "SQL Server",
        "sql_cluster": "SQL Server availability group or cluster",
        "sharepoint": "SharePoint",
        "remote_desktop": "Remote Desktop session host",
        "other": "Other",
    },
    "Software.cal_type": {"user": "User", "device": "Device"},
    "Software.sql_license": {
        "standard_core": "Standard, per core",
        "enterprise_core": "Enterprise, per core",
        "standard_server": "Standard, Server + CAL",
    },
    "OtherServer.role": {
        "backup": "Backup server",
        "backup_copy": "Second backup server",
        "recovery": "Recovery host",
    },
    "RecoveryGroup.method": {
        "application": "Application-level replication",
        "stretched_cluster": "Stretched cluster",
        "storage_replica": "Storage Replica",
        "hyper_v_replica": "Hyper-V Replica",
        "array": "Array-based replication",
        "azure": "Azure Site Recovery",
        "backup": "Backup copy",
    },
    "health_source": {
        "report": "Cluster report",
        "partial_report": "Incomplete cluster report",
        "manual": "Entered manually",
    },
    "Observation.kind": {
        "volume_offline": "Offline volume",
        "node_down": "Node down",
        "storage_disconnected": "Node without a storage connection",
        "witness_offline": "Offline witness",
        "pool_unhealthy": "Unhealthy storage pool or virtual disk",
        "vm_failed": "Failed VM",
        "network_down": "Failed cluster network",
        "path_lost": "Lost storage path",
        "link_down": "Port without a link",
        "drive_unhealthy": "Unhealthy drive",
        "cluster_name_offline": "Offline cluster name",
        "volume_redirected": "Volume in redirected access",
        "session_not_persistent": "Nonpersistent iSCSI session",
        "other": "Other reported fault",
        "system_drive_full": "Nearly full system drive",
        "replica_unhealthy": "Unhealthy VM replication",
        "evaluation_edition": "Evaluation edition of Windows Server",
        "old_checkpoints": "Old or numerous checkpoints",
        "node_paused": "Paused node",
        "updates_overdue": "Overdue Windows updates",
    },
    "Requirement.measure": {
        "node_failure": "All VMs run with one node down",
        "maintenance_failure": "All VMs run if a node fails while another is in maintenance",
        "component_failure": "All VMs run with any one component down",
        "redundancy": "All VMs run with any one component down, except an array",
        "site_failure": "All VMs run with a site down",
        "recovery": "Recovery groups meet their RPO and RTO",
        "growth": "Capacity covers the growth reserve",
        "supported": "Everything is supported",
    },
    "MaintenanceWindow.days": {day: day.capitalize() for day in get_args(Weekday)},
    "downtime": {"none": "No downtime", "some": "Some VMs stop", "all": "All VMs stop"},
    "boot_device": {"drives": "Local drives", "sd_or_usb": "SD card or USB drive", "san": "SAN"},
    "method": {
        "hyper_v": "Hyper-V's own tools",
        "backup": "Restore from backup",
        "instant_recovery": "Veeam Instant Recovery",
        "scvmm": "System Center VMM 2025",
        "starwind": "StarWind V2V Converter",
        "wac": "Windows Admin Center (VM Conversion)",
        "guest": "In-guest migration",
    },
    "OwnedLicenses.kind": {
        "none": "None",
        "oem": "Bought with the servers (OEM)",
        "volume": "Volume, no Software Assurance",
        "software_assurance": "Software Assurance or subscription",
    },
    "OwnedLicenses.version": {version: version for version in get_args(LicensedVersion)},
    "OwnedLicenses.edition": {"standard": "Standard", "datacenter": "Datacenter"},
    "criticality": {"low": "Low", "medium": "Medium", "high": "High"},
    "window_of": {"previous": "With the previous task", "next": "With the next task"},
    "upgrade_method": {"in_place": "Upgrade in place", "reinstall": "Reinstall"},
    "updating": {
        "cluster_aware": "Cluster-Aware Updating (CAU)",
        "manual": "Manual",
        "third_party": "Third-party tool",
    },
}

FIELDS: dict[str, dict[str, FieldInfo]] = {
    part_class.__name__: field_infos(part_class)
    for part_class in (Plan, *vars(schema).values())
    if isinstance(part_class, type) and is_dataclass(part_class)
}
# Fallback for a field whose class is unknown. The last three names have a different label in each
# class.
_BY_NAME: dict[str, FieldInfo] = {
    # In reverse order, so that the first class with a field of this name wins.
    **{name: info for infos in reversed(FIELDS.values()) for name, info in infos.items()},
    "name": FIELDS["Client"]["name"],
    "type": FIELDS["VirtualSwitch"]["type"],
    "vendor": FIELDS["Processor"]["vendor"],
}


def field_info(part: str | None, name: str) -> FieldInfo:
    """Return the label, unit and help text of the plan field ``name``.

    ``part`` is the name of the schema class that has the field, such as ``Node``. If it is None, a
    field with that name in any class is used.
    """
    if part is not None and name in FIELDS.get(part, {}):
        return FIELDS[part][name]
    return _BY_NAME.get(name) or FieldInfo(name.replace("_", " ").capitalize())


def label(part: str | None, name: str) -> str:
    return field_info(part, name).label


def lower_first(text: str) -> str:
    """Lowercase a label for use mid-sentence: ``Dedicated NIC`` becomes ``dedicated NIC``.

    Acronyms and proper names such as ``Secure Boot`` are left unchanged.
    """
    first_word, _, later_words = text.partition(" ")
    is_acronym = text[:2].isupper()
    is_proper_name = later_words[:2].istitle() and first_word != "An"
    return text if is_acronym or is_proper_name else text[:1].lower() + text[1:]


def choices(part: str, name: str) -> dict[Any, str]:
    """Map each allowed value of the plan field ``name`` to its label, in schema order.

    ``part`` is the name of the schema class that has the field. Return {} if the field has no fixed
    choices.
    """
    return _CHOICES.get(f"{part}.{name}") or _CHOICES.get(name) or {}


def system_name(version: str, edition: str | None) -> str:
    """Return the product name for a version and edition: ``Windows Server 2025 Datacenter``."""
    if edition == "hyper_v_server":
        return f"Hyper-V Server {SHORT_VERSIONS[version]}"
    name = version_name(version)
    return " ".join(filter(None, (name, choices("Plan", "edition").get(edition, ""))))


def version_name(version: str) -> str:
    return VERSION_WORDS[version]
