"""Entering and repairing faults, and answering the questions below the assessment's headline."""

import pytest
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.health import was_found_healthy, without_health
from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.printing import build_plan_document
from planner.engine.rules import check
from planner.engine.schema import Witness
from planner.services.build.build_records import mark_tasks_complete
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.today import become_today, plan_change
from tests.documents.conftest import INFO
from tests.support.faults import DEAD_NIC, SEEN_ON, TYPED, WITNESS, cluster_with, fault
from tests.support.stored import now
from tests.web.design.pages import LAST, Page, open_step
from tests.web.design.running_clusters import reported


def post(web, row, **data):
    row.refresh_from_db()
    url = reverse("plan-health", args=[row.code])
    return Page(web, web.post(url, {"version": row.version, **data}, follow=True))


def cabled(*numbers):
    return {f"port_{index}": f"switch:Switch {number}" for index, number in enumerate(numbers)}


def test_entered_faults_lead_the_assessment(web, store):
    row = store(without_health(cluster_with()))

    page = post(
        web,
        row,
        witness_offline=WITNESS.subject,
        link_down=DEAD_NIC.subject,
        description=TYPED.detail,
        seen_on=SEEN_ON,
    )

    assert now(row).observed == (WITNESS, DEAD_NIC, TYPED)
    assert page.texts("//h1") == [
        "One failed node could stop every VM while the witness is offline"
    ]
    assert page.passed == ""
    assert "keeps quorum" not in open_step(web, row, "storage").passed


@pytest.mark.parametrize(
    "data", [{"seen_on": "2999-01-01"}, {"node_down": "nodes/HV77"}, {"healthy": ""}]
)
def test_invalid_entry_saves_nothing_and_keeps_the_text(web, store, data):
    row = store(cluster_with())

    page = post(web, row, **{"description": "A fan has failed", "seen_on": SEEN_ON, **data})

    assert now(row).observed == ()
    assert page.tree.xpath("//details[@open]//*[@name='description']/@value") == [
        "A fan has failed"
    ]


def test_check_without_faults_stores_its_date(web, store):
    row = store(without_health(cluster_with()))

    post(web, row, healthy="", seen_on=SEEN_ON)

    assert (now(row).health_checked_on, now(row).health_source) == (SEEN_ON, "manual")


def test_repair_ends_one_fault_but_does_not_make_the_report_a_healthy_one(web, store):
    row = store(cluster_with(WITNESS, DEAD_NIC))
    first, second = open_step(web, row, LAST.slug).tree.xpath("//*[@name='repaired']/@value")

    post(web, row, repaired=first)
    assert "Nothing was saved" in post(web, row, repaired=first).text
    assert now(row).observed == (DEAD_NIC,)

    post(web, row, repaired=second)
    assert now(row).observed == ()
    assert not was_found_healthy(now(row))


@pytest.mark.parametrize("subject", ["nodes/Gone/nics/NIC1", "no/such/part"])
def test_fault_of_an_unknown_part_can_be_shown_and_repaired(web, store, subject):
    row = store(cluster_with(fault("link_down", subject)))
    (key,) = open_step(web, row, LAST.slug).tree.xpath("//*[@name='repaired']/@value")

    post(web, row, repaired=key)

    assert now(row).observed == ()
    assert web.get(reverse("plan-history", args=[row.code])).status_code == 200


@pytest.mark.parametrize("name", ["iscsi-6node-2022", "s2d-4node-2022"])
def test_healthy_report_is_complete_after_the_switch_questions(web, store, name):
    row = store(reported(name))
    assert open_step(web, row, LAST.slug).texts("//h1") == [
        "Nothing was broken on 23 December 2026. The switches have not been checked."
    ]

    page = post(web, row, switches="", jumbo_frames="yes", dcb="yes", **cabled(1, 2, 1, 2))

    report = check(now(row), stage="proposal")
    assert (report.verdict, report.grounds, report.at("risk")) == ("supported", (), ())
    assert page.tree.xpath("//*[@id='switch-questions']") == []
    assert page.texts("//h1") == [build_plan_document(now(row), INFO, "summary").title]


def test_one_switch_is_a_risk_and_an_unanswered_question_stays_open(web, store):
    row = store(reported())

    page = post(web, row, switches="", **cabled(1, 1, 1, 1))

    assert page.texts("//h1") == ["One failed switch would stop this cluster"]
    assert page.tree.xpath("//*[@id='switch-questions']//select/@name") == ["jumbo_frames"]

    post(web, row, switches="", jumbo_frames="no")
    assert check(now(row)).grounds == ("traffic.mtu-above-switch",)


def test_completed_option_ends_only_the_faults_of_replaced_parts(store, alice):
    row = store(cluster_with(WITNESS, DEAD_NIC, TYPED))
    share = Witness(type="file_share", path=r"\\FS09\Witness")
    change = with_value(start_change(now(row)), "quorum/witness", share)
    option = plan_change(row=row, plan=change, by=alice)

    become_today(row=option, version=option.version, by=alice)

    assert now(row).observed == (DEAD_NIC, TYPED)


def test_completed_option_ends_a_fault_whose_repair_is_marked_as_done(store, alice):
    row = store(cluster_with(WITNESS, DEAD_NIC))
    change = with_value(start_change(now(row)), "nodes/*/memory_gib", 1024)
    option = plan_change(row=row, plan=change, by=alice)
    (step,) = step_progress(now(option), ())[0].tasks
    mark_tasks_complete(row=option, done=[(step, step.nodes[0])], by=alice)

    become_today(row=option, version=option.version, by=alice)

    assert now(row).observed == (DEAD_NIC,)


@pytest.mark.parametrize("same_client", [True, False])
def test_only_a_copy_for_the_same_client_has_the_faults(store, alice, same_client):
    copy = now(duplicate_plan(row=store(cluster_with(TYPED)), by=alice, same_client=same_client))

    expected = ((TYPED,), SEEN_ON) if same_client else ((), None)
    assert (copy.observed, copy.health_checked_on) == expected
