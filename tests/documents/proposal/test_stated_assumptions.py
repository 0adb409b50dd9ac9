"""What the plan only assumes is stated as an assumption, and not as the client's open point."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.proposal.english.basis import plan_questions
from planner.engine.documents.proposal.preparation import remarks
from planner.engine.offers.clauses import Clause
from planner.engine.rules import check
from tests.change_plan.replicas import replaced
from tests.documents.proposal.jobs import REDUNDANCY, on_client_switches, with_feeds
from tests.documents.proposal.texts import sections, text_of
from tests.support.offers import offer_for
from tests.support.requests import chapters, own_line, prepared, proposal_text, request_for
from tests.support.running import running_cluster

ASSUMING = "Met, assuming two power feeds"


def test_requirement_and_failure_table_assume_two_power_feeds():
    printed = chapters(on_client_switches())

    assert ASSUMING in printed["Your requirements"]
    assert "assuming two independent power feeds" in printed["Resilience and capacity"]
    assert Clause.TWO_CIRCUITS.value in prepared(on_client_switches()).proposal.offer.assumptions
    assert "guess-power" in [
        question.key for question in open_questions(check(on_client_switches()))
    ]


def test_confirmed_feeds_meet_the_requirement_without_a_condition():
    plan = on_client_switches()
    plan = confirm(plan, {place for place in assumed_places(plan) if "power_feeds" in place})

    assert prepared(plan).proposal.answers("A")[0].answer.title == "Met"
    assert "assuming" not in proposal_text(plan)


@pytest.mark.parametrize(("single_fed", "title"), [(1, "Open"), (2, "Not met")])
def test_nothing_assumes_two_feeds_once_a_device_has_only_one(single_fed, title):
    plan = on_client_switches()
    plan = with_feeds(plan, **{switch.name: ("A",) for switch in plan.switches[:single_fed]})

    assert prepared(plan).proposal.answers("A")[0].answer.title == title
    assert "assuming two" not in proposal_text(plan)


def test_assumed_feeds_hide_no_other_weakness():
    plan = replace(
        request_for("new_cluster", owned="switches", switches=1), requirements=(REDUNDANCY,)
    )

    assert prepared(plan).proposal.answers("A")[0].answer.is_met is False


def unbilled(plan, days, *sold):
    phases = []
    for phase in offer_for({"A": plan}).phases:
        phases.append(replace(phase, days={"A": days.get(phase.name, days.get("", 2))}))
    result = prepared(plan, *sold, phases=tuple(phases))
    return [text for text in remarks(result.proposal.offer, result) if "not billed" in text]


def test_promised_work_without_days_is_pointed_out():
    plan = request_for("new_cluster")

    (remark,) = unbilled(plan, {"Deployment": 0})

    assert "Deployment" in remark
    assert unbilled(plan, {"Deployment": 0.5}) == []
    assert unbilled(plan, {"Delivery": 0, "Design and order": 0}) == []


def test_work_that_a_fixed_price_covers_is_not_pointed_out():
    plan = request_for("new_cluster")

    assert unbilled(plan, {"": 0}, own_line("services", "Fixed project fee")) == []
    assert unbilled(plan, {"Deployment": 0}, own_line("services", "Deployment of 9 VMs")) == []
    assert unbilled(plan, {"Deployment": 0}, own_line("services", "UPS installation")) != []


def test_cables_are_mentioned_only_if_some_must_be_bought():
    owned = request_for("vmware_migration", owned="servers, storage, switches")

    assert "cables and optical" not in proposal_text(owned).casefold()
    assert "excludes cables" in proposal_text(request_for("vmware_migration", owned="switches"))


def test_client_is_not_asked_for_our_design_limits():
    plan = replaced(quick_start({"scenario": "existing_cluster", "windows_server": "2019"}))
    ours = {
        question.text
        for question in open_questions(check(plan))
        if question.key in ("guess-vcpu-ratio", "guess-port-layout")
    }

    printed = {question.question for question in plan_questions(prepared(plan).proposal)}

    assert len(ours) == 2
    assert printed
    assert ours.isdisjoint(printed)


@pytest.mark.parametrize("free", ["4%", "14%"])
def test_new_array_is_a_main_point_if_the_volumes_are_too_full(free):
    volumes = {"CSV01": f"2 TB, {free} free", "CSV02": f"2 TB, {free} free"}
    plan = replaced(
        running_cluster(volumes=volumes, storage="iSCSI, 4.5 TB", windows_server="2016")
    )

    table = next(block for block in sections(plan)[""] if isinstance(block, Table))

    main_points = [row for row in table.rows if any(cell.tone for cell in row)]
    assert "new storage array" in text_of(*main_points[:3])


def test_requirement_that_is_met_except_for_the_array_says_so():
    pool = replace(request_for("new_cluster", storage="S2D"), requirements=(REDUNDANCY,))

    assert "entire storage" in chapters(on_client_switches())["Your requirements"]
    assert "entire storage" not in chapters(pool)["Your requirements"]
