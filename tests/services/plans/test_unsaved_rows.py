"""A model operation that does not reach the plan is refused, and Django's own commands work."""

import pytest
from django.core import serializers
from django.core.exceptions import ValidationError
from django.core.management import call_command
from django.db import transaction
from django.db.models import QuerySet

from planner.models import Nic, Node, Plan as PlanRow, StorageArray
from planner.services.plans.saving import create_plan, delete_plans
from tests.support.builders import example


def rename(row):
    row.title = "Other"
    row.save()


OPERATIONS = {
    "update": lambda node: node.nics.update(certification_status="not_certified"),
    "update an array": lambda _: StorageArray.objects.update(model="Other"),
    "bulk update": lambda node: Node.objects.bulk_update([node], ["model"]),
    "create": lambda node: node.nics.create(name="NIC9"),
    "get or create": lambda node: Node.objects.get_or_create(plan=node.plan, name="HV09"),
    "bulk create": lambda node: Nic.objects.bulk_create([Nic(node=node, name="NIC9")]),
    "move": lambda node: node.nics.add(Nic.objects.exclude(node=node).first()),
    "add a role": lambda node: node.nics.first().roles.create(traffic="iscsi"),
    "delete": lambda node: node.delete(),
    "delete several": lambda node: node.nics.all().delete(),
    "save the title": lambda node: rename(node.plan),
    "update the version": lambda _: PlanRow.objects.update(windows_server="2022"),
    "update the client": lambda _: PlanRow.objects.update(client_name="Other"),
}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)


@pytest.mark.parametrize("operation", OPERATIONS)
def test_operation_that_misses_the_plan_is_refused(row, operation):
    before = row.document

    with pytest.raises(ValidationError, match=r"save\(\).*REST"), transaction.atomic():
        OPERATIONS[operation](row.nodes.first())

    assert PlanRow.objects.get(pk=row.pk).document == before


@pytest.mark.parametrize("options", [{"using": "other"}, {"update_field": ["model"]}])
def test_save_refuses_an_argument_that_it_does_not_support(row, options):
    node = row.nodes.first()
    node.model = "Other"

    with pytest.raises(TypeError, match=next(iter(options))):
        node.save(**options)

    assert node.plan.document.nodes[0].model != "Other"


def test_fixtures_rebuilding_and_cascades_are_not_refused(row):
    fixture = serializers.serialize("json", Nic.objects.all())
    count = QuerySet(Nic).delete()[1]["planner.Nic"]

    for stored in serializers.deserialize("json", fixture):
        stored.save()
    call_command("rebuild_hardware")
    assert Nic.objects.count() == count
    delete_plans(rows=[row])

    assert not Nic.objects.exists()
