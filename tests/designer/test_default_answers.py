"""Tests for the wizard's defaults, and for giving the answers one at a time."""

import random
from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.plan import VERSIONS
from planner.engine.designer.answering import answers_of, change_answers, default_plan, derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.stages.storage import storage_types
from planner.engine.designer.stages.vms import vm_row
from planner.engine.designer.topics import assumed_topics
from planner.engine.rules import check
from planner.engine.rules.team_policy import NO_POLICY, TeamPolicy
from planner.engine.schema import Vm, VmDisk, VmNic

pytestmark = pytest.mark.slow

MANY_VMS = (vm_row(count=300, vcpus=4, memory_gib=16, disk_gib=100),)
IMPORTED = (
    Vm(
        name="ERP",
        vcpus=4,
        memory_gib=16,
        disks=(VmDisk(name="Disk 1", size_gib=100),),
        nics=(VmNic(name="NIC 1", address="10.20.10.11"),),
    ),
)
NETWORKING = ("nics", "subnet", "vlan", "domain")
CHOICES = {
    "client": ["Fabrikam"],
    "windows_server": ["2016", "2022"],
    "environment": ["lab", "production"],
    "vms": [MANY_VMS, IMPORTED],
    "growth_percent": [0, 10, 25],
    "failures": [0, 1, 2],
    "nodes": [3, 4],
    "processor_vendor": ["amd"],
    "cores_per_socket": [16],
    "storage": storage_types("2016"),
    "nics": [((speed, "none"),) * ports for speed in (1, 25) for ports in (2, 3, 6)],
    "subnet": ["10.20.10.0/24", "10.0.0.0/24"],
    "vlan": [10],
    "domain": ["corp.fabrikam.com"],
}


def answered(*steps):
    """Return the default plan after each of these sets of answers was given and saved in turn."""
    plan = derive(default_answers())
    for given in steps:
        plan = change_answers(plan, answers_of(plan).given(**given))
    return plan


def problems(plan, policy=NO_POLICY):
    return {each.rule.id for each in check(plan, stage="proposal", policy=policy).findings}


@pytest.mark.parametrize("version", VERSIONS[::-1])
def test_default_plan_is_supported_with_every_storage_type(version):
    for storage in storage_types(version):
        plan = derive(default_answers(windows_server=version, storage=storage))
        report = check(plan, stage="proposal")

        assert (report.verdict, report.question_count) == ("supported", 0), storage


def test_defaults_are_listed_as_topics_to_confirm_until_they_are_answered():
    def topics(plan):
        return {each.topic.title: each.value for each in assumed_topics(plan)}

    defaults = {
        "Workload": "38 VMs with 464\N{NARROW NO-BREAK SPACE}GiB of memory",
        "Storage type": "iSCSI",
        "Domain": "corp.example.com",
        "Windows Server version": "Windows Server 2025",
        "Resilience": "Tolerates 1 node failure",
        "Environment": "Production",
    }
    given = {name: CHOICES[name][0] for name in CHOICES}

    assert topics(answered()).items() >= defaults.items()
    assert topics(answered(given)).keys().isdisjoint(defaults)


@pytest.mark.parametrize("seed", range(12))
def test_answers_in_the_order_of_the_steps_give_the_plan_that_is_derived_from_all_of_them(seed):
    chance = random.Random(seed)  # noqa: S311  # only picks test cases
    given = {name: chance.choice(CHOICES[name]) for name in chance.sample(list(CHOICES), 7)}

    plan = answered(
        *({name: given[name]} for name in CHOICES if name in given and name not in NETWORKING),
        {name: given[name] for name in NETWORKING if name in given},
    )

    assert plan == derive(default_answers(**given))


def test_node_count_follows_the_workload_unless_it_was_chosen():
    assert len(answered({"vms": MANY_VMS}).nodes) == 9
    assert len(answered({"nodes": 3}, {"vms": MANY_VMS}).nodes) == 3


def test_layout_of_three_nics_follows_their_speed_unless_it_was_chosen():
    fast, slow = ({"nics": ((speed, "none"),) * 3} for speed in (25, 1))

    assert answered(fast, slow) == answered(slow)
    assert answered(slow, fast) == answered(fast)
    assert answered(slow | {"layout": "team"}, fast).teams
    assert not answered(slow | {"layout": "dedicated"}, fast).teams


def test_imported_addresses_survive_until_the_subnet_is_answered():
    waiting = answered({"vms": IMPORTED})
    plan = answered({"vms": IMPORTED}, {"subnet": "10.20.10.0/24"})

    assert plan.vms[0].nics[0].address == "10.20.10.11"
    assert not problems(waiting)
    assert not problems(plan)
    assert problems(confirm(waiting, assumed_places(waiting))) == {
        "guest_networks.address-outside-subnet"
    }


@pytest.mark.parametrize(
    "policy",
    [
        TeamPolicy(volume_free_percent=40),
        TeamPolicy(node_failures_to_tolerate=2),
        TeamPolicy(vcpus_per_core_limit=1.5),
    ],
    ids=["free space", "failures", "vCPUs"],
)
def test_default_plan_meets_a_stricter_team_policy_even_after_changes(policy):
    plan = default_plan(policy)
    changed = change_answers(plan, answers_of(plan).given(growth_percent=20))

    assert problems(answered(), policy)
    assert not problems(plan, policy)
    assert not problems(changed, policy)


def test_team_policy_that_is_no_stricter_leaves_the_defaults_alone():
    policy = TeamPolicy(node_failures_to_tolerate=1, volume_free_percent=10)

    assert default_plan(policy) == answered()


@pytest.mark.parametrize(
    ("controllers", "ends"),
    [(2, ["A0", "B0", "A1", "B1"]), (1, ["A0", "A1", "A2", "A3"])],
)
def test_sas_nodes_are_cabled_directly_to_the_array(controllers, ends):
    plan = derive(replace(default_answers(storage="sas", nodes=2), controllers=controllers))

    cables = [(hba.direct_cable, hba.switch_port) for node in plan.nodes for hba in node.hbas]
    assert cables == [(True, f"SAN01 {end}") for end in ends]
