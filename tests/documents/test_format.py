import datetime

import pytest

from planner.engine.core.text import formatting
from planner.engine.documents.content.blocks import column_percentages
from planner.templatetags import plan_format


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (None, "not set"),
        (0, "0"),
        (100, "100"),
        (1228.8, "1,228.8"),
        (0.125, "0.12"),
        (-3, "\u22123"),
    ],
)
def test_number_format_uses_separators_rounding_and_minus_sign(value, expected):
    assert formatting.number(value) == expected


def test_units_are_separated_by_narrow_no_break_space():
    assert formatting.gib(256) == "256\u202fGiB"
    assert formatting.gbps(2.5) == "2.5\u202fGbit/s"
    assert formatting.mbps(100) == "100\u202fMbit/s"
    assert formatting.ms(5) == "5\u202fms"
    assert formatting.watts(750) == "750\u202fW"
    assert formatting.percent(15) == "15%"
    assert formatting.gib(None) == "not set"


def test_unbroken_filter_keeps_hyper_v_on_one_line_and_escapes_html():
    heading = plan_format.unbroken("Hyper-V <b>at</b> Contoso")

    assert heading == '<span class="nowrap">Hyper-V</span> &lt;b&gt;at&lt;/b&gt; Contoso'


def test_formatters_return_display_labels_for_plan_values():
    assert plan_format.label("memory_gib", "Node") == "Memory"
    assert plan_format.unit("memory_gib", "Node") == "GiB"
    assert formatting.choice("roce_v2", "Nic.rdma") == "RoCE v2"
    assert formatting.choice(None, "Nic.rdma") == "not set"
    assert formatting.choice("something else", "Nic.rdma") == "something else"
    assert formatting.version("2012r2") == "Windows Server 2012 R2"
    assert plan_format.verdict("not_buildable") == "Blocked"
    assert plan_format.level("blocker") == "Blocker"
    assert [formatting.yes_no(each) for each in (True, False, None)] == [
        "yes",
        "no",
        "not set",
    ]


def test_iso_strings_and_date_objects_are_formatted_identically():
    assert plan_format.date("2026-01-31") == "31 January 2026"
    assert plan_format.date(datetime.date(2026, 1, 31)) == "31 January 2026"
    assert plan_format.date(datetime.date(2026, 1, 31), "Y") == "2026"
    assert plan_format.date(None) == "not set"
    assert formatting.date("2026-01-31") == formatting.date(datetime.date(2026, 1, 31))


@pytest.mark.parametrize(
    "widths",
    [(14, 14, 12, 10, 14, 22, 16), (1, 1, 1), (1,), (5, 200, 5, 200), (12.5,) * 8, (1,) * 40],
)
def test_column_percentages_are_proportional_and_sum_to_100(widths):
    found = column_percentages(widths)

    assert sum(found) == 100
    assert min(found) >= 1
    exact = [100 * width / sum(widths) for width in widths]
    assert all(abs(one - other) <= 1 for one, other in zip(found, exact, strict=True))


def test_unbroken_filter_keeps_short_names_on_one_line():
    rest = " and dual-port SWITCH-IN-THE-SECOND-RACK"

    assert plan_format.unbroken(f"SW-LAN-A{rest}") == f'<span class="nowrap">SW-LAN-A</span>{rest}'
