from dataclasses import replace

import pytest
from django.core.management import call_command

from planner.models import Hba as HbaRow, Nic, Node
from planner.schema import Certification, Hba, Storage, StorageArray
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import a_nic, a_node, a_plan

pytestmark = pytest.mark.django_db

CERTIFIED = Certification(status="certified", windows_server="2022", checked_on="2026-01-02")


@pytest.fixture
def plan():
    card = a_nic("NIC1", model="E810", driver="1.2", firmware="4.5", certification=CERTIFIED)
    port = Hba(name="HBA1", model="QLE2772", wwpn="21:00:00:24:ff:00:00:01")
    node = a_node("HV01", vendor="Dell", model="R760", serial="ABC", nics=(card,), hbas=(port,))
    array = StorageArray(name="SAN01", vendor="NetApp", firmware="9.15")
    return a_plan(node, a_node("HV02"), storage=Storage(arrays=(array,)))


def test_new_plan_fills_searchable_hardware_tables(team, alice, plan):
    row = create_plan(team=team, plan=plan, by=alice)

    assert Node.objects.filter(vendor="Dell", serial="ABC").get().plan == row
    nic = Nic.objects.get(firmware="4.5")
    assert (nic.node.name, nic.certification_status, nic.certification_checked_on) == (
        *("HV01", "certified", "2026-01-02"),
    )
    assert HbaRow.objects.get(wwpn__endswith=":01").model == "QLE2772"
    assert row.storage_arrays.get().firmware == "9.15"


def test_save_replaces_searchable_title_and_hardware_rows(team, alice, plan):
    row = create_plan(team=team, plan=plan, by=alice)
    new = replace(plan, title="Berlin", nodes=(replace(plan.nodes[1], model="R660"),))

    save_plan(row=row, plan=new, version=1, by=alice)

    row.refresh_from_db()
    assert row.title == "Berlin"
    assert list(row.nodes.values_list("name", "model")) == [("HV02", "R660")]
    assert not Nic.objects.exists()


def test_rebuild_hardware_command_restores_rows_from_plans(team, alice, plan, capsys):
    row = create_plan(team=team, plan=plan, by=alice)
    wanted = list(row.nodes.values_list("name", "model"))
    row.nodes.all().delete()
    row.nodes.create(name="Left over")

    call_command("rebuild_hardware")

    assert list(row.nodes.values_list("name", "model")) == wanted
    assert Nic.objects.count() == 1
    assert "1 plan" in capsys.readouterr().out
