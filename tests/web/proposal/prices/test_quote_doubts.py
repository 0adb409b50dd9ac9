"""A quote is read as its sender meant it, and the page asks where that is in doubt."""

import cProfile
from dataclasses import replace

import pytest
from django.urls import reverse

from clusterwright import quick_start
from planner.engine.offers.margin import cost_key
from planner.engine.offers.schema import Price
from planner.services.offers.options import save_as_option
from tests.support.details import single
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.quotes import Review, cells, workbook
from tests.web.proposal.pricing import offer_of

pytestmark = pytest.mark.django_db

HEAD = "Description|Qty|Price|Ext Price\n"
ITEMS = "Rack server|3|6500|19500\nMemory module|12|300|3600\n"
QUOTE = f"{HEAD}{ITEMS}Total|||23100"
SERVER_COST = 770_000
ANSWERS = {"nodes": 3, "vms": "14 x 2/8/100", "storage": "iSCSI, 20 TB"}
ROUND = f"{HEAD}Rack server|3|6000|18000\nShelf|1|12000|12000\nRails|2|3000|6000\n"


class Job:
    """A proposal in CAD for three servers, an array and switches, which all have typed prices."""

    def __init__(self, web, row, by):
        self.web, self.row = web, row
        self.order = Order(row, by, currency="CAD")

    def key(self, kind):
        lines = offer_of(self.row).prices
        return next(cost_key(line) for line in lines if line.piece and line.piece.kind == kind)

    def review(self, quote):
        return Review(self.web, self.row, quote)

    def for_server(self, quote):
        return self.review(quote).use_first(self.key("server"))


@pytest.fixture
def job(team, alice, sign_in):
    return Job(sign_in(alice), single(team, alice, quick_start(ANSWERS)), alice)


@pytest.fixture
def two_options(team, alice, sign_in):
    """Option A has three servers, and option B four of the same."""
    plan = quick_start(ANSWERS)
    row = single(team, alice, plan)
    larger = replace(plan, nodes=(*plan.nodes, replace(plan.nodes[0], name="HV04", interfaces=())))
    save_as_option(row=row, plan=larger, version=1, by=alice, summary="")
    return Job(sign_in(alice), row, alice)


@pytest.mark.parametrize(
    "quote",
    [
        f"Currency: US Dollar\n{QUOTE}",
        f"Quote|Date|Currency\nQ1|Monday|USD\n{QUOTE}",
        f"{QUOTE}\nCurrency|Euro",
        QUOTE.replace("Total|", "Total (USD)|"),
        QUOTE.replace("Ext Price", "Ext Price in pounds sterling"),
        QUOTE.replace("Ext Price", "NET USD"),
    ],
)
def test_quote_that_names_another_currency_is_refused(job, quote):
    review = job.for_server(quote)

    assert review.questions == ["__all__"]
    assert "but the proposal is in CAD" in review.page.text
    assert "CAD 23,100" not in review.lede


@pytest.mark.parametrize(
    "quote",
    [
        f"{QUOTE}\nAll prices are in US dollars.",
        f"Prices in euros may change with the currency\nUSD account: 123\n{QUOTE}",
        workbook({"Quote": cells(QUOTE)}, money_format="#,##0.00 [$\u20ac-407]"),
        workbook({"Quote": cells(QUOTE)}, money_format="[$$-409]#,##0.00"),
    ],
    ids=["note below", "note above", "euro format", "US format"],
)
def test_currency_in_a_note_or_a_format_is_asked_about(job, quote):
    review = job.for_server(quote)
    assert review.questions == ["currency"]

    assert review.answer({"currency": "no"}).questions == ["currency"]
    assert "CAD 23,100.00" in review.answer({"currency": "yes"}).lede
    review.save()


