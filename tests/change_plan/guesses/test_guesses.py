"""Which guesses are open, and how the documents print them."""

import re

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.planned_changes import add_node, replace_array
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers import offer_json
from planner.engine.recommendation import recommend
from tests.change_plan.guesses.guessed_clusters import (
    ONE_CARD_EACH,
    advice,
    cluster,
    faster_cards,
    guesses,
    plain,
)
from tests.documents.chapters.work import reading as documents
from tests.documents.proposal import texts as proposals
from tests.support.offers import offer_for
from tests.support.running import running_cluster
from tests.support.usual_changes import available_changes

pytestmark = pytest.mark.slow

GIGABIT = {"Onboard": "2 x 1", "Riser": "2 x 1"}


def checks(plan):
    return {check.key: plain(check.statement) for check in change_plan(plan).confirmations}


def proposal_of(plans):
    return prepare(offer_for(plans), plans, proposals.INFO).proposal


def test_new_hardware_is_never_a_guess():
    assert guesses(clusterwright.quick_start({})) == {}


def test_new_cluster_asks_only_about_the_hardware_that_it_reuses():
    plan = clusterwright.quick_start({"owned": ["storage"], "storage": "iSCSI, 40 TB"})

    assert list(guesses(plan)) == ["controllers", "array-free"]


def test_answered_cluster_has_at_most_three_guesses():
    today = running_cluster(
        growth="10%",
        volumes={"CSV01": "6 TB, 50% free"},
        array_free="5 TB",
        mpio="yes",
        switch_speed=10,
    )

    assert guesses(today) == {}
    for work in (advice, *(change.apply for change in available_changes(today))):
        assert len(guesses(work(today))) <= 3


def test_documents_and_json_have_the_same_list_before_the_signature():
    today = cluster(ports=ONE_CARD_EACH)
    recommendation = recommend(today)
    plan = recommendation.plan
    statements = list(guesses(plan).values())
    in_order = ".{1,6}".join(map(re.escape, statements))
    terms = proposals.sections(plan)["Assumptions and terms"]

    assert len(statements) > 3
    assert re.search(in_order, plain(documents.text_of(today, "summary")))
    above, _ = plain(documents.text_of(plan, "summary")).split("Signature")
    for guess in open_guesses(plan):  # The table of open questions sorts them by urgency.
        assert plain(guess.fact.question) in above
        assert plain(guess.fact.otherwise or guess.statement) in above
    assert re.search(in_order, plain(proposals.text_of(*terms)))
    for result in (recommendation, clusterwright.changes(plan)):
        listed = [item for item in result.as_json()["assumptions"] if "question" in item]
        assert [plain(item["statement"]) for item in listed] == statements


def test_only_the_paths_to_the_replaced_array_are_a_guess():
    plan = advice(cluster(storage="iSCSI, Synology RS3621xs+, 5 TB, 1 controller"))

    assert plan.storage.arrays[0].owned is False
    assert guesses(plan)["paths"] == "Each node has 2 paths to every LUN of SAN01."


def test_speed_that_a_kept_switch_never_carried_is_a_guess():
    plan = faster_cards(cluster(cards=GIGABIT))

    assert guesses(plan)["switch-speed"] == "LAN-A and LAN-B have free 25 Gbit/s ports."
    assert "switch-speed" not in guesses(faster_cards(cluster(cards=GIGABIT, switch_speed=25)))
    assert "switch-speed" not in guesses(add_node(cluster()))


def test_advice_for_a_gigabit_network_names_the_switch_and_the_array():
    plan = advice(cluster(cards=GIGABIT, ports=ONE_CARD_EACH, switches=1))

    assert guesses(plan)["switch-speed"] == "LAN-A has no free 10 Gbit/s ports today."
    assert checks(plan)["array-speed:SAN01"].startswith("SAN01 has 10 Gbit/s ports.")


def test_team_across_cards_of_unknown_models_is_a_guess():
    today = cluster(ports=ONE_CARD_EACH)

    assert "Onboard and Riser are the same model" in guesses(advice(today))["card-models"]
    assert "card-models" not in guesses(advice(with_value(today, "nodes/*/nics/*/model", "X710")))


def test_assumed_values_behind_tasks_are_listed_and_recorded():
    third_node = add_node(cluster(storage="S2D"))
    steps = documents.text_of(third_node, "build")

    assert "only with two nodes" in guesses(third_node)["resiliency"]
    assert checks(third_node)["vm-vlans"] == "The VMs use only the untagged network."
    assert "volumes" in guesses(replace_array(cluster()))
    assert "Get-VMNetworkAdapterVlan | Format-Table" in steps
    assert "SizeRemaining" in steps


@pytest.mark.parametrize("entered", [{}, {"volumes": {"CSV01": "4.9 TB"}}])
def test_only_entered_volumes_are_named(entered):
    recommendation = recommend(cluster(vms="12 x 2/8/340", growth="15%", **entered))
    (change,) = recommendation.changes
    tasks = change_plan(recommendation.plan).tasks
    (task,) = [task for task in tasks if task.kind == "extend_volumes"]

    for text in (change.explanation, " ".join(change.actions), task.summary):
        assert ("CSV01" in text) == bool(entered)
    assert (task.title == "Extend the volumes") != bool(entered)


def test_offer_stores_each_condition_once_with_its_options():
    offer = proposal_of({"A": add_node(cluster()), "B": replace_array(cluster())}).offer

    stored = offer_json.loads(offer_json.dumps(offer)).conditions

    assert stored.count("A domain controller runs outside the cluster.") == 1
    assert "SAN01 has two controllers (option A)." in map(plain, stored)
