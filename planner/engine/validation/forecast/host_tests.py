"""Test-Cluster test definitions for shared storage and the operating system of the nodes."""

from planner.engine.validation.forecast import special_cases
from planner.engine.validation.forecast.tests import STORAGE, SYSTEM, ClusterTest

STORAGE_TESTS = (
    ClusterTest(
        id="STO-03",
        category=STORAGE,
        name="Validate CSV Network Bindings",
        about="File sharing remains enabled on the cluster networks.",
        decides="all",
        since="2012",
    ),
    ClusterTest(
        id="STO-04",
        category=STORAGE,
        name="Validate CSV Settings",
        about="This test does not check anything until the cluster has been created.",
        live=(
            "After the cluster is created, the test uses a temporary local account to connect to "
            "the other nodes over SMB. Security policies can block this connection."
        ),
        decides="part",
        severity="fail",
        since="2012",
    ),
    ClusterTest(
        id="STO-05",
        category=STORAGE,
        name="Validate Disk Access Latency",
        live="The test measures the read and write latency of each disk.",
        decides="nothing",
        sourced=True,
    ),
    ClusterTest(
        id="STO-06",
        category=STORAGE,
        name="Validate Disk Arbitration",
        live=(
            "The owner node must retain each disk while the other nodes try to take ownership of "
            "it."
        ),
        decides="nothing",
        severity="fail",
    ),
    ClusterTest(
        id="STO-07",
        category=STORAGE,
        name="Validate Disk Failover",
        about="New volumes are mounted automatically, as the test requires.",
        live=(
            "The test fails over each disk between the nodes and verifies that its data remains "
            "intact."
        ),
        decides="part",
        severity="fail",
        sourced=True,
    ),
    ClusterTest(
        id="STO-08",
        category=STORAGE,
        name="Validate File System",
        about="The planned file systems are supported in a failover cluster.",
        decides="all",
        severity="fail",
        special=special_cases.file_systems,
    ),
    ClusterTest(
        id="STO-09",
        category=STORAGE,
        name="Validate Microsoft MPIO-based disks",
        about=(
            "The plan uses the same MPIO configuration on all nodes that have multiple storage "
            "paths."
        ),
        live="The test reads the MPIO paths, timers and load balancing policy from the nodes.",
        decides="part",
        severity="fail",
    ),
    ClusterTest(
        id="STO-10",
        category=STORAGE,
        name="Validate Multiple Arbitration",
        live=(
            "When all nodes request a disk at the same time, exactly one of them must obtain "
            "ownership."
        ),
        decides="nothing",
        severity="fail",
    ),
    ClusterTest(
        id="STO-11",
        category=STORAGE,
        name="Validate SCSI device Vital Product Data (VPD)",
        live="Every disk must have a unique identifier.",
        decides="nothing",
        severity="fail",
    ),
    ClusterTest(
        id="STO-12",
        category=STORAGE,
        name="Validate SCSI-3 Persistent Reservation",
        about=(
            "The storage array supports persistent reservations, and the plan does not exceed any "
            "known reservation limit for the array."
        ),
        live="During the test, the nodes reserve disks and take over each other's reservations.",
        decides="part",
        severity="fail",
        sourced=True,
        special=special_cases.arrays,
    ),
    ClusterTest(
        id="STO-13",
        category=STORAGE,
        name="Validate Simultaneous Failover",
        live=(
            "The test fails over several disks at the same time and verifies that their data "
            "remains intact."
        ),
        decides="nothing",
        severity="fail",
    ),
    ClusterTest(
        id="STO-14",
        category=STORAGE,
        name="Validate Storage Spaces Persistent Reservation",
        about="The disks are suitable for clustered Storage Spaces.",
        live="This test passes only on non-RAID SAS disks.",
        decides="part",
        sourced=True,
        since="2012",
        special=special_cases.storage_spaces,
    ),
)

SYSTEM_TESTS = (
    ClusterTest(
        id="SYS-01",
        category=SYSTEM,
        name="Validate Active Directory Configuration",
        about="All nodes are members of the same domain.",
        live=(
            "The test checks the OU, domain controller connectivity and stale computer objects in "
            "Active Directory."
        ),
        decides="part",
        severity="fail",
        sourced=True,
        special=special_cases.directory,
    ),
    ClusterTest(
        id="SYS-02",
        category=SYSTEM,
        name="Validate All Drivers Signed",
        live="The test checks the nodes for unsigned drivers.",
        decides="nothing",
        sourced=True,
    ),
    ClusterTest(
        id="SYS-03",
        category=SYSTEM,
        name="Validate Cluster Service and Driver Settings",
        live="The Cluster service and its drivers must be set to start automatically.",
        decides="nothing",
        severity="fail",
        unconfirmed_in=("2016",),
    ),
    ClusterTest(
        id="SYS-04",
        category=SYSTEM,
        name="Validate Memory Dump Settings",
        about="The nodes are not configured to use a small memory dump.",
        decides="all",
        special=special_cases.memory_dump,
    ),
    ClusterTest(
        id="SYS-05",
        category=SYSTEM,
        name="Validate Operating System Edition",
        about="Every node runs an edition that supports Failover Clustering.",
        decides="all",
        severity="fail",
        since="2012",
    ),
    ClusterTest(
        id="SYS-06",
        category=SYSTEM,
        name="Validate Operating System Installation Option",
        about="All nodes use the same installation option.",
        decides="all",
    ),
    ClusterTest(
        id="SYS-07",
        category=SYSTEM,
        name="Validate Operating System Version",
        oldest="Validate Operating System Versions",
        decides="all",
        severity="fail",
        special=special_cases.versions,
        unconfirmed_in=("2008r2",),
    ),
    ClusterTest(
        id="SYS-08",
        category=SYSTEM,
        name="Validate Required Services",
        about="The Remote Registry service is running on the nodes.",
        live="Policies can stop the other required services (RPC, Server, Workstation and WMI).",
        decides="part",
        severity="fail",
    ),
    ClusterTest(
        id="SYS-09",
        category=SYSTEM,
        name="Validate Same Processor Architecture",
        about="All processors use the x64 architecture.",
        decides="all",
        severity="fail",
    ),
    ClusterTest(
        id="SYS-10",
        category=SYSTEM,
        name="Validate Service Pack Levels",
        decides="all",
        until="2016",
        special=special_cases.service_packs,
    ),
    ClusterTest(
        id="SYS-11",
        category=SYSTEM,
        name="Validate Software Update Levels",
        about="The plan specifies the same update level for all nodes.",
        live="The test checks the nodes for missing updates and pending restarts.",
        decides="part",
        sourced=True,
    ),
    ClusterTest(
        id="SYS-12",
        category=SYSTEM,
        name="Validate System Drive Variable",
        about="All nodes use the same system drive letter.",
        decides="all",
        severity="fail",
        special=special_cases.system_drive,
    ),
)
