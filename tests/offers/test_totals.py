"""Tests that an offer's total price includes everything the plan needs or is marked incomplete.

The test prices are formulas based on memory, cores, storage sizes and Windows editions, so that the
``cost`` helper can calculate the expected total directly from the plan.
"""

from dataclasses import replace
from functools import cache

from hypothesis import strategies as st

from planner.engine import plan_json
from planner.engine.analysis.capacity.license_versions import license_edition, license_version
from planner.engine.analysis.capacity.licenses import licenses
from planner.engine.core.workload.guest_os import is_desktop
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.hardware_prices import as_planned, plan_prices, with_pieces
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.prices import total
from planner.engine.offers.schema import Offer, Option, Price
from planner.engine.schema import Hba, Nic, StorageArray, Switch
from planner.services.offers.quantities import with_option
from tests.offers.changed_designs import (
    larger_storage,
    more_memory,
    nodes,
    one_more_node,
    storage_with,
)
from tests.support.any_plan import REAL, for_any
from tests.support.builders import EXAMPLES

TEXTS = LANGUAGES["en"].texts
DESIGNS = EXAMPLES.parent / "data" / "designs"
ANSWERS = {
    "client": "Fabrikam",
    "windows_server": "2022",
    "nodes": 3,
    "nics": "4 x 25",
    "vms": "10 x 2/8/80",
    "domain": "fabrikam.com",
    "lan": "10.20.10.0/24",
}
STORAGE = ("iSCSI, 20 TB", "Fibre Channel, 20 TB", "S2D, 20 TB")
PLANS = (
    *(plan for plan in REAL if not plan.is_existing),  # ``cost`` knows no running cluster.
    *(plan_json.loads(file.read_bytes()) for file in sorted(DESIGNS.glob("*.json"))),
    *(quick_start({**ANSWERS, "storage": each}) for each in STORAGE),
)
DRAFT = "Branch office cluster (draft)"  # its edition is not set
EDITIONS = {"standard": 5, "enterprise": 7, "datacenter": 31, "datacenter_azure": 37}
CARD_PRICE = 40_009


# Expected prices, calculated directly from the plan


def cost(plan):
    """Return the expected total for a plan in cents, or ``None`` if a required value is missing."""
    parts = [*map(server, plan.nodes), license_packs(plan), desktops(plan), storage(plan)]
    parts += [switch(each.kind, each.model) for each in plan.switches]
    hbas = [hba for node in plan.nodes for hba in node.hbas if hba.kind == "fibre_channel"]
    nics = [nic for node in plan.nodes for nic in node.nics]
    for kind, ports in (("ethernet", nics), ("fibre_channel", hbas)):
        if any(not (each.direct_cable or each.switch or each.switch_port) for each in ports):
            parts.append(0 if any(each.kind == kind for each in plan.switches) else None)
    return None if None in parts or not plan.nodes else sum(parts)


def server(node):
    if node.owned:
        return CARD_PRICE * len({nic.card for nic in node.nics if nic.owned is False})
    processor = node.processor
    cores = (processor.sockets or 0) * (processor.cores_per_socket or 0)
    return server_price(cores, node.memory_gib)


def server_price(cores, memory_gib):
    return 1_000_003 + 101 * (cores or 0) + round(1009 * (memory_gib or 0))


def storage(plan):
    arrays = sum(array_price(each.usable_gib) for each in plan.storage.arrays)
    kind = plan.storage.type
    if kind != "storage_spaces_direct" and (kind or not any(e.drives for e in plan.nodes)):
        return arrays or None
    drives = [drive for node in plan.nodes for drive in node.drives]
    if any(each.count is None for each in drives) or not all(e.drives for e in plan.nodes):
        return None
    return arrays + sum(each.count * drive_price(each.size_gib) for each in drives)


def array_price(usable_gib):
    return 5_000_011 + round(3 * (usable_gib or 0))


