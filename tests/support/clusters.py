"""Generates the clusters that clients really have, sound and weak, as answers to the wizard.

A seed always gives the same cluster. To try other clusters than the usual ones, name their seeds:

    TEST_CLUSTERS=1000-2999 .venv/bin/pytest -n auto tests/properties
"""

import os
from functools import lru_cache
from random import Random

import pytest

from planner.engine.designer.questions.question import AnswersError
from tests.support.designed_plans import design_once
from tests.support.generated import EXHAUSTIVE, count_cases

EVERYDAY_CLUSTERS = 3
SHARE_IN_TWO_ROOMS = 0.25
MAX_ATTEMPTS = 100
VERSIONS = ("2012 R2", "2016", "2019", "2022", "2022 Standard", "2025", "2025", "2025 Standard")
CARDS = (
    ("2 x 1",),
    ("4 x 1",),
    ("2 x 10",),
    ("4 x 10",),
    ("2 x 25 iWARP",),
    ("2 x 1", "2 x 1"),
    ("4 x 1", "4 x 1"),
    ("2 x 1", "2 x 10"),
    ("4 x 1", "2 x 10"),
    ("2 x 10", "2 x 10"),
    ("2 x 25", "2 x 25"),
    ("2 x 10", "2 x 25 RoCE"),
    ("2 x 25", "2 x 25 iWARP"),
    ("4 x 1", "2 x 10", "2 x 10"),
    ("2 x 1", "2 x 25", "2 x 25"),
    ("2 x 10", "2 x 25 RoCE", "2 x 25 RoCE"),
)
# The traffic of the first ports. The last one or two ports carry the storage.
LAYOUTS = (
    ("management, VMs",),
    ("management, VMs",) * 2,
    ("management, VMs, live migration",) * 2,
    ("management, VMs, heartbeat, live migration",) * 2,
    ("management, VMs", "heartbeat, live migration"),
    ("management", "VMs", "heartbeat"),
    ("management", "VMs", "VMs", "heartbeat, live migration"),
    ("management, VMs", "management, VMs", "heartbeat", "live migration"),
)
SOUND_STORAGE = (
    "iSCSI",
    "iSCSI, 20 TB, 2 controllers",
    "iSCSI, 20 TB, standby controller, one subnet",
    "iSCSI, Dell EqualLogic PS6210, 20 TB",
    "FC",
    "FC, 4 HBA ports, 2 HBA cards",
    "SAS",
    "SMB",
    "S2D",
    "S2D",
    "S2D, 6 x 8 TB HDD, 2 x 1.92 TB NVMe cache",
)
WEAK_STORAGE = (
    "iSCSI, 4 TB",
    "iSCSI, 1 controller",
    "iSCSI, 12 TB, one subnet",
    "FC, 6 TB",
    "FC, 1 HBA port",
    "FC, 2 HBA ports, 1 HBA card",
    "FC, 1 fabric",
    "SAS, 1 HBA port",
    "SAS, 1 controller",
    "S2D, 4 x 1.92 TB NVMe",
)
DETAILS = {
    "storage_cabling": ("direct", "switches", "switches"),
    "owned": ("servers", "servers, switches", "servers, storage, switches"),
    "switches": (2, 2, 4),
    "witness": ("disk", "cloud"),
    "failures": (1, 1, 1, 2),
    "growth": ("0%", "5%", "20%"),
    "lan": ("192.168.10.0/24, gateway 192.168.10.1", "172.20.4.0/23, VLAN 40"),
    "networks": ({"LAN": "first address .41"},),
    "node_names": ("ACME-HV1",),
    "certification": ("server certified, NIC certified",),
}
ROOM_DETAILS = {"routes": (2,), "route_speed": (10, 25), "round_trip": ("0.2 ms", "1 ms")}
ROOM_WEAKNESSES = {"routes": (1,), "arrays": (1,)}
WEAKNESSES = {
    "switches": (1, 1, "2, stacked"),
    "witness": ("none",),
    "domain_controllers": ("inside",),
}


def for_any_cluster(exhaustive, everyday=EVERYDAY_CLUSTERS, sample=None, only=()):
    """Return a decorator that runs a test once for each ``seed`` of a fixed series.

    ``count_cases`` decides how many of the ``exhaustive`` seeds run. All but a few are slow tests.
    Instead of a ``sample`` size, ``only`` can name the seeds for a run that is not exhaustive.
    """
    seeds = only if only and not EXHAUSTIVE else range(count_cases(exhaustive, sample))
    if chosen := os.environ.get("TEST_CLUSTERS"):
        first, _, last = chosen.partition("-")
        seeds = range(int(first), int(last or first) + 1)

    def decorate(test):
        return pytest.mark.sampled(everyday)(pytest.mark.parametrize("seed", seeds)(test))

    return decorate


