"""Tests that the pages of Checks answer their questions, and agree with each other."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.schema import Certification
from tests.support.builders import example
from tests.support.jobs import RISK, client_link, job_at, open_link, open_page, three_nic_plan
from tests.support.projects import a_running_project, reloaded
from tests.web.design.pages import Page, open_step, press, text_of, visit

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

PORTS = {"single": 1, "two": 2, "three": 3, "four": 4}


def uncertified_plan():
    def uncertify(_, nic):
        return replace(nic, model="RTL8125", certification=Certification(status="not_certified"))

    return map_parts(three_nic_plan(), "nodes/*/nics/*", uncertify)


def entries(page, label="Findings"):
    return page.tree.xpath("//ul[@aria-label=$label]/li", label=label)


def test_problem_on_nine_ports_is_listed_once_with_its_fix(web, team, alice):
    row = job_at("design", team, alice, uncertified_plan())

    page = open_page(web, "plan-findings", row)

    assert page.texts("//h1") == ["1 problem makes the design unsupported"]
    unfolded = " ".join(page.texts("//ul[@aria-label='Findings']/li/p"))
    assert unfolded.count("is not certified") == 1
    assert page.tree.xpath("//main//section[@aria-label='Your cluster']//svg")
    fixed = press(page.follow("Fix"), "Apply the fix")
    assert "unsupported" not in fixed.texts("//h1")[0]


def test_acceptance_is_given_and_withdrawn_for_chosen_locations(web, team, alice):
    row = job_at("design", team, alice, uncertified_plan())
    page = open_page(web, "plan-findings", row)
    entries(page)[0].xpath(".//textarea")[0].text = "For the pilot only."

    page = press(page, "Accept the finding")
    assert len(reloaded(row).document.accepted) == 9

    (accepted,) = entries(page, "Accepted findings")
    for checkbox in accepted.xpath(".//input[@type='checkbox']")[2:]:
        checkbox.checked = False
    press(page, "Withdraw acceptance")
    assert len(reloaded(row).document.accepted) == 7


@pytest.mark.parametrize("plan", [quick_start({}), example("iscsi-2node-2025")])
def test_clean_design_shows_what_passed_and_failures_agrees(web, team, alice, plan):
    row = job_at("design", team, alice, plan)

    findings = open_page(web, "plan-findings", row)
    (failures,) = open_page(web, "plan-failures", row).texts("//h1")

    assert findings.texts("//h1")[0].startswith("We found no")
    assert findings.tree.xpath("//ul[@aria-label='Passed checks'][not(ancestor::details)]/li")
    assert "only the loss of the whole array" in failures


def test_failures_warns_of_any_other_single_point_of_failure(web, team, alice):
    page = open_page(web, "plan-failures", job_at("design", team, alice))

    assert page.texts("//h1") == ["A single failure can cause an outage"]


def test_review_names_a_problem_as_findings_does(web, team, alice):
    findings = open_page(web, "plan-findings", job_at("design", team, alice))
    titles = {text_of(entry.find("h2")) for entry in entries(findings)}

    (resolved,) = findings.follow("Fix").texts("//p[starts-with(normalize-space(), 'Resolved: ')]")

    names = resolved.removeprefix("Resolved: ").removesuffix(".").split("; ")
    assert RISK in names
    assert set(names) <= titles


@pytest.mark.parametrize("cards", ["3 x 10", "2 x 10"])
def test_fix_names_the_card_that_is_ordered(web, team, alice, cards):
    row = job_at("design", team, alice, quick_start({"cards": {"Card 1": cards}}))
    last_step = open_page(web, "plan-wizard-result", row)
    (title,) = (text for text in last_step.texts("//label/b") if "-port" in text)

    press(last_step, "Apply the changes")

    lines = [
        line for line in bill_of_materials(reloaded(row).document) if line.item == "Network adapter"
    ]
    named = {PORTS[size] for size in re.findall(r"(\w+)-port", title)}
    added = re.search(r"At least (\d) ports", lines[-1].specification)
    assert named == {int(added[1])}


def test_capacity_has_one_measure_of_storage(web, team, alice):
    page = open_page(web, "plan-capacity", job_at("design", team, alice))

    (storage,) = page.texts("//div[@class='usage'][h3='Storage']")

    assert storage.count("%") == 3  # today, after growth, and what stays free
    assert "free" in storage
    assert len(set(re.findall(r"\b(?:TB|TiB|GiB)\b", storage))) == 1


def test_volume_keeps_its_unit_in_a_later_change(web, team, alice):
    def drawn_sizes(row):
        drawing = " ".join(open_step(web, row, "storage").texts("//*[@id='drawing']//text"))
        return re.findall(r"CSV\d+ ([\d.,]+ \w+)", drawing)

    built = job_at("operation", team, alice)
    choices = open_page(web, "plan-change", built)
    answer = {"planned": "other"}
    option = Page(web, web.post(choices.path, answer, follow=True)).row

    assert drawn_sizes(option) == drawn_sizes(built) != []


def test_every_page_gives_a_volume_the_size_in_the_drawing(web, team, alice):
    row = job_at("design", team, alice)
    size = "2.31 TiB"  # the 2,368 GiB of CSV03

    pages = [
        open_step(web, row, "storage"),
        open_page(web, "plan-capacity", row),
        visit(web, f"{row.get_absolute_url()}storage/volumes/"),
        open_page(web, "plan-documents-print", row),
        open_link(client_link(row, alice, shows="design")),
    ]

    for page in pages:
        (text,) = page.texts("//body")
        assert size in text, page.path
        assert "2.5 TB" not in text, page.path


def test_acceptance_without_a_location_keeps_the_reason(web, team, alice):
    row = job_at("design", team, alice)
    page = open_page(web, "plan-findings", row)
    form = page.tree.xpath("//form[.//input[@name='finding'][@type='checkbox']]")[0]
    for other in page.tree.xpath("//details[contains(@class, 'accept')]/form"):
        if other is not form:
            other.drop_tree()
    form.xpath(".//textarea")[0].text = "Too costly"
    for checkbox in form.xpath(".//input[@name='finding']"):
        checkbox.checked = False

    refused = press(page, "Accept the finding")
    assert not reloaded(row).document.accepted
    press(refused, "Accept the finding")

    assert {each.reason for each in reloaded(row).document.accepted} == {"Too costly"}


def test_acceptance_that_the_team_policy_overrules_can_be_withdrawn(web, team, alice):
    row = job_at("design", team, alice)
    page = open_page(web, "plan-findings", row)
    page.tree.xpath("//textarea[@name='reason']")[0].text = "The budget is fixed."
    press(page, "Accept the finding")
    rules = [each.rule for each in reloaded(row).document.accepted]
    team.policy = {"refused": rules}
    team.save()

    press(open_page(web, "plan-findings", row), "Withdraw acceptance")

    assert not reloaded(row).document.accepted


def test_every_rule_of_a_problem_can_be_commented_on(web, team, alice):
    (today,) = a_running_project(team, alice)

    page = open_page(web, "plan-findings", today)

    links = page.tree.xpath("//a[@class='say']/@href")
    rules = {fold.rule.id for entry in page.response.context["entries"] for fold in entry.folds}
    assert {re.search(r"rule=([^&]+)", link)[1] for link in links} == rules
