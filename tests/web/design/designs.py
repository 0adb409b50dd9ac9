"""What a user enters in the steps for each answer file in ``tests/designer/designs``."""

import json
import re

from planner.engine.core.editing.value_changes import changes
from planner.engine.designer.networks.port_traffic import TRAFFIC
from planner.engine.designer.quick_start import quick_start
from tests.support.commands import ROOT

FOLDER = ROOT / "tests" / "designer" / "designs"
EXAMPLE_VMS = ("Small", "Medium", "Large")
POOL = "storage_spaces_direct"


def table(noun, columns, *rows):
    cells = {
        f"{noun}_{key}_{column}": str(value)
        for key, row in enumerate(rows, 1)
        for column, value in zip(columns.split(), row, strict=False)
    }
    return {f"{noun}_rows": " ".join(str(key + 1) for key in range(len(rows))), **cells}


def cards(*rows):
    return table("card", "name ports speed rdma", *rows)


def servers(*rows):
    return {"servers": "known"} | table(
        "server", "count product processor sockets cores memory", *rows
    )


def port_boxes(page):
    """Return the checkboxes of each port, by traffic."""
    rows = page.tree.xpath("//table[@class='traffic']/tbody/tr")
    return [dict(zip(TRAFFIC, row.iter("input"), strict=False)) for row in rows]


def checked_traffic(page):
    return [" ".join(kind for kind, box in row.items() if box.checked) for row in port_boxes(page)]


def checking(page, traffic):
    """Return the input that gives each port its traffic, such as "management vm"."""
    return {
        box.name: "on" if kind in wanted.split() else None
        for row, wanted in zip(port_boxes(page), traffic, strict=True)
        for kind, box in row.items()
    }


def fill(page, typed):
    """Enter a step's answers without saving them, first adding or removing the rows they need."""
    typed = dict(typed)
    traffic = typed.pop("traffic", None)
    for noun, add in (("server", "Add a different server"), ("card", "Add a card")):
        wanted = len(typed.pop(f"{noun}_rows", "").split())
        while wanted and (rows := len(page.values[f"{noun}_rows"].split())) != wanted:
            page = page.submit(add if rows < wanted else f"Remove {noun} {rows}")
    page = page.submit("Check", **typed)
    return page.submit("Check", **checking(page, traffic)) if traffic else page


def answer_file(name):
    return json.loads((FOLDER / f"{name}.json").read_bytes())


def vm_cells(name):
    """Return what to type over the example VMs, by the fields' labels."""
    sizes = [re.findall(r"\d+", each) for each in answer_file(name)["vms"].split(";")]
    cells = {f"{row}: quantity": "0" for row in EXAMPLE_VMS}
    for row, letter, numbers in zip(EXAMPLE_VMS, "ABC", sizes, strict=False):
        labels = (f"{row}: {each}" for each in ("name", "quantity", "vCPUs", "memory", "disk"))
        cells |= dict(zip(labels, (f"VM-{letter}", *numbers), strict=True))
    return cells


def differences(plan, name):
    """Compare a plan with that of an answer file, which does not date its certification."""
    return [e for e in changes(quick_start(answer_file(name)), plan) if e.names[-1] != "checked_on"]


DESIGNS = {
    "1-unlike-servers": {
        "project": {"client": "Harbor Dental"},
        "nodes": servers(
            (1, "Fabrikam R2", "Intel", 2, 16, 256), (1, "Fabrikam R2", "Intel", 2, 16, 384)
        )
        | {"owns_servers": "on"},
        "storage": {"capacity": "12", "array": "Northwind 200", "owns_storage": "on"},
        "networking": cards(("Onboard", 4, 1), ("", 2, 10))
        | {
            "traffic": [*["management vm"] * 2, "cluster", "live_migration", *["storage"] * 2],
            "switches": "1",
            "owns_switches": "on",
        },
        "addresses": {
            "cluster_name": "HD-CLUSTER",
            "node_names": "HD-HV1",
            "subnet": "192.168.10.0/24",
            "domain": "harbor.example",
            "dns_servers": "192.168.10.5, 192.168.10.6",
        },
        "certification": {
            f"{each}_status": "certified" for each in ("server_1", "nic_1", "nic_2", "array_1")
        },
    },
    "2-back-to-back": {
        "nodes": {"nodes": "2"},
        "storage": {
            "storage": POOL,
            "storage_cabling": "direct",
            "witness": "file_share",
            "witness_path": r"\\FS01\Witness",
        },
        "networking": cards(("Onboard", 2, 10, "none"), ("", 2, 25, "iwarp")),
    },
    "3-switchless-mesh": {
        "nodes": {"nodes": "3"},
        "storage": {"storage": POOL, "storage_cabling": "direct"},
    },
    "4-direct-fibre-channel": {
        "nodes": {"nodes": "2"},
        "storage": {"storage": "fibre_channel", "capacity": "12", "storage_cabling": "direct"},
    },
    "5-one-rdma-card": {
        "nodes": {"nodes": "4"},
        "storage": {
            "storage": POOL,
            "drive_count": "8",
            "drive_size": "4",
            "drive_media": "hdd",
            "cache_count": "2",
            "cache_size": "1.92",
        },
        "networking": cards(("", 2, 25, "roce_v2")),
    },
    "6-lacp-teams": {
        "project": {"windows_server": "2012r2"},
        "nodes": {"nodes": "2"},
        "storage": {"storage": "fibre_channel"},
        "networking": cards(("Onboard", 2, 1), ("", 2, 1))
        | {
            "traffic": ["management cluster live_migration", "vm"] * 2,
            "teaming": "lacp",
            "stacked": "on",
        },
    },
    "7-standby-controller": {
        "nodes": {"nodes": "3"},
        "storage": {"capacity": "20", "controllers": "standby", "subnets": "single"},
    },
    "8-intel-and-amd": {
        "project": {"windows_server": "2008r2"},
        "nodes": servers((1, "", "Intel", 2, 4, 48), (1, "", "AMD", 2, 4, 48)),
        "networking": cards(("Onboard", 2, 1), ("", 2, 1))
        | {"traffic": ["management", "vm", "cluster", "storage"]},
    },
}
