"""Every output of a job states the same milestones and installers, also after a late delivery."""

import datetime
import io
import re

import openpyxl
import pytest

from planner.engine.core.paths import with_value
from planner.engine.documents.content.steps import StepBlock
from planner.engine.documents.printing import build_plan_document
from planner.services.documents.production import revision_content
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.agreement import documents
from tests.agreement.jobs import KINDS, a_job, a_job_with_kept_hosts
from tests.agreement.phrases import days, html, plain, text_of
from tests.documents.chapters.work.sold_work import added_node, designed
from tests.documents.corpus import texts_of
from tests.documents.replacements import SOUND
from tests.support.orders import WEEK, Order
from tests.support.pages import form_data
from tests.support.projects import a_running_project, reloaded
from tests.support.running import running_cluster

pytestmark = [
    pytest.mark.django_db,
    pytest.mark.usefixtures("stub_proposal_pdf"),
    pytest.mark.everyday,
]

TITLES = ("Hardware order deadline", "Delivery due", "Handover")


def _new_cluster(edit):
    return lambda team, by: create_plan(team=team, plan=edit(designed()), by=by)


def _added_node(team, by):
    return a_running_project(team, by, lambda _: added_node(), today=running_cluster(**SOUND))[1]


JOBS = {
    "new": _new_cluster(lambda plan: plan),
    "owned-switches": _new_cluster(lambda plan: with_value(plan, "switches/*/owned", True)),
    "added-node": _added_node,
    "kept-hosts": lambda team, by: a_job_with_kept_hosts("one-host", 0, team, by),
    **{
        "-".join(kind): lambda team, by, seed=seed: a_job(seed, team, by)
        for seed, kind in enumerate(KINDS)
        if kind[0] == "typed"
    },
}


def _labeled_days(texts):
    pairs = (text.split(": ") for text in texts)
    return {title: days(text) for title, text in pairs if title in TITLES}


def from_calendar(data):
    found = {}
    for event in data.decode().split("BEGIN:VEVENT")[1:]:
        title = re.search(r"SUMMARY:.*?: (.*)\r", event)[1]
        if title in TITLES:
            first, after = map(datetime.date.fromisoformat, re.findall(r"VALUE=DATE:(\d+)", event))
            last = after - datetime.timedelta(days=1)
            found[title] = {"starts_on": str(first), "ends_on": str(last)}
    return found


def from_proposal(document, start):
    """The table of phases omits the year unless the project spans two."""
    found = {}
    for _, cells in documents.rows(document, "Phase"):
        name, dates = plain(cells["Phase"].text), cells["Dates"].text
        dates += "" if re.search(r"\d{4}", dates) else f" {start[:4]}"
        if "Handover" in name:
            found["Handover"] = days(dates)
        elif "elivery" in name:
            found["Delivery due"] = dict.fromkeys(("starts_on", "ends_on"), days(dates)["ends_on"])
    return found


def milestones_by_output(order, document):
    progress = html(order.get("plan-steps"))
    listed = progress.xpath("//*[@id='dates']/ul/li")
    printed = re.search(r"Project dates\. +(.*?\d{4}\.)(?! [A-Z][\w ]+: \d)", words(document))[1]
    outputs = {
        "Steps": _labeled_days(map(text_of, listed)),
        "plan": _labeled_days(printed.split(". ")),
        "calendar": from_calendar(order.get("plan-waves-calendar").content),
    }
    for step in documents.blocks(document, StepBlock):
        if step.title == "Hand over the documentation":
            outputs["step"] = {"Handover": days(dict(step.facts)["When"])}
    workbook = order.get("plan-build-workbook").content
    steps = openpyxl.load_workbook(io.BytesIO(workbook))["Build steps"]
    for cells in steps.values:
        if match := re.search(r"Hand over the documentation\nWhen: (.*)", str(cells[1])):
            outputs["workbook"] = {"Handover": days(match[1])}
    return outputs


def words(document):
    return plain(" ".join(texts_of(document)))


def installers_by_output(order, document, proposal):
    """Return whether the client sets up each switch and array, as far as an output says so."""
    plan, text = reloaded(order.row).document, words(document)
    teams = {
        device.name: "storage" if getattr(device, "kind", "") != "ethernet" else "network"
        for device in (*plan.switches, *plan.storage.arrays)
    }

    def named(pattern):
        phrases = " ".join(re.findall(pattern, text))
        return [name for name in teams if re.search(rf"\b{name}\b", phrases)]

    names = r"((?:[A-Z0-9-]{3,}(?:, | and )?)+)"
    sheets = dict.fromkeys(named(rf"the engineer sets up {names}"), False)
    sheets |= dict.fromkeys(named(rf"the \w+ team sets up {names}"), True)
    steps = dict.fromkeys(named(rf"(?:Mount and power on|Mount|Install) {names}"), False)
    steps |= dict.fromkeys(named(rf"Have the \w+ team configure {names}"), True)
    duties = {
        "network": "Configures your existing switches" in words(proposal),
        "storage": "Configures your existing storage" in words(proposal),
    }
    return {
        "sheets": sheets,
        "steps": steps,
        "proposal": {name: duties[teams[name]] for name in sheets | steps},
    }


def assert_agree(outputs, minimum):
    for key in set().union(*outputs.values()):
        stated = {name: facts[key] for name, facts in outputs.items() if key in facts}
        assert len(set(map(repr, stated.values()))) == 1, f"{key}: {stated}"
    assert all(facts.keys() >= set(minimum) for facts in list(outputs.values())[:3]), outputs


def printed_plan(order):
    row = reloaded(order.row)
    _, info = revision_content(row, row.version)
    return build_plan_document(row.document, info)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("job", JOBS)
def test_milestones_and_installers_agree_before_and_after_a_late_delivery(job, team, alice):
    order = Order(JOBS[job](team, alice), alice)
    url = order.url("plan-proposal")
    order.web.post(url, form_data(order.web.get(url)) | {"use-estimates": ""})
    proposal = draft(order.first, read_offer(current_offer(order.first)), alice).document()
    order.accept()

    document = printed_plan(order)
    offered = milestones_by_output(order, document)
    offered["proposal"] = from_proposal(
        proposal, offered["plan"]["Hardware order deadline"]["ends_on"]
    )
    assert_agree(offered, TITLES)
    assert offered["proposal"].keys() == {"Delivery due", "Handover"}
    installers = installers_by_output(order, document, proposal)
    assert_agree(installers, ())
    assert installers["sheets"] or job == "added-node"

    late = datetime.date.fromisoformat(offered["plan"]["Delivery due"]["ends_on"]) + 3 * WEEK
    order.enter(delivery_on=late)

    document = printed_plan(order)
    current = milestones_by_output(order, document)
    assert_agree(current | {"Order": {"Handover": days(order.moves["Handover"].after)}}, TITLES)
    assert current["plan"]["Delivery due"]["ends_on"] == str(late)
    assert current["plan"]["Hardware order deadline"] == offered["plan"]["Hardware order deadline"]
    assert installers_by_output(order, document, proposal) == installers
    order.send()
    assert milestones_by_output(order, printed_plan(order)) == current
