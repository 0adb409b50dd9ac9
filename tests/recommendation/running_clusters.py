"""Running clusters with guesses, slow links or faults to recommend changes for."""

from planner.engine.core.paths import with_value
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.preparation import document, prepare
from tests.change_plan.storage_changes import two_csvs
from tests.recommendation.designs import client_cluster
from tests.support.designed_plans import design_once
from tests.support.guessed_jobs import INFO
from tests.support.offers import offer_for

LAN = "management, VMs, heartbeat, live migration"
GIGABIT = {"Slot 1": "2 x 1", "Slot 2": "2 x 1"}


def running(server, vms, nodes=2, **answers):
    described = {"scenario": "existing_cluster", "windows_server": "2022", "witness": "disk"}
    return design_once(described | {"nodes": nodes, "server": server, "vms": vms} | answers)


def printed(plan, **values):
    prepared = prepare(offer_for({"A": plan}, **values), {"A": plan}, INFO)
    assert not prepared.obstacles
    return document_html(document(prepared, INFO))


def pair(**changed):
    answers = {
        "nodes": 2,
        "vms": "20 x 2/8/100",
        "storage": "SAS, 30 TB, 2 controllers",
        "cards": GIGABIT,
        "ports": {"NIC1, NIC3": LAN},
        "switches": 2,
        "switch_speed": 1,
    }
    return client_cluster(**answers | changed)


def with_two_faults():
    """Return a cluster with ReFS, which has a procedure, and DHCP, which has none."""
    return with_value(two_csvs(file_system="refs"), "networks/*/dhcp", True)
