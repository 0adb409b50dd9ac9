"""How a project ends, and how the next change to its cluster starts."""

from planner.models import Plan as PlanRow
from tests.second_week.order.pages import hardware_in
from tests.second_week.person import main_form
from tests.second_week.stage_actions import SIGN_OFF
from tests.second_week.year_actions import OWN_DESIGN
from tests.web.design.pages import visit


def close_project(year):
    assert year.person.post(year.url("plan-close"), {}) == (None, False)


def reopen_project(year):
    assert year.person.post(year.url("plan-reopen"), {}) == (None, False)


def try_change_after_closing(year):
    """Try to start a change, although nobody has said what became of the recorded work."""
    route = year.choose(["plan-change", "plan-changes"]) if year.is_change else "plan-change"
    destination = _start_change(year, year.url(route, row=year.today))
    if year.is_change and not year.next_change:
        assert destination == year.url("plan-change", row=year.today), "It leads to no question"


def confirm_work(year):
    destination = _answer(year, "carried-out")
    assert destination == year.url(SIGN_OFF)


def call_off_work(year):
    year.installed = year.old_hardware
    _answer(year, "called-off")


def go_live(year):
    year.today = year.today if year.is_change else year.random.choice(year.clusters)
    year.installed = hardware_in(year.read_plan(year.row if year.is_change else year.today))
    question = year.person.submit(year.open(SIGN_OFF).get_element_by_id("operation"), {}).page
    if question is not None:  # Steps or tests are still open.
        year.save(main_form(question), {})


def plan_next_change(year):
    choices = visit(year.person.browser, year.url("plan-change", row=year.today))
    _start_change(year, choices.tree.get_element_by_id("own-design").action)
    assert year.next_change, "No change was started"


def _start_change(year, url):
    """Select "Design your own", and return where that leads."""
    known = list(PlanRow.objects.values_list("pk", flat=True))
    response = year.person.browser.post(url, OWN_DESIGN)
    year.person.browser.cookies.pop("messages", None)
    year.next_change = PlanRow.objects.exclude(pk__in=known).order_by("pk").last()
    return response.url


def _answer(year, answer):
    """Say what became of the work, and return where that leads."""
    page = year.open("plan-change", row=year.today)
    buttons = page.xpath("//main//button[@name='work'][@value=$answer]", answer=answer)
    assert buttons, "The page does not ask what became of the work"
    form = next(buttons[0].iterancestors("form"))
    values = dict(form.form_values()) | {"work": answer}
    return year.person.browser.post(form.action or form.base_url, values).url
