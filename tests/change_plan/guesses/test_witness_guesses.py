"""What a witness depends on stays an open question until somebody answers it."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.designer.assumptions import with_entered
from planner.engine.recommendation import recommend
from tests.change_plan.guesses.guessed_clusters import advice, cluster, guesses

pytestmark = pytest.mark.slow

ON_CLUSTER = ("quorum", "witness", "on_cluster")
INTERNET = ("quorum", "witness", "internet_at_each_site")


def share_in_a_room():
    return cluster(rooms=2, arrays=2, switches=2, witness="file share", witness_room=1)


@pytest.mark.parametrize(
    ("answers", "is_asked"),
    [
        ({"witness": "file share"}, True),
        ({"witness": r"\\nas\quorum"}, True),
        ({"witness": r"\\HV01\quorum"}, False),
        ({"witness": "file share", "witness_on_cluster": "no"}, False),
        ({"witness": "disk"}, False),
    ],
)
def test_host_of_the_share_is_asked_until_it_is_known(answers, is_asked):
    assert ("witness-host" in guesses(cluster(**answers))) is is_asked


def test_unset_host_of_the_share_is_asked():
    today = with_value(cluster(witness="file share"), "quorum/witness/on_cluster", None)

    assert "witness-host" in guesses(today)


def test_share_on_the_cluster_is_replaced_first():
    today = cluster(witness="file share", witness_on_cluster="yes")

    assert recommend(today).changes[0].key == "witness"


@pytest.mark.parametrize(
    ("has_two_lines", "witness_type"), [(None, "cloud"), (True, "cloud"), (False, "file_share")]
)
def test_witness_for_two_rooms_follows_their_internet_lines(has_two_lines, witness_type):
    plan = advice(with_entered(share_in_a_room(), {INTERNET: has_two_lines}))

    assert plan.quorum.witness.type == witness_type
    assert plan.quorum.witness.site not in {node.site for node in plan.nodes}
    assert ("internet-lines" in guesses(plan)) is (has_two_lines is None)


def test_cloud_witness_in_one_room_needs_no_second_line():
    assert "internet-lines" not in guesses(cluster(witness="cloud"))


@pytest.mark.parametrize("has_two_lines", [True, False])
def test_host_of_the_old_share_says_nothing_about_the_planned_witness(has_two_lines):
    today = with_entered(share_in_a_room(), {INTERNET: has_two_lines})
    plan = advice(today)

    correction = apply_corrections(plan, with_entered(today, {ON_CLUSTER: True}))

    assert not correction.needs_review
    assert correction.plan.quorum == plan.quorum


def test_internet_answer_reaches_the_planned_witness_without_a_task():
    today = share_in_a_room()
    plan = advice(today)

    corrected = apply_corrections(plan, with_entered(today, {INTERNET: False})).plan

    assert corrected.quorum.witness.internet_at_each_site is False
    assert len(change_plan(corrected).tasks) == len(change_plan(plan).tasks)
