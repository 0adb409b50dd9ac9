"""Compares what the team, the client and a guest see with the model of an ``OrderMachine``."""

from django.urls import reverse

from planner.models import Guest, User
from tests.orders.deal import SIGNATORY, UPS, whole
from tests.support.jobs import open_page
from tests.web.design.pages import browser_of, visit

GUEST_PAGES = ("plan", "plan-history", "plan-order", "plan-handover")


def check_api(machine):
    order = machine.model.order
    option = machine.deal.options()[order.key]
    assert option["price_cents"] == order.total
    assert option["accepted"] != machine.is_assessment


def _has_button(page, name, value):
    return bool(
        page.tree.xpath("//main//button[@name=$name][@value=$value]", name=name, value=value)
    )


def _has_target(page, url):
    return bool(page.tree.xpath("//main//*[@action=$url or @href=$url]", url=url))


def check_team_pages(machine):
    deal, model = machine.deal, machine.model
    key = model.chosen or machine.keys[0]
    overview = deal.page("plan", key)
    order_page = None if machine.is_assessment else deal.page("plan-order", key)
    _check_overview_actions(machine, overview, deal.option(key))
    if order_page:
        assert _has_button(order_page, "stage", "ordered") == model.allows_mark("ordered", key)
        assert _has_button(order_page, "undo", "ordered") == model.allows_undo("ordered")
        may_go_live = bool(deal.page("plan-handover", key).tree.xpath("//*[@id='operation']"))
        assert may_go_live == model.allows_mark("operation", key)

    order = model.order
    assert ("Accepted on" in overview.text) == bool(order)
    if order is None:
        return
    price = whole(order.total)
    assert price in overview.texts("//ul[@aria-label='Stages']")[0]
    proposal = deal.page("plan-proposal", key)
    assert price in proposal.texts("//h1")[0]
    assert (UPS.name in proposal.texts("//table[@class='lines']")[0]) == order.has_ups
    if order_page:
        listed = order_page.texts("//section[@aria-label='Order list']")[0]
        assert (UPS.name in listed) == order.has_ups
    if not (model.is_closed or "operation" in model.marks):  # Plans folds the others away.
        assert price in visit(deal.person.browser, reverse("plans")).texts("//main")[0]


def _check_overview_actions(machine, overview, row):
    model = machine.model
    may_sign = model.open and not (model.is_closed or machine.is_completed)
    assert _has_target(overview, reverse("plan-proposal-paper-order", args=[row.code])) == bool(
        may_sign
    )
    assert _has_button(overview, "undo", "accepted") == model.allows_undo("accepted")
    if not machine.is_running:
        may_add = not (model.chosen or machine.has_clusters)
        assert _has_target(overview, reverse("plan-option-add", args=[row.code])) == may_add


def check_client_page(machine):
    model, page = machine.model, machine.deal.client_page()
    may_accept = model.open and not machine.is_completed
    assert bool(page.tree.xpath("//input[@name='is_order']")) == bool(may_accept)
    has_order_link = bool(page.tree.xpath("//a[@href='plan.pdf?order']"))
    assert has_order_link == bool(model.order and model.open)
    if model.order and not model.open:
        (accepted,) = page.texts("//section[@class='accepted']")
        assert whole(model.order.total) in accepted
        assert (UPS.name in accepted) == model.order.has_ups
        assert not page.tree.xpath("//*[contains(@class, 'alert-warning')][not(ancestor::details)]")


def check_guest_pages(machine):
    guest, _ = User.objects.get_or_create(email="gus@example.org", name="Gus")
    row = machine.deal.option(machine.keys[len(machine.versions) % len(machine.keys)])
    for plan in row.project.plans.all():
        Guest.objects.get_or_create(plan=plan, user=guest)
    browser = browser_of(guest)
    secrets = [SIGNATORY, "Accepted", "client accepted", "has accepted", "Ordered on"]
    secrets += [whole(cents) for version in machine.versions for cents in version.totals.values()]
    for route in GUEST_PAGES[:2] if machine.is_assessment else GUEST_PAGES:
        text = open_page(browser, route, row).text
        assert not [secret for secret in secrets if secret in text], route
