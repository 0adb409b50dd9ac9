"""Tests that a proposal promises a migration only if there is one, and names real shortages."""

import re
from dataclasses import replace

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.risks import risks
from planner.engine.documents.proposal.english.situation import vms_in_scope
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.phases import ASSESSMENT_PHASES, MIGRATION
from planner.engine.offers.schema import Duties, Migration, Offer, Phase, Price, Situation, Term
from tests.documents.conftest import example
from tests.documents.proposal.terms import prepared
from tests.documents.proposal.texts import sections, sixty_vms, text_of, whole
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

PLAN = example("iscsi-2node-2025")
WORK = Price(group="services", name="VM migration", unit_price_cents=100, quantity={"A": 1})
STORED = {name: getattr(TEXTS, name) for name in ("goals", "phases", "duties", "assumptions")}


@pytest.mark.parametrize(
    "changes",
    [
        {},
        {"phases": None},
        {"phases": (Phase(name="Build and test"), Phase(name="Remove packaging"))},
        {"situation": Situation()},
        {"prices": (replace(WORK, name="Live migration workshop"),)},
        STORED,
    ],
)
def test_new_cluster_gets_new_vms_instead_of_a_migration(changes):
    text = whole(sections(PLAN, **changes))

    assert "Creates the agreed VMs" in text
    assert re.findall(r"(?i)(?<!live )migrat[\w ]+", text) == ["migration is not"]


@pytest.mark.parametrize(
    ("scenario", "changes"),
    [
        ("vmware_migration", {}),
        ("new_cluster", {"migration": Migration()}),
        ("new_cluster", {"prices": (WORK,)}),
        ("new_cluster", {"phases": (replace(MIGRATION, days={"A": 2}),)}),
    ],
)
def test_existing_vms_are_migrated(scenario, changes):
    text = whole(sections(replace(PLAN, scenario=scenario), **changes))

    assert "Migrates the agreed VMs" in text
    assert MIGRATION.result in text
    assert "Deployment" not in text


CHATTER = "We discussed migration, CALs, cables, Active Directory and a next business day reply."


@pytest.mark.parametrize(
    "changes",
    [
        {"situation": Situation(text=("A family business.",))},
        {"liability": CHATTER},
        {"situation": Situation(windows_server="2016", stops=2, cost_per_hour=900)},
        {"support": CHATTER},
        {"terms": (Term(title="Minutes", text=CHATTER),)},
        {"title": CHATTER, "subtitle": CHATTER, "governing_law": CHATTER},
    ],
)
def test_free_text_changes_neither_the_scope_nor_the_total(changes):
    plain, edited = (prepared({"A": PLAN}, **values).proposal for values in ({}, changes))

    for name in ("phases", "duties", "assumptions", "exclusions", "price_notes"):
        assert getattr(edited.offer, name) == getattr(plain.offer, name)
    assert edited.totals == plain.totals


def test_assumption_lifts_no_exclusion():
    plain = prepared({"A": PLAN}).proposal.offer
    edited = prepared({"A": PLAN}, assumptions=(CHATTER,)).proposal.offer

    assert (edited.exclusions, edited.price_notes) == (plain.exclusions, plain.price_notes)


@pytest.mark.parametrize(
    "text", ["Migration planning workshop", "Setup without migration", "Mailbox migration"]
)
def test_talk_of_migration_does_not_sell_one(text):
    lines = {"prices": (replace(WORK, name=text),)}
    assert "Creates the agreed VMs" in whole(sections(PLAN, **lines))

    plan = replace(PLAN, scenario="vmware_migration")
    for changes in (lines, {"duties": Duties(provider=(text,))}, {"exclusions": (text,)}):
        printed = whole(sections(plan, phases=(Phase(name="Build"),), **changes))
        assert "Migration of your existing VMs" in printed


def test_reworded_result_keeps_an_assessment_unless_it_was_published_as_other_work():
    plans = {"A": running_cluster()}
    phase = replace(ASSESSMENT_PHASES[0], result="The latest configuration is documented.")
    info = DocumentInfo(made_on="2026-12-01")
    assert prepare(Offer(phases=(phase,)), plans, info).proposal.is_assessment

    work = prepare(Offer(phases=(Phase(name="Implementation"),)), plans, info).proposal
    assert not replace(work, offer=replace(work.offer, phases=(phase,))).is_assessment


