"""Plan fixtures for the proposal tests."""

import pytest

from planner.importers.vms.files import read_inventory
from planner.services.import_vms import add_export
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan, example
from tests.support.exports import rvtools, vm_row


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
    export = rvtools([vm_row(f"web{index:02}") for index in range(12)])
    return add_export(row=plan, by=alice, inventory=read_inventory(export), file_name="a.xlsx")
