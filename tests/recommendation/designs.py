"""Generates the clusters that clients really have, as answers to the wizard."""

import json
from contextlib import suppress
from pathlib import Path
from random import Random

from planner.core.faults import InputError
from planner.rules import check
from planner.rules.report import FAULTS
from planner.sizing import quick_start

DRAWN = Path(__file__).parents[1] / "designer" / "designs" / "1-unlike-servers.json"
CARDS = (
    ("2 x 1",), ("4 x 1",), ("2 x 10",), ("4 x 10",), ("2 x 25 iWARP",), ("2 x 1", "2 x 1"),
    ("4 x 1", "2 x 10"), ("2 x 1", "2 x 10"), ("2 x 10", "2 x 10"), ("2 x 10", "2 x 25 RoCE"),
    ("4 x 1", "4 x 1"), ("2 x 25", "2 x 25"), ("4 x 1", "2 x 10", "2 x 10"),
)  # fmt: skip
# The traffic of the first ports. The last one or two ports carry the storage.
LAYOUTS = (
    ("management, VMs",) * 2,
    ("management, VMs, heartbeat, live migration",) * 2,
    ("management, VMs", "heartbeat, live migration"),
    ("management", "VMs", "heartbeat"),
    ("management", "VMs", "VMs", "heartbeat, live migration"),
    ("management, VMs", "management, VMs", "heartbeat", "live migration"),
    ("management, VMs",),
)
STORAGE = (
    *(
        "iSCSI",
        "iSCSI",
        "iSCSI, 4 TB",
        "iSCSI, 12 TB",
        "iSCSI, 1 controller",
        "iSCSI, 20 TB, standby controller, one subnet",
    ),
    *(
        "FC",
        "FC, 6 TB",
        "FC, 1 HBA port",
        "FC, 1 HBA card",
        "FC, 1 fabric",
        "SAS",
        "SAS, 1 HBA port",
        "SMB",
    ),
    *("S2D", "S2D", "S2D, 4 x 1.92 TB NVMe", "S2D, 4 x 4 TB HDD, 2 x 1.92 TB NVMe cache"),
)
OPTIONAL = {
    "switches": (1, 1, 1, 2, 4, "2, stacked"),
    "witness": ("none", "none", "disk", "cloud"),
    "domain_controllers": ("inside", "outside"),
    "storage_cabling": ("direct", "switches", "switches"),
    "owned": ("servers", "servers, storage, switches"),
    "failures": (1, 1, 1, 2),
    "networks": ({"LAN": "first address .41"},),
    "node_names": ("ACME-HV1",),
}


def any_answers(random):
    storage, cards = random.choice(STORAGE), random.choice(CARDS)
    cores, memory = random.choice([8, 12, 16, 24]), random.choice([64, 128, 256, 384])
    answers = {
        "windows_server": random.choice(
            ["2012 R2", "2016", "2019", "2022", "2022", "2025", "2025"]
        ),
        "vms": f"{random.choice([6, 10, 20, 40])} x 2/8/120; {random.choice([1, 4, 8])} x 4/24/400",
        "servers": [
            f"Intel, 2 x {cores} cores, {memory * random.choice([1, 1, 1, 2])} GB"
            for _ in range(random.choice([2, 2, 2, 3, 3, 4]))
        ],
        "storage": storage,
        "cards": {f"Slot {number}": card for number, card in enumerate(cards, 1)},
        "lan": "192.168.10.0/24, gateway 192.168.10.1",
        **{name: random.choice(each) for name, each in OPTIONAL.items() if random.random() < 0.5},
    }
    count, layout = sum(int(card[0]) for card in cards), random.choice(LAYOUTS)
    if len(layout) <= count and random.random() < 0.6:
        ports = dict(enumerate(layout, 1))
        for port in range(0 if storage.startswith(("FC", "SAS")) else random.choice([1, 2, 2])):
            ports[count - port] = ", ".join(filter(None, (ports.get(count - port), "storage")))
        answers["ports"] = {f"NIC{number}": traffic for number, traffic in ports.items()}
    return answers


def any_design(seed, **fixed):
    """Return the plan for the first of a seed's answers that describe a cluster."""
    random = Random(seed)  # noqa: S311  # test data
    while True:
        with suppress(InputError):
            return quick_start(any_answers(random) | fixed)


def drawn_design(**changed):
    """Return two unlike servers with one switch, and with both storage ports on one card."""
    return quick_start(json.loads(DRAWN.read_text()) | changed)


def faults(plan):
    return {(e.rule.id, e.subject, e.level) for e in check(plan).findings if e.level in FAULTS}