@pytest.mark.parametrize("prices", [(), (replace(WORK, optional=True),)])
def test_migration_is_excluded_if_no_phase_or_service_contains_it(prices):
    phases = (Phase(name="Build and test"), Phase(name="Handover"))

    text = whole(sections(replace(PLAN, scenario="vmware_migration"), phases=phases, prices=prices))

    assert "Migration of your existing VMs" in text
    assert not re.search("the agreed VMs|will migrate|is migrated|(after|before) the migr", text)


@pytest.mark.parametrize("name", ["Cutover", "Move the VMs"])
def test_migration_phase_is_recognized_under_other_names(name):
    text = whole(sections(replace(PLAN, scenario="vmware_migration"), phases=(Phase(name=name),)))

    assert "Migrates the agreed VMs" in text
    assert "Migration of your existing VMs" not in text


def test_build_and_handover_are_promised_only_if_a_phase_contains_them():
    promises = "Builds the cluster|handover session|power off a server"

    usual, supply = (whole(sections(PLAN, phases=e)) for e in (None, (Phase(name="Delivery"),)))

    assert len({*re.findall(promises, usual)}) == 3
    assert not re.search(promises, supply)


@pytest.mark.parametrize("limit", [0.5, 1.5, 2, 3])
def test_exceeding_only_the_cpu_limit_leaves_no_vm_offline(limit):
    plan = sixty_vms()
    nodes = tuple(
        replace(e, memory_gib=2048, processor=replace(e.processor, sockets=2, cores_per_socket=24))
        for e in plan.nodes
    )
    roomy = replace(plan, nodes=nodes, capacity=replace(plan.capacity, vcpus_per_core_limit=16))
    busy = replace(roomy, capacity=replace(plan.capacity, vcpus_per_core_limit=limit))

    text = whole(sections({"A": roomy, "B": busy}))

    assert "may run more slowly" in text
    assert (
        re.findall(r"(?:stay|be) offline|could not run|will need all|less protection", text) == []
    )


def test_design_review_names_tight_volumes_and_missing_disk_sizes():
    plan = sixty_vms()
    grown = replace(plan, capacity=replace(plan.capacity, growth_percent=400))
    unsized = replace(plan, vms=tuple(replace(vm, disks=()) for vm in plan.vms))

    fine, tight, unknown = (whole(sections(each)) for each in (plan, grown, unsized))

    assert "volume will need to be expanded" in tight
    assert "disk sizes are missing for 60 VMs" in unknown
    assert not re.search("need to be expanded|disk sizes are missing", fine)


@pytest.mark.parametrize(
    ("scenario", "phase", "expected"),
    [
        ("new_cluster", "Build", "Creating new VMs is included, but migration is not."),
        ("hyper_v_migration", "Build", "Migrating your VMs is not included."),
        ("hyper_v_migration", "Migration", "host all 38 of your virtual machines."),
    ],
)
def test_opening_says_whether_the_vms_are_migrated(scenario, phase, expected):
    plans = {"A": replace(quick_start({}), scenario=scenario)}

    opening = text_of(
        sections(plans, phases=(Phase(name=phase, days={"A": 2}),), situation=None)[""][0]
    )

    assert expected in opening
    assert ("to host 38 virtual machines" in opening) == (phase == "Build")


def test_vms_in_scope_add_up_if_some_have_no_name():
    plan = quick_start({"vms": "14 x 2/8/120; ERP: 2 x 8/32/500"})

    assert "ERP and 14 other VMs" in text_of(*vms_in_scope(prepared({"A": plan}).proposal))


def test_option_says_that_its_witness_needs_a_file_server_unless_it_has_one():
    plans = {
        key: quick_start({"storage": storage, "witness": "file share"})
        for key, storage in (("A", "S2D"), ("B", "SMB"))
    }

    assumptions = prepared(plans, recommended="B").proposal.offer.assumptions

    (text,) = (text for text in assumptions if "tiebreaker" in text)
    assert text.startswith("You will provide a file server")
    assert text.endswith("(option A).")


def test_missing_domain_controller_is_named_as_a_risk():
    plan = quick_start({"domain_controllers": "inside"})

    text = risks(prepared({"A": plan}).proposal.best)

    assert "without a domain controller outside the cluster" in text
    assert "naming" not in text