@pytest.mark.parametrize(
    ("quote", "is_assumed"),
    [
        (QUOTE, True),
        (f"Current offer for 10G SR optics and a Euro plug\n{QUOTE}", True),
        (workbook({"Quote": cells(QUOTE)}, money_format='"$"#,##0.00'), True),
        (f"Currency: Canadian dollars\n{QUOTE}", False),
    ],
    ids=["none", "look-alikes", "plain dollar", "named"],
)
def test_page_names_the_currency_that_it_took(job, quote, is_assumed):
    review = job.for_server(quote)

    assert (review.questions, review.costs) == ([], [SERVER_COST])
    assert ("is assumed" in review.lede) == is_assumed


@pytest.mark.parametrize("label", ["Products / Services Total", "Razem"])
@pytest.mark.parametrize("ending", ["", "Total|||23100"])
def test_total_with_a_quantity_is_no_item(job, label, ending):
    review = job.for_server(f"{HEAD}{ITEMS}{label}|15||23100\n{ending}")

    assert (review.questions, review.costs) == ([], [SERVER_COST])
    assert "That matches" in review.lede


@pytest.mark.parametrize(("answer", "cost"), [("yes", SERVER_COST), ("no", 2 * SERVER_COST)])
def test_total_that_only_its_amount_suggests_is_asked_about(job, answer, cost):
    review = job.for_server("Item|Qty|Amount\nRack server|3|19500\nMemory|12|3600\nRazem|15|23100")
    assert review.questions == ["total-3"]

    review.answer({"total-3": answer})

    assert (review.questions, review.costs) == ([], [cost])


@pytest.mark.parametrize(
    ("quote", "answers"),
    [
        ("Item|Qty|Price\nServer|3|7700\nGrand total|3|23100", {}),
        (f"{HEAD}Server|3|3000|9000\nDisk|3|850|2550\nTotal Care|1|11550|11550", {"total-3": "no"}),
        ("Item|Qty|Price|Total|Disc|Net\nServer|3|10000|30000|33%|20100\nCare|3|1000|3000", {}),
        ("Item|Qty|Price|Total|Moms %|Moms\nServer|3|7700|23100|25%|5775", {}),
        ("Item|Qty|Price|Total|Cost center|Network ports\nServer|3|7700|23100|4711|4", {}),
        (f"{HEAD}Server|3|2400|7200\nCPU|6|2500|15000\nDisk 7.68 TB|1|900|900", {}),
        (f"Currency: CAD\n{QUOTE}\nCurrency: USD|IBAN DE13", {"currency": "yes"}),
        ("Item|Qty|Price\nServer|3|7100\nDisk|6|300\nAmount due|9|23100", {"total-3": "yes"}),
        ("Item|Qty|Amount\nServer|3|21300\nTotal Care, 5 years|3|1800\nGrand total||23100", {}),
        ("Item|Ordered|MSRP|Ext. list|Net|Ext. net\nServers\nServer|3|9000|27000|7700|23100", {}),
        (
            "Item|Qty|Cost|Total|Disc|Net\nServer|3|11000|33000|30%|23100\nSum|3||33000||23100",
            {"total-2": "yes"},
        ),
    ],
)
def test_untidy_quote_gives_its_cost(job, quote, answers):
    review = job.for_server(quote)
    assert review.questions == list(answers)

    assert review.answer(answers).costs == [SERVER_COST]


def test_currency_question_names_every_reason(job):
    rows = cells(f"Our prices follow the rate of the euro.\n{QUOTE}")

    review = job.for_server(workbook({"Quote": rows}, money_format="[$$-409]#,##0.00"))

    assert all(word in review.form["currency"].help_text for word in ("USD", "the euro"))


@pytest.mark.everyday
def test_visible_sheet_with_prices_is_read_and_named(job):
    sheets = {
        "Terms": [["Terms", "apply"]] * 20,
        "Template": [["FIELD", "path"]] * 600,
        "Old": cells(f"{HEAD}Rack server|3|5000|15000\n" + "Rails|3|100|300\n" * 5),
        "Offer 7": cells(QUOTE),
        "Spares": cells(f"{HEAD}Disk|1|100|100"),
    }

    review = job.for_server(workbook(sheets, hidden_sheets=("Template", "Old")))

    assert review.costs == [SERVER_COST]
    assert [name for name in sheets if f"“{name}”" in review.page.text] == ["Offer 7", "Spares"]


