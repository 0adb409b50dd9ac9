"""Tests that a proposal does not present a best case or an open point as a fact."""

import re
from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.documents.proposal.failures import outcome_of
from planner.engine.documents.proposal.preparation import prepare, remarks
from planner.engine.offers.schema import Price, Term
from planner.engine.schema import Vm
from tests.analysis.failures.designs import with_arrays
from tests.documents.conftest import example
from tests.documents.proposal.jobs import with_memory
from tests.documents.proposal.texts import INFO, sections, sixty_vms, text_of
from tests.support.offers import offer_for

pytestmark = pytest.mark.slow

RESILIENCE, ASSUMPTIONS = "Resilience and capacity", "Assumptions and terms"


def test_lack_of_capacity_during_maintenance_is_reported_without_a_count():
    plan = sixty_vms(vms="40 x 2/8/80, 6 x 8/48/200")
    plan = replace(plan, nodes=tuple(replace(node, memory_gib=512) for node in plan.nodes))

    text = text_of(*sections(plan)[RESILIENCE])

    assert "Some VMs restart on the remaining server and others may stay offline" in text
    assert "All VMs can run again once either server is back online" in text
    assert not re.search(r"\d VMs", text)


def test_design_is_not_said_to_be_sized_for_vms_that_do_not_fit():
    roomy = sixty_vms()
    small = replace(roomy, nodes=tuple(replace(node, memory_gib=192) for node in roomy.nodes))

    alone, both = (text_of(*sections(e)[ASSUMPTIONS]) for e in (small, {"A": roomy, "B": small}))

    assert "is sized for" not in alone
    assert re.search(r"is sized for [^.]+ \(option A\)\.", both)


def test_recovery_from_a_failure_during_maintenance_needs_the_server_that_ran_last():
    array, pool = example("iscsi-2node-2025"), sixty_vms(nodes=2, storage="s2d")

    assert "later than when the failed server is back" in text_of(*sections(array)[RESILIENCE])
    assert "Once the servers are back online" in text_of(*sections(pool)[RESILIENCE])


@pytest.mark.parametrize("kind", ["rack", "chassis", "site"])
def test_loss_of_a_location_promises_no_live_migration_if_vms_restart(kind):
    plan = sixty_vms()
    result = simulate_failure(plan, (Component("node", (plan.nodes[0].name,)),))

    outcome = outcome_of(replace(result, parts=(Component(kind, ("A",)),), moved=("VM",)))

    assert outcome.restarted
    assert outcome.needs_moves
    assert not outcome.moved


def test_restart_is_not_called_automatic_if_running_vms_must_be_moved_first():
    plan = sixty_vms()
    sizes = (4, *[16] * 9, 22, 22, *[24] * 7, 32, 32, 32)
    vms = tuple(Vm(name=f"VM{n}", vcpus=1, memory_gib=size) for n, size in enumerate(sizes))
    nodes = tuple(replace(node, memory_gib=256) for node in plan.nodes)

    found = sections(replace(plan, nodes=nodes, vms=vms))

    for title in ("", RESILIENCE):
        text = text_of(*found[title])
        assert "administrator may first have to move other VMs" in text
        assert "live migrate to" not in text
        assert "within minutes" not in text
    assert "restart automatically" not in text_of(*found[""])


def test_growth_is_promised_only_for_the_option_that_holds_it_with_one_server_down():
    roomy = sixty_vms()
    lean = replace(roomy, nodes=tuple(replace(node, memory_gib=288) for node in roomy.nodes))

    found = sections({"A": roomy, "B": lean})

    assert "The servers in option A are sized for growth" in text_of(*found[""])
    assert "In option B, the full allowance for growth is" in text_of(*found[ASSUMPTIONS])
    assert "option B could not run all VMs" in text_of(*found[""])


def test_open_storage_failover_is_named_on_the_first_page_and_as_a_question():
    found = sections(with_arrays(example("fc-8node-2025"), automatic_failover=None))

    assert "across two rooms" in text_of(*found[""])
    assert "from a room failure is still to be confirmed" in text_of(*found[""])
    assert "confirm that the storage fails over automatically if" in text_of(*found[RESILIENCE])
    assert "How is the storage array configured?" in text_of(*found["Project plan"])


def test_quantity_of_an_annual_price_is_not_shown_as_a_number_of_years():
    plans = {"A": example("iscsi-2node-2025")}
    line = Price(group="yearly", name="Care", unit="year", unit_price_cents=900, quantity={"A": 3})
    offer = replace(offer_for(plans), prices=(line,))

    text = text_of(*sections(plans, prices=(line,))["Pricing"])

    assert "Care 3 9 per year 27" in text
    assert any("is an annual cost" in e for e in remarks(offer, prepare(offer, plans, INFO)))


def outgrown_rows(plan):
    table = sections(plan)[RESILIENCE][1]
    return [row[0].text for row in table.rows if "After the planned growth" in row[1].text]


def test_failure_table_marks_the_rows_that_hold_only_at_the_current_load():
    assert outgrown_rows(with_memory(sixty_vms(), 1024)) == []
    assert outgrown_rows(with_memory(sixty_vms(), 288)) == ["A server fails"]
    assert outgrown_rows(with_memory(sixty_vms(nodes=4), 288)) == [
        "A server fails while another is under maintenance"
    ]


def test_failure_table_marks_a_rack_whose_vms_fit_elsewhere_only_at_the_current_load():
    plan = with_memory(sixty_vms(), 288)
    nodes = tuple(replace(node, rack=f"R{n}") for n, node in enumerate(plan.nodes))
    arrays = tuple(replace(each, rack="R8") for each in plan.storage.arrays)
    switches = tuple(replace(each, rack="R8") for each in plan.switches)
    plan = replace(
        plan, nodes=nodes, switches=switches, storage=replace(plan.storage, arrays=arrays)
    )

    assert any("R0" in each for each in outgrown_rows(plan))


def test_recommendation_names_the_limit_of_protection_that_growth_uses_up():
    plans = {"A": with_memory(sixty_vms(nodes=4), 288), "B": sixty_vms(nodes=2)}
    line = Price(group="hardware", name="Kit", unit_price_cents=10**9, quantity={"A": 2, "B": 1})

    found = sections(plans, prices=(*offer_for(plans).prices, line))

    assert "maintenance, although some VMs would stay" in text_of(*found[""])
    assert "Both options are sized for growth" in text_of(*found[""])


def test_annual_costs_refer_to_a_separate_agreement_unless_a_term_covers_them():
    plan = example("iscsi-2node-2025")
    line = Price(group="yearly", name="Care", unit_price_cents=900, quantity={"A": 1})
    own, other = Term(title="Care", text="Renews every year."), Term(title="Law", text="Ours.")

    printed = [
        "separate agreement" in text_of(*sections(plan, prices=prices, terms=(term,))[ASSUMPTIONS])
        for prices, term in (((line,), other), ((line,), own), ((), other))
    ]

    assert printed == [True, False, False]