def drive_price(size_gib):
    return 10_007 + round(17 * (size_gib or 0))


def switch(kind, model):
    return 300_007 + (70_001 if kind == "fibre_channel" else 0) + 13 * len(model or "")


@cache
def license_packs(plan):
    """Return the price in cents of the plan's Windows Server licenses, or ``None`` if unknown.

    The version and number of licenses for each node come from the production functions.
    """
    need = {}
    minimum = maximum = licenses(plan, tolerated(plan)).nodes
    if not all(vm.guest_os for vm in plan.vms):
        maximum = licenses(with_guest(plan), tolerated(plan)).nodes
    for node, each, high in zip(plan.nodes, minimum, maximum, strict=True):
        version, edition = license_version(plan, node), license_edition(plan, node)
        smaller = "enterprise" if version == "2008r2" else "standard"
        if edition == "hyper_v_server":
            if not high.guests:
                continue
            edition = "datacenter" if each.sets > 5 and version != "2008r2" else smaller
        if edition not in (smaller, "datacenter", "datacenter_azure"):
            return None
        number = each.smaller if edition == smaller else each.datacenter
        if not number or (edition == smaller and each.smaller != high.smaller):
            return None
        need[version, edition] = need.get((version, edition), 0) + number
    by_core = ("2016", "2019", "2022", "2025")
    cents = 0
    for (version, edition), number in need.items():
        price = license_price(version, edition)
        units, cores = divmod(number, 16) if version in by_core else (number, 0)
        cents += units * price + cores // 2 * ((price + 4) // 8)
    return cents


def desktops(plan):
    vms = sum(each.count for each in plan.vms if is_desktop(each.guest_os or ""))
    return vms and desktop_price(vms)


def desktop_price(vms):
    return 20_011 + 7 * vms


def with_guest(plan):
    """Return a copy of the plan in which every VM without a guest OS runs Windows."""
    vms = (replace(each, guest_os=each.guest_os or "Windows") for each in plan.vms)
    return replace(plan, vms=tuple(vms))


def tolerated(plan):
    return plan.capacity.node_failures_to_tolerate


def license_price(version, edition):
    return 1009 * EDITIONS[edition] + sum(map(ord, version))


def price_of(piece):
    """Return the test price in cents for one unit of ``piece``, a hardware item or license.

    The ``cost`` helper uses the same prices to calculate the expected total.
    """
    if piece.kind == "server":
        return server_price(piece.cores, piece.memory_gib)
    if piece.model == "Licences for desktop Windows":
        return desktop_price(int(piece.inside[0].partition(" ")[0].replace(",", "")))
    if piece.kind == "licences":
        edition = piece.model.removeprefix("Windows Server ").casefold()
        return license_price(piece.type, edition.replace(": azure edition", "_azure"))
    if (piece.kind, piece.type) == ("upgrade", "nic"):
        return CARD_PRICE
    if piece.kind == "switch":
        return switch(piece.type, piece.model)
    return (drive_price if piece.kind == "drive" else array_price)(piece.size_gib)


# Changes that the tests apply to a plan


def last_node(change):
    return lambda plan: replace(plan, nodes=(*plan.nodes[:-1], *map(change, plan.nodes[-1:])))


def processors(**values):
    return lambda node: replace(node, processor=replace(node.processor, **values))


def drives(**values):
    return lambda node: replace(node, drives=tuple(replace(e, **values) for e in node.drives))


def one_node_fewer(plan):
    vms = tuple(replace(each, owners=()) for each in plan.vms)
    return replace(plan, nodes=plan.nodes[:-1], vms=vms)


def second_storage(plan):
    return storage_with(arrays=(*plan.storage.arrays, StorageArray(name="SECOND")))(plan)


def one_more_switch(kind):
    return lambda plan: replace(plan, switches=(*plan.switches, Switch(name="NEW", kind=kind)))


