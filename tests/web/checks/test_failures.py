"""Tests for the failure analysis page, which simulates component failures and node drains."""

import html
import re
from dataclasses import replace

import pytest
from django.urls import reverse
from lxml.html import fromstring

from planner.engine.analysis.failures import components_of
from planner.engine.analysis.failures.components import KINDS
from planner.engine.schema import LiveMigration, Quorum, RecoveryGroup, Site, Witness
from planner.services.plans.saving import create_plan
from planner.web.parts.failure_selection import GROUPS
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_vm,
    an_interface,
    example,
)
from tests.support.pages import markup, texts

pytestmark = pytest.mark.django_db


@pytest.fixture
def show(sign_in, alice, team):
    """Return a function that stores a plan and gets its failure analysis page with ``query``."""
    web = sign_in(alice)

    def get(plan, query=""):
        row = create_plan(team=team, plan=plan, by=alice)
        return web.get(f"{reverse('plan-failures', args=[row.code])}?{query}")

    return get


def two_sites(witness="none"):
    nodes = [a_node(f"HV{number}", site="A" if number < 3 else "B") for number in (1, 2, 3, 4)]
    quorum = Quorum(witness=Witness(type=witness))
    return a_plan(
        *nodes, windows_server="2019", sites=(Site(name="A"), Site(name="B")), quorum=quorum
    )


def cluster(*vms, speed_gbps=10, version="2022"):
    nodes = [
        a_node(n, memory_gib=72, nics=(a_nic(speed_gbps=speed_gbps),), interfaces=(an_interface(),))
        for n in ("HV01", "HV02")
    ]
    plan = a_plan(*nodes, vms=vms, networks=(a_network("LAN", "live_migration"),))
    moving = LiveMigration(networks=("LAN",), simultaneous=2)
    return replace(plan, live_migration=moving, windows_server=version)


def titles(rows):
    return [row.title for row, *_ in rows]


def facts(page):
    return dict(page.context["outcome"]["facts"])


def selected(page):
    return [str(part) for part in page.context["selection"].parts]


def link(page, label):
    """Return the query string that the drawing's link with the accessible name ``label`` has."""
    tag = re.findall(rf"<a [^>]*><title>{label}</title>", page.text)[0]
    (href,) = re.findall(r' href="\?([^"]*)"', tag)
    assert f' hx-get="?{href}"' in tag
    return html.unescape(href)


def offered(page):
    return re.findall(r'<option value="([^"]+)"', markup(page))


def test_picker_has_a_group_for_every_kind_of_component():
    assert {kind for kinds in GROUPS.values() for kind in kinds} == set(KINDS)


def test_failure_summary_names_components_that_stop_all_vms(show):
    page = show(example("article-3nic-iscsi"))

    assert "Single points of failure: Switch SW-LAN; Switch SW-STO" in page.text
    assert "The cluster stops, or all VMs are offline or unreachable." in page.text


def test_failures_without_impact_are_listed_only_on_request(show):
    with_impact = show(example("iscsi-6node-2022"))
    without = show(example("iscsi-6node-2022"), "effect=unnoticed")

    assert titles(with_impact.context["singles"]) == [
        "Any node",
        "Array PST01",
        "Rack R1",
        "Rack R2",
    ]
    assert {word for *_, word, _ in without.context["singles"]} == {"No impact"}


def test_table_beside_drawing_lists_every_single_failure_worst_first(show):
    page = show(example("iscsi-2node-2025"))

    links = "//ul[@class='failure-list']//a"
    labels = [label.removeprefix("Simulate ") for label in texts(page, f"{links}/span[1]")]
    rows = list(zip(labels, fromstring(page.text).xpath(f"{links}/@href"), strict=True))

    assert rows[:3] == [
        ("Array PST01", "?lose=array:PST01"),
        ("Rack R1", "?lose=rack:R1"),
        ("HV01 or HV02", "?lose=node:HV01"),
    ]
    assert rows[-1] == ("The witness", "?lose=witness")


def test_selecting_switch_in_drawing_shows_effect_of_its_failure_on_vms_and_quorum(show):
    plan = example("iscsi-6node-2022")

    page = show(plan, link(show(plan), "Fail SW-LAN-A"))

    assert "SW-LAN-A has failed. No VM is affected." in page.text
    assert plan.nodes[-1].name in page.context["outcome"]["answer"]
    assert texts(page, "//dt[.='VMs keep running']/following-sibling::dd") == ["60"]
    assert (
        facts(page)["Quorum"][0]
        == "7 of 7 votes are available (4 required), so the cluster keeps running."
    )