@pytest.mark.parametrize(
    ("ending", "answer", "cost"),
    [
        ("Total|||23100", None, SERVER_COST),
        ("Total|||19500", None, 650_000),
        ("Freight|||100\nTotal|||19600", None, 650_000),
        ("", "yes", SERVER_COST),
        ("Total|||25000", "no", 650_000),
    ],
)
def test_total_decides_whether_a_hidden_row_counts(job, ending, answer, cost):
    review = job.for_server(workbook({"Quote": cells(HEAD + ITEMS + ending)}, hidden_rows=[2]))
    if answer:
        assert review.questions == ["hidden-2"]
        review.answer({"hidden-2": answer})

    assert (review.questions, review.costs) == ([], [cost])


def test_net_amounts_are_taken_if_the_discount_proves_them(job):
    review = job.for_server(
        "Description|Qty|Price|Amount|Discount|Net\n"
        "Rack server|3|10,000.00|30,000.00|35%|19,500.00\n"
        "Memory module|12|500.00|6,000.00|40%|3,600.00\n"
        "Total|||36,000.00||23,100.00"
    )

    assert (review.questions, review.costs) == ([], [SERVER_COST])
    assert "That matches" in review.lede


def test_sum_is_not_confirmed_beside_an_unused_column_that_could_change_it(job):
    rows = "Rack server|3|10000|30000|35%|19500.00\nTotal|||30000||19500.00"
    unproven = job.review(f"Item|Qty|Price|Amount|Code|Net\n{rows.replace('35%', 'B')}")
    assert unproven.questions == ["column-unit"]

    for review in (
        unproven.answer({"column-unit": "2", "column-total": "3"}),
        job.review(f"Item|Qty|Net price|Net amount|Discount\n{rows.replace('|19500.00', '')}"),
    ):
        assert "30,000.00" in review.lede
        assert "That matches" not in review.lede


@pytest.mark.parametrize(
    "quote",
    [
        "Description|Qty|Price|Unit\nRack|1|950.00|1\nCage nut|200|38.00|100\nTotal|201||101",
        "Description|Qty|Price\nRack|1|950.00\nCage nut|200|38.00/C",
    ],
)
def test_price_for_a_hundred_is_asked_about(job, quote):
    review = job.review(quote).use_first("hardware")
    assert review.questions == ["price-unit"]

    assert review.answer({"price-unit": "yes"}).costs == [95_000, 38]
    assert review.answer({"price-unit": "no"}).costs == [95_000, 3800]


def test_line_total_proves_a_price_for_a_hundred(job):
    review = job.review("Item|Qty|Price|Per|Total\nCage nut|200|38.00|100|76.00")

    assert (review.use_first("hardware").questions, review.costs) == ([], [38])
    assert review.form.rows[0].is_consistent


@pytest.mark.parametrize(
    ("ending", "answer", "cents"),
    [
        ("Total|||36000", None, 3_600_000),
        ("Freight|||90\nTotal|||36090", None, 3_600_000),
        ("Total|||18000", None, 1_800_000),
        ("", "no", 3_600_000),
        ("Total|||36090", "yes", 1_800_000),
    ],
)
def test_bundle_needs_a_total_that_proves_it(job, ending, answer, cents):
    review = job.review(ROUND + ending)
    assert ("bundle-2" in review.questions) == bool(answer)

    review.answer({"bundle-2": answer or ""})

    assert review.form.item_cents == cents


