"""Tests for comparing the cost of staying on VMware with the cost of migrating to Hyper-V."""

import datetime
from dataclasses import replace

import pytest

from planner.engine.importers.vms.inventory import SourceHost
from planner.engine.offers.licenses import DESKTOPS
from planner.engine.offers.move_costs import (
    by_month,
    move_costs,
    pays_off_in_month,
    totals,
    with_offered_costs,
)
from planner.engine.offers.offer_json import InvalidOfferError, dumps, loads
from planner.engine.offers.schema import DESIGN, Migration, MoveCost, Offer, Phase, Piece, Price
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.prices import (
    CLOUD_FOUNDATION,
    DATACENTER,
    STANDARD,
    VSPHERE_FOUNDATION,
    Price as CostPrice,
)
from planner.engine.sizing.server_choice import compare_servers
from planner.engine.vmware.costs import (
    LINES,
    TERMS,
    CostFacts,
    RunningCosts,
    cores_billed,
    vmware_cores,
)
from planner.engine.vmware.move_settings import CostSettings
from planner.services.offers.migration import running_costs
from tests.sizing.servers import PRICES, a_cluster, a_server, workload
from tests.sizing.worked_examples import LARGE as LARGE_VMS

USD = CostSettings(currency="USD")
SHORT = replace(USD, left_out=("backup", "support", "power"))
FORMER = MoveCost(item="VMware", amounts_cents=(300, 100, 500, 100))


def a_quote(amount, currency="USD"):
    return CostPrice(
        item="",
        amount=amount,
        currency=currency,
        unit="each",
        date="2026-12-15",
        source="Vendor",
        kind="quote",
    )


def facts(**given):
    """Return the ``CostFacts`` of a project that replaces 34 VMware hosts with ten servers.

    The migration takes 9 months, and VMware bills 1,088 cores for the old hosts. Keyword arguments
    override these values.
    """
    usual = {"nodes": 10, "vmware_cores": 1088, "new_vmware_cores": 960, "months_until_moved": 9}
    return CostFacts(**usual | given)


def a_line(group, cents, **more):
    return Price(group=group, name=group, unit_price_cents=cents, quantity={"A": 1}, **more)


SERVERS = Piece(kind="server", cores=96)
LARGE = Offer(  # 763 VMs on ten servers of 42,000, with an hour of work for each VM
    currency="USD",
    prices=(
        a_line("hardware", 42_000_000, piece=SERVERS, counts=DESIGN),
        a_line("licences", 40_626_000),
        a_line("services", 7_630_000),
    ),
)


def test_vmware_bills_at_least_16_cores_per_processor():
    assert vmware_cores([(2, 12)] * 4) == 128
    assert vmware_cores([(2, 8)] * 31 + [(2, 32)]) == 31 * 32 + 64
    assert vmware_cores([(1, 8)]) == 16
    assert vmware_cores([]) == 0


@pytest.mark.parametrize(
    ("hosts", "vvf", "vcf"),
    [([(2, 12)] * 4, 17_280, 44_800), ([(2, 8)] * 34, 146_880, 380_800)],
)
def test_three_year_vmware_renewal_costs_three_times_annual_price(hosts, vvf, vcf):
    """The cases are 4 hosts with 24 cores each, and 34 hosts billed as 1,088 cores."""
    old = facts(vmware_cores=vmware_cores(hosts))
    for renewal, yearly in (("vvf", vvf), ("vcf", vcf)):
        assert staying(replace(USD, renewal=renewal, term=3), old) == [300 * yearly]


def test_billed_cores_are_unknown_if_any_host_lacks_core_count():
    assert vmware_cores([(2, 0)] * 3) is None
    assert vmware_cores([(2, 16), (2, 0)]) is None
    assert cores_billed([SourceHost("esx1", sockets=2)]) is None


def staying(settings, facts):
    return [stay for stay, _ in RunningCosts(settings, facts).vmware.amounts]


def test_72_core_minimum_order_applies_only_when_enabled():
    small = facts(vmware_cores=32)
    with_minimum = replace(USD, least_order=True)

    assert staying(USD, small)[-1] == 5 * 32 * 31_500
    assert staying(with_minimum, small)[-1] == 5 * 72 * 31_500
    assert staying(with_minimum, facts()) == staying(USD, facts())
    change = "VMware requires a minimum order of 72 cores"
    assert change in dict(RunningCosts(USD, small).others())
    assert change not in dict(RunningCosts(with_minimum, small).others())


