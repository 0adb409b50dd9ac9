"""What earns the marks of the stages: the order, the steps, the tests and going into operation."""

import re

from planner.web.build.ticks import PostedStep
from tests.second_week.person import main_form
from tests.second_week.work_actions import tick
from tests.support.stages import upload_report as store_report

ORDER, TESTS, SIGN_OFF = "plan-order", "plan-acceptance-tests", "plan-handover"
OPEN_BOXES = "//*[@id='ticks']//input[@name='done']/@value"


def mark_ordered(week, person):
    yield
    assert person.post(week.url("plan-stage"), {"stage": "ordered"}) == (None, False)
    week.is_ordered = True


def finish_all_steps(week, person):
    """Complete every step, including those of a migration that belong to no task."""
    yield
    week.look()
    if week.board.open:
        tick(week, person, week.board, week.board.steps)
    page = person.open(week.url("plan-steps"))
    person.submit(page.get_element_by_id("ticks"), {"done": page.xpath(OPEN_BOXES)})


def pass_tests(week, person):
    """Pass all open acceptance tests, or all but one."""
    page = person.open(week.url(TESTS))
    boxes = page.xpath(OPEN_BOXES)[week.choose([0, 0, 1]) :]
    if not boxes:
        return
    yield
    person.submit(page.get_element_by_id("ticks"), {"done": boxes})  # A test may be gone by now.
    week.passed_tests.update(lasting_key(week, PostedStep.parse(box).key) for box in boxes)


def lasting_key(week, key):
    """Return a test's key with the first name of a node that has been renamed."""
    return re.sub(
        r"renamed\d+", lambda name: week.first_names[name[0].upper()], key.lower()
    ).lower()


def upload_report(week, person):
    yield
    week.report = week.choose(["passed", "passed", "failed"])
    store_report(week.option, person.user, failed=week.report == "failed")


def go_live(week, person):
    """Mark the cluster or the change as in operation, which asks first unless nothing is open."""
    form = person.open(week.url(SIGN_OFF)).get_element_by_id("operation")
    yield
    question = person.submit(form, {}).page
    if question is None:
        assert week.report == "passed" and not week.board.open, "The page did not ask"  # noqa: PT018
    else:
        assert person.submit(main_form(question), {}) == (None, False)
    week.is_in_operation = True
