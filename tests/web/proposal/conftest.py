"""Fixtures for the proposal tests."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from planner.engine import sandbox
from planner.engine.documents.pdf import child, process
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan, example
from tests.support.offers import offer_for
from tests.support.projects import a_project
from tests.support.vm_imports import add_export
from tests.web.proposal.inventories import web_servers


@pytest.fixture
def print_here(monkeypatch):
    """Print documents in-process, because each subprocess would first load all libraries."""
    start_child = sandbox.Child
    printer = SimpleNamespace(ask=lambda request, check: child.create(request))

    def start(module, limits):
        return nullcontext(printer) if module == process.MODULE else start_child(module, limits)

    monkeypatch.setattr(sandbox, "Child", start)
    monkeypatch.setattr(child.typesetter(), "missing_characters", set())


@pytest.fixture
def row(team, alice):
    plan = example("iscsi-6node-2022")
    return create_plan(team=team, plan=plan, by=alice)


@pytest.fixture
def proposal_url(row):
    return f"/plans/{row.code}/proposal/"


@pytest.fixture
def moving(team, alice):
    """A plan with two nodes and twelve VMs imported from an RVTools export."""
    nodes = tuple(a_node(name, memory_gib=256) for name in ("HV01", "HV02"))
    plan = create_plan(team=team, plan=a_plan(*nodes), by=alice)
    return add_export(row=plan, by=alice, inventory=web_servers(12), file_name="a.xlsx")


@pytest.fixture
def project(team, alice):
    """The plans of a fully priced proposal with two options, by letter."""
    rows = a_project(team, alice)
    stored = current_offer(rows["A"])
    plans = {key: each.document for key, each in rows.items()}
    offer = offer_for(plans, options=read_offer(stored).options)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    return rows
