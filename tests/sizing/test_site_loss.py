"""Tests that suggested servers for a plan with two sites can lose one of them."""

from dataclasses import replace

from planner.engine.analysis.placement.site_loss import worst_site_loss
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import Site
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.prices import LICENSE_PRICES
from planner.engine.sizing.restarts import restarts, with_servers
from planner.engine.sizing.server_choice import compare_servers
from planner.web.design.nodes.node_counts import count_card
from planner.web.design.nodes.nodes import NodesForm

SITES = (Site(name="North"), Site(name="South"), Site(name="Cloud", witness_only=True))
SERVER = ServerOffer(name="Server", cores=32, memory_gib=512, price=10_000)


def two_sites(**answers):
    """Return six nodes for 1,596 GiB of VMs after growth, which need four nodes of 512 GiB."""
    plan = quick_start({"nodes": 6, "vms": "100 x 2/12/50", "storage": "FC"} | answers)
    nodes = tuple(replace(node, site=SITES[n % 2].name) for n, node in enumerate(plan.nodes))
    return replace(plan, sites=SITES, nodes=nodes)


def test_server_choice_runs_all_vms_in_either_site():
    plan = replace(two_sites(), nodes=())
    work = Workload.of_vms(plan.vms)

    (choice,) = compare_servers(plan, work, [SERVER], LICENSE_PRICES).choices
    (local,) = compare_servers(replace(plan, sites=()), work, [SERVER], LICENSE_PRICES).choices

    assert (local.nodes, choice.nodes) == (5, 8)
    last = list(restarts(with_servers(plan, choice, plan.vms)))[-1]
    assert (last.down, last.left_off) == (("HV02", "HV04", "HV06", "HV08"), ())


def test_assumed_node_size_follows_more_vms_with_room_for_a_site():
    plan = two_sites()
    answers = answers_of(plan)

    grown = change_answers(plan, answers.given(vms=(replace(answers.vms[0], count=101),)))

    assert worst_site_loss(plan).grown.left_out
    assert not worst_site_loss(grown).grown.left_out


def test_node_cards_warn_about_counts_that_cannot_lose_a_site():
    plan = two_sites(server="2 x 16 cores, 512 GiB")

    cards = [count_card(plan, each) for each in NodesForm(plan, {}).counts]

    assert [(e.value, bool(e.warning)) for e in cards] == [("4", True), ("6", True), ("8", False)]


def test_listing_a_recovery_site_does_not_enlarge_nodes_that_are_in_no_site():
    plan = quick_start({"nodes": 3, "vms": "100 x 2/12/50"})
    answers = answers_of(plan).given(growth_percent=answers_of(plan).growth_percent + 1)

    with_sites = change_answers(replace(plan, sites=SITES), answers)

    assert with_sites.nodes == change_answers(plan, answers).nodes


def test_added_nodes_are_spread_over_the_sites():
    plan = two_sites()

    grown = change_answers(plan, answers_of(plan).given(nodes=8))

    assert [node.site for node in grown.nodes] == ["North", "South"] * 4
