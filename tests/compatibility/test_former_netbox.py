"""Tests that the REST API can export the NetBox sizes of version 1.0.0."""

import csv
import io
import zipfile

import pytest

from planner.engine.schema import Vm
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.everyday


@pytest.fixture
def path(team, alice):
    plan = a_plan(a_node(), vms=(Vm(name="SQL01", memory_gib=16),))
    return f"plans/{create_plan(team=team, plan=plan, by=alice).code}/netbox.zip?all=true"


@pytest.mark.parametrize(("query", "memory"), [("", "16000"), ("&base_unit=1024", "16384")])
def test_netbox_files_use_requested_base_unit(ask, alice, path, query, memory):
    with zipfile.ZipFile(io.BytesIO(ask(alice, "GET", path + query).content)) as archive:
        files = [archive.read(name).decode().splitlines() for name in archive.namelist()]

    rows = [row for lines in files for row in csv.DictReader(lines)]
    assert [row["memory"] for row in rows if "memory" in row] == [memory]


def test_netbox_files_refuse_other_base_units(ask, alice, path):
    assert ask(alice, "GET", f"{path}&base_unit=1010").status_code == 422
