"""Tests that every output of a job states the same waves, dates, days and totals.

The outputs are read as they are served or printed, so a second calculation in any of them shows.
"""

from collections import Counter

import pytest
from django.urls import reverse

from planner import plan_json
from planner.analysis.placement.model import instance_names
from planner.documents.printing import build_plan_document
from planner.services.api_tokens import create_token
from planner.services.documents.production import revision_content
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from tests.agreement import documents, pages
from tests.agreement.jobs import KINDS, a_job, kind_of
from tests.agreement.phrases import html, number, plain, text_of
from tests.support.generated import count_cases
from tests.support.pages import form_data

SEEDS = range(count_cases(10 * len(KINDS)))


def waves_by_output(web, row, user, proposal):
    _, token = create_token(user=user, name="Test", scope="read", days=1)
    changes = web.get(
        f"/api/plans/{row.code}/changes/", headers={"Authorization": f"Bearer {token}"}
    )
    text, info = revision_content(row, row.version)
    plan = plan_json.loads(text)
    document = build_plan_document(plan, info, None if plan.is_change else "build")
    from_steps = documents.from_change_tasks if plan.is_change else documents.from_wave_steps

    def download(name):
        return web.get(reverse(name, args=[row.code])).content

    outputs = {
        "changes": pages.from_changes(changes.json()["tasks"]),
        "last step": pages.from_last_step(web, row),
        "Migration page": pages.from_migration_page(web, row),
        "workbook": pages.from_workbook(download("plan-move-workbook")),
        "calendar file": pages.from_calendar(download("plan-move-calendar")),
        "order of work": documents.from_order_of_work(document),
        "printed steps": from_steps(document),
        "proposal": documents.from_proposal(proposal),
    }
    return {name: list(waves) for name, waves in outputs.items()}


def disagreements(outputs):
    for position, waves in enumerate(zip(*outputs.values(), strict=True), start=1):
        for fact in sorted(set().union(*waves)):
            stated = {
                name: wave[fact] for name, wave in zip(outputs, waves, strict=True) if fact in wave
            }
            if len(set(map(repr, stated.values()))) > 1:
                yield f"Wave {position}, {fact}: {stated}"


def bill_in_editor(editor):
    bill = Counter(total=number(text_of(editor.get_element_by_id("total-A"))))
    for line in editor.xpath("//table[@class='prices']/tbody/tr[td[2]//input]"):
        name, _, days, amount = line
        if text_of(days).startswith("days"):
            phase = plain(name.text)
            bill[phase, "days"] = number(days.find(".//input").get("value", ""))
            bill[phase, "amount"] = number(text_of(amount))
    return bill


def days_of_visits(editor):
    """Return what the visits that the editor lists add up to, by phase."""
    days = {}
    for explanation in editor.find_class("day-sums"):
        cells = explanation.xpath(".//tbody/tr/td[last()]")
        days[plain(explanation.getprevious()[0].text)] = sum(number(cell.text) for cell in cells)
    return days


@pytest.mark.django_db
@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", SEEDS, ids=lambda seed: "-".join((str(seed), *kind_of(seed))))
def test_all_outputs_of_a_job_agree(seed, team, alice, sign_in):
    row, web = a_job(seed, team, alice), sign_in(alice)
    first = row.proposal_plan
    url = reverse("plan-proposal", args=[first.code])
    editor = html(web.post(url, form_data(web.get(url)) | {"use-estimates": ""}, follow=True))
    proposal = draft(first, read_offer(current_offer(first)), alice).document()

    outputs = waves_by_output(web, row, alice, proposal)

    waves = outputs["changes"]
    assert {name: len(found) for name, found in outputs.items()} == dict.fromkeys(
        outputs, len(waves)
    )
    differences = list(disagreements(outputs))
    assert not differences, "\n".join(differences)
    moved = sorted(name for wave in waves for name in wave["vms"])
    assert moved == sorted(name for vm in row.document.vms for name in instance_names(vm)) != []

    bill, visits = documents.bill_in_proposal(proposal), days_of_visits(editor)
    assert bill == bill_in_editor(editor)
    assert visits == {phase: bill[phase, "days"] for phase in visits}
    assert bill["total"] > 0
    assert sum(visits.values()) > 0