def test_drawing_adds_to_selection_and_restores_selected_part(show):
    page = show(example("iscsi-2node-2025"), "lose=node:HV01&lose=witness&how=in-order")

    assert link(page, "Restore HV01") == "lose=witness&how=in-order"
    assert link(page, "Fail HV02") == "lose=node:HV01&lose=witness&lose=node:HV02&how=in-order"
    assert "HV01 and the witness have failed one at a time" in page.text
    assert 'href="?lose=node:HV01&amp;lose=witness">Fail them at the same time<' in markup(page)


def test_any_part_can_be_failed_and_restored_without_the_drawing(show):
    plan = example("article-fc")

    page = show(plan, "lose=rack:R4&lose=feed:B")

    assert {*offered(page), *selected(page)} == {str(part) for part in components_of(plan)}
    assert "rack:R4" not in offered(page)
    assert '<a href="?lose=feed:B">Restore rack R4</a>' in page.text


def test_drawing_drains_one_node_at_a_time_and_shows_where_its_vms_go(show):
    page = show(example("iscsi-2node-2025"), "how=drain&lose=node:HV01")

    assert link(page, "Drain HV02") == "lose=node:HV02&how=drain"
    assert link(page, "Resume HV01") == "how=drain"
    assert "lose=switch:SW-LAN-A&amp;how=drain" not in page.text
    assert offered(page) == ["node:HV02"]
    assert set(page.context["outcome"]["failure"].hosts.values()) == {"HV02"}


def test_node_failure_shows_vm_restart_and_drain_targets(show):
    page = show(example("article-3nic-iscsi"), "lose=node:hv01&lose=&lose=")

    (restarted,) = facts(page)["VMs restart on"]
    assert restarted.startswith("HV02: ")
    assert len(restarted.split(", ")) == 6
    (drained,) = facts(page)["With a planned drain"]
    assert drained.startswith("HV01 can be drained. 6 VMs live migrate to HV02 in about ")


def test_query_string_may_omit_component_type_when_component_name_is_unique(show):
    assert selected(show(example("article-3nic-iscsi"), "lose=SW-STO")) == ["switch:SW-STO"]


def test_four_of_six_nodes_failing_in_sequence_keep_quorum_but_failing_at_once_lose_it(show):
    lost = "&".join(f"lose=node:CHV-N0{number}" for number in (1, 2, 3, 4))

    at_once = show(example("iscsi-6node-2022"), lost)
    in_turn = show(example("iscsi-6node-2022"), f"{lost}&how=in-order")

    assert facts(at_once)["Quorum"][0].endswith(
        "3 of 7 votes are available (4 required), so the cluster stops."
    )
    assert len(facts(in_turn)["Quorum"]) == 4 + 1
    assert facts(in_turn)["Running nodes"] == ["CHV-N05, CHV-N06"]


def test_failure_of_both_lan_switches_loses_quorum(show):
    page = show(example("iscsi-6node-2022"), "lose=switch:SW-LAN-A&lose=switch:SW-LAN-B")

    assert facts(page)["Quorum"] == ["Lost (7 votes, 4 required)"]


def test_site_link_is_assumed_when_plan_has_none_so_its_failure_can_be_simulated(show):
    page = show(two_sites("cloud"), "lose=link:A \u2013 B")

    assert facts(page)["Running nodes"] == ["HV1, HV2"]
    assert (
        "The site link A \u2013 B is not in the plan, so the analysis assumes that it exists."
        in page.text
    )


def test_unknown_component_shows_error_and_keeps_selection(show):
    page = show(example("article-3nic-iscsi"), "lose=node:HV01&lose=node:HV9")

    assert "<title>Error:" in page.text
    assert "Component “node:HV9” was not found" in page.text
    assert selected(page) == ["node:HV01"]


def test_selection_is_limited_to_16_components_with_message(show):
    query = "&".join(f"lose=node:HV{number:02}" for number in range(1, 18))

    page = show(a_plan(*[a_node(f"HV{number:02}") for number in range(1, 18)]), query)

    assert len(selected(page)) == 16
    assert "You can select up to 16 components." in page.text