def test_vmware_price_depends_on_contract_length_and_renewals_use_todays_price():
    assert staying(USD, facts()) == [1088 * 39_500, 3 * 1088 * 35_000, 5 * 1088 * 31_500]
    assert staying(replace(USD, term=3), facts()) == [3 * 1088 * 35_000]

    renewed = RunningCosts(replace(USD, term=1), facts())

    assert staying(renewed.settings, facts()) == [years * 1088 * 39_500 for years in (1, 3, 5)]
    assert "renewed annually at today's price" in renewed.vmware.note


def test_proposal_costs_use_only_quoted_vmware_prices():
    """The cost comparison lists only the periods for which VMware has quoted a price.

    Unless the migration ends within the current VMware contract, the comparison also needs a quote
    for a one-year renewal. The five-year period is left out here because it has no quote.
    """
    prices = {"vcf": a_quote(330), "vcf_1": a_quote(380)}
    only_three = replace(USD, prices={"vcf": a_quote(330)})
    in_time = replace(only_three, months_until_moved=0)

    assert RunningCosts(USD, facts()).quoted is None
    assert RunningCosts(only_three, facts()).quoted is None
    assert RunningCosts(in_time, facts()).quoted.years == (3,)
    assert RunningCosts(replace(USD, prices=prices), facts()).quoted.years == (1, 3)


def test_vmware_cost_is_unpriced_when_most_vms_stay_on_old_hosts():
    """VMware's cost stays unpriced until the user enters how many cores to count.

    Otherwise, all cores of the old hosts would be charged to the few VMs that migrate.
    """
    partly = facts(vms_left=74)

    assert "74 VMs outside this migration" in RunningCosts(USD, partly).vmware.open
    assert not RunningCosts(replace(USD, vmware_cores=64), partly).vmware.open


def test_running_cost_row_has_no_amounts_until_all_its_prices_are_entered():
    prices = {"backup": a_quote(5000), "support": a_quote(300), "old_support": a_quote(2000)}
    costs = RunningCosts(replace(USD, prices=prices), facts())
    backup, support, power = [row for row in costs.rows() if row.item in LINES.values()]

    assert (backup.amounts, backup.open) == (
        (None,) * 3,
        "the price for “Backup for VMware” is missing",
    )
    assert support.amounts[0] == (200_000, 300_000)
    assert power.open == (
        "the price for “Electricity” is missing, the power consumption of the existing hosts is "
        "unknown and the power consumption of the new hosts is unknown"
    )
    found = move_costs(LARGE, running_costs(costs))
    assert (totals(found, 1), pays_off_in_month(found, TERMS)) == ((None, None), None)
    replaced = replace(costs, settings=replace(costs.settings, replaces_hosts=True))
    (support,) = [row for row in replaced.rows() if row.item == "Server support"]
    assert support.amounts[0] == (300_000, 300_000)


