"""Page 1 answers what the client asked for, and Send warns about what the design misses."""

import json
from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.engine.core.paths import with_value
from planner.engine.documents.proposal.english.opening import suggested_opening
from planner.engine.documents.proposal.preparation import document, prepare, remarks
from planner.engine.documents.rack_space import rack_need
from planner.engine.offers import offer_json
from planner.engine.offers.clusters import plan_of_clusters
from planner.engine.rules import Level, check
from planner.engine.schema import OtherServer
from tests.documents.proposal.texts import INFO, text_of
from tests.support.offers import offer_for
from tests.support.requests import (
    by_option,
    chapters,
    own_line,
    plan_text,
    request_for,
    with_backup,
)
from tests.support.running import running_cluster

OLD = {"windows_server": 2016, "nodes": 4, "nics": "6 x 1", "vms": "26 x 2/8/270"}


@cache
def old_cluster():
    return clusterwright.quick_start(
        OLD
        | {
            "scenario": "existing_cluster",
            "server": "2 x 8 cores, 96 GB",
            "storage": "iSCSI, 12 TB",
        }
    )


@cache
def refresh():
    wish = {"replace": "servers,array,switches", "windows_server": 2025}
    return clusterwright.changes(old_cluster(), **wish).plan


@cache
def one_more_node():
    return clusterwright.changes(old_cluster(), add_nodes=1).plan


def asking(plans, *, offer=None, **request):
    offer = offer or offer_for(by_option(plans))
    return offer_json.loads(json.dumps(json.loads(offer_json.dumps(offer)) | {"request": request}))


def answer(plans, **request):
    """Return the first page's text under “What you asked for”."""
    printed = document(prepare(asking(plans, **request), by_option(plans), INFO), INFO)
    page = " ".join(text_of(*printed.sections[0].body).split())
    return page.partition("What you asked for")[2]


def warnings(plans, *, offer=None, **request):
    """Return the remarks that the request adds."""

    def all_remarks(offer):
        return set(remarks(offer, prepare(offer, by_option(plans), INFO)))

    plain = offer or offer_for(by_option(plans))
    return sorted(all_remarks(asking(plans, offer=offer, **request)) - all_remarks(plain))


def costing(cents, *lines):
    """Return an offer for the default plan whose total is ``cents``."""
    offer = offer_for({"A": request_for("new_cluster")}, day_rate_cents=0, currency="GBP")
    free = [replace(line, unit_price_cents=0, bundled=True) for line in offer.prices]
    package = replace(own_line("hardware", "Package"), unit_price_cents=cents)
    return replace(offer, prices=(*free, package, *lines))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("concern", "figures"),
    [
        ("slow_storage", "from 1 to 25 Gbit/s"),
        ("end_of_support", "in 2034 instead of 2027"),
        ("capacity", "With one server down, memory use falls from"),
    ],
)
def test_change_answers_the_concern_with_its_own_figures(concern, figures):
    assert figures in answer(refresh(), concern=concern)
    assert warnings(refresh(), concern=concern) == []


@pytest.mark.parametrize("concern", ["slow_storage", "end_of_support", "license_cost"])
def test_send_warns_if_the_concern_remains(concern):
    assert len(warnings(one_more_node(), concern=concern)) == 1


def test_new_cluster_states_only_its_own_figure():
    plan = request_for("new_cluster")

    assert "run at 25 Gbit/s" in answer(plan, concern="slow_storage")
    assert "Key benefits" not in answer(plan, concern="slow_storage")
    assert warnings(plan, concern="slow_storage") == []


def test_single_point_names_what_is_fixed_and_what_remains():
    today = running_cluster()
    plan = clusterwright.changes(today, replace="servers,switches").plan
    unchanged = clusterwright.changes(today, add_nodes=1).plan

    assert len(warnings(unchanged, concern="single_point")) == 1
    assert "switch" in answer(unchanged, concern="single_point")
    assert "one array" in answer(plan, concern="single_point")
    assert warnings(request_for("new_cluster"), concern="single_point") == []


@pytest.mark.parametrize(("budget", "is_within"), [(4_825_000, True), (4_824_999, False)])
def test_stated_budget_is_compared_with_the_total(budget, is_within):
    plan, offer = request_for("new_cluster"), costing(4_825_000)

    text = answer(plan, offer=offer, budget_cents=budget, states_budget=True)

    assert ("within your budget" in text) == is_within
    assert len(warnings(plan, offer=offer, budget_cents=budget)) == (not is_within)


def test_unstated_budget_is_not_in_the_prepared_offer():
    plan = request_for("new_cluster")

    proposal = prepare(asking(plan, budget_cents=7_654_321), {"A": plan}, INFO).proposal

    assert proposal.offer == prepare(offer_for({"A": plan}), {"A": plan}, INFO).proposal.offer


def test_every_option_is_checked():
    plans = {"A": request_for("new_cluster"), "B": request_for("new_cluster", nodes=4)}
    totals = prepare(offer_for(plans), plans, INFO).proposal.totals

    (warning,) = warnings(plans, budget_cents=totals["A"])

    assert "option B" in warning


@pytest.mark.parametrize(
    ("request_", "figures"),
    [
        ({"term_months": 36, "lease_rate": 30.9}, ("GBP 1,490.93", "GBP 60,873.48")),
        ({"term_months": 36}, ("GBP 55,450",)),
        ({"term_months": 37}, ("GBP 57,850",)),
    ],
)
def test_lease_and_term(request_, figures):
    support = replace(own_line("yearly", "Support"), unit_price_cents=240_000)

    text = answer(request_for("new_cluster"), offer=costing(4_825_000, support), **request_)

    assert [figure for figure in figures if figure not in text] == []
    assert ("As a lease" in text) == ("lease_rate" in request_)


