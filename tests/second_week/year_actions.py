"""What follows the sale: a quote, a late delivery, a pause, the handover and the next jobs."""

import re
from calendar import FRIDAY
from datetime import timedelta

from django.urls import reverse

from planner.engine import plan_json
from planner.engine.offers.purchases import purchases
from planner.models import NewDates, Plan as PlanRow
from planner.models.costs import CostSheet
from planner.services.offers.storing import current_offer, read_offer
from tests.second_week.clock import pass_days
from tests.second_week.quotes import quote_questions, review_quote, save_quote
from tests.support.projects import reloaded
from tests.web.design.pages import open_step, visit
from tests.web.project.stories import hardware

ORDER = "plan-order"
OWN_DESIGN = {"planned": "other"}  # none of the suggested changes


def import_quote(week, person):
    """Import the cost of a rack or, once a new line would need a new order, of an existing one."""
    seen, cost = week.board, week.choose([400, 650, 1200])
    form = _review_quote(week, person, cost)
    yield
    before = _prices(week)
    if not save_quote(person, form):
        assert week.board is not seen, "The quote was refused, although nothing has changed"
        form = _review_quote(week, person, cost)
        assert save_quote(person, form), "The quote was refused again"
    if week.accepted_version:
        assert CostSheet.objects.get().values[form.fields["row-1"]] == 100 * cost
        assert _prices(week) == before, "The quote changed an accepted price"
    else:
        assert _prices(week)["Rack"] == 110 * cost


def _review_quote(week, person, cost):
    url, rows = week.url("plan-proposal-quote"), [("Rack", 1, cost)]
    choices = {"row-1": "hardware", "markup-hardware": "10"}
    if week.accepted_version:
        uses = review_quote(person, url, rows, {}).inputs["row-1"]
        key = week.random.choice(uses.xpath("optgroup[@label='The cost of']/option/@value"))
        choices = {"row-1": key, f"units-{key}": 1}
    form = review_quote(person, url, rows, choices)
    assert not quote_questions(form)
    return form


def _prices(week):
    lines = read_offer(current_offer(reloaded(week.today))).prices
    return {line.name: line.unit_price_cents for line in lines}


def enter_delivery(week, person):
    route, form_id = week.choose([(ORDER, "delivery"), ("plan-proposal-edit-dates", "answers")])
    seen = week.board
    form = person.open(week.url(route)).get_element_by_id(form_id, None)
    if form is None or "delivery_on" not in form.fields:
        needs_delivery = any(task.needs_delivery for task in week.schedule.values())
        assert not (needs_delivery and _order_stands(week)), "The page has no delivery date"
        return
    yield
    day = week.choose_day(FRIDAY) + timedelta(weeks=week.choose([0, 8, 12]))
    if person.submit(form, {"delivery_on": day}).page is None:
        week.delivery, week.planned_days = day, {}
    else:
        assert week.board is not seen, "The date was refused, although nothing has changed"


def send_new_dates(week, person):
    url = week.url(ORDER)
    seen, form = week.board, _new_dates_form(week, person, url)
    if form is None:
        return
    yield
    count = NewDates.objects.count()
    if person.submit(form, {"note": week.new_text()}).page is not None:
        assert week.board is not seen, "The dates were refused, although nothing has changed"
        form = _new_dates_form(week, person, url)
        assert person.submit(form, {}).page is None, "The dates were refused again"
    if NewDates.objects.count() > count:
        week.told_schedule = week.schedule
    else:  # A colleague has sent them, closed the project or changed the design in the meantime.
        assert week.board is not seen, "The dates were not sent"
    assert _new_dates_form(week, person, url) is None, "The dates count as unsent"
    week.look_at_dates()
    assert week.schedule == week.before.schedule, "Sending the dates moved them"


def _new_dates_form(week, person, url):
    """Return the form, which the page must have if an open task of the order has moved."""
    form = person.open(url).get_element_by_id("new-dates", None)
    if form is None and _order_stands(week):
        for work, task in week.schedule.items():
            told = week.told_schedule[work]
            is_as_told = (task.starts_on, task.ends_on) == (told.starts_on, told.ends_on)
            assert task.done_on or is_as_told, f"No new dates are offered for {task}, once {told}"
    return form


def _order_stands(week):
    return week.plan == week.ordered_plan and not week.is_closed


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
