"""The first print suits the client's taxes, compares options fairly and says nothing needless."""

import io
import re
from dataclasses import replace
from functools import cache

import pypdf
import pytest

import clusterwright
from planner.engine.core.paths import with_value
from planner.engine.documents.content.blocks import KeyFigures
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.open_questions import open_questions
from planner.engine.documents.pdf.child import typesetter
from planner.engine.documents.proposal.edits.passages import list_passages
from planner.engine.documents.proposal.edits.rewriting import apply_edits
from planner.engine.documents.proposal.english.basis import plan_questions
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.documents.proposal.english.summary import why_now
from planner.engine.documents.proposal.preparation import (
    document,
    gather_facts,
    prepare,
    price_workbook,
)
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers import offer_json
from planner.engine.offers.move_costs import totals
from planner.engine.offers.prices import sums, total
from planner.engine.offers.schema import (
    Edit,
    Migration,
    MoveCost,
    Price,
    Question,
    Scope,
    Situation,
    Term,
)
from planner.engine.rules import check
from planner.engine.schema import ClosedDates, OwnWork, Witness
from planner.services.offers.page_content import ProposalContent
from tests.documents.corpus import texts_of
from tests.documents.proposal.reading import plain, sheet
from tests.support.offers import TODAY, offer_for
from tests.support.running import running_cluster

INFO = DocumentInfo(made_on=TODAY.isoformat())
TWO_TAXES = {
    "tax_name": "GST",
    "vat_percent": 5,
    "second_tax_name": "PST",
    "second_tax_percent": 7,
    "second_tax_on": "goods",
}
RENEWAL = MoveCost(item="VMware", amounts_cents=(300, 0, 500, 0), paid_months=(None, None))


@cache
def designed(**answers):
    return clusterwright.quick_start({"nodes": 2, "vms": "18 x 2/8/200", "growth": "5%"} | answers)


def prepared(*plans, **changes):
    plans = dict(zip("ABC", plans or [designed()], strict=False))
    return prepare(offer_for(plans, **changes), plans, INFO)


def printed(*plans, chapter=None, **changes):
    sections = document(prepared(*plans, **changes), INFO).sections
    return words([section for section in sections if chapter in (None, section.key)])


def words(parts):
    return plain(" ".join(texts_of(tuple(parts))))


def as_published_before_1_8(proposal):
    offer = replace(offer_to_publish(proposal), edition=None)
    facts = gather_facts(proposal.plans, INFO, proposal.calendar.end, states_volumes=True)
    return ProposalContent(Proposal(offer, facts, is_published=True))


def test_second_tax_has_its_own_base_and_row_and_is_not_charged_on_the_first():
    offer = offer_for({"A": designed()}, **TWO_TAXES)
    prices = (
        Price(group="hardware", name="Goods", unit_price_cents=10_791_126, quantity={"A": 1}),
        Price(group="services", name="Labor", unit_price_cents=1_744_000, quantity={"A": 1}),
        *(replace(line, unit_price_cents=0) for line in offer.prices),
    )
    phases = tuple(replace(phase, days={"A": 0}) for phase in offer.phases)
    offer = replace(offer, prices=prices, phases=phases)

    form = words(document(prepare(offer, {"A": designed()}, INFO), INFO).sections[-1].body)

    assert "GST (5%) EUR 6,267.56 PST (7% on hardware and licenses) EUR 7,553.79" in form
    assert "Total including GST and PST EUR 139,172.61" in form


def test_second_tax_without_a_rate_stays_excluded():
    form = printed(chapter="order", **TWO_TAXES | {"second_tax_percent": None})

    assert "Total excluding GST and PST" in form
    assert "Total including GST EUR" in form
    only_second = TWO_TAXES | {"vat_percent": 0, "second_tax_percent": None}
    assert "Total excluding PST" in printed(chapter="order", **only_second)


@pytest.mark.parametrize("name", ["sales tax", None])
def test_rate_of_zero_mentions_no_tax(name):
    plan = designed(scenario="vmware_migration")
    extras = (
        Price(group="yearly", name="Monitoring", unit_price_cents=100, quantity={"A": 1}),
        Price(group="hardware", name="UPS", unit_price_cents=100, quantity={"A": 1}, optional=True),
    )
    renewal = replace(RENEWAL, source="The client's quote")
    offer = offer_for({"A": plan}, vat_percent=0, tax_name=name)
    migration = Migration(currency="EUR", costs=(renewal,))
    offer = replace(offer, prices=(*offer.prices, *extras), migration=migration)
    exempt = prepare(offer, {"A": plan}, INFO)

    cells, _ = sheet(price_workbook(exempt))
    text = words(document(exempt, INFO).sections) + str(list(cells.values))

    assert re.findall(r".{0,30}\b(?:VAT|tax)\b.{0,30}", text) == []


