"""If another value for a guess changes a purchase or the downtime, the guess must be printed."""

from dataclasses import replace
from functools import cache

import pytest

from clusterwright import quick_start
from planner.engine.change_plan import change_plan, guesses
from planner.engine.change_plan.guesses import FACT_BY_KEY, FACTS, open_guesses
from planner.engine.core.paths import check_pattern, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    ChangeError,
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.offers.purchases import purchases
from planner.web.parts.wizard_steps.steps import STEPS
from tests.change_plan.guesses.guessed_clusters import (
    FULL_ARRAY,
    ONE_CARD_EACH,
    SMALL,
    advice,
    faster_cards,
    new_cluster,
)
from tests.change_plan.variations import SURPRISES, variations
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.edits import edited
from tests.support.generated import count_cases
from tests.support.usual_changes import available_changes

pytestmark = pytest.mark.slow

EXCEPTIONS = {
    "A running Hyper-V host has these processor features.": (
        "nodes/*/processor/x64", "nodes/*/processor/hardware_virtualization",
        "nodes/*/processor/slat", "nodes/*/processor/dep",
    ),
    "No running cluster stores its VMs on cache drives or witness disks alone.": (
        "nodes/*/drives/*/role", "storage/volumes/*/purpose",
    ),
    "The client owns the hardware of a running cluster.": (
        "nodes/*/owned", "switches/*/owned", "storage/arrays/*/owned",
    ),
    "These are goals that the consultant sets, not facts about the cluster.": (
        "environment", "capacity/node_failures_to_tolerate", "capacity/volume_free_percent",
        "storage/volumes/*/snapshot_reserve_percent",
    ),
    "Another value is a rare misconfiguration, which a cluster report would show.": (
        "cluster/addressing", "networks/*/dhcp", "networks/*/dns_registration", "networks/*/mtu",
        "storage/volumes/*/file_system", "storage/volumes/*/partition_style",
        "storage/volumes/*/dynamic_disk", "storage/volumes/*/lun_id", "quorum/dynamic_quorum",
        "virtual_switches/*/type",
    ),
    "Nobody confirms a domain controller for a workgroup.": ("directory/mode",),
    "New parts are ordered to match the installed ones.": (
        "nodes/*/nics/*/rdma", "nodes/*/nics/*/sr_iov", "nodes/*/drives/*/bus",
        "nodes/*/drives/*/media", "nodes/*/hbas/*/speed_gbps",
    ),
    "The question about the volumes of a group's disks settles this too.": ("vms/*/more_volumes",),
    "The vendor is read from the entered model.": ("nodes/*/processor/vendor",),
    "A site without nodes can only hold the witness.": ("sites/*/witness_only",),
    "Before any port is set up, the checks on site list the VMs' VLANs.": ("vms/*/nics/*/vlan",),
    "Before any disk moves, the checks on site look for disks that cannot.": (
        "vms/*/disks/*/format", "vms/*/virtual_fibre_channel",
    ),
}  # fmt: skip
EXCEPTED = [pattern for patterns in EXCEPTIONS.values() for pattern in patterns]


def move_array_cable(today):
    port = "storage/arrays/SAN01/ports/A0"
    today = edited(today, port, switch_port="39")
    return edited(start_change(today), port, switch_port="40")


def older_servers(today):
    plan = replace(replace_servers(today), live_migration=today.live_migration)
    return with_value(plan, "nodes/*/processor/model", "Xeon E5-2680 v4")


def extend_volume(today):
    return advice(edited(start_change(today), "storage/volumes/CSV01", size_gib=2048))


