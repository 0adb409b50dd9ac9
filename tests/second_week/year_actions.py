"""What follows the sale: a quote, a late delivery, a pause, the handover and the next jobs."""

import re
from calendar import FRIDAY
from datetime import timedelta

from django.urls import reverse

from planner import plan_json
from planner.models import Plan as PlanRow
from planner.models.costs import CostSheet
from planner.offers.margin import cost_key, cost_of
from planner.offers.purchases import purchases
from planner.services.offers.accepted import is_accepted
from planner.services.offers.storing import current_offer, read_offer
from tests.second_week.clock import pass_days
from tests.support.projects import reloaded
from tests.web.plan.test_returning_client import hardware
from tests.web.wizard.pages import open_step, visit

ORDER = "plan-documents-order"
COLUMNS = {"column-name": 0, "column-quantity": 1, "column-unit": 2}
OWN_DESIGN = {"choices": "yes", "planned": "other"}  # none of the suggested changes


def import_quote(week, person):
    """Import the cost of a line, and of a rack that the proposal may not have yet."""
    url = week.url("plan-proposal-quote")
    cost = week.choose([400, 650, 1200])
    text = f"Description|Qty|Unit\nRack|1|{cost}"
    choices = {"row-1": "hardware", "markup-hardware": "10"}
    if is_accepted(reloaded(week.option)):  # A new line would need a new order.
        lines = _goods(week)
        if not lines:
            return
        line = week.random.choice(lines)
        text = f"Description|Qty|Unit\nPart|{line.quantity['A']:g}|{cost}"
        choices = {"row-1": cost_key(line), f"markup-{line.group}": "10"}
    form = person.post(url, {"text": text, **COLUMNS, **choices}).page.get_element_by_id("review")
    questions = form.xpath(".//*[@role='status']//li//text()")
    if questions:  # The stored lines are those of the order, and the page follows the design.
        assert week.accepted_plan not in (None, week.plan), f"The quote raises {questions}"
        return
    (digest,) = form.xpath(".//button[@name='save']/@value")
    yield
    before = _goods(week)
    if person.submit(form, {"save": digest}).page is not None:
        return
    costs = CostSheet.objects.get().values
    quoted = [line for line in _goods(week) if cost_of(line, costs) == 100 * cost]
    assert quoted, "No line has the quoted cost"
    if is_accepted(reloaded(week.option)):
        assert _prices(_goods(week)) == _prices(before), "The quote changed an accepted price"
    elif "Rack" not in _prices(before):
        assert _prices(quoted)["Rack"] == 110 * cost


def _goods(week):
    lines = read_offer(current_offer(reloaded(week.today))).prices
    goods = (line for line in lines if line.group != "services" and line.quantity.get("A"))
    return [line for line in goods if not (line.piece and line.piece.owned)]


def _prices(lines):
    return {line.name: line.unit_price_cents for line in lines}


def enter_delivery(week, person):
    route, form_id = week.choose([(ORDER, "delivery"), ("plan-proposal-edit-schedule", "answers")])
    form = person.open(week.url(route)).get_element_by_id(form_id, None)
    if form is None or "delivery_on" not in form.fields:
        return
    yield
    day = week.choose_day(FRIDAY) + timedelta(weeks=week.choose([0, 8, 12]))
    if person.submit(form, {"delivery_on": day}).page is None:
        week.delivery, week.planned_days = day, {}


def send_new_dates(week, person):
    url = week.url(week.choose([ORDER, "plan-proposal-send"]))
    form = _new_dates_form(person, url)
    if form is None:
        return
    yield
    if person.submit(form, {"note": week.new_text()}).page is None:
        assert _new_dates_form(person, url) is None, "The dates count as unsent"
        week.look_at_dates()
        assert week.schedule == week.before.schedule, "Sending the dates moved them"


def _new_dates_form(person, url):
    return person.open(url).get_element_by_id("new-dates", None)


def close_project(week, person):
    if week.is_closed:
        return
    yield
    person.post(week.url("plan-close"), {})
    week.is_closed = True
    assert not person.browser.get(week.url("plan")).context["date_warnings"]


def reopen_project(week, person):
    if not week.is_closed:
        return
    yield
    person.post(week.url("plan-reopen"), {})
    week.is_closed = False


def copy_for_another_client(week, person):
    url = week.url("plan-duplicate")
    yield
    assert person.post(url, {"whom": "other", "name": "Globex"}).page is None
    copy = PlanRow.objects.latest("pk")
    assert copy.project_id != week.option.project_id
    assert len(copy.document.nodes) == len(week.plan.nodes)
    assert all(interface.address for node in copy.document.nodes for interface in node.interfaces)
    assert (copy.document.is_change, current_offer(copy)) == (False, None)
    assert set(copy.document.vms).isdisjoint(week.plan.vms), "The copy has the client's VMs"
    history = person.browser.get(reverse("plan-history", args=[copy.code])).text
    assert not re.findall(r"(?:Text |RENAMED)\d+", plan_json.dumps(copy.document) + history)


def add_node_a_year_later(week, person):
    yield
    pass_days(week, 365)
    choices = person.browser.get(week.url("plan-change"), follow=True)
    started = person.browser.post(choices.request["PATH_INFO"], OWN_DESIGN)
    option = visit(person.browser, started.url).row
    assert not purchases(option.document), "A change that changes nothing has purchases"

    page = open_step(person.browser, option, "nodes")
    *_, field = (name for name, text in page.values.items() if name.endswith("_count") and text)
    page.apply(**{field: int(page.values[field]) + 1})
    change = reloaded(option).document

    assert len(change.nodes) == len(change.baseline.nodes) + 1 == len(week.plan.nodes) + 1
    counts = hardware(change)
    assert counts.pop("Server") == 1
    assert counts.keys() <= {"Licenses", "Drive"}