def test_component_of_a_bundle_can_be_assigned(job):
    review = job.review(f"{ROUND}Total|||18000")

    review.answer({"row-1": "ignore", "row-2": job.key("storage"), "markup-hardware": "0"})

    assert (review.questions, review.costs) == ([], [1_200_000])


@pytest.mark.parametrize("between", ["", "Subtotal|||24000\n", "Option B\n"])
def test_servers_of_two_options_are_not_added_up(two_options, between):
    name = "Larger server" if between else "Rack server"
    review = two_options.for_server(f"{HEAD}Rack server|3|8000|24000\n{between}{name}|4|8000|32000")
    key = two_options.key("server")
    review.answer({f"row-{review.form.rows[-1].index}": key})
    assert review.questions == [f"units-{key}"]

    assert review.answer({f"units-{key}": "7"}).costs == [800_000]


@pytest.mark.parametrize(
    ("item", "is_asked"),
    [
        ("ME5024 with 12 drives|1|20000|20000", True),
        ("Ethernet switch|2|900|1800", True),
        ("Spare disk|1|400|400", False),
        ("Storage controller|3|400|1200", False),
    ],
)
def test_row_that_may_belong_to_another_line_is_asked_about(job, item, is_asked):
    review = job.for_server(f"{HEAD}Rack server|3|8000|24000\n{item}")
    assert review.questions == ["row-2"] * is_asked

    assert review.answer({"row-2": "part"}).questions == []


def test_row_is_not_added_to_a_server_while_it_has_a_line_of_its_own(job):
    quote = f"{HEAD}Rack server|3|8000|24000\nRack|1|900|900"
    job.for_server(quote).answer({"row-2": "hardware"}).save()

    assert job.for_server(quote).questions == ["row-2"]


@pytest.mark.parametrize(("answer", "keys"), [("B", ["B"]), ("all", ["A", "B"])])
def test_new_lines_go_to_the_selected_options(two_options, answer, keys):
    review = two_options.review(f"{HEAD}Rack|1|900|900\nPDU|2|400|800").use_first("hardware")
    (question,) = review.questions

    review.answer({question: answer}).save()

    assert [list(line.quantity) for line in offer_of(two_options.row).prices[-2:]] == [keys, keys]


def custom_lines(count):
    return [
        Price(group="hardware", name=f"Part {number}", quantity={"A": 1}, unit_price_cents=100)
        for number in range(count)
    ]


@pytest.mark.parametrize(("count", "questions"), [(2, []), (3, ["__all__"])])
def test_import_adds_no_more_lines_than_prices_can_hold(job, count, questions):
    job.order.revise(prices=(*offer_of(job.row).prices, *custom_lines(398)))
    rows = "".join(
        f"Item {letter}|1|{price}|{price}\n"
        for letter, price in zip("ABC"[:count], (5, 7, 9), strict=False)
    )

    assert job.review(HEAD + rows).use_first("hardware").questions == questions


@pytest.mark.parametrize("values", [{}, {"optional": True}, {"unit_price_cents": 0}])
@pytest.mark.parametrize("route", ["plan-proposal-edit-prices", "plan-proposal-edit-text"])
def test_each_further_line_takes_the_same_work(job, route, values):
    design_lines = offer_of(job.row).prices
    calls = []
    for count in (20, 40, 60):
        lines = [replace(line, **values) for line in custom_lines(count)]
        job.order.revise(prices=(*design_lines, *lines))
        job.web.get(job.order.url(route))  # fills the caches
        with cProfile.Profile() as profile:
            job.web.get(job.order.url(route))
        calls.append(sum(entry.callcount for entry in profile.getstats()))

    assert calls[2] - calls[1] < 1.05 * (calls[1] - calls[0])


def test_prices_saves_a_proposal_that_already_has_too_many_lines(job):
    job.order.revise(prices=(*offer_of(job.row).prices, *custom_lines(405)))
    url = reverse("plan-proposal", args=[job.row.code])

    assert job.web.post(url, form_data(job.web.get(url))).status_code == 302