def test_lease_without_a_term_is_only_a_warning():
    plan = request_for("new_cluster")

    assert answer(plan, lease_rate=30.9) == ""
    assert len(warnings(plan, lease_rate=30.9)) == 1


def racked():
    plan = request_for("new_cluster", nodes=4, server="HPE ProLiant DL360 Gen11, 2 x 16 cores")
    for devices, height, watts in (("storage/arrays", 2, 400), ("switches", 1, 150)):
        plan = with_value(plan, f"{devices}/*/height_units", height)
        plan = with_value(plan, f"{devices}/*/power_watts", watts)
    return with_value(plan, "nodes/*/power_watts", 400)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("units", "watts", "count"), [(12, 3000, 0), (8, 2300, 0), (7, 2300, 1), (7, 2299, 2)]
)
def test_rack_space_and_power(units, watts, count):
    text = answer(racked(), rack_units=units, power_watts=watts)

    assert "8 " in text
    assert "2,300" in text
    assert len(warnings(racked(), rack_units=units, power_watts=watts)) == count


def test_page_1_uses_no_guessed_height():
    plan = request_for("new_cluster")

    assert answer(plan, rack_units=12) == ""
    assert len(warnings(plan, rack_units=12)) == 1


def test_assumption_and_sheet_state_the_rack_space():
    guessed = " ".join(chapters(request_for("new_cluster")).values())
    known = " ".join(chapters(racked()).values())

    assert "about 8 rack units" in guessed
    assert "8 rack units and 2,300 W" in known
    assert "HV01 to HV04 ____ 4 1,600" in " ".join(plan_text(racked()).split()).replace(
        "\N{LOW LINE}" * 8, "____"
    )


def test_iscsi_at_1_gbit_is_a_recommendation():
    def found(plan):
        return [finding.rule.id for finding in check(plan).at(Level.ADVICE)]

    assert "adapters.gigabit-iscsi" in found(old_cluster())
    assert "adapters.gigabit-iscsi" not in found(refresh())
    assert "adapters.gigabit-iscsi" not in found(replace(old_cluster(), environment="lab"))


def test_findings_have_a_row_for_the_storage_network():
    text = " ".join(" ".join(chapters(refresh()).values()).split())

    row = text.partition("Storage network")[2][:120]

    assert "1 Gbit/s" in row
    assert "25 Gbit/s" in row


@pytest.mark.parametrize(
    ("request_", "place"),
    [
        ({"concern": "speed"}, "request.concern"),
        ({"term_months": 0}, "request.term_months"),
        ({"lease_rate": 3090}, "request.lease_rate"),
        ({"budget_cents": -1}, "request.budget_cents"),
        ({"budget": 5}, "request.budget"),
    ],
)
def test_offer_file_refuses_an_impossible_request(request_, place):
    with pytest.raises(offer_json.InvalidOfferError) as refusal:
        asking(request_for("new_cluster"), **request_)

    assert [fault.place for fault in refusal.value.errors] == [place]


def test_client_can_create_the_vms_of_a_new_cluster():
    plan = request_for("new_cluster")
    stored = json.loads(offer_json.dumps(offer_for({"A": plan})))
    offer = offer_json.loads(json.dumps(stored | {"scope": {"creates_vms": False}}))

    printed = prepare(offer, {"A": plan}, INFO).proposal.offer

    assert "Deployment" not in [phase.name for phase in printed.phases]
    assert "Creation or migration of VMs" in printed.exclusions
    assert not any("Creates the agreed VMs" in duty for duty in printed.duties.provider)


@pytest.mark.parametrize("storage", ["S2D", "SMB", "FC"])
def test_every_shared_storage_has_a_speed(storage):
    plan = request_for("new_cluster", storage=storage)

    assert "Gbit/s" in answer(plan, concern="slow_storage")
    assert warnings(plan, concern="slow_storage") == []


def test_new_cluster_at_1_gbit_does_not_answer_slow_storage():
    assert len(warnings(request_for("new_cluster", nics="6 x 1"), concern="slow_storage")) == 1


@pytest.mark.parametrize(("concern", "stays"), [("license_cost", True), ("slow_storage", False)])
def test_change_keeps_its_reason_unless_the_answer_replaces_it(concern, stays):
    def opening(offer):
        return suggested_opening(prepare(offer, {"A": refresh()}, INFO).proposal)

    plain = opening(offer_for({"A": refresh()}))

    assert (opening(asking(refresh(), concern=concern)) == plain) == stays


def test_each_cluster_racks_its_own_backup_server():
    server = OtherServer(name="BK", role="backup", height_units=2, power_watts=500)
    plan = replace(with_backup(racked()), other_servers=(server,))

    need = rack_need(plan_of_clusters({"North": plan, "South": plan}), ["backup_server"])

    assert (need.units, need.watts) == (20, 5600)


def test_end_of_support_promises_nothing_for_the_vms():
    assert "VMs' own operating systems" in answer(refresh(), concern="end_of_support")


def test_single_point_names_the_power_feeds_that_it_assumes():
    assert "two power circuits" in answer(request_for("new_cluster"), concern="single_point")


def test_rack_space_says_that_own_line_items_are_not_counted():
    offer = offer_for({"A": racked()})
    with_ups = replace(offer, prices=(*offer.prices, own_line("hardware", "UPS")))

    assert "“UPS”" in answer(racked(), offer=with_ups, rack_units=12)
