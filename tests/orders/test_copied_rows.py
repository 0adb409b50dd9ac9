"""A change to a copy of a plan's values is refused unless it reaches the plan."""

import pytest
from django.core.exceptions import ValidationError

from planner.models import Nic, Node, Plan as PlanRow


def save_title(row):
    row.title = "Other"
    row.save()


@pytest.mark.parametrize(
    "change",
    [
        lambda row: row.nodes.update(memory_gib=32),
        lambda row: Node.objects.bulk_update(list(row.nodes.all()), ["memory_gib"]),
        lambda row: row.nodes.all().delete(),
        lambda row: row.nodes.first().delete(),
        lambda row: row.nodes.first().nics.create(name="NIC9"),
        lambda row: Nic.objects.bulk_create([Nic(node=row.nodes.first(), name="NIC9")]),
        lambda row: PlanRow.objects.filter(pk=row.pk).update(title="Other"),
        save_title,
    ],
)
def test_change_that_cannot_reach_the_plan_is_refused(deal, change):
    def stored():
        return list(Node.objects.values()), Nic.objects.count(), deal.first.title

    before = stored()

    with pytest.raises(ValidationError):
        change(deal.first)

    assert stored() == before
