"""Plans of version 1.5.0 keep their hardware and price items, although we now suggest less."""

import gzip
import json
from pathlib import Path

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.offers.pieces import priced_quantities
from planner.engine.offers.schema import Piece
from planner.services.plans.today import create_project
from tests.support.projects import save
from tests.support.stored import now
from tests.web.design.pages import open_step

DATA = Path(__file__).resolve().parent.parent / "data/release-1.5.0/orders.json.gz"
RECORDED = json.loads(gzip.decompress(DATA.read_bytes()))


def hardware_of(plan):
    nodes = [(node.processor, node.memory_gib, node.drives, node.hbas) for node in plan.nodes]
    speeds = [nic.speed_gbps for node in plan.nodes for nic in node.nics]
    return nodes, speeds, [volume.size_gib for volume in plan.storage.volumes]


def with_other_names(plan):
    volume = next(volume for volume in plan.storage.volumes if volume.purpose == "csv")
    plan = apply_renames(plan, ("storage", "volumes"), "volumes", {volume.name: "Archive"})
    return apply_renames(plan, ("vms",), "vms", {plan.vms[0].name: "Intranet"})


@pytest.mark.parametrize("name", RECORDED)
def test_edits_that_change_no_need_keep_the_order(web, team, alice, name):
    stored = plan_json.loads(RECORDED[name]["plan"])
    items = {
        plan_json.part_from_document(Piece, item): count for item, count in RECORDED[name]["items"]
    }
    row = create_project(team=team, plan=stored, by=alice)
    assert priced_quantities(now(row)) == items

    save(row, alice, with_other_names, designs=True)
    open_step(web, row).apply(client="Northwind", domain="northwind.example")

    plan = now(row)
    assert (plan.client.name, plan.vms[0].name) == ("Northwind", "Intranet")
    assert "archive" in plan.volume_by_name
    assert priced_quantities(plan) == items
    assert hardware_of(plan) == hardware_of(stored)