def any_cluster(seed, **fixed):
    """Return the plan for a seed. ``fixed`` holds answers that replace the generated ones."""
    return design_once(any_answers(seed, **fixed))


@lru_cache(maxsize=1024)
def any_answers(seed, **fixed):
    """Return the first of a seed's answer files whose answers do not contradict each other."""
    random = seeded(seed)
    is_weak = random.random() < 0.5
    # The storage is drawn only once, or the types with the most conditions would become rare.
    storage = random.choice(SOUND_STORAGE + WEAK_STORAGE if is_weak else SOUND_STORAGE)
    refusals = []
    for _ in range(MAX_ATTEMPTS):
        answers = _draw_answers(random, storage, is_weak=is_weak) | fixed
        try:
            design_once(answers)
        except AnswersError as error:
            refusals.append(error.message)
        else:
            return answers if "rooms" in fixed else _in_two_rooms(seed, answers, is_weak=is_weak)
    raise AssertionError(f"The wizard refused all answers: {refusals}")


def _in_two_rooms(seed, answers, *, is_weak):
    """Give some clusters a second room. The draw is separate, so that it changes no others."""
    random = seeded(f"rooms {seed}")
    if random.random() >= SHARE_IN_TWO_ROOMS:
        return answers
    rooms = {"rooms": random.choice([2, ["North", "South"]]), **_draw_some(random, ROOM_DETAILS)}
    if is_weak:
        rooms |= _draw_some(random, ROOM_WEAKNESSES)
    try:
        design_once(answers | rooms)
    except AnswersError:  # This storage cannot span two rooms.
        return answers
    return answers | rooms


def seeded(seed):
    return Random(seed)  # noqa: S311 - Test data is not a secret.


def _draw_answers(random, storage, *, is_weak):
    answers = {
        "windows_server": random.choice(VERSIONS),
        "vms": _draw_vms(random),
        "storage": storage,
        **_draw_servers(random),
        **_draw_some(random, DETAILS),
    }
    if is_weak:
        answers |= _draw_some(random, WEAKNESSES)
    if random.random() < 0.85:
        answers |= _draw_network(random, has_hbas=storage.startswith(("FC", "SAS")))
    return answers


def _draw_some(random, choices_by_key):
    answers = {}
    for key, choices in choices_by_key.items():
        if random.random() < 0.5:
            answers[key] = random.choice(choices)
    return answers


def _draw_vms(random):
    rows = [
        f"APP: {random.choice([6, 10, 20, 40])} x 2/8/120",
        f"SQL: {random.choice([1, 4, 8])} x 4/24/400",
    ]
    if random.random() < 0.3:
        rows.append(f"FILE: {random.choice([1, 2])} x 8/32/1500")
    return "; ".join(rows)


def _draw_servers(random):
    """Return servers that the designer sizes, identical servers or unlike ones."""
    count = random.choice([2, 2, 2, 3, 3, 4, 5])
    kind = random.choice(["suggested", "identical", "unlike"])
    if kind == "suggested":
        return {"nodes": count}
    if kind == "identical":
        return {"nodes": count, "server": _draw_server(random, random.choice(["Intel", "AMD"]))}
    vendors = random.choices(["Intel", "AMD"], weights=[15, 1], k=count)
    return {"servers": [_draw_server(random, vendor) for vendor in vendors]}


def _draw_server(random, vendor):
    cores, memory_gb = random.choice([8, 12, 16, 24]), random.choice([128, 256, 384, 512, 768])
    return f"{vendor}, 2 x {cores} cores, {memory_gb} GB"


def _draw_network(random, *, has_hbas):
    """Return the cards, and sometimes what their ports carry."""
    cards, layout = random.choice(CARDS), random.choice(LAYOUTS)
    answers = {"cards": {f"Slot {number}": card for number, card in enumerate(cards, 1)}}
    port_count = sum(int(card[0]) for card in cards)
    if len(layout) > port_count or random.random() < 0.4:
        return answers
    ports = {f"NIC{number}": [traffic] for number, traffic in enumerate(layout, 1)}
    path_count = 0 if has_hbas else random.choice([1, 2, 2])
    for number in range(port_count, port_count - path_count, -1):
        ports.setdefault(f"NIC{number}", []).append("storage")
    return answers | {"ports": ports}
