"""Tests that a proposal names its platform and promises only what the failure analysis confirms."""

import re
from dataclasses import replace
from functools import cache
from itertools import permutations

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.documents.content.blocks import Figure, Table
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.offers.move_costs import YEARLY, move_costs
from planner.engine.offers.schedule import with_default_weeks
from planner.engine.offers.schema import Migration, MoveWave, Offer, Price, Situation
from planner.engine.schema import Quorum, Witness
from planner.engine.vm_moves.methods import METHODS
from tests.analysis.failures.designs import with_arrays
from tests.documents.conftest import example
from tests.documents.corpus import FIRST, NAMES, plan_named
from tests.documents.proposal.texts import INFO, sections, sixty_vms, text_of

DESCRIPTIVE = ("", "Proposed solution", "Resilience and capacity")
SAMPLED_NODES = 2  # from each end of the list, which keeps the number of pairs small


def for_every_solution(test):
    """Like ``for_every_plan``, but without the plan whose proposal only offers an assessment."""
    names = [name for name in NAMES if name != "example:running-2node-2022"]
    return pytest.mark.sampled(len(FIRST))(pytest.mark.parametrize("name", names)(test))


@cache
def description_of(name):
    found = sections(plan_named(name), questions=())
    plan = (block for block in found["Project plan"] if isinstance(block, Table))
    return text_of(*(block for title in DESCRIPTIVE for block in found[title]), *plan)


def runs_every_vm(result):
    is_lost = result.vms_not_placed or result.gone or result.cut_off
    return result.effect != OUTAGE and not result.is_undecided and not is_lost


@for_every_solution
def test_proposal_promises_only_states_that_the_cluster_survives(name):
    plan, text = plan_named(name), description_of(name)
    sample = dict.fromkeys((*plan.nodes[:SAMPLED_NODES], *plan.nodes[-SAMPLED_NODES:]))
    nodes = [(Component("node", (node.name,)),) for node in sample]
    pairs = [(*one, *other) for one, other in permutations(nodes, 2)]
    sites = [(Component("site", (site,)),) for site in {node.site for node in plan.nodes} if site]
    bar = r"{}: Memory \d+%(, CPU \d+%)?\."  # a bar without a warning
    promises = (
        (bar.format("One server down"), nodes),
        ("even with one server down|its VMs restart automatically|highly available", nodes),
        ("without taking VMs offline|VMs restart after a", nodes),
        (bar.format("Failure during maintenance"), pairs),
        ("even if a server fails while another", pairs),
        (bar.format("One (site|room) down"), sites),
    )

    for promise, cases in promises:
        for parts in cases if re.search(promise, text) else ():
            assert runs_every_vm(simulate_failure(plan, parts, in_order=True)), (promise, parts)


@for_every_solution
def test_proposal_gives_no_vm_counts_from_one_simulated_case(name):
    counts = r"\d+ of \d+ VMs|\d VMs? (restart|stay|stop(?! for)|lose|offline)|our simulation"

    assert re.findall(counts, description_of(name)) == []


@for_every_solution
def test_proposal_names_only_parts_that_the_plan_has(name):
    plan, text = plan_named(name), description_of(name)
    text = re.sub(r"(affects? vendor support|following issues?): [^.]*\.", "", text)
    storage = plan.storage
    has_part = {
        "Storage Spaces Direct": storage.type == "storage_spaces_direct",
        "over iSCSI": storage.type == "iscsi",
        "Fibre Channel": storage.type == "fibre_channel",
        "SAS connections": storage.type == "sas",
        "SMB file shares": storage.type == "smb",
        "cloud witness": plan.quorum.witness.type == "cloud" and len(plan.nodes) > 1,
        "VMware environment": plan.is_vmware_migration,
    }
    may_have = {
        "(?<!separate )storage array(?! will be selected)|storage controller": storage.arrays,
        "A drive fails": storage.type == "storage_spaces_direct",
        "replica": any(each.replicates_to for each in storage.arrays),
        r"\bsites?\b": plan.sites,
        "We propose|Before go-live": not plan.is_existing,
    }

    assert "Microsoft Hyper-V" in text
    assert {part: part in text for part in has_part} == has_part
    assert [part for part, has in may_have.items() if not has and re.search(part, text)] == []


def test_chart_omits_two_servers_down_if_that_costs_quorum_although_the_vms_fit():
    plan = sixty_vms(vms="2 x 2/4/80")
    fixed_votes = replace(plan, quorum=Quorum(witness=Witness(type="none"), dynamic_quorum=False))

    survives, stops = (text_of(*sections(e)[DESCRIPTIVE[2]]) for e in (plan, fixed_votes))

    assert "Failure during maintenance: Memory" in survives
    assert "Failure during maintenance:" not in stops
    assert "even with one server down" in stops


