"""Tests that every output of a job states the same waves, dates, days and totals.

The outputs are read as they are served or printed, so a second calculation in any of them shows.
"""

import io
from collections import Counter

import openpyxl
import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.analysis.placement.model import instance_names
from planner.engine.documents.printing import build_plan_document
from planner.services.accounts.api_tokens import create_token
from planner.services.documents.production import revision_content
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from tests.agreement import documents, failover, pages
from tests.agreement.jobs import KEPT_SITES, KINDS, a_job, a_job_with_kept_hosts, kind_of
from tests.agreement.phrases import html, number, plain, text_of
from tests.documents.corpus import texts_of
from tests.support.generated import count_cases
from tests.support.pages import form_data

pytestmark = pytest.mark.everyday

SEEDS = range(count_cases(10 * len(KINDS), sample=len(KINDS)))


class Outputs:
    """The downloads and documents of a job, after the editor has estimated its days."""

    def __init__(self, web, row, user):
        self.web, self.row = web, row
        first = row.proposal_plan
        url = reverse("plan-proposal", args=[first.code])
        fields = form_data(web.get(url)) | {"use-estimates": ""}
        self.editor = html(web.post(url, fields, follow=True))
        self.proposal = draft(first, read_offer(current_offer(first)), user).document()
        _, token = create_token(user=user, name="Test", scope="read", days=1)
        headers = {"Authorization": f"Bearer {token}"}
        self.changes = web.get(f"/api/plans/{row.code}/changes/", headers=headers).json()
        text, info = revision_content(row, row.version)
        self.plan = plan_json.loads(text)
        self.document = build_plan_document(
            self.plan, info, None if self.plan.is_change else "build"
        )
        self.workbook = self.get("plan-waves-workbook").content
        self.calendar = self.get("plan-waves-calendar").content

    def get(self, name):
        return self.web.get(reverse(name, args=[self.row.code]))


def waves_by_output(job):
    from_steps = documents.from_change_tasks if job.plan.is_change else documents.from_wave_steps
    outputs = {
        "changes": pages.from_changes(job.changes["tasks"]),
        "task list": pages.from_task_list(job.web, job.row),
        "Waves page": pages.from_waves_page(job.web, job.row),
        "workbook": pages.from_workbook(job.workbook),
        "calendar file": pages.from_calendar(job.calendar),
        "order of work": documents.from_order_of_work(job.document),
        "printed steps": from_steps(job.document),
        "proposal": documents.from_proposal(job.proposal),
    }
    return {name: list(waves) for name, waves in outputs.items()}


def failover_by_output(job):
    task_rows = openpyxl.load_workbook(io.BytesIO(job.workbook))["Tasks"].values
    texts = {
        "Migration step": text_of(html(job.get("plan-wizard-migration"))),
        "workbook": " ".join(str(cell) for row in task_rows for cell in row),
        "calendar file": job.calendar.decode().replace("\r\n ", "").replace("\\,", ","),
        "build plan": " ".join(texts_of(job.document)),
    }
    return {name: failover.from_text(text) for name, text in texts.items()}


def failover_in_proposal(job):
    outputs = {}
    start = job.changes["tasks"][0]["starts_on"]
    for name, index in (("first page", 0), ("order form", -1)):
        text = " ".join(texts_of(job.proposal.sections[index].body))
        outputs[name] = failover.from_proposal(text, start)
    return outputs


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


def check_waves_and_bill(job):
    outputs = waves_by_output(job)
    waves = outputs["changes"]
    assert {name: len(found) for name, found in outputs.items()} == dict.fromkeys(
        outputs, len(waves)
    )
    differences = list(disagreements(outputs))
    assert not differences, "\n".join(differences)
    moved = sorted(name for wave in waves for name in wave["vms"])
    assert moved == sorted(name for vm in job.plan.vms for name in instance_names(vm)) != []

    bill, visits = documents.bill_in_proposal(job.proposal), days_of_visits(job.editor)
    assert bill == bill_in_editor(job.editor)
    assert visits == {phase: bill[phase, "days"] for phase in visits}
    assert bill["total"] > 0
    assert sum(visits.values()) > 0


@pytest.mark.django_db
@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", SEEDS, ids=lambda seed: "-".join((str(seed), *kind_of(seed))))
def test_all_outputs_of_a_job_agree(seed, team, alice, sign_in):
    check_waves_and_bill(Outputs(sign_in(alice), a_job(seed, team, alice), alice))


@pytest.mark.django_db
@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(count_cases(10)))
@pytest.mark.parametrize("site", KEPT_SITES)
def test_all_outputs_agree_on_kept_hosts(site, seed, team, alice, sign_in):
    job = Outputs(sign_in(alice), a_job_with_kept_hosts(site, seed, team, alice), alice)

    check_waves_and_bill(job)
    expected = failover.from_changes(job.changes)
    outputs = failover_by_output(job)
    assert outputs == dict.fromkeys(outputs, expected)
    del expected["no_return_task"]  # The client reads only the date.
    assert failover_in_proposal(job) == {"first page": expected, "order form": expected}