def test_empty_rate_and_earlier_versions_still_exclude_the_tax():
    assert "Total excluding VAT" in printed(vat_percent=None)
    assert "Total excluding VAT" in words(
        as_published_before_1_8(prepared(vat_percent=0).proposal).prices
    )


def test_offer_without_the_new_fields_keeps_its_json():
    offer = replace(offer_for({"A": designed()}), edition=None)

    assert not re.search("second_tax|edition", offer_json.dumps(offer))


def test_options_are_compared_by_the_usable_capacity_of_their_arrays():
    small, large = (designed(storage=f"iSCSI, {size} TB") for size in (9, 13))

    differences = printed(small, large, chapter="comparison").partition("Common features")[0]

    assert "Usable storage capacity 9 TB 13 TB" in differences
    assert "has 13 TB of usable storage instead of 9 TB" in printed(small, large)
    former = words(as_published_before_1_8(prepared(small, large).proposal).comparison)
    assert "Storage for VMs" in former


@pytest.mark.parametrize("storage", ["iSCSI, 13 TB", "S2D, 12 x 3.84 TB NVMe"])
def test_proposal_states_the_usable_capacity_instead_of_the_volumes(storage):
    text = printed(designed(storage=storage))

    assert "usable capacity" in text
    assert not re.search(r"volumes[^.]*total (size|capacity)", text)


@pytest.mark.parametrize(("growth", "is_grown"), [("5%", True), ("20%", False)])
def test_options_with_different_growth_are_compared_at_todays_load(growth, is_grown):
    text = printed(designed(), designed(nodes=3, growth=growth), chapter="comparison")

    assert bool(re.search(r"today, \d+% after growth", text)) == is_grown


def test_client_is_not_asked_our_own_questions_but_a_users_question_stays():
    plan = designed()
    ours = [asked.text for asked in open_questions(check(plan)) if asked.owner is None]

    assert ours
    assert not {asked.question for asked in plan_questions(prepared().proposal)} & set(ours)
    assert ours[0] in printed(questions=(Question(question=ours[0]),))


def test_cluster_with_a_witness_share_is_not_asked_where_to_host_one():
    def question(plan):
        plan = with_value(plan, "quorum/witness", Witness(type="file_share"))
        return next(asked.text for asked in open_questions(check(plan)) if asked.key == "witness")

    assert "host" in question(designed())
    assert "host" not in question(running_cluster())


@pytest.mark.parametrize("replaces_hosts", [False, True])
def test_first_page_and_comparison_have_the_subtotals_and_one_discount(replaces_hosts):
    migration = Migration(currency="EUR", costs=(RENEWAL,), replaces_hosts=replaces_hosts)
    result = prepared(
        designed(scenario="vmware_migration"), migration=migration, discount_cents=750_000
    )
    offer = result.proposal.offer
    subtotals = list(sums(offer, "A").values())

    (figures,) = (
        block for block in document(result, INFO).sections[0].body if isinstance(block, KeyFigures)
    )
    numbers = [re.sub(r"[^\d.]", "", value) for value, _ in figures.items]
    assert [round(100 * float(number)) for number in numbers] == [
        *subtotals,
        750_000,
        total(offer, "A"),
    ]
    costs = offer.migration.costs
    assert [cost.amounts_cents[1] for cost in costs[1:]] == [*subtotals, -750_000]
    assert totals(costs, 0)[1] == total(offer, "A")
    assert offer_json.loads(offer_json.dumps(offer)) == offer


def test_only_the_terms_say_whether_the_price_is_fixed():
    terms = (Term(title="Prices", text="Hardware prices may change until shipment."),)

    assert "fixed" not in printed(terms=terms).lower()


def with_optional_items(offer):
    items = (
        Price(
            group="hardware",
            name=f"{name} with three years of on-site support",
            unit_price_cents=123_456,
            quantity=dict(zip(offer.keys, (2, 3, 4), strict=False)),
            optional=True,
        )
        for name in ("Rack UPS", "Spare drive", "Console switch")
    )
    return replace(offer, prices=(*offer.prices, *items))


