"""The upgrade records the orders that version 1.9.0 derived from replies, marks and timestamps."""

from datetime import timedelta

import pytest
from django.core.management import call_command
from django.utils import timezone

from planner.engine.core.paths import with_value
from planner.models import Order, Project
from planner.services.clients.client_choice import ClientChange
from planner.services.links.proposal_links import versions_of
from tests.orders.deal import Deal, assessment, change, two_options
from tests.support.jobs import complete_steps
from tests.support.migrating import migrate
from tests.support.projects import current_status, save
from tests.support.stages import submit

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]


def without_orders(edit):
    """Leave only what 1.9.0 stored, apply ``edit`` to the projects, and upgrade again."""
    apps = migrate(("planner", "0114_orders"))
    try:
        orders = apps.get_model("planner", "Order").objects
        for order in orders.filter(source="signed"):
            apps.get_model("planner", "PaperOrder").objects.create(
                release=order.release,
                option_key=order.option_key,
                signed_on=order.day,
                name=order.name,
                optional_items=order.optional_items,
            )
        orders.all().delete()
        projects = apps.get_model("planner", "Project").objects
        projects.filter(ordered_at=None, in_operation_at=None).update(chosen=None)
        edit(projects)
    finally:
        call_command("migrate", verbosity=0)


def for_other_client(plan):
    return with_value(plan, "client/name", "Northwind")


def outcome(deal):
    first = deal.first
    ordered, chosen = versions_of(first).ordered, first.project.chosen
    return current_status(first).stage, ordered and ordered.number, chosen and chosen.letter


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_upgrade_records_each_kind_of_order(team, alice, settings):
    settings.MIGRATION_MODULES = {}
    names = [
        "declined",
        "withdrawn",
        "ended",
        "unnamed",
        "unmarked",
        "tied",
        "overruled",
        "revived",
    ]
    deals = {name: Deal(two_options(team, alice, nodes=(2, 3)), alice) for name in names}
    deals["assessed"] = Deal(assessment(team, alice), alice)
    deals["completed"] = Deal(change(team, alice), alice)
    deals["handed on"] = Deal(two_options(team, alice, nodes=(2, 3)), alice).price().publish()
    for name in ("declined", "withdrawn", "ended", "unnamed", "overruled", "revived", "assessed"):
        deals[name].price().publish()
    ids = {name: deal.first.project_id for name, deal in deals.items()}

    deals["declined"].accept(1, "B", ups=True)
    deals["declined"].price(day_rate=1100).publish().decline(2)
    deals["withdrawn"].sign(1, "B", ups=True)
    deals["withdrawn"].price(day_rate=1100).publish().withdraw(2)
    deals["ended"].accept(1, "B")
    deals["ended"].withdraw(1)
    deals["overruled"].accept(1, "B")
    deals["assessed"].accept(1, "A")
    deals["assessed"].post("plan-option-add")
    complete_steps(deals["unmarked"].option("B"), alice, slice(1))
    deals["revived"].decline(1)
    deals["completed"].go_live("B")
    save(deals["handed on"].first, alice, for_other_client, client_change=ClientChange.DIFFERENT)
    deals["handed on"].price().publish().sign(1, "B")
    items = list(Order.objects.filter(optional_items__0__isnull=False).values("optional_items"))
    now, option_a = timezone.now(), deals["overruled"].option("A")
    first_mark = deals["completed"].option("A")
    closed_at = deals["revived"].version(1).released_at + timedelta(microseconds=1)

    def as_in_version_1_9(projects):
        projects.filter(pk=ids["unnamed"]).update(accepted_at=now)
        projects.filter(pk__in=[ids["unmarked"], ids["tied"]]).update(ordered_at=now)
        projects.filter(pk=ids["overruled"]).update(ordered_at=now, chosen=option_a.pk)
        projects.filter(pk=ids["revived"]).update(closed_at=closed_at)
        projects.filter(pk=ids["completed"]).update(chosen=first_mark.pk)

    without_orders(as_in_version_1_9)

    assert {name: outcome(deal) for name, deal in deals.items()} == {
        "declined": ("accepted", 1, "B"),
        "withdrawn": ("accepted", 1, "B"),
        "ended": ("draft", None, None),
        "unnamed": ("accepted", 1, None),
        "unmarked": ("ordered", None, "B"),
        "tied": ("ordered", None, None),
        "overruled": ("accepted", 1, "B"),
        "revived": ("sent", None, None),
        "assessed": ("draft", None, None),
        "completed": ("operation", None, "B"),
        "handed on": ("accepted", 1, "B"),
    }
    assert Order.objects.filter(project=ids["handed on"]).count() == 1
    restored = Order.objects.filter(project__in=[ids["declined"], ids["withdrawn"]])
    assert list(restored.values("optional_items")) == items
    assert Order.objects.exclude(ended_at=None).count() == 2
    assert not Project.objects.exclude(closed_at=None).exists()

    unnamed = deals["unnamed"]
    assert current_status(unnamed.first).lacks_option
    unnamed.price(day_rate=1100).publish().decline(2)
    submit(unnamed.page("plan"), "Option B")
    assert (outcome(unnamed), unnamed.first.project.accepted_at) == (("accepted", 1, "B"), now)