SERVERS = f"{HEAD}Rack server|3|9000|27000\n"
DISCOUNT = "Deal registration discount 20%|||-5400\n"


@pytest.mark.parametrize("subtotal", ["Subtotal|||27000\n", ""])
def test_discount_is_spread_after_a_yes(job, subtotal):
    review = job.for_server(f"{SERVERS}{subtotal}{DISCOUNT}Total|||21600")
    (question,) = review.questions
    assert "matches" not in review.lede

    assert review.answer({question: "no"}).costs == [900_000]
    assert "matches" not in review.lede

    assert review.answer({question: "yes"}).costs == [720_000]
    assert "matches its “Total”" in review.lede


def test_discount_is_spread_to_the_cent_over_its_own_section(job):
    quote = f"{HEAD}Shelf|1|500|500\nSubtotal|||500\nA|1|100|100\nB|1|100|100\nC|1|100|100\n"
    review = job.review(f"{quote}Subtotal|||300\nRebate|||-100\nTotal|||700")

    review.answer({name: "yes" for name in review.questions if name.startswith("discount")})

    assert [row.cents for row in review.form.items] == [50_000, 6_667, 6_666, 6_667]


@pytest.mark.parametrize(
    ("footer", "is_confirmed"),
    [
        ("Freight|||200\nVAT 20%|||5440\nTotal|||32640", True),
        ("Total incl. VAT|||32400", True),
        ("Your total|||25000", False),
        ("Freight|||200\nTotal|||29000", False),
    ],
)
def test_sum_is_confirmed_only_if_the_last_total_is_explained(job, footer, is_confirmed):
    review = job.for_server(f"{SERVERS}Subtotal|||27000\n{footer}")

    assert ("matches" in review.lede) is is_confirmed


@pytest.mark.parametrize("word", ["Not included", "Alternative", "Included"])
def test_row_with_a_word_for_its_line_total_gets_a_question(job, word):
    quote = f"{HEAD}Rack server|3|7000|21000\nRails|3|100|300\nGPU upgrade|3|2000|{word}"
    review = job.for_server(quote)
    (question,) = review.questions
    assert word in review.form[question].help_text

    assert review.answer({question: "no"}).costs == [710_000]
    assert review.answer({question: "yes"}).costs == [910_000]
    assert job.for_server(f"{quote}\nTotal|||21300").questions == []


def test_discount_that_was_spread_cannot_be_deducted_again(job):
    review = job.for_server(f"{SERVERS}{DISCOUNT}Total|||21600")
    (question,) = review.questions
    discount = next(row for row in review.form.rows if row.cents < 0)

    review.answer({question: "yes", f"row-{discount.index}": job.key("server")})

    assert review.costs == [720_000]


@pytest.mark.parametrize(
    "footer",
    [
        "Less discount|||5400\nAmount due|||21600",
        "Discount 20%|||\nTotal (CAD)|||21600",
        "Discount 20%|||\nYour price|||21600",
        "Less discount|||2700\nVAT 20%|||4860\nTotal incl. VAT|||29160",
        "Less discount|||18900\nTotal|||8100",
    ],
)
def test_subtotal_is_not_confirmed_above_a_discount_in_any_form(job, footer):
    review = job.for_server(f"{SERVERS}Subtotal|||27000\n{footer}")
    review.answer(dict.fromkeys(review.questions, "no"))

    assert "matches" not in review.lede


def test_discounts_below_the_total_reduce_every_section(job):
    items = "Server|1|30000|30000\nSubtotal|||30000\nArray|1|20000|20000\nSubtotal|||20000\n"
    review = job.review(
        f"{HEAD}{items}Total|||50000\nFreight|||100\nDiscount|||-4000\nRebate|||-1000"
    )

    review.answer({name: "yes" for name in review.questions if name.startswith("discount")})

    assert [row.cents for row in review.form.items] == [2_700_000, 1_800_000]
