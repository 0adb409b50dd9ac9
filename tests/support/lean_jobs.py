"""Answer files for ordinary jobs in which it is easy to order too much."""

import clusterwright

DIRECT_GIGABIT = {
    "scenario": "existing_cluster",
    "witness": "disk",
    "domain_controllers": "outside",
    "teaming": "SET",
    "switches": "2",
    "mpio": "yes",
    "windows_server": "2016 datacenter",
    "nodes": 2,
    "server": "Dell PowerEdge R530, 2 x Intel Xeon E5-2630 v3, 128 GB",
    "vms": "Mail: 1 x 4/24/700; Web: 8 x 2/6/120",
    "storage": "iSCSI, Dell MD3200i, 5 TB",
    "storage_cabling": "direct",
    "cards": {"LOM": "2 x 1", "Slot 2": "2 x 1"},
    "ports": {
        "NIC1, NIC3": "management, VMs, heartbeat, live migration",
        "NIC2": "iSCSI A",
        "NIC4": "iSCSI B",
    },
    "switch_speed": 1,
}
GIGABIT_SWITCHES = {
    "scenario": "hyper_v_migration",
    "nodes": 2,
    "vms": "DC: 2 x 2/4/60; Stock: 1 x 4/24/600; Web: 4 x 2/8/120",
    "storage": "iSCSI, direct",
    "owned": ["switches"],
    "switches": "2",
    "switch_speed": 1,
    "domain_controllers": "inside",
    "hosts": [
        {
            "name": "HOST7",
            "server": "HPE ProLiant DL380 Gen10 Plus, 1 x Intel Xeon Silver 4310, 128 GB",
            "windows_server": "2019",
            "in_domain": True,
            "becomes_node": True,
            "boot_device": "drives",
            "cards": {"LOM": "2 x 1"},
        }
    ],
}
KEPT_ARRAY = {
    "scenario": "vmware_migration",
    "nodes": 3,
    "vms": "DC: 2 x 2/6/70; VCSA: 1 x 4/21/600; DB: 2 x 6/32/500; "
    "Share: 1 x 4/12/3600; Web: 28 x 2/14/120",
    "storage": "iSCSI, Dell ME5024, 30 TB",
    "array_free": "19 TB",
    "owned": ["storage", "switches"],
    "switches": "2",
    "switch_speed": 25,
    "domain_controllers": "inside",
    "hosts": [
        {
            "name": "VMH1 to VMH3",
            "server": "Dell PowerEdge R650, 2 x Intel Xeon Silver 4314, 384 GB",
            "becomes_node": True,
            "boot_device": "drives",
            "cards": {"OCP": "2 x 25", "Slot 2": "2 x 25"},
        }
    ],
}
FILE_SERVER = {
    "nodes": 2,
    "vms": "DC: 2 x 2/4/70; Share: 1 x 4/16/3000; DB: 1 x 6/48/700; Web: 12 x 2/8/120",
    "storage": "iSCSI",
    "domain_controllers": "inside",
}
OWNED_POOL = {
    "owned": ["servers"],
    "nodes": 3,
    "server": "HPE ProLiant DL380 Gen10, 2 x Intel Xeon Gold 6230, 256 GB",
    "vms": "14 x 2/8/150",
    "storage": "S2D, 8 x 1.92 TB SATA SSD",
    "domain_controllers": "outside",
}
RUNNING_PAIR = {
    "scenario": "existing_cluster",
    "client": "Tailspin",
    "windows_server": "2019 datacenter",
    "vms": "App: 10 x 2/8/100; SQL: 2 x 4/32/400",
    "storage": "iSCSI, Dell ME4024, 20 TB, 2 controllers",
    "mpio": "yes",
    "servers": [
        "Dell PowerEdge R640, 2 x Xeon Silver 4214, 256 GB",
        "Dell PowerEdge R640, 2 x Xeon Silver 4214, 256 GB",
    ],
    "cards": {"Onboard": "2 x 10", "Slot 1": "2 x 10"},
    "switches": "2",
    "witness": "disk",
    "domain_controllers": "outside",
}
TWELVE_VMS = {"vms": "DC: 2 x 2/4/60; App: 8 x 2/8/100; SQL: 2 x 4/32/400"}


def designed(answers, **changes):
    """Return the plan for an answer file. None leaves a question unanswered."""
    given = {name: value for name, value in (answers | changes).items() if value is not None}
    return clusterwright.quick_start(given)