def test_malformed_query_selects_nothing_and_shows_no_error(show):
    selection = show(two_sites(), "lose=,&lose=%00").context["selection"]

    assert (selection.parts, selection.error) == ((), "")


def test_plan_without_nodes_shows_empty_state(show):
    assert texts(show(a_plan()), "//h1") == ["There are no nodes to fail yet"]


def test_missing_witness_shows_link_to_set_witness(show):
    assert ">Configure witness</a>" in show(example("half-done-2019")).text


def test_failures_page_for_64_nodes_stays_under_size_limit(show):
    nodes = [a_node(f"HV{number:02}") for number in range(1, 65)]

    page = show(a_plan(*nodes, quorum=Quorum(witness=Witness(type="cloud"))), "lose=node:HV01")

    assert len(page.text) < 40_000
    assert len(re.findall(r"<[a-z]", page.text)) < 800


def test_drain_without_selection_reports_result_for_every_node(show):
    page = show(cluster(a_vm("WEB", count=4, memory_gib=8)), "how=drain")

    assert page.context["outcome"]["answer"].startswith("Each of the 2 nodes can be drained.")
    assert [row[1].text for row in page.context["outcome"]["drains"].rows] == ["yes", "yes"]
    assert "While one node is drained, the other node runs all VMs" in page.text


@pytest.mark.parametrize(("version", "helps"), [("2012", False), ("2012r2", True)])
def test_drain_result_mentions_live_migration_compression_for_2012_r2_but_not_2012(
    show, version, helps
):
    page = show(cluster(a_vm("WEB", memory_gib=8), version=version), "lose=node:HV01&how=drain")

    assert "VMs that write heavily to memory take longer to live migrate." in page.text
    assert ("Compression reduces the duration" in page.text) is helps


def test_overcommitted_cluster_reports_that_no_node_can_be_drained(show):
    plan = cluster(a_vm("WEB", count=2, memory_gib=60), a_vm("SQL", memory_gib=60))

    assert show(plan, "how=drain").context["outcome"]["answer"] == (
        "No node can be drained because 1 VM does not fit even with all nodes up."
    )


def test_drain_names_vms_that_do_not_fit_on_other_nodes(show):
    page = show(cluster(a_vm("WEB", count=2, memory_gib=40)), "how=drain&lose=node:HV01")

    assert page.context["outcome"]["answer"] == (
        "HV01 cannot be drained while keeping all VMs running. Some VMs, for example WEB-1, do "
        "not fit on the other nodes."
    )


def test_drain_time_is_omitted_when_nic_speed_is_not_set(show):
    page = show(
        cluster(a_vm("WEB", count=2, memory_gib=8), speed_gbps=None), "lose=node:HV01&how=drain"
    )

    assert page.context["outcome"]["answer"] == "HV01 can be drained. 1 VM live migrates to HV02."
    assert "This analysis requires values that are not set yet: " in page.text


def test_vm_list_of_drained_node_is_paginated(show):
    page = show(cluster(a_vm("WEB", count=120, memory_gib=0.5)), "lose=node:HV01&how=drain&page=1")

    assert '<a href="?lose=node:HV01&amp;how=drain&amp;page=2">Next</a>' in page.text
    assert "1 to 50 of 60" in page.text


def test_disaster_recovery_row_appears_when_all_nodes_fail_but_not_when_one_fails(show):
    group = RecoveryGroup(name="Orders", lost_minutes=15, target="Harbour")
    quorum = Quorum(witness=Witness(type="cloud"))
    plan = replace(cluster(a_vm("SQL", memory_gib=8)), recovery=(group,), quorum=quorum)

    outage = show(plan, "lose=node:HV01&lose=node:HV02")
    failover = show(plan, "lose=node:HV01")

    assert facts(outage)["Disaster recovery"] == [
        (
            "Orders (1 VM): Hyper-V Replica to Harbour (suggested); data loss: up to 15 minutes; "
            "recovery time: 1 to 4 hours (manual failover)"
        )
    ]
    assert "Disaster recovery" not in facts(failover)
    assert "Disaster recovery" in failover.text


def test_disaster_recovery_is_hidden_without_recovery_groups(show):
    assert "Disaster recovery" not in show(cluster(a_vm("SQL", memory_gib=8))).text
