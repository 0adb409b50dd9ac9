"""Tests that plans which an earlier version derived keep their design in the wizard.

That version numbered VLANs from 10, sized volumes in steps of 64 GiB, always chose Datacenter, used
a two-way mirror on two nodes, and gave each type of NIC port its own cards.
"""

import gzip
from dataclasses import replace
from ipaddress import ip_address, ip_network

import pytest

from planner.engine import plan_json
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.core.editing.assumptions import confirm
from planner.engine.designer.answering import answers_of, change_answers
from planner.services.offers.first_offer import create_first_offer
from tests.sizing.answer_sets import DATA
from tests.support.stored import now
from tests.web.design.pages import open_step

BOTH = pytest.mark.parametrize("name", ["iscsi", "pool"])


def stored(name):
    return plan_json.loads(gzip.decompress((DATA / f"stored-{name}.json.gz").read_bytes()))


def changed(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def with_first_count(plan, count):
    first, *rest = answers_of(plan).vms
    return changed(plan, vms=(replace(first, count=count), *rest))


def design(plan):
    resiliency = [each.resiliency for each in plan.storage.volumes]
    return plan.edition, plan.networks, resiliency, plan.nodes[0].nics


def test_stored_pool_keeps_the_capacity_that_its_answer_file_asked_for():
    plan = stored("pool")

    assert with_first_count(plan, 5).nodes[0].drives == plan.nodes[0].drives


@BOTH
def test_new_title_changes_nothing_else(name):
    plan = stored(name)

    assert replace(changed(plan, title="New"), title=plan.title, assumed=plan.assumed) == plan


@BOTH
def test_other_vm_count_keeps_the_design_while_the_volumes_follow(name):
    plan = stored(name)

    fewer, more = with_first_count(plan, 5), with_first_count(plan, 17)

    assert design(fewer) == design(more) == design(plan)
    assert all(space.spare_gib >= 0 for each in (fewer, more) for space in volume_spaces(each))


def test_second_controller_gets_addresses_in_the_stored_subnets():
    plan = changed(stored("iscsi"), controllers=2)

    subnets = {each.name: ip_network(each.subnet) for each in plan.networks}
    ports = plan.storage.arrays[0].ports
    assert plan.networks == stored("iscsi").networks
    assert [ip_address(port.address) in subnets[port.network] for port in ports] == [True] * 4


@pytest.mark.parametrize(("vlan", "own"), [(120, [121, 122, 123, 124]), (12, [13, 14, 15, 16])])
def test_stored_vlans_follow_the_lan(vlan, own):
    assert [each.vlan for each in changed(stored("iscsi"), vlan=vlan).networks] == [vlan, *own]


@BOTH
def test_unchanged_steps_save_nothing(web, store, name):
    row = store(stored(name))

    for step in ("project", "workload", "nodes", "storage", "networking", "addresses"):
        open_step(web, row, step).leave()

    assert now(row) == stored(name)


def test_review_names_resized_volumes_and_another_resiliency(web, store, alice):
    row = store(confirm(stored("pool"), {"capacity/growth_percent_per_year"}))
    create_first_offer(row=row, by=alice)

    def said(step, **typed):
        return open_step(web, row, step).submit(**typed).texts("//h2[.='Design']/../p")

    assert said("workload", growth="20") == [
        "Resize CSV01 and CSV02 from 3.38 TiB (3,456 GiB) to 5 TiB (5,120 GiB)."
    ]
    assert said("nodes", nodes="3")[::2] == [
        "Add the volume CSV03.",
        "Change the resiliency of CSV01 and CSV02 from two-way mirror to three-way mirror.",
    ]


def test_review_names_renumbered_networks(web, publish):
    page = open_step(web, publish(stored("pool")), "addresses").submit(vlan="10")

    assert page.texts("//h2[.='Design']/../p")[0] == (
        "Renumber Storage-1 from VLAN 10 (172.16.10.0/24) to VLAN 11 (172.16.11.0/24)."
    )