def test_order_form_has_the_quantities_of_optional_items():
    plans = {"A": designed()}
    offer = with_optional_items(offer_for(plans))

    form = words(document(prepare(offer, plans, INFO), INFO).sections[-1].body)

    assert form.count("2 \N{MULTIPLICATION SIGN} 1,234.56") == 3


@pytest.mark.slow
@pytest.mark.parametrize("paper", ["a4", "letter"])
def test_full_order_form_fits_on_one_page(paper):
    plans = {key: designed(nodes=nodes) for key, nodes in zip("ABC", (2, 3, 4), strict=True)}
    offer = with_optional_items(offer_for(plans, **TWO_TAXES))
    offer = replace(
        offer,
        provider=replace(offer.provider, address="12 Rue Principale, Gatineau", registration="123"),
        client=replace(offer.client, address="400 Main Street\nVictoria, BC", signatory="Dana Roy"),
    )
    stamp = (1, "0" * 64, "https://plans.example.com/verify/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f/")
    info = DocumentInfo(made_on=INFO.made_on, paper=paper, stamp=stamp)

    pdf = typesetter().document(document(prepare(offer, plans, info), info))

    last_page = pypdf.PdfReader(io.BytesIO(pdf)).pages[-1].extract_text()
    assert "Order deadline" in last_page
    assert "Authorized signatory" in last_page


def test_typed_dates_are_printed_as_typed_and_all_others_month_first():
    typed = "Phase 1 June 2027, phase 2 October 2027"
    terms = (Term(title="Stages", text="Stage 2 March 2027 is valid until {valid_until}."),)
    values = {"title": "Stage 2 March 2027", "subtitle": typed, "terms": terms}

    result = document(prepared(date_style="month_first", **values), INFO)

    assert (plain(result.title), plain(result.subtitle)) == ("Stage 2 March 2027", typed)
    assert "Stage 2 March 2027 is valid until January 21, 2027." in words(result.sections)
    assert "sign the order form by January 21, 2027" in words(result.sections)


def test_edited_passage_is_printed_as_typed():
    typed = "Phase 2 March deliveries are excluded."
    suggested = prepared(date_style="month_first")
    passage = next(
        each
        for each in list_passages(document(suggested, INFO), suggested.proposal.offer)
        if each.is_editable and "2027" not in each.text
    )

    edited = prepared(date_style="month_first", edits=(Edit(replaces=passage.text, text=typed),))

    assert typed in words(apply_edits(document(edited, INFO), edited.proposal).sections)


def test_typed_date_does_not_protect_a_date_that_merely_contains_it():
    result = document(prepared(date_style="month_first", subtitle="1 January 2027"), INFO)

    assert "sign the order form by January 21, 2027" in words(result.sections)


@pytest.mark.parametrize("name", ["Facility management", "Support agreement"])
def test_sold_operations_are_excepted_from_their_exclusion(name):
    plans = {"A": designed()}
    offer = offer_for(plans, scope=Scope())
    line = Price(group="services", name=name, unit_price_cents=100, quantity={"A": 1})
    offer = replace(offer, prices=(*offer.prices, line))

    assert any(name in text for text in prepare(offer, plans, INFO).proposal.offer.exclusions)


def test_drives_without_a_price_of_their_own_are_included():
    plans = {"A": designed(storage="S2D, 12 x 3.84 TB NVMe")}
    offer = offer_for(plans)
    prices = tuple(
        replace(line, unit_price_cents=0) if line.piece.kind == "drive" else line
        for line in offer.prices
    )

    sections = document(prepare(replace(offer, prices=prices), plans, INFO), INFO).sections
    text = words(section for section in sections if section.key == "pricing")

    assert "24 Included" in text
    assert "already yours" not in text


def test_closed_dates_keep_their_reason():
    closed = (
        ClosedDates(name="State testing", first_day="2027-04-12", last_day="2027-04-23"),
        ClosedDates(name="Closed", first_day="2027-05-03"),
    )

    text = printed(replace(designed(), work=OwnWork(closed=closed)), chapter="project_plan")

    assert "12 to 23 April 2027 (State testing)" in text
    assert "3 May 2027" in text
    assert "closed" not in text.lower()


def test_past_outages_cost_their_hours_times_the_hourly_loss():
    situation = Situation(stops=2, stopped_hours=14, cost_per_hour=7000)

    text = words(why_now(prepared(situation=situation, currency="EUR").proposal))

    assert "EUR 98,000 (EUR 7,000 per hour)" in text
