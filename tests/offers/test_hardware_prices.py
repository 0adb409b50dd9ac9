"""Tests for matching an offer's price lines to the plan's hardware when they lack a ``piece``.

The ``piece`` field stores the hardware configuration that a price applies to. Lines that were
entered manually or saved by an earlier Clusterwright version do not have it.
"""

from dataclasses import replace

import pytest

from planner.engine.documents.proposal.hardware_prices import as_planned, plan_prices, with_pieces
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers import offer_json
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer, Price
from tests.offers.changed_designs import larger_storage, more_memory, nodes, one_more_node
from tests.support.builders import example

TEXTS = LANGUAGES["en"].texts
SERVER = "Server Dell PowerEdge R660, 32 cores, 512 GiB of memory"
FORMER = (  # as the previous version saved them
    ("hardware", SERVER, "Dell PowerEdge R660", 6),
    ("hardware", "Storage system Dell PowerStore 1200T, 60 TiB usable", "Dell PowerStore 1200T", 1),
    ("hardware", "Switch Dell PowerSwitch S5248F-ON", "Dell PowerSwitch S5248F-ON", 2),
    ("hardware", "Switch Dell PowerSwitch S5224F-ON", "Dell PowerSwitch S5224F-ON", 2),
    ("licences", "Windows Server Datacenter", "Windows Server Datacenter", 12),
)


PLAN = example("iscsi-6node-2022")


def offer(**names):
    """Return an offer whose price lines are in the format of an earlier Clusterwright version.

    Keyword arguments rename lines. The keyword is the last word of the line's hardware model, so
    ``R660="Server"`` renames the line for the Dell PowerEdge R660.
    """
    return Offer(
        prices=tuple(
            Price(
                group=group,
                name=names.get(counts.rpartition(" ")[2], name),
                unit_price_cents=100,
                quantity={"A": count},
                counts=counts,
            )
            for group, name, counts, count in FORMER
        )
    )


def reasons(offer, plan):
    """Return the messages that explain which items of the offer are not priced for the plan."""
    offer = with_pieces(offer, {"A": plan}, TEXTS)
    offer, found = as_planned(offer, {"A": plan}, TEXTS)
    assert (total(offer, "A") is None) == bool(found)
    return tuple(LANGUAGES["en"].open_price(offer, each) for each in found)


def test_legacy_price_line_stays_valid_when_its_name_describes_the_planned_hardware():
    assert reasons(offer(), PLAN) == ()
    assert reasons(offer(R660=f"{SERVER}, with rails"), PLAN) == ()


@pytest.mark.parametrize(
    ("change", "reason"),
    [
        (
            nodes(more_memory),
            f"{SERVER}: the price may be for a different configuration. The plan specifies "
            "Server Dell PowerEdge R660, 32 cores, 1,024 GiB of memory",
        ),
        (one_more_node, f"{SERVER}: 6 in the proposal but 7 in the plan"),
        (
            larger_storage,
            (
                "Storage system Dell PowerStore 1200T, 60 TiB usable: the price may be for a "
                "different configuration. The plan specifies Storage array Dell PowerStore 1200T, "
                "131.9 TB usable"
            ),
        ),
    ],
    ids=["memory", "one more", "storage"],
)
def test_legacy_price_line_needs_repricing_when_planned_hardware_or_quantity_changes(
    change, reason
):
    assert reasons(offer(), change(PLAN))[0] == reason


def test_legacy_price_line_needs_repricing_when_its_name_omits_hardware_configuration():
    (reason,) = reasons(offer(R660="Server R660"), PLAN)

    start = "Server R660: the price may be for a different configuration"
    assert reason == f"{start}. The plan specifies {SERVER}"


def test_legacy_offer_json_round_trips_without_piece_field():
    text = offer_json.dumps(offer())

    assert '"piece"' not in text
    assert offer_json.dumps(offer_json.loads(text)) == text


@pytest.mark.parametrize("name", ["s2d-4node-2022", "half-done-2019", "article-fc"])
def test_hardware_configuration_of_price_line_survives_json_round_trip(name):
    new = Offer(prices=plan_prices({"A": example(name)}, TEXTS))

    assert offer_json.loads(offer_json.dumps(new)) == new


def test_servers_with_different_nics_get_distinct_price_line_names():
    first, *others = PLAN.nodes
    nics = tuple(replace(each, speed_gbps=100) for each in first.nics)
    plan = replace(PLAN, nodes=(replace(first, nics=nics), *others))

    lines = plan_prices({"A": plan}, TEXTS)
    names = [each.name for each in lines if each.piece.kind == "server"]
    typed = Offer(prices=tuple(replace(each, piece=None) for each in lines))

    assert len(set(names)) == 2
    assert all(name.startswith(f"{SERVER}, ") for name in names)
    assert with_pieces(typed, {"A": plan}, TEXTS).prices == lines


def priced(plans):
    lines = plan_prices(plans, TEXTS)
    return Offer(prices=tuple(replace(each, unit_price_cents=100) for each in lines))


def without_names(parts):
    return tuple(replace(each, model=None) for each in parts)


UNNAMED = {
    "server": nodes(lambda node: replace(node, vendor=None, model=None)),
    "vendor": nodes(lambda node: replace(node, vendor=None)),
    "processor": nodes(lambda node: replace(node, processor=replace(node.processor, model=None))),
    "adapters": nodes(lambda node: replace(node, nics=without_names(node.nics))),
    "switches": lambda plan: replace(plan, switches=without_names(plan.switches)),
    "array": lambda plan: replace(
        plan, storage=replace(plan.storage, arrays=without_names(plan.storage.arrays))
    ),
}


@pytest.mark.parametrize("unnamed", UNNAMED.values(), ids=UNNAMED)
def test_naming_priced_hardware_keeps_its_price(unnamed):
    before = priced({"A": unnamed(PLAN)})

    assert before.prices != priced({"A": PLAN}).prices
    assert reasons(before, PLAN) == ()
    assert total(with_pieces(before, {"A": PLAN}, TEXTS), "A") == total(before, "A")


def test_naming_priced_drives_keeps_their_price():
    plan = example("s2d-4node-2022")
    unnamed = nodes(lambda node: replace(node, drives=without_names(node.drives)))(plan)
    named = nodes(lambda e: replace(e, drives=tuple(replace(d, model="PM9") for d in e.drives)))

    assert reasons(priced({"A": unnamed}), named(plan)) == ()


def test_naming_server_while_changing_its_memory_needs_new_price():
    before = priced({"A": UNNAMED["server"](PLAN)})

    assert len(reasons(before, nodes(more_memory)(PLAN))) == 1


def test_replacing_named_model_needs_new_price_although_another_option_is_unnamed():
    unnamed = UNNAMED["server"](PLAN)
    named = with_pieces(priced({"A": unnamed, "B": unnamed}), {"A": unnamed, "B": PLAN}, TEXTS)
    plans = {"A": unnamed, "B": nodes(lambda node: replace(node, model="PowerEdge R760"))(PLAN)}

    _, found = as_planned(with_pieces(named, plans, TEXTS), plans, TEXTS)

    assert total(named, "A") == total(named, "B")
    assert [(each.key, each.piece.model) for each in found] == [("B", "Dell PowerEdge R760")]
