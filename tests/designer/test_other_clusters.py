"""Tests that a second quick start cluster avoids the names and addresses of the first."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.analysis.several_clusters import addresses_used_twice, names_used_twice
from planner.engine.core.editing.assumptions import confirm_edited
from planner.engine.designer.answering import answers_of, change_answers, derive
from planner.engine.designer.chosen_servers import Site, with_whole_plan
from planner.engine.designer.questions.question import AnswersError
from planner.engine.rules import check
from planner.engine.sizing.server_choice import compare_servers
from tests.sizing.answer_sets import THREE_NODES
from tests.sizing.servers import PRICES, a_cluster, a_server, workload
from tests.support.builders import a_network, a_vm


@pytest.fixture(scope="module")
def first():
    """Return a plan with HV01 to HV03, LAN addresses 10.30.10.10 to .13 and VLANs 10 to 14."""
    return derive(THREE_NODES)


@pytest.fixture(scope="module")
def second(first):
    return derive(replace(THREE_NODES, nodes=2, others=(first,)))


def addresses(node):
    return [each.address for each in node.interfaces]


def test_second_cluster_continues_names_and_reuses_no_address(first, second):
    assert [node.name for node in second.nodes] == ["HV04", "HV05"]
    assert (second.cluster.name, second.cluster.addresses[0].address) == ("HV-CL02", "10.30.10.14")
    assert second.cluster.organizational_unit.startswith("OU=HV-CL02,")
    assert [array.name for array in second.storage.arrays] == ["SAN02"]
    assert [switch.name for switch in second.switches] == ["LAN-A-2", "LAN-B-2"]
    assert [(each.vlan, each.subnet) for each in second.networks] == [
        (vlan, f"10.30.{vlan}.0/24") for vlan in (10, 15, 16, 17, 18)
    ]
    assert addresses(second.nodes[0]) == [f"10.30.{vlan}.15" for vlan in (10, 15, 16, 17, 18)]
    assert names_used_twice([first, second]) == addresses_used_twice([first, second]) == ()
    assert check(second, stage="proposal").verdict == check(first, stage="proposal").verdict


def test_quick_start_answers_of_second_cluster_are_recoverable_after_confirming_assumptions(second):
    assert answers_of(replace(second, assumed=())).nodes == 2


def test_added_node_skips_names_and_addresses_of_other_cluster(first, second):
    """The second cluster already uses HV04, HV05 and 10.30.10.14 to .16."""
    answers = replace(answers_of(first), nodes=4, others=(second,))

    new = change_answers(first, answers).nodes[-1]

    assert (new.name, addresses(new)) == ("HV06", [f"10.30.{vlan}.17" for vlan in range(10, 15)])


def test_new_iscsi_networks_avoid_vlans_of_other_cluster(first):
    plan = derive(replace(THREE_NODES, storage="fibre_channel", others=(first,)))
    answers = replace(answers_of(plan), storage="iscsi", others=(first,))

    changed = change_answers(plan, answers)

    vlans = {each.name: each.vlan for each in changed.networks if "iscsi" in each.purposes}
    assert vlans == {"iSCSI-A": 17, "iSCSI-B": 18}
    assert addresses_used_twice([first, changed]) == ()


def test_subnet_too_small_for_both_clusters_is_refused(first):
    small = replace(THREE_NODES, subnet="10.30.10.0/28", others=(first,))

    with pytest.raises(AnswersError, match="Enter a subnet with at least 11 free addresses"):
        derive(replace(small, nodes=10))


def test_next_cluster_inherits_lan_and_domain_of_first(first):
    vms = (a_vm("SQL", count=8, vcpus=4, memory_gib=16),)
    plan = replace(a_cluster(), vms=vms)
    sizes = Counter({(4, 16 * 1024): 8})
    (choice,) = compare_servers(plan, workload(sizes), [a_server()], PRICES).choices
    lan = first.networks[0]
    moved = confirm_edited(
        first, replace(first, networks=(replace(lan, vlan=77), *first.networks[1:]))
    )

    complete_plan = with_whole_plan(plan, choice, Site(), (moved,))
    nodes = with_whole_plan(replace(plan, networks=(a_network(),)), choice, Site(), (moved,)).nodes

    new = complete_plan.networks[0]
    assert (new.vlan, new.subnet, new.gateway) == (77, lan.subnet, lan.gateway)
    assert complete_plan.directory.domain == first.directory.domain
    assert (
        [each.name for each in nodes]
        == [each.name for each in complete_plan.nodes]
        == ["HV04", "HV05"]
    )