# The answers, the work, and the rows of the table that this case needs
CASES = {
    "assessment": (SMALL, advice, ["controllers", "domain-controller", "volumes"]),
    "array cable": (
        SMALL | {"storage": "iSCSI, 5 TB, 1 controller", "switches": 4},
        move_array_cable,
        ["mpio", "paths"],
    ),
    "upgrade": (SMALL, upgrade_windows, ["edition", "witness", "clustered"]),
    "pool node": (
        {"nodes": 2, "storage": "S2D"},
        add_node,
        ["windows-version", "cores", "node-memory", "drives", "switches", "cards"],
    ),
    "pool": (
        SMALL | {"nodes": 4, "storage": "S2D, 4 x 4 TB SSD", "vms": "16 x 2/8/900"},
        advice,
        ["resiliency"],
    ),
    "older processors": (
        SMALL | {"server": "2 x Intel Xeon Gold 6430 (32 cores), 256 GB"},
        older_servers,
        ["compatibility-mode"],
    ),
    "servers": (
        {},
        replace_servers,
        ["workload", "storage-type", "vcpu-ratio", "growth", "port-layout"],
    ),
    "array": (SMALL | {"storage": "iSCSI"}, replace_array, ["capacity"]),
    "Fibre Channel node": (SMALL | {"storage": "FC"}, add_node, ["hbas"]),
    "faster cards": (SMALL, faster_cards, ["switch-speed"]),
    "larger volume": (SMALL, extend_volume, ["array-free"]),
    "spread team": (SMALL | {"ports": ONE_CARD_EACH}, advice, ["card-models"]),
    "witness share": (SMALL | {"witness": "file share"}, upgrade_windows, ["witness-host"]),
    "handover": (FULL_ARRAY, new_cluster, ["vm-volumes"]),
}
# The first four are searched for unlisted guesses in every full run.
SEARCHED = list(dict.fromkeys(("assessment", "upgrade", "servers", "array cable", *CASES)))
CASE_BY_KEY = {key: name for name, (_, _, keys) in CASES.items() for key in keys}


@cache
def case(name):
    answers, work, _ = CASES[name]
    return quick_start({"scenario": "existing_cluster", **answers}), work


@cache
def planned(today, work):
    return work(today)


@cache
def outcome(today, work):
    try:
        plan = planned(today, work)
    except ChangeError as error:
        return str(error)
    change = change_plan(plan).without_full_validation
    # A card's model only changes the wording of an order for the same card.
    unnamed = with_value(plan, "nodes/*/nics/*/model", None)
    waves = [task.work for task in change.tasks if task.kind == "move_vms"]
    stopped_together = {frozenset(wave.vms) for wave in waves if wave.volumes}
    return purchases(unnamed), change.downtime, change.is_blocked, stopped_together


def missing_guesses(today, work, only=None):
    """Return the fields that change the outcome, but are neither printed nor excepted."""
    plan = replace(planned(today, work))
    printed = [path for guess in open_guesses(plan) for path in guess.fact.paths]
    missing = []
    for pattern in (*(assumption.field for assumption in today.assumed), *SURPRISES):
        if pattern in printed or pattern in EXCEPTED or (only and pattern not in only):
            continue
        expected = outcome(today, work)
        if any(outcome(varied, work) != expected for varied in variations(today, pattern)):
            missing.append(pattern)
    return missing


def test_table_names_real_fields_and_steps():
    for pattern in (*EXCEPTED, *(path for fact in FACTS for path in fact.paths)):
        check_pattern(Plan, pattern)
    assert {fact.step for fact in FACTS} <= {"", *(step.slug for step in STEPS)}
    # The internet lines decide which witness the client has to provide (test_witness_guesses.py).
    assert {*CASE_BY_KEY, "internet-lines"} == FACT_BY_KEY.keys()


@pytest.mark.parametrize("key", CASE_BY_KEY)
def test_removing_a_row_leaves_a_guess_unprinted(key, monkeypatch):
    fact, (today, work) = FACT_BY_KEY[key], case(CASE_BY_KEY[key])
    assert missing_guesses(today, work, fact.paths) == []

    monkeypatch.setattr(guesses, "FACTS", [other for other in FACTS if other is not fact])

    assert missing_guesses(today, work, fact.paths)


@pytest.mark.very_slow
@pytest.mark.parametrize("name", SEARCHED[: max(4, count_cases(len(CASES)))])
def test_every_guess_that_matters_is_printed(name):
    assert missing_guesses(*case(name)) == []


@pytest.mark.very_slow
@for_any_cluster(10)
def test_every_guess_that_matters_is_printed_for_any_cluster(seed):
    today = any_cluster(seed, scenario="existing_cluster")
    changes = [change.apply for change in available_changes(today)]

    assert missing_guesses(today, seeded(seed).choice(changes or [advice])) == []
