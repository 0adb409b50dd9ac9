"""Tests that the first page says why, what, when, for how long, and what the price covers."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.text.formatting import date, hours
from planner.engine.documents.content.blocks import Bullets, Table
from planner.engine.documents.proposal.english.task_phrases import describe_effect
from planner.engine.documents.proposal.preparation import document, prepare
from planner.engine.documents.proposal.work_periods import work_periods
from planner.services.offers.page_content import ProposalContent
from tests.documents.proposal.jobs import migration, repair, replacement, with_named_vms
from tests.documents.proposal.owned_clusters import first_table, improved, prepared
from tests.documents.proposal.reading import plain
from tests.documents.proposal.scheduled_work import (
    client_page,
    rows_of,
)
from tests.documents.proposal.texts import INFO, pages, sections, text_of
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow


def schedule_of(blocks):
    tables = (block for block in blocks if isinstance(block, Table))
    return next(table for table in tables if table.headings[0].label == "Date")


def test_outage_has_its_date_and_length_in_the_pdf_and_on_the_page_of_the_client():
    (cluster,) = prepared(repair()).proposal.work["A"]
    task = next(task for task in cluster.change.tasks if task.is_own)

    rows = rows_of(schedule_of(client_page(repair()).schedule))

    ((when, _, effect),) = (map(plain, row) for row in rows if "Zone {fabric}" in row[1])
    assert when == f"Sunday {plain(date(task.window))}, 06:00"
    assert effect == "All VMs stop for about 2 h 30 min."
    page = plain(text_of(*sections(repair())[""]))
    assert effect in page
    assert "does not cover the work done by Litware" in page
    assert "one failed server can stop all VMs" in page


def test_many_waves_are_summarized_with_the_longest_outage():
    proposal = prepared(migration()).proposal
    change = proposal.work["A"][0].change
    longest = max(change.waves, key=lambda task: task.downtime_minutes)

    periods = work_periods(proposal.work["A"])
    text = plain(text_of(schedule_of(client_page(migration()).schedule)))

    assert len(periods) <= 5 < len(change.waves)
    assert [task.key for period in periods for task in period] == [
        task.key for task in change.tasks
    ]
    length = hours(longest.downtime_minutes / 60)
    day = longest.starts_on
    assert plain(f"longest, on {day.day} {day:%B}, one VM stops for about {length}") in text


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({"downtime": "all", "downtime_minutes": 5}, "all VMs stop for about 5 min"),
        ({"is_duration_known": False}, "cannot estimate the longest"),
        ({"downtime": "unknown"}, "must first check"),
    ],
)
def test_summary_hides_neither_a_full_stop_nor_an_unknown_downtime(values, expected):
    first, *others = prepared(migration()).proposal.work["A"][0].change.waves

    assert expected in plain(describe_effect([replace(first, **values), *others]))


@pytest.mark.parametrize(("ends_on", "is_met"), [("2027-02-28", False), ("2028-02-28", True)])
def test_migration_names_the_end_of_the_subscription(ends_on, is_met):
    page = plain(text_of(*sections(migration(ends_on, largest_gib=1500))[""]))

    assert plain(date(ends_on)) in page
    assert ("need no renewal" in page) == is_met


def test_replacement_explains_the_age_the_gap_in_updates_and_the_higher_load():
    page = client_page(replacement())

    assert first_table(page.effects)["Age of the servers"][0] == "Technology from 2014"
    assert "instead of 56. Fewer cores need fewer" in text_of(*page.effects)
    assert "The same as today" not in text_of(*page.effects)
    schedule = plain(text_of(*page.schedule))
    assert "weeks after 12 January 2027." in schedule
    assert "Extended Security Updates" not in schedule  # Not every client can buy them.


def test_points_to_check_are_a_list():
    (points,) = (block for block in client_page(improved()).changes if isinstance(block, Bullets))

    assert len(points.items) == len(change_plan(improved()).confirmations)


@pytest.mark.parametrize(
    ("count", "chapter"), [(20, "Proposed solution"), (21, "Appendix: virtual machines")]
)
def test_long_list_of_vms_moves_to_an_appendix(count, chapter):
    plan = with_named_vms(count)
    names = ", ".join(vm.name for vm in plan.vms)

    chapters = sections(plan)

    assert [title for title, blocks in chapters.items() if names in text_of(*blocks)] == [chapter]
    assert bool(client_page(plan).appendix) == (count > 20)


def test_version_that_was_published_earlier_keeps_its_layout():
    proposal = client_page(replacement()).proposal
    published = proposal.offer.published
    work = {"A": replace(published.work["A"], overview=None)}
    offer = replace(proposal.offer, published=replace(published, work=work, task_dates=None))

    page = ProposalContent(replace(proposal, offer=offer))

    (table,) = page.effects
    assert first_table([table])["The entire storage fails"][-1] == "The same as today"
    assert "Age of the servers" not in first_table([table])
    assert "We confirm the following" in text_of(*page.changes)
    assert (page.schedule, page.price_coverage) == ((), "")


@pytest.mark.parametrize(("paper", "keys"), [("a4", "A"), ("letter", "AB")])
@pytest.mark.parametrize("job", [repair, replacement, migration])
def test_first_page_is_one_page(setter, job, paper, keys):
    plans = dict.fromkeys(keys, job())
    info = replace(INFO, paper=paper)
    whole = document(prepare(offer_for(plans), plans, info), info)
    opening, chapter, *_ = whole.sections
    excerpt = replace(whole, sections=(opening, replace(chapter, body=())))

    first, _ = pages(setter.document(excerpt, max_pages=2))

    for text in ("When it happens", "covers the listed hardware", "contact Marta Lind"):
        assert text in first
