"""The team sheets of a change state nothing that is false or merely assumed."""

from dataclasses import replace

import pytest

from planner.core.baseline import start_change
from planner.designer.planned_changes import add_node
from planner.documents.change_chapters.approval_page import change_title
from planner.documents.change_chapters.team_sheets import team_sheets
from planner.recommendation import recommend
from planner.schema import OwnTask, OwnWork
from tests.change_plan.test_connections import answered
from tests.change_plan.test_tasks import sound
from tests.recommendation.designs import client_cluster


def sheets(plan):
    return str(list(team_sheets(plan, own_pages=False)))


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
