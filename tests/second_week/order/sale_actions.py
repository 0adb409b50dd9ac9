"""The order, its late delivery and late work, and the dates and versions that follow."""

from collections import Counter
from datetime import timedelta
from typing import NamedTuple

from django.utils import timezone
from lxml import html

from planner.models import Release
from tests.second_week.board import Board, parts_of_change, parts_of_migration
from tests.second_week.order.pages import PRICES, SEND, offered_tasks, planned_tasks
from tests.second_week.sale_actions import run_worker
from tests.second_week.stage_actions import OPEN_BOXES, ORDER
from tests.support import projects
from tests.support.progress import listed_groups
from tests.web.design.pages import text_of


class NewVersion(NamedTuple):
    warnings: str  # what Send said before the version was published
    tasks: list[tuple[str, str]]


def publish(year):
    _publish(year, year.open(SEND))


def _publish(year, page):
    form = page.get_element_by_id("publish", None)
    assert form is not None, f"Send offers no version: {text_of(page.find('.//main'))[:400]}"
    count = Release.objects.count()
    year.save(form, {"link": "yes"})
    run_worker()
    assert Release.objects.count() == count + 1, "The version was not published"


def accept(year):
    projects.accept(Release.objects.latest("number"), year.person.user, year.letter)
    year.is_accepted, year.accepted_models = True, set(year.models)
    year.has_unsent_dates = False
    for letter, items in year.items.items():
        year.items[letter] = Counter()
        for item, quantity in items.items():
            year.items[letter][item._replace(fixed_price=year.price_of(item))] += quantity


def enter_late_delivery(year):
    """Enter a date that is later than any schedule in these projects assumes."""
    day = timezone.localdate() + timedelta(weeks=year.choose([20, 26]))
    year.save(year.open(ORDER).get_element_by_id("delivery"), {"delivery_on": day})
    year.has_unsent_dates = True


def send_new_dates(year):
    if year.choose(["page", "page", "API"]) == "API":
        response = send_dates_with_api(year)
        assert response.status_code == 204, response.text
    else:
        form = year.open(ORDER).get_element_by_id("new-dates", None)
        assert form is not None, "The page does not offer to send the new dates"
        year.save(form, {"note": "We are running late."})
    year.has_unsent_dates = False


def send_dates_with_api(year):
    path = f"plans/{year.row.code}/offer/"
    return year.person.call("POST", f"{path}dates/", "{}", year.person.call("GET", path)["ETag"])


def finish_tasks_late(year):
    """Finish the first tasks of a cluster, on a day by which its waves should have been over."""
    row = year.random.choice(year.clusters)
    tasks = planned_tasks(year, row)
    waves = [task for task in tasks if task.outage_days] or tasks[-2:-1]
    count = year.choose([waves[0].number - 1, waves[0].number])
    year.wait_until(tasks[-1].ends_on + timedelta(year.choose([4, 11])))

    response = year.person.browser.get(year.url("plan-steps", row=row))
    read_parts = parts_of_change if year.is_change else parts_of_migration
    parts = read_parts(listed_groups(response), tasks)
    board = Board(html.fromstring(response.text), parts, {}, year.is_change)
    boxes = [step.box for task in board.tasks[:count] for step in task.steps]
    year.save(board.form, {"done": boxes})
    year.done_tasks[row] = count
    year.has_unsent_dates = True


def miss_an_outage(year):
    """Let the days of the open tasks pass, without recording any work."""
    tasks = planned_tasks(year, year.random.choice(year.clusters))
    year.wait_until(tasks[-1].ends_on + timedelta(2))


def finish_all_steps(year):
    for row in year.clusters:
        page = year.open("plan-steps", row=row)
        year.save(page.get_element_by_id("ticks"), {"done": page.xpath(OPEN_BOXES)})


def revise_order(year):
    """Publish a version with a discount, and read it at the client's link."""
    form = year.open(PRICES).get_element_by_id("answers")
    year.save(form, {"discount_percent": year.choose([2, 5])})
    page = year.open(SEND)
    warnings = " ".join(map(text_of, page.find_class("send-checks")))
    _publish(year, page)
    year.new_version = NewVersion(warnings, offered_tasks(year))
