"""A proposal calls a current fault resolved only if it repairs or replaces the part."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts, with_value
from planner.engine.documents.proposal.english.change_effects import effects_table
from planner.engine.documents.proposal.english.change_work import proposed_changes
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.english.summary import work_warnings
from planner.engine.recommendation import recommend
from planner.engine.schema import MaintenanceWindow, OwnWork, TaskEdit, Vm, Witness
from tests.change_plan.running_clusters import more_memory_despite
from tests.change_plan.storage_changes import extension
from tests.documents.change_steps.changes import change, sound
from tests.documents.proposal.owned_clusters import first_table, prepared
from tests.support.faults import NODE_DOWN, WITNESS, fault
from tests.support.printed_jobs import changed
from tests.support.requests import chapters
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

BY_VENDOR = OwnWork(edits=(TaskEdit(name="repair.node_down", done_by="Acme Support"),))
SHARE = Witness(type="file_share", path=r"\\FS09\Witness")
EVALUATION = fault("evaluation_edition", "nodes/HV01")


def first_status(proposal):
    return next(iter(first_table(proposed_changes(proposal)).values()))[0]


@pytest.mark.parametrize(
    ("plan", "status", "statement"),
    [
        (more_memory_despite(NODE_DOWN), "Resolved by our repair", "We repair this first"),
        (
            replace(more_memory_despite(NODE_DOWN), work=BY_VENDOR),
            "For you to repair",
            "Acme Support",
        ),
        (with_value(more_memory_despite(WITNESS), "quorum/witness", SHARE), "Resolved", "replaces"),
        (more_memory_despite(EVALUATION), "Remains", "does not include"),
    ],
)
def test_first_page_and_findings_say_who_repairs_a_fault(plan, status, statement):
    proposal = prepared(plan).proposal

    (warning,) = work_warnings(proposal)
    assert "on 23 December 2026" in warning.text
    assert statement in warning.text
    assert first_status(proposal) == status
    assert "Your cluster is in working order" not in " ".join(proposal.offer.assumptions)
    assert ("spare parts" in " ".join(proposal.offer.exclusions)) == ("our repair" in status)


def test_repair_and_full_volume_are_dated_on_the_first_day():
    window = MaintenanceWindow(days=("sunday",), starts="06:00", hours=4)
    plan = replace(extension(), work=OwnWork(window=window))
    plan = replace(plan, baseline=replace(plan.baseline, observed=(WITNESS,)))
    proposal = prepared(plan, offered_on="2027-03-01").proposal

    first, *others = (task.period for task in offered_work(proposal, "A").tasks)

    assert first.split()[-4:] == ["hours,", "5", "April", "2027"]
    assert [period == first for period in others[:3]] == [True, True, False]


def test_repair_is_credited_with_the_outage_that_it_prevents():
    rows = first_table([effects_table(prepared(more_memory_despite(WITNESS)).proposal)])

    assert rows["A server fails"] == ["All VMs can stop.", "Repairs", "Affected VMs restart."]


def test_proposal_that_was_published_without_repairs_still_agrees_with_its_pdf():
    proposal = prepared(more_memory_despite(NODE_DOWN)).proposal
    offer = offer_to_publish(proposal)
    work = {"A": replace(offer.published.work["A"], fault_outcomes={})}
    former = replace(offer, published=replace(offer.published, work=work))

    assert first_status(replace(proposal, offer=former, is_published=True)) == "Resolved"


def test_cluster_with_a_dead_node_is_not_said_to_survive_a_failure_today():
    rows = first_table([effects_table(prepared(more_memory_despite(NODE_DOWN)).proposal)])

    assert rows["A server fails"][:2] == ["A server already has a fault.", "Repairs"]


def test_proposal_names_a_card_that_is_taken_out_of_use():
    def with_model(_, nic):
        model = "Intel X710" if nic.team else "Intel X520"
        return replace(nic, model=model, card=model, speed_gbps=10)

    def summaries(plan):
        return " ".join(task.summary for task in offered_work(prepared(plan).proposal, "A").tasks)

    plan = recommend(map_parts(sound(), "nodes/*/nics/*", with_model)).plan

    assert summaries(plan).count("(Intel X520) stays installed, but is no longer used") == 2
    assert "no longer used" not in summaries(change("second_path"))


def test_new_cards_are_credited_where_the_switches_stay():
    today = running_cluster(
        switches=2,
        cards={"Onboard": "1 x 10", "Card 2": "1 x 10"},
        ports={"NIC1": "management, VMs, live migration", "NIC2": "iSCSI"},
        teaming=None,
        networks=None,
    )

    rows = first_table([effects_table(prepared(recommend(today).plan).proposal)])

    assert "network cards" in rows["A switch fails"][1]


@pytest.mark.parametrize(("added", "is_explained"), [(4, True), (0, False)])
def test_load_afterward_is_explained_by_the_new_vms(added, is_explained):
    change = changed(add_nodes=1)
    new_vms = [Vm(name="ERP", count=added, vcpus=8, memory_gib=64)] if added else []

    first_page = chapters(replace(change, vms=(*change.vms, *new_vms)))[""]

    assert ("includes four new VMs" in first_page) is is_explained
