"""The plan states nothing about a named array that nobody entered."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import WRITE_IN
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.open_questions.array_support import ARRAY_SUPPORT
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.rules import check
from tests.documents.chapters.array_designs import answered
from tests.support.printed_jobs import (
    FC,
    ISCSI,
    all_steps,
    changed,
    migration,
    new_cluster,
    replacement,
    sheet_items,
    step_text,
    steps_that,
)
from tests.support.requests import proposal_text
from tests.support.running import running_cluster

STANDBY = ("storage", "arrays", "SAN01", "standby_controller")
SUPPORT = "storage/arrays/*/supports_design"


def specifications(plan, text):
    lines = bill_of_materials(plan)
    found = [line.specification for line in lines if text in f"{line.item} {line.specification}"]
    return [specification.replace("\u202f", " ") for specification in found]


def support_question(plan):
    questions = open_questions(check(plan))
    return next((question for question in questions if question.key == ARRAY_SUPPORT), None)


@pytest.mark.parametrize(
    ("storage", "ports"),
    [
        (ISCSI, "4 iSCSI ports that must suit the switches (25 Gbit/s, SFP28)"),
        (FC, "4 Fibre Channel ports that must suit the switches (32 Gbit/s, shortwave LC"),
        (f"{ISCSI}, direct", "ports that must suit the servers' adapters (25 Gbit/s, SFP28)"),
        ("iSCSI, 20 TB", "4 iSCSI ports at 25 Gbit/s, SFP28"),
    ],
)
def test_only_an_unnamed_array_is_ordered_with_a_speed_and_connector(storage, ports):
    (specification,) = specifications(new_cluster(storage), "Storage array")

    assert ports in specification


@pytest.mark.parametrize(
    ("storage", "route", "is_open"),
    [
        (ISCSI, "from the storage", True),
        (f"{ISCSI}, direct", "to the storage", True),
        (ISCSI, "from a server to a switch", False),
        (FC, "from the storage", False),
        ("iSCSI, 20 TB", "from the storage", False),
    ],
)
def test_ethernet_cables_of_a_named_array_leave_the_connector_open(storage, route, is_open):
    (specification,) = specifications(new_cluster(storage), route)

    assert (f"connector {WRITE_IN}" in specification) == is_open


@pytest.mark.parametrize(
    "storage",
    ["iSCSI, Synology SA3400D", "FC, HPE Alletra 5010", "FC, Nimble HF20", "FC, Alletra 6030"],
)
def test_standby_controller_is_suggested_and_planned_as_if_entered(storage):
    suggested, entered = new_cluster(storage), new_cluster(f"{storage}, standby controller")

    assert is_assumed(suggested, *STANDBY)
    assert suggested.storage.arrays == entered.storage.arrays
    assert all_steps(suggested) == all_steps(entered)


@pytest.mark.parametrize(
    "storage",
    [
        "iSCSI, Synology UC3400",
        "iSCSI, QNAP ES1686dc",
        "iSCSI, Synology SA3400",
        "SMB, Synology SA3400D",
        "iSCSI, Synology SA3400D, direct",
        "FC, HPE Alletra 9060",
        "FC, HPE Alletra 5010, 1 controller",
    ],
)
def test_other_arrays_get_no_standby_controller(storage):
    assert new_cluster(storage).storage.arrays[0].standby_controller is None


def test_suggested_standby_follows_the_model_but_not_after_an_answer():
    named = answered(new_cluster(FC), array_vendor="HPE", array_model="Alletra 5010")
    renamed = answered(named, array_model="MSA 2060")
    declined = answered(answered(named, standby=False), usable_gib=30_000)
    entered = answered(new_cluster(f"{FC}, standby controller"), array_model="MSA 2060")

    plans = (named, renamed, declined, entered)
    assert [plan.storage.arrays[0].standby_controller for plan in plans] == ["B", None, None, "B"]


def test_suggested_standby_gives_way_to_direct_cables_and_to_a_model_with_one_controller():
    suggested = new_cluster("iSCSI, Synology SA3400D")

    direct = answered(suggested, storage_cabling="direct")
    switched = answered(direct, storage_cabling=None)
    single = answered(suggested, array_model="RS1221+")

    arrays = [plan.storage.arrays[0] for plan in (direct, switched, single)]
    assert [array.standby_controller for array in arrays] == [None, "B", None]
    assert [len({port.controller for port in array.ports}) for array in arrays] == [2, 2, 1]


def test_running_array_gets_no_suggested_standby():
    today = running_cluster(storage="iSCSI, Synology SA3400D")

    assert today.storage.arrays[0].standby_controller is None


@pytest.mark.parametrize("storage", [ISCSI, FC])
@pytest.mark.parametrize("is_entered", [False, True])
def test_assumed_dsm_is_asked_for_instead_of_checked(storage, is_entered):
    plan = new_cluster(storage)
    if is_entered:
        plan = confirm(plan, {"storage/mpio/dsm"})

    (step,) = steps_that(plan, "check-disks")
    asked = [item for item in sheet_items(plan, "storage", during_build=False) if "DSM" in item]

    assert ("Microsoft DSM" in step_text(step), len(asked)) == (is_entered, not is_entered)


@pytest.mark.parametrize(
    ("storage", "is_direct"), [(FC, False), (f"{FC}, direct", True), ("FC, direct", True)]
)
def test_consultant_is_asked_before_the_order_whether_the_vendor_supports_it(storage, is_direct):
    plan = new_cluster(storage)

    question = support_question(plan)

    assert (question.due, question.owner) == ("order", None)
    assert "Fibre Channel ports" in question.details
    assert ("directly" in question.details) == is_direct


@pytest.mark.parametrize(("answer", "stays_open"), [(True, False), (False, True)])
def test_answer_about_the_vendor_changes_no_finding_and_no_proposal(answer, stays_open):
    plan = new_cluster(FC)

    with_answer = with_value(plan, SUPPORT, answer)

    assert bool(support_question(with_answer)) == stays_open
    assert check(with_answer).findings == check(plan).findings
    assert proposal_text(with_answer) == proposal_text(plan)


def test_only_an_array_that_is_yet_to_be_ordered_gets_the_question():
    unasked = (
        migration(owned=["storage"]),
        running_cluster(),
        changed(add_nodes=1),
        new_cluster("S2D"),
        with_value(new_cluster(), "cluster/upgrade_from", "2022"),
        replace(new_cluster(), environment="lab"),
    )

    assert support_question(replacement())
    assert not any(map(support_question, unasked))


@pytest.mark.parametrize(
    ("answers", "is_asked_again"),
    [
        ({"array_model": "Store 900"}, True),
        ({"storage": "iscsi"}, True),
        ({"storage_cabling": "direct"}, True),
        ({"controllers": 1}, True),
        ({"windows_server": "2022"}, True),
        ({"usable_gib": 30_000}, False),
    ],
)
def test_vendor_is_asked_again_about_another_design(answers, is_asked_again):
    confirmed = with_value(new_cluster(FC), SUPPORT, True)

    assert bool(support_question(answered(confirmed, **answers))) == is_asked_again