CHANGES = {
    "one more node": one_more_node,
    "one node fewer": one_node_fewer,
    "other memory": nodes(more_memory),
    "one node with other memory": last_node(more_memory),
    "other cores": nodes(processors(cores_per_socket=28)),
    "one node with other cores": last_node(processors(cores_per_socket=28)),
    "no cores": nodes(processors(cores_per_socket=None)),
    "one node without cores": last_node(processors(sockets=None)),
    "larger drives": nodes(drives(size_gib=7153)),
    "more drives": nodes(drives(count=13)),
    "drives without a number": last_node(drives(count=None)),
    "no drives": nodes(lambda node: replace(node, drives=())),
    "larger storage": larger_storage,
    "one more storage system": second_storage,
    "no storage": storage_with(arrays=()),
    "Storage Spaces Direct": storage_with(type="storage_spaces_direct"),
    "one more Ethernet switch": one_more_switch("ethernet"),
    "one more Fibre Channel switch": one_more_switch("fibre_channel"),
    "no switches": lambda plan: replace(plan, switches=()),
    "Standard": lambda plan: replace(plan, edition="standard"),
    "edition not set": lambda plan: replace(plan, edition=None),
    "one node with another version": last_node(lambda node: replace(node, windows_server="2025")),
    "one node with another edition": last_node(lambda node: replace(node, edition="standard")),
    "a VM without a guest OS": lambda plan: replace(
        plan, vms=tuple(replace(each, guest_os=None) for each in plan.vms)
    ),
}
HARMLESS = {
    "another rack": nodes(lambda node: replace(node, rack="R9", serial="1", firmware="2.0")),
    "another switch port": nodes(
        lambda node: replace(
            node, nics=tuple(replace(e, name=f"{e.name}X", switch_port="9") for e in node.nics)
        )
    ),
    "another order": lambda plan: replace(
        plan, nodes=plan.nodes[::-1], switches=plan.switches[::-1]
    ),
}


A_CHANGE = st.sampled_from([*CHANGES])


def with_prices(offer):
    """Return a copy of the offer with a test price on each line whose item is fully specified."""
    return replace(
        offer,
        prices=tuple(
            replace(line, unit_price_cents=price_of(line.piece))
            if line.piece and not line.piece.lacks
            else line
            for line in offer.prices
        ),
    )


def lines(plans):
    return with_prices(Offer(prices=plan_prices(plans, TEXTS))).prices


def planned(offer, plans):
    """Update the offer's price lines to match ``plans``, a dict of plans by option letter.

    Return the updated offer and the items that still have no price.
    """
    return as_planned(with_pieces(offer, plans, TEXTS), plans, TEXTS)


def total_of(offer, plans, key="A"):
    return total(planned(offer, plans)[0], key)


@for_any(st.sampled_from(PLANS), few=80, many=500)
def test_offer_total_equals_plan_cost_even_after_plan_changes_that_do_not_affect_price(plan):
    offer = Offer(prices=lines({"A": plan}))

    assert bool(total_of(offer, {"A": plan})) == (plan.title != DRAFT)
    for change in (lambda plan: plan, *HARMLESS.values()):
        assert total_of(offer, {"A": change(plan)}) == cost(plan)
    names = [each.name for each in offer.prices]
    assert sorted(set(names)) == sorted(names)


@for_any(
    st.tuples(
        st.sampled_from(PLANS), st.lists(st.sampled_from([*CHANGES]), min_size=1, max_size=2)
    ),
    few=250,
    many=5000,
)
def test_offer_total_after_plan_change_is_either_correct_or_marked_incomplete(given):
    plan, names = given
    changed = plan
    for name in names:
        changed = CHANGES[name](changed)
    offer = Offer(prices=lines({"A": plan}))

    assert total_of(offer, {"A": changed}) in (None, cost(changed))

    new = with_prices(planned(offer, {"A": changed})[0])
    assert total_of(new, {"A": changed}) == cost(changed)
    assert [e for e in planned(new, {"A": changed})[1] if e.reason != "plan"] == []


