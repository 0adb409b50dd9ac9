"""Every table of purchases is the order list of the design that it names."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_workbook.sheets import materials
from planner.engine.documents.chapters.design.bill_of_materials import WITHOUT_ADVICE
from planner.engine.documents.chapters.design.overview import advise, compared_advice
from planner.engine.documents.content.blocks import Table, Text
from planner.engine.documents.printing import build_plan_document
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.purchases import purchases, with_cables_combined
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.purchases import ordered

CAPTION = "What to buy with the recommended changes"
XEON = "2 x Xeon Gold 6330, 512 GB"
EPYC = "2 x EPYC 7313, 512 GB"
MISTAKES = (
    {"switches": 1, "witness": "none"},
    {"certification": "server not certified"},
    {"certification": "NIC not certified"},
    {"domain_controllers": "inside"},
)


def plain(text):
    return " ".join(text.split())


def printed_purchases(section):
    """Return a summary's lists of purchases as text, whether they are tables or paragraphs."""
    lists = []
    for block in section.body:
        if isinstance(block, Table) and block.caption.startswith("What to buy"):
            lists.append(as_text(block.caption, [(row[0].text, row[1].text) for row in block.rows]))
        elif isinstance(block, Text):
            text = plain(" ".join(texts_of(block)))
            if text.startswith("What to buy"):
                lists.append(text)
    return lists


def as_text(caption, lines):
    items = "; ".join(f"{quantity} \u00d7 {item}" for quantity, item in lines)
    return plain(f"{caption}: {items}.")


def assert_documents_list_the_named_design(plan):
    advice = advise(plan, INFO)
    changed = plan_json.loads(plan_json.dumps(advice.plan))
    lines = with_cables_combined(purchases(changed))
    counts = ordered(changed)
    packs = [line for line in bill_of_materials(changed) if line.group == "Licenses"]
    counts["Licenses"] = sum(line.quantity or 1 for line in packs)  # of either size
    assert sum(line.quantity for line in lines) == counts.total()

    summary, design = (build_plan_document(plan, INFO, part) for part in ("summary", "design"))

    is_compared = compared_advice(plan, advice) is not None
    caption = CAPTION if is_compared else "What to buy for this design"
    expected = [as_text(caption, lines)] if lines else []
    assert printed_purchases(summary.sections[0]) == expected
    assert printed_purchases(design.sections[0]) == (expected if is_compared else [])
    if not plan.is_existing:
        assert_bill_of_materials_lacks_the_changes(plan, changed, design)


def assert_bill_of_materials_lacks_the_changes(plan, changed, design):
    order_list = [(line.quantity, line.item) for line in bill_of_materials(plan)]
    (section,) = (section for section in design.sections if section.title == "Bill of materials")
    table = next(block for block in section.body if isinstance(block, Table))
    rows = [row for index, row in enumerate(table.rows) if index not in table.groups]
    sheet_rows = [row for row in materials(plan).rows if row[0].value != "You may also need"]

    has_warning = section.body[0] == Text(WITHOUT_ADVICE)
    assert has_warning == (purchases(plan) != purchases(changed))
    assert [(row[0].text, row[1].text) for row in rows] == [
        (str(quantity or "TBD"), item) for quantity, item in order_list
    ]
    assert [(row[2].value, row[1].value) for row in sheet_rows] == order_list


@pytest.mark.parametrize(
    "answers",
    [
        {"servers": [XEON, EPYC], "vms": "10 x 2/8/100"},
        {"servers": [XEON, XEON, EPYC]},
        {"nodes": 2, "cards": {"Card 1": "2 x 10", "Card 2": "1 x 10"}},
        {"nodes": 2, "cards": {"Card 1": "2 x 1", "Card 2": "1 x 1"}, "windows_server": "2008 R2"},
    ],
    ids=["mixed pair", "mixed trio", "three NICs", "three slow NICs"],
)
def test_purchases_for_a_classic_mistake_belong_to_the_named_design(answers):
    assert_documents_list_the_named_design(quick_start(answers))


@for_any_cluster(60, everyday=1, sample=3)
def test_purchases_for_any_faulty_design_belong_to_the_named_design(seed):
    plan = any_cluster(seed, **MISTAKES[seed % len(MISTAKES)])
    if seed % 3 == 2:
        plan = replace(plan, scenario="existing_cluster")

    assert_documents_list_the_named_design(plan)
