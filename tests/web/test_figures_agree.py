"""Tests that different pages give one figure in the same unit and by the same measure."""

import re

import pytest
from django.urls import reverse
from django.utils.html import strip_tags

from planner.engine.core.text.formatting import storage_size
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.reasoning.growth import years
from planner.engine.documents.proposal.english.pieces import price_name
from planner.engine.documents.proposal.english.stored_prices import is_name_of
from planner.engine.offers.schema import Piece
from planner.engine.rules import check
from planner.engine.sizing.restarts import restarts
from planner.web.checks.capacity_answer import capacity_answer
from planner.web.design.nodes.failure_chart import failure_chart
from tests.support.pages import markup
from tests.support.projects import a_project


def text_of(web, name, row):
    return strip_tags(markup(web.get(reverse(name, args=[row.code])))).replace("\u202f", " ")


@pytest.mark.parametrize(
    ("size_gib", "text"),
    [
        (0.25, "0.25 GiB"),
        (500.4, "500 GiB"),
        (931, "1 TB (931 GiB)"),
        (14_336, "15.4 TB (14,336 GiB)"),
    ],
)
def test_storage_size_is_in_tb_from_one_tb(size_gib, text):
    assert storage_size(size_gib, with_gib=True).replace("\u202f", " ") == text


def test_array_price_is_named_in_tb_and_its_former_name_in_tib_still_matches():
    array = Piece(kind="storage", size_gib=14_336)

    assert price_name(array) == "Storage array, 15.4 TB usable"
    assert is_name_of("Storage array, 14 TiB usable", array)
    assert not is_name_of("Storage array, 14 TB usable", array)


@pytest.mark.django_db
def test_usable_capacity_of_each_option_reads_the_same_on_every_page(web, team, alice):
    for row in a_project(team, alice).values():
        storage = text_of(web, "plan-storage", row)
        usable = re.search(r"usable ?([\d.]+ TB)", storage)[1]

        summary = text_of(web, "plan-wizard-result", row)
        assert f"{usable} usable" in summary
        assert not re.search(r"[TG]iB usable", summary + text_of(web, "plan", row))


def test_capacity_meters_match_growth_forecast():
    plan = quick_start({"vms": "100 x 2/64/400"})
    memory, _, storage = capacity_answer(check(plan)).meters
    rows = {row[0].text.split()[0]: [cell.text for cell in row] for row in years(plan).rows}

    for meter, row in ((memory, rows["Memory"]), (storage, rows["Space"])):
        today, grown, available = meter.amounts
        limit = meter.remark if meter.kept_free else available
        assert (row[1] in today, row[3] in grown, row[5] in limit) == (True, True, True)


def test_failure_chart_tells_fullest_node_from_total_on_capacity_page():
    plan = quick_start({})

    text = failure_chart(next(iter(restarts(plan))), plan)

    total = capacity_answer(check(plan)).meters[0].shares[1]
    assert re.search(rf"the fullest node is \d+% full, and the VMs need {total} of", text)
