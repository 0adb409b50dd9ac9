"""The questions about what the array's vendor supports can be answered on their own page."""

import pytest
from django.urls import reverse

from planner.services.plans.saving import create_plan
from tests.support.jobs import job_at, open_page
from tests.support.printed_jobs import new_cluster
from tests.support.stored import now
from tests.web.design.pages import visit

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")


def is_asked(web, row, key):
    return bool(open_page(web, "plan-questions", row).texts(f"//*[@id='question-{key}']"))


@pytest.mark.parametrize(
    ("key", "field", "answer"),
    [("array-support", "supports_design", True), ("single-subnet", "single_subnet_support", "yes")],
)
def test_yes_is_stored_and_closes_the_question(web, team, alice, key, field, answer):
    plan = new_cluster("iSCSI, Fabrikam Store 200, one subnet")
    row = create_plan(team=team, plan=plan, by=alice)
    assert is_asked(web, row, key)

    page = visit(web, reverse("plan-questions", args=[row.code]), answer=key)
    (yes,) = page.tree.xpath("//main//*[self::option or self::label][normalize-space()='Yes']")
    control = yes.for_element if yes.tag == "label" else yes.getparent()
    values = dict(next(yes.iterancestors("form")).form_values())
    web.post(page.url, values | {control.name: yes.get("value") or control.get("value")})

    assert getattr(now(row).storage.arrays[0], field) == answer
    assert not is_asked(web, row, key)


@pytest.mark.parametrize(("stage", "expected"), [("accepted", True), ("ordered", False)])
def test_question_about_the_design_ends_with_the_order(web, team, alice, stage, expected):
    row = job_at(stage, team, alice, new_cluster(client="Northwind"))

    assert is_asked(web, row, "array-support") == expected