@pytest.mark.slow
@pytest.mark.parametrize("is_automatic", [True, False, None])
def test_chart_shows_a_lost_site_only_if_its_storage_fails_over(is_automatic):
    plan = with_arrays(example("fc-8node-2025"), automatic_failover=is_automatic)

    text = text_of(*sections(plan)[DESCRIPTIVE[2]])

    assert bool(re.search(r"One (site|room) down: Memory \d+%, CPU \d+%\.", text)) is bool(
        is_automatic
    )
    assert (
        bool(re.search("fails? over (between (site|room)s )?automatically( if|[.])", text))
    ) is not bool(is_automatic)


def test_chart_labels_its_resources_and_warns_of_offline_vms():
    plan = example("iscsi-2node-2025")
    small = replace(plan, nodes=tuple(replace(node, memory_gib=200) for node in plan.nodes))

    (chart,) = (each for each in sections(small)[DESCRIPTIVE[2]] if isinstance(each, Figure))

    assert ">Memory<" in chart.svg
    assert ">CPU<" in chart.svg
    assert ">Some VMs may be offline<" in chart.svg


def test_rack_that_stops_the_cluster_is_not_said_to_hold_the_storage():
    plan = with_arrays(sixty_vms(), rack=None)
    racks = zip(plan.nodes, ("R1", "R1", "R2"), strict=True)
    plan = replace(plan, nodes=tuple(replace(node, rack=rack) for node, rack in racks))

    table = next(each for each in sections(plan)[DESCRIPTIVE[2]] if isinstance(each, Table))

    impacts = {row[0].text: row[1].text for row in table.rows}
    assert impacts["Rack R1, which holds two of the three servers, fails"] == "All VMs stop"
    assert impacts["The entire storage array fails"] == "All VMs stop"
    assert "which holds three of the six servers and shared storage" in text_of(
        *sections(example("iscsi-6node-2022"))[DESCRIPTIVE[2]]
    )


def test_every_option_is_described_with_its_failures_and_warnings():
    plans = {"A": example("s2d-4node-2022"), "B": example("article-2nic-lab")}

    found = sections(plans)
    short = sections(plans, replace(INFO, left_out=("resilience",)))

    other, shorter = (text_of(*each["Comparison of options"]) for each in (found, short))
    for said in ("Option B: Not supported by Microsoft", "iSCSI", "The central storage fails"):
        assert said in other
        assert said in shorter
    assert ["A switch fails" in each for each in (other, shorter)] == [True, False]


def test_vmware_proposal_says_how_the_vms_are_migrated():
    plan = example("iscsi-2node-2025")
    waves = (MoveWave(name="All", day="2027-04-01", systems=11),)

    planned = sections(replace(plan, scenario="vmware_migration"))["Migration from VMware"]
    restored = sections(plan, migration=Migration(waves=waves, method=METHODS["backup"].title))

    assert "back up each VM and restore it" in text_of(*planned)
    assert "back up each VM and restore it" in text_of(*restored["Migration from VMware"])
    assert "to replace your VMware environment" in text_of(*restored[""])


@pytest.mark.parametrize(
    ("ends_on", "said"),
    [
        ("2026-10-13", "ended on 13 October 2026. Your existing servers will remain in use until"),
        (
            "2027-01-12",
            "ends on 12 January 2027, about twelve weeks before the planned end of the migration",
        ),
        ("2027-04-30", None),
    ],
)
def test_gap_between_end_of_support_and_migration_is_named(ends_on, said):
    plan = replace(example("iscsi-2node-2025"), scenario="hyper_v_migration")
    found = sections(plan, situation=Situation(support_ends_on=ends_on))

    text = text_of(*found["Project plan"])
    assert said in text if said else "Gap in security updates" not in text


def test_default_migration_phase_grows_with_the_vms_unless_tasks_determine_it():
    with_tasks = replace(sixty_vms(), scenario="vmware_migration")

    assert with_default_weeks(TEXTS.phases, sixty_vms())[3].weeks == 3
    assert with_default_weeks(TEXTS.phases, with_tasks) == TEXTS.phases
    assert with_default_weeks(TEXTS.phases, example("iscsi-2node-2025")) == TEXTS.phases


def test_cost_comparison_includes_annual_costs_unless_they_are_optional():
    support = Price(group="yearly", name="Support", unit_price_cents=100, quantity={"A": 1})
    offer = Offer(prices=(support, replace(support, name="Monitoring", optional=True)))

    (line,) = move_costs(offer, Migration())

    assert (line.item, line.amounts_cents) == (YEARLY, (0, 300, 0, 500))