def compared(offer, settings, facts):
    """Compare the cost of staying on VMware with the cost of migrating, for each period.

    The result maps a period in years to ``((cost of staying, cost of migrating), break-even
    month)``. The costs are in whole currency units.
    """
    costs = RunningCosts(settings, facts)
    found = with_offered_costs(replace(offer, migration=running_costs(costs))).migration
    sums = [
        tuple(cents // 100 for cents in totals(found.costs, index))
        for index in range(len(found.years))
    ]
    months = [pays_off_in_month(found.costs, found.years, index) for index in range(len(sums))]
    return dict(zip(found.years, zip(sums, months, strict=True), strict=True))


def test_total_costs_for_60_vms_match_manual_calculation():
    """Compare staying on 4 VMware hosts (2 x 12 cores each) with migrating, over three years.

    Staying costs 189,546: VMware 128 x 330 x 3 = 126,720; backup 9,000 x 3 = 27,000; support 8,000
    x 3 = 24,000; electricity 1.8 kW x 8,760 x 0.25 x 3 = 11,826.

    Migrating costs 183,661: one more year of VMware 128 x 380 = 48,640; the proposal 42,000 +
    40,626 + 12,000 = 94,626; backup 6,000 x 3 = 18,000; support 3 x 450 x 3 = 4,050; electricity
    for 1.5 kW = 9,855; two months of running both environments 20,942 / 6 = 3,490; training 5,000.
    """
    offer = Offer(
        currency="USD",
        prices=(a_line("hardware", 4_200_000), a_line("licences", 4_062_600)),
        day_rate_cents=120_000,
        phases=(Phase(name="Build and move", days={"A": 10}),),
    )
    amounts = {"vcf_1": 380, "vcf": 330, "vcf_5": 300, "backup": 6000, "old_backup": 9000}
    amounts |= {"support": 450, "old_support": 8000, "power": 0.25, "training": 5000}
    prices = {key: a_quote(each) for key, each in amounts.items()}
    small = CostFacts(
        nodes=3,
        vmware_cores=vmware_cores([(2, 12)] * 4),
        new_vmware_cores=96,
        months_until_moved=4,
        months_together=2,
        watts=1500,
    )

    assert compared(offer, replace(USD, prices=prices, old_watts=1800), small) == {
        1: ((69_582, 162_391), None),
        3: ((189_546, 183_661), 35),
        5: ((296_710, 204_931), 38),
    }


def test_total_costs_with_host_replacement_match_manual_calculation():
    """VMware is renewed annually for the minimum of 72 cores, and both hosts are replaced.

    The migration is complete before the current term ends. Over three years, staying costs 72 x 400
    x 3 + servers 20,000 + support 1,800 + desktops 3,000 = 111,200.

    Migrating costs 35,000 for servers and storage + 13,542 for 2 of 4 license packs at 6,771 (the
    client owns the others) + services 5,000 + the same support and desktops = 58,342.
    """
    desktops = Piece(kind="licences", model=DESKTOPS)
    packs = Price(
        group="licences", name="Packs", unit_price_cents=677_100, quantity={"A": 4}, owned=2
    )
    offer = Offer(
        currency="USD",
        prices=(
            a_line("hardware", 2_000_000, piece=SERVERS),
            replace(a_line("hardware", 1_500_000), name="Storage"),
            packs,
            replace(a_line("licences", 300_000, piece=desktops), name="Desktops"),
            a_line("services", 500_000),
        ),
    )
    settings = replace(
        USD,
        term=1,
        least_order=True,
        replaces_hosts=True,
        months_until_moved=0,
        left_out=("backup", "power"),
        prices={"vcf_1": a_quote(400), "support": a_quote(300)},
    )
    two = facts(nodes=2, vmware_cores=vmware_cores([(2, 8)] * 2), new_vmware_cores=64)

    assert compared(offer, settings, two)[3] == ((111_200, 58_342), 14)


@pytest.mark.parametrize(
    ("changes", "month", "after_five_years"),
    [
        ({}, 47, 381_280),
        ({"replaces_hosts": True}, 37, 599_680),
        ({"renewal": "vvf"}, None, -412_960),
    ],
    ids=["as it is", "hosts are replaced anyway", "vSphere Foundation"],
)
def test_break_even_month_and_savings_depend_on_cost_settings(changes, month, after_five_years):
    """Staying on VMware means licensing 1,088 cores for five years.

    The migration takes nine months, so it needs those licenses for only one year.
    """
    (stay, move), found = compared(LARGE, replace(SHORT, **changes), facts())[5]

    assert (found, stay - move) == (month, after_five_years)


def test_migration_costs_list_one_total_per_line():
    """VMware is paid for one more year, and the offer's prices are paid once."""
    found = move_costs(LARGE, running_costs(RunningCosts(SHORT, facts())))

    assert {line.item: line.amounts_cents[1] / 100 for line in found} == {
        "VMware": 429_760,
        "Hardware": 420_000,
        "Licenses": 406_260,
        "Services": 76_300,
    }
    assert round(by_month(found, TERMS)[1][1]) == 90_256_000 + round(1088 * 39_500 / 12)


def test_annual_offer_prices_recur_and_optional_prices_are_excluded():
    yearly = a_line("yearly", 100_000)
    offer = replace(LARGE, prices=(yearly, a_line("hardware", 5, optional=True)))
    found = move_costs(offer, running_costs(RunningCosts(SHORT, facts())))

    assert [each.amounts_cents for each in found[1:]] == [(0, 100_000, 0, 300_000, 0, 500_000)]


def test_missing_offer_price_leaves_totals_incomplete():
    running = running_costs(RunningCosts(SHORT, facts()))
    unpriced = replace(LARGE, prices=(*LARGE.prices, replace(a_line("hardware", None), name="SAN")))
    without_rate = replace(LARGE, phases=(Phase(name="Build", days={"A": 3}),))

    one = "this proposal is missing 1 price"
    for offer, reason in ((unpriced, one), (without_rate, one)):
        found = with_offered_costs(replace(offer, migration=running)).migration
        assert (totals(found.costs, 1), found.pays_off_in_month) == ((None, None), None)
        assert [each.open for each in found.costs if each.open] == [reason]
    assert not move_costs(replace(LARGE, currency="EUR"), running)


def test_older_offer_with_only_three_and_five_year_costs_round_trips_through_json_unchanged():
    """Older offers do not store which periods, in years, their cost comparison covers.

    An offer that does list its periods must have amounts for each of them.
    """
    text = dumps(replace(LARGE, migration=Migration(currency="USD", costs=(FORMER,))))

    assert dumps(loads(text)) == text
    assert "years" not in text
    assert "paid_months" not in text
    with pytest.raises(InvalidOfferError, match="must contain 6 amounts"):
        loads(text.replace('"platform"', '"years": [1, 3, 5], "platform"'))


def test_legacy_migration_costs_are_replaced_by_offer_prices():
    """The legacy cost lines assume that the client buys new hosts even if staying on VMware.

    The offer's hardware price therefore counts toward both staying and migrating. Applying the
    offer's prices a second time changes nothing.
    """
    former = (
        FORMER,
        MoveCost(item="Servers", amounts_cents=(7, 7, 7, 7)),
        MoveCost(item="Windows Server licences", amounts_cents=(0, 9, 0, 9)),
    )
    offer = replace(LARGE, migration=Migration(currency="USD", costs=former))

    once = with_offered_costs(offer)

    assert [each.item for each in once.migration.costs] == [
        "VMware",
        "Hardware",
        "Licenses",
        "Services",
    ]
    assert once.migration.costs[1].amounts_cents == (42_000_000,) * 4
    assert with_offered_costs(once) == once


def test_cost_comparison_notes_the_licenses_that_the_client_owns():
    licenses = replace(a_line("licences", 600_000), quantity={"A": 8}, owned=2)
    offer = replace(LARGE, prices=(licenses,), migration=Migration(currency="USD", costs=(FORMER,)))

    _, cost = with_offered_costs(offer).migration.costs

    assert (cost.note, cost.amounts_cents[1]) == ("8 required, 2 already owned", 6 * 600_000)


def test_no_break_even_is_reported_when_running_costs_erase_saving():
    """New storage makes staying more expensive at first, but migrating costs more in support."""
    vmware = MoveCost(item="VMware", amounts_cents=(300, 0, 500, 0))
    storage = MoveCost(item="Storage", amounts_cents=(1000, 0, 1000, 0))
    support = MoveCost(item="Support", amounts_cents=(0, 3000, 0, 5000))

    first = by_month((vmware, storage, support))[1]
    assert first == pytest.approx((1000 + 500 / 60, 5000 / 60))
    assert pays_off_in_month((vmware, storage, support)) is None
    assert pays_off_in_month((vmware, storage)) == 1


def test_datacenter_edition_is_cheaper_from_11_guests_per_node():
    """The example has 724 Windows VMs on ten nodes."""
    plan, work = a_cluster(growth=20), workload(LARGE_VMS, 724)
    (choice,) = compare_servers(plan, work, [a_server(96, 1536, 42_000)], PRICES).choices
    licenses = choice.licenses

    assert PRICES.datacenter_from == 11
    assert licenses.guests_per_node == 100  # 724 on 9 nodes is 81 each, plus 20% growth
    assert licenses.cost("standard", PRICES) == 10 * 50 * 96 * 1176 / 16
    assert LicensePrices(0, 100).datacenter_from is None
    assert licenses.cheaper(LicensePrices(None, 5920)) == "datacenter"  # a missing price is not 0
    assert licenses.cheaper(LicensePrices(100, None)) == "standard"


def test_built_in_prices_have_source_and_date_and_are_unconfirmed():
    shipped = (STANDARD, DATACENTER, CLOUD_FOUNDATION, VSPHERE_FOUNDATION)
    assert all(each.source and each.date and not each.confirmed for each in shipped)
    today = datetime.date(2026, 12, 22)
    assert (STANDARD.days_old(today), STANDARD.why_old(today)) == (231, "more than 180 days old")
    assert (CLOUD_FOUNDATION.days_old(today), VSPHERE_FOUNDATION.days_old(today)) == (175, 0)


def test_only_the_date_of_a_quote_is_marked_as_the_day_of_its_entry():
    quote = a_quote(100)

    assert quote.origin == "Vendor, as of 15 December 2026"
    assert replace(quote, kind="list").origin == "Vendor, 15 December 2026"
    assert replace(quote, date="").origin == "Vendor"
