"""Tests that the configuration chapters print every value that the build scripts set."""

import re
from collections.abc import Mapping

import pytest

from planner.engine.analysis.unnamed_vms import unnamed_vms
from planner.engine.core.plan import at_least
from planner.engine.documents.build_steps.data_file import plan_data
from planner.engine.documents.build_steps.psd1 import Shown
from tests.documents.chapters.configuration.reading import printed_text
from tests.documents.corpus import for_distinct_plans, plan_named

pytestmark = pytest.mark.slow

# Keys that set nothing: they select a branch of a script, or name what it looks for or counts.
NOT_SETTINGS = {
    *("Management", "Pooled", "Temporary"),
    *("Resource", "TestVM", "PoolDrives", "Luns", "Paths"),
}
ONLY_IN_STEPS = {"PingRules"}  # needed by the build, and not part of the design
# Keys that the scripts skip before a Windows Server version.
SINCE = {
    "Simultaneous": "2012",
    "Compatible": "2012",
    "Priority": "2012",
    "MinimumGB": "2012",
    "File": "2012",
    "MigrationType": "2012",
    "CacheMB": "2012",
    "HeartbeatPriority": "2012r2",
    "HeartbeatPercent": "2012r2",
    "SecureBoot": "2012r2",
    "NoCheckpoints": "2016",
    "Parallel": "2022",
}
# Values for which the document uses the words of the consoles.
WORDS = {
    "HyperVPort": "Hyper-V Port",
    "SwitchIndependent": "Switch independent",
    "TCPIP": "TCP/IP",
    "ONEWAYCHAP": "CHAP: One-way",
    "MUTUALCHAP": "CHAP: Mutual",
    "SCHEME_MIN": "High performance",
    "SCHEME_BALANCED": "Balanced",
    "ShutDown": "Shut down",
    "TurnOff": "Turn off",
    "MicrosoftUEFICertificateAuthority": "Microsoft UEFI Certificate Authority",
    "file_share": "File share",
    "file_share_with_account": "Share access",
    "disk_only": "Disk only",
    "RR": "Round Robin",
    "FOO": "Over Only",
    "LQD": "Least Queue Depth",
    "LB": "Least Blocks",
}
# Numbers and flags must appear next to their label. "{}" stands for the value.
PATTERNS = {
    "PrefixLength": r"Subnet: \S+/{}",
    "VlanId": r"VLAN ID[^:\d]*:? {}",
    "ManagementVlan": "Management VLAN: {}",
    "StorageVlans": r"Storage VLANs:.* {}",
    "Mtu": "MTU(:| of)? {}",
    "JumboPacket": "Jumbo packet size: {}",
    "Metric": "Interface metric: {}",
    "Weight": "Bandwidth weight: {}",
    "DefaultWeight": "Default bandwidth weight.*: {}",
    "SmbPriority": "SMB priority:.* {}",
    "SmbPercent": "SMB bandwidth reservation:.* {}%",
    "HeartbeatPriority": "heartbeat priority:.* {}",
    "HeartbeatPercent": "heartbeat bandwidth reservation:.* {}%",
    "SameSubnetDelay": "delay, same subnet: {}",
    "SameSubnetThreshold": "threshold, same subnet: {}",
    "CrossSubnetDelay": "delay, cross subnet: {}",
    "CrossSubnetThreshold": "threshold, cross subnet: {}",
    "CacheMB": "CSV read cache: {}",
    "SizeGB": "Size: {} GiB",
    "TierSizesGB": "Size of the tier .*: {} GiB",
    "UnitBytes": "Allocation unit: {} KiB",
    "Redundancy": "Physical disk redundancy: {}",
    "Simultaneous": "Simultaneous live migrations: {}",
    "Parallel": "live migrations: {}.*MaximumParallelMigrations",
    "SmbBytesPerSecond": "SMB bandwidth limit: {} bytes",
    "Processors": "vCPUs: {}",
    "MemoryGB": "(Memory:|startup) {} GiB",
    "MinimumGB": "minimum {} GiB",
    "MaximumGB": "maximum {} GiB",
    "Generation": "Generation: {}",
    "Seconds": "Replicated every {}",
    "RdmaTechnology": "NIC with {}",
    "Role": "Cluster use: {}",
    "Priority": "Startup priority: {}",
    "MemoryDump": "Memory dump: {}",
    "PolicyNumber": "Load-balance policy: {}",
    "Kind": "Type: {}",
    "Witness": "(Quorum witness: )?{}",
    "RegisterInDns": "Registered in DNS: {}",
    "AutoMount": "Automount enabled: {}",
    "Dynamic": "Dynamic quorum: {}",
    "Compatible": "Processor compatibility mode.*: {}",
    "SrIov": "SR-IOV: {}",
    "AllowManagementOS": "Shared with the management OS: {}",
}
# What is printed for a flag that is true. A flag that is false needs no mention.
FLAGS = {
    "NoStorage": "Storage added at creation: None",
    "Workgroup": "Domain membership: Workgroup",
    "WithoutComputerObject": "without a computer object",
    "Distributed": "distributed network name",
    "EnforcedAntiAffinity": "Enforce anti-affinity: Yes",
    "Dhcp": "DHCP",
    "WithoutSmb": "Disable the “Client for Microsoft Networks”",
    "WithoutRdma": "",  # only the NICs with RDMA are marked
    "Multipath": "multi-path enabled",
    "Embedded": "Switch Embedded Teaming",
    "Compute": "Traffic types:.*Compute",
    "Storage": "Traffic types:.*Storage",
    "Preferred": "Preferred site",
    "ActiveDump": "Memory dump: Active",
    "FibreChannel": "claimed by MPIO:.*(Fibre Channel|All disks that support MPIO)",
    "Parity": "Resiliency setting: Parity",
    "PassThrough": "Pass-through",
    "StaticMac": "MAC address.*Static",
    "Tpm": "Virtual TPM",
    "NoCheckpoints": "Checkpoints.*Disabled",
    "NoCompatibility": "Processor compatibility mode.*Disabled",
    "OwnTime": "Time synchronization.*Disabled",
    "HighlyAvailable": "",  # the rule, so only the exceptions are printed
}
CODES = {
    "RdmaTechnology": {1: "iWARP", 2: "InfiniBand", 3: "RoCE", 4: "RoCE ?v2"},
    "Seconds": {30: "30 seconds", 300: "5 minutes", 900: "15 minutes"},
    "Role": {0: "None", 1: "Cluster only", 3: "Cluster and client"},
    "Priority": {3000: "High", 2000: "Medium", 1000: "Low", 0: "No auto"},
    "MemoryDump": {1: "(Complete|Active)", 2: "Kernel", 3: "Small", 7: "Automatic"},
    "PolicyNumber": {1: "Fail", 2: "Round", 3: "Round.*Subset", 4: "Least", 5: "Weigh", 6: "Least"},
}


