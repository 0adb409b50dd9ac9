"""Fuzzes the readers of typed values. Only their own errors are allowed, and no slow input.

Usage: python -m tools.readers [SECONDS] [SEED]
"""

import json
import random
import sys
import time
from contextlib import suppress

from planner.engine.core.text import quantities
from planner.engine.core.text.money import read_cents
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.question import AnswersError

MAX_CPU_SECONDS = 0.25
MAX_LENGTH = 4096  # of the wizard's longest field
SAMPLES = {
    "server": "Dell R650 with 2 x Intel Xeon 4309Y (8C/16T) 2.8 GHz, 512 GB (16x32GB DDR4), no DEP",
    "servers": "dual quad-core AMD, 2 sockets 16 cores each, 1,5 TB RAM, no virtualization",
    "storage": "S2D, 8x8TB SATA HDD 7.2K, 2 x 1.6 TB cache, nested 2-way mirror, ME5 (4 TB usable)",
    "nics": "4 x 10GBase-T; single-port 25G SFP28 RoCE v2, 2 x 1000 Mbit/s iWARP",
    "vms": "Web: 1,000 x 2/8 GB RAM/1,5 TB; 4 x 8/64/C: 60",
    "growth": "7,5 % per year",
    "node_names": "HV01 - HV03, SRV01-03 and hv1.corp.example.com",
    "organizational_unit": "corp.example.com/Servers/Hyper-V",
    "lan": "10.1.1.0 255.255.255.0, gateway .1, VLAN 10, first node .253",
    "networks": "VLAN 20, 30 and 40",
}
PIECES = [
    *" ".join(SAMPLES.values()).split(),
    *" ,.;:/\\()[]+-*x019e\n\t\0\u00a0\u00d7\u00b2\u0130\u0131\u017f\u212a\u0663\uff12",
]
READERS = [
    read_cents,
    quantities.VLAN.read_all,
    *(value.read for value in vars(quantities).values() if isinstance(value, quantities.Quantity)),
]


def mutate(text: str, rng: random.Random) -> str:
    for _ in range(rng.randint(1, 5)):
        start = rng.randint(0, len(text))
        piece = rng.choice(PIECES) + rng.choice(["", " "])
        repeats = MAX_LENGTH // len(piece) - 20 if rng.random() < 0.003 else 1
        text = text[:start] + piece * repeats + text[start + rng.choice([0, 1, 1, 5, 99]) :]
    return text[:MAX_LENGTH]


def read(key: str, text: str) -> None:
    if key in SAMPLES:
        with suppress(AnswersError):
            read_answers(json.dumps({key: {"VMs": text} if key == "networks" else text}), None)
        return
    with suppress(ValueError):
        READERS[int(key)](text)


def main(seconds: int = 600, seed: int = 1) -> int:
    rng = random.Random(seed)  # noqa: S311 - no secret
    deadline = time.monotonic() + seconds
    inputs, faults, slowest = 0, 0, 0.0
    while time.monotonic() < deadline:
        key = rng.choice([*SAMPLES, str(rng.randrange(len(READERS)))])
        sample = SAMPLES.get(key) or rng.choice(["16 x 32 GB", "1,500"])
        text = mutate(sample.replace("S2D", rng.choice(["S2D", "FC, single controller"])), rng)
        start = time.process_time()
        try:
            read(key, text)
        except Exception as error:
            error.add_note(f"{key}: {text!a}")
            raise
        duration = time.process_time() - start
        if duration > MAX_CPU_SECONDS:
            faults += 1
            print(f"{duration:.2f} s for {key}: {text[:120]!a}", flush=True)
        inputs, slowest = inputs + 1, max(slowest, duration)
    print(f"{inputs:,} inputs, {faults} too slow; the slowest took {slowest * 1000:.0f} ms")
    return bool(faults)


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
