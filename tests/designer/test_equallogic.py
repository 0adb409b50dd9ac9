"""The standby controller and the cabling of arrays that are known by their model."""

import pytest

from planner.engine.analysis.failures import failure_matrix
from planner.engine.analysis.network_layout.proposed_addresses import proposed_addresses
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps.nodes.node_data import node_data
from planner.engine.recommendation import recommend
from tests.analysis.failures.designs import fail
from tests.recommendation.designs import faults

MODEL = "storage/arrays/*/model"


def with_array(model, **answers):
    return quick_start({"storage": f"iSCSI, {model}, 30 TB", **answers})


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def ports(plan):
    return [(port.name, port.switch, bool(port.address)) for port in plan.storage.arrays[0].ports]


@pytest.mark.parametrize("model", ["Dell EqualLogic PS4210", "Dell PS6100E", "HPE Nimble HF40"])
def test_standby_controller_gets_no_addresses_or_sessions(model):
    plan = with_array(model)

    portals = {session["Portal"] for session in node_data(plan, plan.nodes[0])["Sessions"]}

    assert [has_address for _, _, has_address in ports(plan)] == [True, True, False, False]
    assert len(portals) == 2
    assert not proposed_addresses(plan)
    assert not faults(plan)


@pytest.mark.parametrize(
    ("model", "switches"),
    [("EqualLogic PS6210", "ABBA"), ("EqualLogic PS4110", "AB"), ("Nimble HF40", "ABAB")],
)
def test_twin_ports_are_on_different_switches_if_they_replace_each_other(model, switches):
    plan = with_array(model)

    assert [switch for _, switch, _ in ports(plan)] == [f"LAN-{side}" for side in switches]
    assert ports(answered(quick_start({}), array_model=model)) == ports(plan)


def test_twin_port_makes_up_for_a_failed_switch():
    plan = with_array("EqualLogic PS6110XV")

    assert [fail(plan, f"switch:LAN-{side}").label for side in "AB"] == ["unnoticed"] * 2
    assert not faults(plan)


def test_failure_matrix_lists_the_loss_of_a_switch_and_the_twin_port():
    pairs = failure_matrix(with_array("EqualLogic PS6110XV")).pairs

    labels = {frozenset(map(str, row.parts)): row.loss.label for row in pairs}

    assert labels[frozenset({"switch:LAN-A", "controller:SAN01/B"})] == "outage"


@pytest.mark.parametrize("model", ["EqualLogic PS6010", "EqualLogic PS6510", "EqualLogic"])
def test_older_or_unknown_model_does_not_fail_over_on_link_loss(model):
    plan = with_value(with_array("EqualLogic PS6110"), MODEL, model)

    assert fail(plan, "switch:LAN-A").label == "outage"
    assert {rule for rule, _, _ in faults(plan)} == {"reach.array-on-one-switch"}


def test_recommended_second_controller_is_on_standby():
    changed = recommend(with_array("EqualLogic PS6210, 1 controller")).plan

    assert [has_address for _, _, has_address in ports(changed)] == [True, True, False, False]


def test_two_active_controllers_are_refused_until_the_model_changes():
    plan = with_array("EqualLogic PS6210")

    with pytest.raises(AnswersError) as refusal:
        answered(plan, standby=False)
    other = answered(plan, standby=False, array_vendor="Fabrikam", array_model="F200")

    assert refusal.value.field == "standby"
    assert all(has_address for _, _, has_address in ports(other))


def test_stored_plan_with_assumed_addresses_on_the_standby_controller_is_reported():
    stored = with_value(with_array("F200, one subnet"), MODEL, "EqualLogic PS6210")

    assert {rule for rule, _, _ in faults(stored)} == {"standby.assumed-addresses"}
    assert not faults(answered(stored, standby=True))


def test_direct_cables_to_the_standby_controller_are_reported():
    direct = with_array("EqualLogic PS6210", nodes=2, storage_cabling="direct")

    assert {rule for rule, _, _ in faults(direct)} == {"standby.assumed-addresses"}
    assert not faults(answered(direct, storage_cabling=None, standby=True))