def leaves(value, key=""):
    """Yield (key, value) for each value that is set, except for those that are only displayed."""
    if isinstance(value, Mapping):
        for name, each in value.items():
            yield from leaves(each, name)
    elif isinstance(value, list | tuple):
        for each in value:
            yield from leaves(each, key)
    elif value is not None and not isinstance(value, Shown):
        yield key, value


def pattern_for(key, value):
    """Return what the document must contain for a value. An unknown key raises KeyError."""
    if key in FLAGS and isinstance(value, bool):
        return FLAGS[key] if value else ""
    if key == "AllowManagementOS" and not value:
        return PATTERNS[key].format("(No|.*AllowManagementOS set to false)")
    if key == "MigrationType":
        return f"{value} migration"
    if isinstance(value, str):
        text = re.escape(WORDS.get(value, value))
        return PATTERNS[key].format(text) if key in PATTERNS else rf"(?<!\w){text}(?!\w)"
    if key in CODES:
        return PATTERNS[key].format(CODES[key][value])
    if isinstance(value, bool):
        return PATTERNS[key].format("Yes" if value else "No")
    if key in ("MemoryGB", "MinimumGB", "MaximumGB"):
        in_mib = PATTERNS[key].format(round(value * 512) * 2).replace("GiB", "MiB")
        return in_mib if value % 0.25 else f"{in_mib}|{PATTERNS[key].format(f'{value:.12g}')}"
    amount = value / 1024 if key == "UnitBytes" else round(value, 2)
    return PATTERNS[key].format(rf"{amount:.12g}(?!\d)")


def unprinted(plan):
    text, data = printed_text(plan), plan_data(plan)
    # The scripts only read the networks to which a node connects, which are those with a role.
    data["Networks"] = [each for each in data["Networks"] if "Role" in each]
    # A migrated VM brings its own disk files.
    skipped = NOT_SETTINGS | ONLY_IN_STEPS | ({"File"} if plan.is_migration else set())
    placeholders = unnamed_vms(plan) if "placeholders for unknown VM names" in text else {}
    return [
        (key, value)
        for key, value in dict.fromkeys(leaves(data))
        if key not in skipped
        and value not in placeholders
        and at_least(plan.oldest_version, SINCE.get(key, "2008r2"))
        and not re.search(pattern_for(key, value), text, re.IGNORECASE)
    ]


@for_distinct_plans
def test_every_value_in_the_scripts_data_file_is_printed(name):
    plan = plan_named(name)

    assert plan.is_existing or unprinted(plan) == []
