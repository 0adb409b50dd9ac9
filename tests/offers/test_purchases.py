"""What is bought for a running cluster, and for a new cluster on the client's hardware."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import map_parts, replace_at, with_value
from planner.engine.core.running.baseline import start_change, without_baseline
from planner.engine.core.running.ownership import as_today
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.designer.answering import answers_of
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.deal.uncounted import may_also_need
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import owned_pieces, pieces
from planner.engine.offers.purchases import added_purchases, purchases
from planner.engine.recommendation import recommend
from planner.web.parts.grid.list_actions import with_copies
from planner.web.parts.grid.lists import NODES, SWITCHES
from tests.offers.changed_designs import with_nodes_changed
from tests.support.any_plan import BENT, INVENTED, for_any
from tests.support.builders import example
from tests.support.purchases import answered, client_hardware, for_both_jobs, ordered

ONE_CONTROLLER = {"storage": "iSCSI, 16 TB, 1 controller"}
ONE_PATH = {"ports": {"NIC1, NIC3": "management, VMs, heartbeat, live migration", "NIC2": "iSCSI"}}
POOL = {"storage": "S2D, 5 x 1.92 TB NVMe"}
GIGABIT = POOL | {"cards": {"Onboard": "2 x 1"}}
CABLE, CONTROLLER = "Ethernet cable", "Storage controller"
RECOMMENDED = {
    "direct controller": (ONE_CONTROLLER | {"storage_cabling": "direct"}, {CONTROLLER: 1}),
    "controller and path": (ONE_CONTROLLER | ONE_PATH, {CONTROLLER: 1, CABLE: 2 + 3}),
    "controller and ports": (
        ONE_CONTROLLER | {"cards": {"Onboard": "2 x 10"}},
        {CONTROLLER: 1, "Network adapter": 3, CABLE: 2 + 6},
    ),
    "idle ports": (ONE_PATH, {CABLE: 3}),
    "moved cables": ({"switches": 1}, {"Ethernet switch": 1, CABLE: 2 + 1}),  # link and uplink
    "licensed cores": ({"server": "1 x 8 cores, 256 GB", "vms": "1 x 24/32/80"}, {"Processor": 3}),
    "unlicensed cores": (
        {
            "server": "1 x 16 cores, 256 GB",
            "vms": "1 x 48/32/80",
            "nodes": 2,
        },
        {"Processor": 2, "Licenses": 1},
    ),
    "direct storage": (GIGABIT | {"nodes": 2}, {"Network adapter": 2, CABLE: 2}),
}


def advised(recommendation):
    return [purchase for change in recommendation.changes for purchase in change.purchases]


@pytest.mark.sampled(1)
@for_both_jobs
@pytest.mark.parametrize("case", RECOMMENDED)
def test_recommended_purchases_are_ordered_and_priced(is_running, case):
    answers, expected = RECOMMENDED[case]
    plan = client_hardware(is_running, **answers)

    result = recommend(plan)

    assert ordered(result.plan) - ordered(plan) == expected
    assert sum(quantity for quantity, _ in advised(result)) == sum(expected.values())
    assert owned_pieces(result.plan) == owned_pieces(plan)
    assert described_devices(result.plan) == described_devices(plan)


def described_devices(plan):
    lines = (line for line in bill_of_materials(plan) if line.group.startswith("Owned"))
    return {(name, line.item, line.specification) for line in lines for name in line.devices}


@for_both_jobs
def test_replaced_servers_come_with_their_drives(is_running):
    result = recommend(client_hardware(is_running, **POOL, certification="server not certified"))

    order = ordered(result.plan)
    assert (order["Server"], order["Drive"]) == (3, 15)
    assert [quantity for quantity, item in advised(result) if item.startswith("Drive")] == [15]


@for_both_jobs
def test_uncertified_cards_are_bought_again_without_cables(is_running):
    plan = client_hardware(is_running, certification="NIC not certified")

    assert ordered(recommend(plan).plan) - ordered(plan) == {"Network adapter": 6}


@for_both_jobs
def test_server_for_a_domain_controller_is_named_but_not_priced(is_running):
    plan = client_hardware(is_running, domain_controllers="inside")

    result = recommend(plan)

    assert advised(result)[0].item.startswith("Domain controller")
    assert pieces(result.plan) == pieces(plan)
    named = [*ordered(result.plan), *may_also_need(result.plan)]
    assert sum("domain controller" in text.lower() for text in named) == 1


@for_both_jobs
@pytest.mark.parametrize(("nodes", "asks"), [(2, False), (3, True)])
def test_gigabit_switches_are_bypassed_or_asked_about(is_running, nodes, asks):
    result = recommend(client_hardware(is_running, **GIGABIT, nodes=nodes))

    new_nics = [nic for nic in result.plan.nodes[0].nics[2:] if nic.switch or nic.direct_cable]
    actions = " ".join(action for change in result.changes for action in change.actions)
    assert {(nic.speed_gbps, nic.rdma, bool(nic.switch)) for nic in new_nics} == {
        (25, "iwarp", asks)
    }
    assert ("needs faster switches" in actions) == asks


@for_both_jobs
@pytest.mark.parametrize(("spec", "item"), [(NODES, "Server"), (SWITCHES, "Ethernet switch")])
def test_copied_device_is_new(is_running, spec, item):
    assert ordered(with_copies(client_hardware(is_running), spec, 0))[item] == 1


@pytest.mark.parametrize(
    ("is_running", "answers", "expected"),
    [
        (True, {"storage": "storage_spaces_direct", "drives": (6, 3576)}, {"Drive": 18}),
        (True, {"storage": "fibre_channel"}, {"Fibre Channel HBA": 6, "Host interface upgrade": 1}),
        (True, {"storage": "smb"}, {"File server": 1}),
        (False, {"storage": "storage_spaces_direct"}, {"Drive": 12}),
    ],
)
def test_hardware_for_another_storage_type_is_bought(is_running, answers, expected):
    plan = answered(client_hardware(is_running), **answers)

    assert ordered(plan).items() >= expected.items()
    assert described_devices(plan) <= described_devices(client_hardware(is_running))
    assert ordered(answered(plan, node_names=("SRV1",))) == ordered(plan)


@pytest.mark.parametrize(
    ("answers", "items"),
    [
        ({"storage": "storage_spaces_direct", "drives": (6, 3576)}, set()),
        ({"storage": "fibre_channel"}, {"Fibre Channel switch", "Fibre Channel cable"}),
        ({"storage": "smb"}, set()),
    ],
)
def test_another_storage_type_corrects_what_the_client_owns_for_a_new_cluster(answers, items):
    plan = answered(client_hardware(is_running=False), **answers)

    assert set(ordered(plan)) == {"Licenses", *items}
    assert ordered(answered(plan, node_names=("SRV1",))) == ordered(plan)


@for_both_jobs
def test_controller_stays_on_order_with_another_storage_type(is_running):
    plan = recommend(client_hardware(is_running, **ONE_CONTROLLER)).plan

    assert ordered(answered(plan, storage="fibre_channel"))[CONTROLLER] == 1


@pytest.mark.sampled(2)
@for_both_jobs
@pytest.mark.parametrize(
    ("pattern", "value", "expected"),
    [
        ("nodes/*/processor/sockets", 4, {"Processor": 6, "Licenses": 6}),
        ("nodes/*/processor/model", "Xeon 6326", {}),
        ("nodes/*/drives/*/count", 7, {"Drive": 6}),
        ("nodes/*/drives/*/size_gib", 7000, {"Drive": 15}),
        ("nodes/*/nics/*/speed_gbps", 100, {"Network adapter": 6, CABLE: 12}),
        ("nodes/*/nics/*/switch", "LAN-B", {}),
        ("nodes/*/memory_gib", 128, {}),
    ],
)
def test_alternative_buys_only_the_difference(is_running, pattern, value, expected):
    before = client_hardware(is_running, **POOL)

    after = with_upgrades_marked(before, with_value(before, pattern, value))

    assert ordered(after) - ordered(before) == expected
    assert sum(quantity for quantity, _ in added_purchases(before, after)) == sum(expected.values())


@for_both_jobs
def test_renaming_buys_nothing(is_running):
    before = client_hardware(is_running)
    cards = tuple(card._replace(name=f"PCIe {card.name}") for card in answers_of(before).cards)

    after = answered(answered(before, node_names=("SRV1",)), cards=cards)

    assert purchases(after) == purchases(before)
    assert added_purchases(before, after) == ()


def test_corrected_description_is_no_added_purchase():
    before = client_hardware(is_running=False)

    assert added_purchases(before, answered(before, memory_gib=512, server_model="R2")) == ()
    assert added_purchases(before, answered(before, owns_storage=None))[0].item.startswith(
        "Storage array"
    )


def test_describing_owned_hardware_step_by_step_buys_none():
    plan = answered(quick_start({}), owns_servers=True, memory_gib=256)
    plan = answered(plan, memory_gib=512)
    plan = answered(plan, storage="storage_spaces_direct", drives=(6, 3576))
    plan = answered(
        plan, cards=(Card("A", 4, 1), Card("B", 2, 25), Card("C", 2, 25)), owns_switches=True
    )

    assert set(ordered(plan)) == {"Licenses"}


@pytest.mark.parametrize(
    ("edition", "changes", "packs"),
    [
        ("Datacenter", {"windows_server": "2025"}, 6),
        ("Datacenter", {"windows_server": "2019"}, 0),
        ("Datacenter", {"edition": "standard"}, 0),
        ("Standard", {"edition": "datacenter"}, 6),
    ],
)
def test_licenses_are_bought_for_a_later_version_or_a_larger_edition(edition, changes, packs):
    plan = client_hardware(is_running=True, windows_server=f"2022 {edition}")

    assert ordered(replace(plan, **changes))["Licenses"] == packs


def test_baseline_overrules_stale_marks():
    plan = with_value(client_hardware(is_running=True), "switches/*/owned", False)
    plan = map_parts(plan, "nodes/*", lambda _, node: replace(node, owned_memory_gib=64))

    assert purchases(replace_at(plan, ("nodes", 1, "memory_gib"), 384)) == (
        (1, "128\u202fGiB memory kit for HV02"),
    )


def test_finished_change_buys_nothing():
    change = recommend(client_hardware(is_running=True, switches=1)).plan

    assert purchases(change)
    assert purchases(without_baseline(change)) == ()


def test_running_cluster_keeps_the_purchases_that_an_earlier_version_stored():
    plan = as_today(replace(example("iscsi-2node-2025"), scenario="existing_cluster"))

    assert ordered(replace_at(plan, ("switches", 1, "owned"), False))["Ethernet switch"] == 1


@for_any(INVENTED | BENT, few=30, many=500, sample=12)
def test_any_running_cluster_and_its_unchanged_option_buy_nothing(plan):
    cluster = replace(plan.cluster, upgrade_from=None)  # A pending upgrade buys licenses.
    stored = without_baseline(replace(plan, scenario="existing_cluster", cluster=cluster))
    stored = replace(stored, licenses=None)  # So does an option for a client who has too few.

    for state in (as_today(stored), start_change(as_today(stored)), start_change(stored)):
        assert (purchases(state), pieces(state)) == ((), {})


@pytest.mark.parametrize(
    ("answers", "pattern", "item"),
    [
        ({}, "nodes/*/memory_gib", "Memory upgrade"),
        ({}, "nodes/*/processor/cores_per_socket", "Processor upgrade"),
        ({}, "storage/arrays/*/usable_gib", "Storage expansion"),
        (POOL, "nodes/*/drives/*/count", "Drive upgrade"),
    ],
)
def test_size_that_today_lacks_is_an_open_purchase(answers, pattern, item):
    unchanged = start_change(with_value(client_hardware(True, **answers).baseline, pattern, None))

    change = with_value(unchanged, pattern, 64)

    assert (ordered(unchanged), ordered(change)) == ({}, {item: 1})
    assert added_purchases(unchanged, change) == purchases(change)
    assert purchases(change)[0].item.startswith(f"{item} (depends on today's")
    (group,) = {line.group for line in bill_of_materials(change) if line.item == item}
    assert group == ("Storage" if item in ("Storage expansion", "Drive upgrade") else "Servers")


def test_restoring_removed_memory_is_no_added_purchase():
    smaller = replace_at(client_hardware(is_running=True), ("nodes", 1, "memory_gib"), 128)

    larger = replace_at(smaller, ("nodes", 1, "memory_gib"), 384)

    assert added_purchases(smaller, larger) == ((1, "128\u202fGiB memory kit for HV02"),)


@pytest.mark.parametrize(
    ("model", "count", "per_node"),
    [(None, None, 2), ("L4", 1, 1), ("T4", 2, 2), ("l4", 2, 0), ("L4", 3, 0)],
)
def test_added_gpus_are_bought_and_installed(model, count, per_node):
    plan = with_nodes_changed(
        {"gpu_model": model, "gpu_count": count}, {"gpu_model": "L4", "gpu_count": 2}
    )

    assert ordered(plan)["GPU"] == 3 * per_node
    visits = [task.work for task in change_plan(plan).tasks if task.kind == "visit_node"]
    assert sum(visit.added_gpus for visit in visits if visit.powers_off) == 3 * per_node


def test_number_of_gpus_to_buy_is_open_if_today_does_not_count_them():
    plan = with_nodes_changed({"gpu_model": "L4"}, {"gpu_count": 2})

    assert [line.quantity for line in bill_of_materials(plan) if line.item == "GPU"] == [None]


@pytest.mark.parametrize(
    ("field", "old", "new", "item"),
    [
        ("tpm", "1.2", "2.0", "TPM module"),
        ("ecc_memory", False, True, "ECC memory kit"),
        ("power_feeds", ("A",), ("A", "B"), "Power supply"),
        ("controller_mode", "raid", "pass_through", "Drive controller"),
    ],
)
def test_feature_that_a_server_gains_is_on_the_order_list(field, old, new, item):
    assert [
        (line.quantity, line.item.split(" (")[0])
        for line in purchases(with_nodes_changed({field: old}, {field: new}))
    ] == [(3, item)]
