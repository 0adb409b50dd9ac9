"""Tests of what the opening chapters and the findings say about particular designs."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.capacity.memory import memory_with_nodes_down
from planner.engine.analysis.failures import failure_matrix
from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.chapters.design.decisions import decisions
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.documents.chapters.design.storage_sizing import storage_sizing
from planner.engine.documents.chapters.reasoning.assumptions import assumed_values
from planner.engine.documents.chapters.reasoning.failure_summary import failure_table
from planner.engine.documents.chapters.reasoning.remediations import remediations
from planner.engine.documents.content.blocks import DASH, Table
from planner.engine.documents.html import document_html
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from planner.engine.rules.stages import stage_of
from planner.engine.schema import Quorum, Witness
from tests.documents.chapters.reading import TWO_NODES, summary_of, text_of
from tests.documents.conftest import INFO
from tests.documents.corpus import for_every_plan, plan_named, sheets_of, texts_of
from tests.support.running import running_cluster

SAS = "answers:2019-sas"
OLD_CLUSTER = {
    "nodes": 2,
    "windows_server": "2008r2",
    "storage": "iSCSI",
    "nics": "4 x 1",
    "vms": "6 x 1/4/60",
}


def rack_impacts(plan):
    """Map each rack to the impacts that the summary and the annex give for its failure."""
    rows = [(row[0].text, row[1].text) for row in failure_table(plan).rows]
    rows += [(row.title, row.loss.label) for row in failure_matrix(plan).singles]
    impacts = {}
    for titles, impact in rows:
        for names in re.findall(r"(?m)^Rack ((?:(?! and ).)+)$", titles):
            for name in re.split(", | or ", names):
                impacts.setdefault(name, set()).add(impact.lower())
    return impacts


@for_every_plan
def test_rack_is_never_both_an_outage_and_unknown(name):
    impacts = rack_impacts(plan_named(name))

    assert not [rack for rack, each in impacts.items() if {"outage", "unknown"} <= each]


@pytest.mark.parametrize(
    ("racks", "expected"),
    [(("R1", "R1"), {"R1": {"outage"}}), (("R1", "R2"), {"R1": {"unknown"}, "R2": {"unknown"}})],
)
def test_rack_has_one_impact_if_the_racks_of_the_nodes_are_not_set(racks, expected):
    plan = plan_named(SAS)
    switches = tuple(replace(e, rack=rack) for e, rack in zip(plan.switches, racks, strict=True))
    nodes = tuple(replace(node, rack=None) for node in plan.nodes)

    assert rack_impacts(replace(plan, switches=switches, nodes=nodes)) == expected


def test_rack_failure_is_not_called_harmless_at_best():
    plan = map_parts(plan_named(SAS), "switches/*/rack", lambda at, _: f"Rack of {at[1]}")

    text = text_of((failure_table(plan),))

    assert "HV01 to HV04 and SAN01. At worst, the failure causes an outage." in text


def test_sizing_without_quorum_states_the_headroom_with_a_node_down():
    plan = replace(plan_named(TWO_NODES), quorum=Quorum(witness=Witness(type="none")))
    memory = memory_with_nodes_down(plan, 1)
    left = round(memory.supply_left_gib) - round(memory.demand_gib)

    text = text_of(sizing(plan)).replace("\u00a0", " ")

    assert "can lose quorum with one node down" in text
    assert f"memory headroom would drop to {left} GiB" in text


def test_local_disks_are_not_charged_to_the_volumes():
    plan = plan_named(f"existing_cluster:{TWO_NODES}")
    first, *others = plan.vms
    disks = tuple(replace(disk, volume=None) for disk in first.disks)
    plan = replace(plan, vms=(replace(first, disks=disks, local_device="disk on D:"), *others))
    report = check(plan)

    text = text_of(storage_sizing(plan))

    assert "All volumes" not in text
    assert "of virtual disks is stored outside these volumes" in text
    assert "files to cluster storage" in text_of(remediations(plan, report))


def test_2008_r2_assumes_no_later_features():
    plan = plan_named(SAS)
    nodes = tuple(replace(node, secure_boot=False) for node in plan.nodes)
    old = replace(plan, windows_server="2008r2", nodes=nodes)

    assert "Secure Boot, " in text_of(assumed_values(plan))
    assert not re.search("Secure Boot, |[Ss]tartup priority", text_of(assumed_values(old)))


def test_remediations_are_about_the_cluster():
    plan = plan_named("example:article-fc")
    remedies = {each.rule.id: each.rule.remedy for each in check(plan).findings if not each.missing}

    assert "team the NICs" in remedies["single_points.single-nic"]
    assert not [each for each in remedies.values() if "“" in each]


def test_iqn_is_not_needed_until_the_build():
    assert stage_of("iscsi_initiator") == "build"


def test_separate_ports_are_not_claimed_before_the_vms_have_a_port():
    plans = (plan_named(name) for name in (TWO_NODES, "example:half-done-2019"))

    claims = ["use separate ports" in text_of(decisions(plan, "2026-12-26")) for plan in plans]

    assert claims == [True, False]


def test_sites_of_the_same_size_share_one_calculation():
    text = text_of(sizing(plan_named("example:two-rooms-2025")))

    assert text.count("Available if Room 1 or Room 2 fails") == text.count("Available if") == 1


@pytest.mark.parametrize(
    ("growth", "factor", "verdict"),
    [(300, 1, "can run today's VMs, but"), (0, 4, "too small for this workload")],
)
def test_sizing_tells_a_shortfall_today_from_one_after_growth(growth, factor, verdict):
    plan = plan_named(TWO_NODES)
    vms = tuple(replace(vm, count=vm.count * factor) for vm in plan.vms)
    plan = replace(plan, vms=vms, capacity=replace(plan.capacity, growth_percent=growth))

    assert verdict in sizing(plan)[0].text


def test_summary_mentions_volumes_that_are_too_small():
    sound = plan_named(TWO_NODES)
    plan = replace(sound, capacity=replace(sound.capacity, volume_free_percent=90))

    assert ["too small" in summary_of(each) for each in (sound, plan)] == [False, True]


def test_network_team_confirms_the_vlan_that_the_wizard_gave_the_vms():
    plan = plan_named(SAS)

    assert f"All VMs connect to VLAN {plan.vms[0].nics[0].vlan}." in text_of(sheets_of(plan)[0])
    assert "All VMs connect to" not in text_of(sheets_of(replace(plan, assumed=())))


@pytest.mark.parametrize(("memory_gib", "is_shortfall"), [(512, False), (64, True)])
def test_memory_shortfall_is_not_printed_in_the_color_of_a_good_result(memory_gib, is_shortfall):
    plan = plan_named(TWO_NODES)
    plan = replace(plan, nodes=tuple(replace(node, memory_gib=memory_gib) for node in plan.nodes))

    html = document_html(build_plan(plan, check(plan), INFO))

    assert ('class="total shortfall"' in html) is is_shortfall


def test_last_node_offers_exactly_its_usable_memory():
    plan = plan_named("example:iscsi-2node-2025")
    nodes = tuple(replace(node, memory_gib=64) for node in plan.nodes)
    capacity = replace(plan.capacity, host_reserve_gib=6.4)

    rows = sizing(replace(plan, nodes=nodes, capacity=capacity))[1].rows

    usable, available = (r[1].text for r in rows if r[0].text.startswith(("Usable", "Available")))
    assert usable == available
    assert usable.endswith(".6")


def test_existing_vm_network_is_not_assumed_to_be_unused():
    plan = plan_named(SAS)
    servers = replace(plan.networks[-1], name="Servers", purposes=("vm",), subnet="10.9.9.0/24")
    plan = replace(plan, networks=(*plan.networks, servers), scenario="vmware_migration")

    *_, unused, in_use = next(e for e in sheets_of(plan)[0].body if isinstance(e, Table)).rows

    assert (unused[-1].text, in_use[-1].text) == ("Whole subnet, not routed", DASH)


def test_summary_says_when_a_harmless_failure_stops_live_migration():
    plan = quick_start(OLD_CLUSTER)

    (row,) = (row for row in failure_table(plan).rows if "Switch LAN-B" in row[0].text)

    assert row[1].text == "No live migration"
    assert "cannot use live migration" in row[2].text
    assert "live migration" not in text_of((failure_table(plan_named(SAS)),))


def test_finding_about_a_row_of_vms_says_how_many_it_affects():
    plan = plan_named(TWO_NODES)
    first, *others = plan.vms
    nics = tuple(replace(nic, vlan=999) for nic in first.nics)
    plan = replace(plan, vms=(replace(first, count=7, nics=nics), *others))

    text = " ".join(texts_of(remediations(plan, check(plan))))

    assert f"every VM in the {first.name} group (7 VMs)." in text


def test_sizing_is_not_called_sufficient_if_a_node_failure_leaves_too_little_memory():
    text = text_of(sizing(running_cluster(witness="none")))

    assert "GiB short" in text
    assert "sufficient" not in text


def test_no_finding_moves_traffic_to_the_slow_ports_that_the_changes_retired():
    plan = running_cluster(scenario="new_cluster", owned="servers, storage, switches")

    rules = {finding.rule.id for finding in recommend(plan).report.findings}

    assert "network.management-beside-vms" not in rules
