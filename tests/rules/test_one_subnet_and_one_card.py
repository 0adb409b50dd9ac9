"""Describing one iSCSI subnet confirms nothing, and one card's finding hides no other's."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.design import design
from planner.engine.rules import check
from planner.engine.vmware.split_hardware import with_hardware_still_kept
from tests.documents.chapters.array_designs import answered
from tests.support.builders import a_plan
from tests.support.printed_jobs import changed, migration, new_cluster
from tests.support.running import running_cluster

RULE = "subnets.iscsi-nics-in-one-subnet"
SUPPORT = "storage/arrays/*/single_subnet_support"


def outcome(plan):
    return {finding.level for finding in check(plan).findings if finding.rule.id == RULE}


def on_one_subnet(model, job=new_cluster):
    storage = ", ".join(filter(None, ("iSCSI", model, "10 TB", "one subnet")))
    return new_cluster(storage) if job is new_cluster else job(storage=storage, networks=None)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("job", [new_cluster, running_cluster])
@pytest.mark.parametrize(
    ("model", "expected"),
    [
        ("Dell PowerVault ME5024", {"risk"}),
        ("Dell ME4012", {"risk"}),
        ("Dell ME5", {"risk"}),
        ("HPE MSA 2060", {"risk"}),
        ("HPE Nimble HF20", set()),
        ("Dell EqualLogic PS6210", set()),
        ("Fabrikam Store 200", {"unknown"}),
        ("", {"unknown"}),
    ],
)
def test_choosing_one_subnet_keeps_the_layout_but_confirms_nothing(job, model, expected):
    plan = on_one_subnet(model, job)

    assert (len(plan.networks_for("iscsi")), plan.storage.arrays[0].single_subnet) == (1, True)
    assert outcome(plan) == expected


@pytest.mark.parametrize("model", ["Dell PowerVault ME5024", "Fabrikam Store 200"])
@pytest.mark.parametrize(("answer", "expected"), [("yes", set()), (None, set()), ("no", {"risk"})])
def test_answer_or_a_yes_from_an_earlier_version_decides(model, answer, expected):
    assert outcome(with_value(on_one_subnet(model), SUPPORT, answer)) == expected


@pytest.mark.parametrize("answer", ["yes", None])
def test_other_answers_keep_a_confirmation_but_another_model_does_not(answer):
    confirmed = with_value(on_one_subnet("Fabrikam Store 200"), SUPPORT, answer)

    assert outcome(answered(confirmed, usable_gib=30_000)) == set()
    assert outcome(answered(confirmed, array_model="Store 900")) == {"unknown"}


def test_answer_that_comes_with_another_model_is_kept():
    before = on_one_subnet("Fabrikam Store 200")
    after = with_value(with_value(before, SUPPORT, "yes"), "storage/arrays/*/model", "Store 900")

    assert outcome(design(before, after)) == set()


def test_cluster_that_is_split_off_keeps_the_answer_about_the_clients_array():
    storage = "iSCSI, Dell PowerVault ME5024, 20 TB, one subnet"
    whole = migration("vmware_migration", storage, owned=["storage"])
    whole = with_value(whole, SUPPORT, "yes")
    blank = replace(a_plan(), nodes=(), scenario=whole.scenario, vms=whole.vms)

    (cluster,) = with_hardware_still_kept([blank], whole)

    assert (cluster.storage.arrays[0].single_subnet, outcome(cluster)) == (True, set())


def test_new_array_does_not_inherit_the_support_of_the_old_one():
    assert outcome(changed("array", storage="iSCSI, HPE Nimble HF20, 20 TB")) == {"unknown"}


@pytest.mark.parametrize(
    "cards", [{"Onboard": "2 x 10", "Slot 1": "2 x 10"}, {"Onboard": "4 x 10"}]
)
def test_each_card_is_reported_once(cards):
    ports = {"NIC1, NIC2": "management, heartbeat, live migration", "NIC3, NIC4": "VMs"}
    plan = running_cluster(storage="FC, 10 TB", cards=cards, ports=ports, networks=None)

    rules = [finding.rule.id for finding in check(plan).findings]

    assert rules.count("redundancy.shared-card") == len(plan.nodes)
    assert rules.count("aggregation.one-card") == len(cards) - 1
