"""The team sheets of a change state nothing that is false or merely assumed."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_servers,
    replace_switches,
)
from planner.engine.documents.change_chapters.approval_page import change_title
from planner.engine.documents.change_chapters.team_sheets import team_sheets
from planner.engine.documents.content.blocks import Table
from planner.engine.recommendation import recommend
from planner.engine.schema import OwnTask, OwnWork
from tests.change_plan.running_clusters import answered, sound
from tests.documents.conftest import INFO
from tests.recommendation.designs import client_cluster
from tests.support.edits import edited


def sheets(plan):
    return str(list(team_sheets(plan, INFO, own_pages=False)))


def rows_by_subject(plan):
    rows = {}
    for sheet in team_sheets(plan, INFO, own_pages=False):
        for table in sheet.body:
            if isinstance(table, Table):
                titles = [heading.label for heading in table.headings]
                for row in table.rows:
                    texts = [cell.text for cell in row]
                    rows[texts[0]] = dict(zip(titles, texts, strict=True))
    return rows


@pytest.mark.parametrize("renames_volume", [False, True])
def test_switch_with_its_predecessors_name_gets_its_ports_and_links(renames_volume):
    plan = replace_switches(sound())
    if renames_volume:  # A task of its own then follows the preparation.
        plan = edited(plan, "storage/volumes/CSV01", name="Data")

    rows = rows_by_subject(plan)

    port, link = rows["HD-HV1 NIC3"], rows["LAN-A to LAN-B"]
    assert (port["Today"], port["Afterward"]) == ("LAN-A (old) port 2*", "LAN-A port 2")
    assert port["VLANs afterward"] == "VLAN 13*"
    assert (link["Today"], link["Afterward"]) == ("None", "2 cables")
    assert rows["LAN-A uplink"]["Today"] == "None"
    assert all("1" not in row.get("Task", "").split(", ") for row in rows.values())


def test_successor_that_equals_its_predecessor_is_not_called_old():
    plan = sound(storage="FC")
    for name in ("SAN-A", "SAN-B"):
        plan = edited(plan, f"switches/{name}", owned=False, replacement=True)

    port = rows_by_subject(plan)["HD-HV1 HBA1"]

    assert (port["Today"], port["Afterward"]) == ("SAN-A (old) port 1*", "SAN-A port 1")


def test_uplink_names_only_the_task_that_adds_or_removes_it():
    plan = replace_switches(replace_servers(sound()))
    tasks = {(task.kind, task.subject): str(task.number) for task in change_plan(plan).tasks}

    rows = rows_by_subject(plan)

    assert rows["LAN-A uplink"]["Task"] == tasks["add_switch", "LAN-A"]
    assert rows["LAN-A (old) uplink"]["Task"] == tasks["remove_switch", "LAN-A (old)"]


def test_old_link_stays_until_its_switch_is_removed():
    plan = replace_switches(sound())
    removal = next(task for task in change_plan(plan).tasks if task.kind == "remove_switch")

    link = rows_by_subject(plan)["LAN-A (old) to LAN-B (old)"]

    assert str(removal.number) in link["Task"].split(", ")


@pytest.mark.parametrize("storage", ["FC", "iSCSI"])
@pytest.mark.parametrize(("old", "new"), [("switches", "direct"), ("direct", "switches")])
def test_direct_cable_is_not_called_unplugged(storage, old, new):
    text = sheets(answered(sound(storage=storage, storage_cabling=old), storage_cabling=new))

    assert "Unplugged" not in text
    assert "Direct to SAN01 A0" in text


def test_new_node_is_registered_only_in_a_domain_that_was_entered():
    plan = add_node(sound(domain=None))

    assert plan.directory.domain not in sheets(plan)
    assert "hd-hv3.harbor.example" in sheets(add_node(sound()))


@pytest.mark.parametrize("mark", ["*", ""])
def test_new_rows_mark_the_vlans_and_addresses_that_are_assumed(mark):
    plan = add_node(sound())
    if not mark:
        plan = replace(plan, assumed=(), baseline=replace(plan.baseline, assumed=()))
    iscsi = next(link for link in reversed(plan.connections) if "iscsi" in link.network.purposes)

    text = sheets(plan)

    assert f"'VLAN {iscsi.network.vlan}{mark}'" in text
    assert f"'{iscsi.interface.address}{mark}'" in text
    assert ("* Assumed" in text) == bool(mark)


def test_title_names_the_cluster_only_if_its_name_was_entered():
    assumed, entered = start_change(sound(cluster_name=None)), start_change(sound())

    assert assumed.cluster.name not in change_title(assumed)
    assert entered.cluster.name in change_title(entered)


def test_own_task_after_the_validation_adds_no_rows():
    plan = recommend(client_cluster(nodes=2, switches=1)).plan
    own = OwnTask(name="Update the rack diagram", after="validate")

    assert sheets(replace(plan, work=OwnWork(additions=(own,)))) == sheets(plan)
