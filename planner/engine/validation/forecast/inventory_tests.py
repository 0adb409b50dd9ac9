"""Definitions of the Test-Cluster tests that only list information, such as BIOS versions.

A definition can say what the engineer should compare with the plan in the test's output.
"""

from planner.engine.validation.forecast import special_cases
from planner.engine.validation.forecast.tests import (
    CLUSTER,
    ELLIPSIS,
    HYPER_V,
    INVENTORY,
    NETWORK,
    SPACES_DIRECT,
    STORAGE,
    ClusterTest,
)


def _inventory(number: int, name: str, about: str) -> ClusterTest:
    return ClusterTest(id=f"INV-{number:02}", category=INVENTORY, name=name, about=about)


def _cluster_list(number: int, name: str, about: str) -> ClusterTest:
    return ClusterTest(
        id=f"CLU-{number:02}",
        category=CLUSTER,
        name=name,
        about=about,
        unconfirmed_in=("2008r2", "2016"),
    )


def _spaces_direct_list(number: int, name: str, about: str) -> ClusterTest:
    return ClusterTest(
        id=f"S2D-{number:02}", category=SPACES_DIRECT, name=name, about=about, since="2016"
    )


LISTS = (
    _inventory(
        1,
        "List BIOS Information",
        "All servers of the same model should have the same firmware version.",
    ),
    ClusterTest(
        id="INV-02",
        category=INVENTORY,
        name="List Environment Variables",
        unconfirmed_in=("2008r2",),
    ),
    _inventory(
        3,
        "List Fibre Channel Host Bus Adapters",
        "The report should list any planned HBAs, with the same firmware and driver on all "
        "nodes. Make a note of their WWPNs.",
    ),
    _inventory(
        4,
        "List iSCSI Host Bus Adapters",
        "The report should list the planned initiators, with a unique IQN for each node.",
    ),
    _inventory(
        5,
        "List SAS Host Bus Adapters",
        "The report should list any planned SAS adapters, with the same firmware on all nodes.",
    ),
    _inventory(
        6,
        "List Memory Information",
        "All nodes should have the same amount of memory, as specified in the plan.",
    ),
    _inventory(
        7,
        "List Operating System Information",
        "Every node should be running the planned Windows Server version and edition.",
    ),
    _inventory(8, "List Plug and Play Devices", "Every node should have the same adapters."),
    ClusterTest(
        id="INV-09",
        category=INVENTORY,
        name="List Running Processes",
        unconfirmed_in=("2008r2",),
    ),
    _inventory(
        10, "List Services Information", "The report should not list any unplanned services."
    ),
    _inventory(11, "List Software Updates", "Every node should be at the planned update level."),
    _inventory(
        12,
        "List System Drivers",
        "All adapters of the same type should use the same driver version.",
    ),
    _inventory(
        13,
        "List System Information",
        "The server names, models, processors and domain should match the plan.",
    ),
    _inventory(14, "List Unsigned Drivers", "The report should not list any unsigned drivers."),
    ClusterTest(
        id="INV-15",
        category=INVENTORY,
        name="List Host Guardian Service client configuration",
        about="All nodes should use the same mode, which is local unless you use shielded VMs.",
        since="2016",
    ),
    ClusterTest(
        id="INV-16",
        category=INVENTORY,
        name="List TPM Information",
        about="Every node should have the TPM specified in the plan.",
        since="2016",
    ),
    ClusterTest(
        id="NET-01",
        category=NETWORK,
        name="List Network Metric Order",
        about=(
            "All nodes should have the same interfaces and speeds, with the management interface "
            "listed first."
        ),
        earlier=dict.fromkeys(("2008r2", "2012", "2012r2"), "List Network Binding Order"),
    ),
    ClusterTest(
        id="STO-01",
        category=STORAGE,
        name="List Disks",
        about="Every planned LUN should appear on every node with its planned size.",
        earlier={"2008r2": "List All Disks"},
    ),
    ClusterTest(
        id="STO-02",
        category=STORAGE,
        name="List Disks To Be Validated",
        about=(
            "Each shared LUN should be listed once. If a LUN is missing, it is not presented to "
            "all nodes, appears twice because MPIO is not configured, is a dynamic disk or is in "
            "use."
        ),
        earlier=dict.fromkeys(("2008r2", "2012", "2012r2"), "List Potential Cluster Disks"),
        oldest="List Cluster Disks",
        special=special_cases.replicated_luns,
    ),
    ClusterTest(
        id="HV-01",
        category=HYPER_V,
        name="List Information About Servers Running Hyper-V",
        about="The adapter capabilities should be the same on all nodes.",
        since="2012",
    ),
    ClusterTest(
        id="HV-09",
        category=HYPER_V,
        name=f"List Hyper-V Virtual Machine Informa{ELLIPSIS}",
        about="The report should list the planned VMs.",
        since="2012",
        unconfirmed_in=("2016",),
    ),
    _cluster_list(
        1,
        "List Cluster Core Groups",
        "The cluster name, IP addresses and quorum witness should match the plan.",
    ),
    _cluster_list(
        2,
        "List Cluster Network Information",
        "The networks and their cluster use settings should match the plan.",
    ),
    _cluster_list(3, "List Cluster Resources", "The report should list the planned disks and VMs."),
    _cluster_list(4, "List Cluster Volumes", "The report should list the planned volumes."),
    _cluster_list(
        5,
        "List Clustered Roles",
        "The VMs and their startup priorities should match the plan.",
    ),
    _spaces_direct_list(
        1,
        "List All Disks for Storage Spaces Direct",
        "The report should list the planned drives for every node.",
    ),
    _spaces_direct_list(
        2,
        "List File Shares",
        "The report should not list any file shares before the cluster is created.",
    ),
    _spaces_direct_list(
        3, "List Storage Enclosures", "The report should list one enclosure per node."
    ),
    _spaces_direct_list(
        4,
        "List Storage Pools",
        (
            "The report should list no storage pools before the cluster is created and "
            "one pool afterward."
        ),
    ),
    _spaces_direct_list(
        6, "List Un-Poolable Disks", "The report should list only the boot drives."
    ),
    _spaces_direct_list(
        7,
        "List Virtual Disks",
        (
            "The report should list no virtual disks before the cluster is created. "
            "Afterward, it should list the planned volumes."
        ),
    ),
    _spaces_direct_list(
        8,
        "List Volumes",
        (
            "The report should list the boot volumes before the cluster is created. "
            "Afterward, it should list the planned volumes."
        ),
    ),
    ClusterTest(
        id="S2D-05",
        category=SPACES_DIRECT,
        name="List Storage Tiers",
        about="The report should not list any storage tiers before the cluster is created.",
        since="2019",
    ),
)
