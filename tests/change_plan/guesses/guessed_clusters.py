"""Running clusters with guessed values, and changes that depend on them."""

import re

import clusterwright
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.recommendation import recommend

SMALL = {
    "windows_server": "2022",
    "nodes": 2,
    "server": "Intel, 2 x 8 cores, 256 GB",
    "vms": "12 x 2/8/90",
    "storage": "iSCSI, 5 TB",
    "switches": 2,
    "cards": {"Onboard": "2 x 10", "Riser": "2 x 10"},
}
ONE_CARD_EACH = {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC3, NIC4": "iSCSI"}


FULL_ARRAY = SMALL | {
    "windows_server": "2016",
    "vms": "Ledger: 1 x 4/32/700; Archive: 1 x 2/8/900; Desk: 3 x 2/8/100",
    "storage": "iSCSI, 20 TB",
    "volumes": {"Fast": "3 TiB, 60% free", "Slow": "3 TiB, 40% free"},
    "array_free": "0.5 TB",
}


def advice(today):
    return recommend(today).plan


def faster_cards(today):
    return with_value(start_change(today), "nodes/*/nics/*/speed_gbps", 25)


def new_cluster(today):
    return apply_request(today, ChangeRequest(frozenset({"servers"}), "2025"))


def cluster(**answers):
    return clusterwright.quick_start({"scenario": "existing_cluster", **SMALL, **answers})


def plain(text):
    return re.sub(r"\s+", " ", text).replace("\N{RIGHT SINGLE QUOTATION MARK}", "'")


def guesses(plan):
    return {fact.key: plain(statement) for fact, statement in open_guesses(plan)}
