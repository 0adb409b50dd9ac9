"""A running cluster with three weaknesses: one switch, one card for the VMs, and a small node."""

from tests.support.designed_plans import design_once

ANSWERS = {
    "client": "Harbor Dental",
    "scenario": "existing_cluster",
    "windows_server": "2022",
    "vms": "10 x 2/8/120; 4 x 4/24/400",
    "servers": [
        "Fabrikam R2, Intel, 2 x 16 cores, 384 GB",
        "Fabrikam R2, Intel, 2 x 16 cores, 128 GB",
    ],
    "storage": "iSCSI, Northwind 200, 12 TB, 2 controllers",
    "storage_cabling": "switches",
    "witness": "disk",
    "cards": {"Onboard": "4 x 1", "Card 2": "2 x 10"},
    "ports": {
        "NIC1, NIC2": "management, VMs",
        "NIC3": "heartbeat",
        "NIC4": "live migration",
        "NIC5, NIC6": "iSCSI",
    },
    "teaming": "SET",
    "switches": 1,
    "cluster_name": "HD-CLUSTER",
    "node_names": "HD-HV1",
    "lan": "192.168.10.0/24, gateway 192.168.10.1",
    "networks": {"iSCSI A": "192.168.13.0/24, VLAN 13", "iSCSI B": "192.168.14.0/24, VLAN 14"},
    "domain": "harbor.example, DNS 192.168.10.5, 192.168.10.6",
    "domain_controllers": "outside",
    "certification": "server certified, NIC certified, array certified",
}


def running_cluster(**answers):
    """Return the cluster with some answers replaced. None leaves a question unanswered."""
    given = {name: value for name, value in (ANSWERS | answers).items() if value is not None}
    return design_once(given)