@for_any(
    st.tuples(st.sampled_from(PLANS), A_CHANGE, A_CHANGE),
    few=100,
    many=2000,
)
def test_options_with_different_hardware_get_separate_totals(given):
    """Each option's total also includes mounting rails, a manually entered line in both options."""
    plan, first, second = given
    rails = Price(group="hardware", name="Rails", unit_price_cents=77, quantity={"A": 2})
    offer = Offer(options=(Option(key="A"),), prices=(rails, *lines({"A": plan})))
    offer = with_option(offer, Option(key="B"))
    plans = {"A": CHANGES[first](plan), "B": CHANGES[second](plan)}

    new = with_prices(planned(offer, plans)[0])

    for key, each in plans.items():
        own = cost(each)
        assert total_of(offer, plans, key) in (None, own and own + 154)
        assert total_of(new, plans, key) == (own and own + 154)


def with_nodes(number, storage="iSCSI, 20 TB", **answers):
    return quick_start(
        {**ANSWERS, "server": "2 x 16 cores, 512 GB", "storage": storage}
        | answers
        | {"nodes": number}
    )


def test_client_owned_servers_stay_free_in_legacy_offers():
    """Earlier Clusterwright versions saved two price lines with manually entered quantities.

    One line held the servers that the client already owns, at a price of zero, and the other held
    the new servers.
    """
    plan = with_nodes(3)
    server, *others = lines({"A": plan})
    free = replace(server, unit_price_cents=0, quantity={"A": 2}, counts="server")
    offer = Offer(prices=(free, replace(free, unit_price_cents=500, quantity={"A": 1}), *others))

    of_others = sum(each.unit_price_cents * each.quantity["A"] for each in others)
    assert total_of(offer, {"A": plan}) == of_others + 500
    assert total_of(offer, {"A": with_nodes(4)}) is None


def test_servers_with_and_without_hbas_get_distinct_line_names():
    plan = with_nodes(3, STORAGE[1])
    offer = with_option(
        Offer(options=(Option(key="A"),), prices=lines({"A": plan})), Option(key="B")
    )
    plans = {"A": plan, "B": with_nodes(3)}

    new, _ = planned(offer, plans)

    first, second = (each.name for each in new.prices if each.piece.kind == "server")
    assert first == f"{second}, 2 x HBA 32 Gbit/s"


def test_switch_without_model_needs_repricing_when_port_count_grows():
    offer = Offer(prices=lines({"A": with_nodes(3)}))
    plans = {"A": with_nodes(16)}

    reasons = {each.piece.kind: each.reason for each in planned(offer, plans)[1]}

    assert reasons["switch"] == "configuration"


def test_changing_drive_count_keeps_server_price_valid():
    """Drives have their own price lines, so they are not part of the server's price."""
    plan = with_nodes(4, "S2D, 20 TB")
    offer = Offer(prices=lines({"A": plan}))

    more = nodes(drives(count=13))(plan)

    assert planned(offer, {"A": more})[1] == ()
    assert total_of(offer, {"A": more}) == cost(more)


def test_changing_server_nics_or_hbas_makes_total_incomplete():
    plan = quick_start({**ANSWERS, "storage": STORAGE[0]})
    offer = Offer(prices=lines({"A": plan}))

    faster = last_node(lambda e: replace(e, nics=tuple(replace(n, speed_gbps=100) for n in e.nics)))
    card = last_node(lambda e: replace(e, nics=(*e.nics, Nic(name="MORE"))))
    hba = last_node(lambda e: replace(e, hbas=(Hba(name="HBA", speed_gbps=32),)))

    assert total_of(offer, {"A": plan})
    assert [total_of(offer, {"A": change(plan)}) for change in (faster, card, hba)] == [None] * 3
