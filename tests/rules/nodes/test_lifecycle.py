import pytest

from planner.engine.rules import check
from tests.support.builders import a_node, a_plan


@pytest.mark.parametrize(
    ("today", "expected"),
    [
        ("2024-01-11", None),
        ("2024-01-12", ("advice", "ends")),
        ("2026-01-11", ("advice", "ends")),
        ("2026-01-12", ("risk", "ends")),
        ("2027-01-12", ("risk", "ends")),
        ("2027-01-13", ("risk", "ended")),
    ],
)
def test_end_of_support_finding_escalates_as_date_approaches(today, expected):
    found = check(a_plan(a_node(), windows_server="2016"), today=today).findings
    told = [each for each in found if each.rule.id.startswith("lifecycle.")]

    ends = expected and expected[1]
    message = f"Extended support for Windows Server 2016 {ends} on 12 January 2027."
    assert [(str(each.level), each.message) for each in told] == (
        [(expected[0], message)] if expected else []
    )
