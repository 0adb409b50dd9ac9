"""Tests that copying a plan for another client leaves no references to data that was left out."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.schema import Assumption, Client, RecoveryGroup
from planner.models import LibraryEntry, Plan as PlanRow
from planner.services.clients.client_choice import ClientChange
from planner.services.plans.copying import as_option_of, duplicate_plan
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import a_node, a_plan, a_vm
from tests.support.running import running_cluster

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

GROUPS = (RecoveryGroup(name="Critical", vms=("PAYROLL",)), RecoveryGroup(name="All others"))
ASSUMED = Assumption(field="vms/*/memory_gib", sort="client", settled=("vms/PAYROLL/memory_gib",))
PLAN = a_plan(
    a_node("NORDSEE-HV01"),
    client=Client(name="Nordsee Logistics"),
    vms=(a_vm("PAYROLL", memory_gib=8), a_vm("NORDSEE-WEB", memory_gib=4, depends_on=("PAYROLL",))),
    recovery=GROUPS,
    assumed=(ASSUMED,),
)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


def test_copy_without_vms_drops_every_vm_reference(row, web):
    web.post(reverse("plan-duplicate", args=[row.code]), {"whom": "other", "name": "Globex"})

    copy = snapshot(PlanRow.objects.exclude(pk=row.pk).get())
    assert "PAYROLL" not in plan_json.dumps(copy)


def test_copy_with_vms_drops_their_recovery_groups(row, alice):
    copy = duplicate_plan(row=row, by=alice, client=Client(name="Globex"), with_vms=True)

    assert (len(snapshot(copy).vms), snapshot(copy).recovery) == (2, ())


def test_copy_and_template_drop_former_client_name(row, alice, web):
    renamed = replace(PLAN, client=Client(name="Baltic Freight"))
    row = save_plan(row=row, plan=renamed, version=1, by=alice, client_change=ClientChange.RENAME)

    copy = duplicate_plan(row=row, by=alice, client=Client(name="Globex"), with_vms=True)
    address = reverse("plan-template", args=[row.code])
    web.post(address, {"what": "plan", "name": "Small office", "with_vms": "on"})

    assert [vm.name for vm in snapshot(copy).vms] == ["PAYROLL", "NEW-WEB"]
    assert "NORDSEE" not in str(LibraryEntry.objects.get().content)


@pytest.mark.parametrize(("notes", "kept"), [("Door code 4711", None), ("Own note", "Own note")])
def test_option_keeps_its_own_notes_but_not_those_of_today(notes, kept):
    today = replace(running_cluster(), notes="Door code 4711")

    assert as_option_of(today, replace(today, notes=notes)).notes == kept
