"""Conversion factors between units, in their English, German and French spellings.

Sizes are binary, because Windows, Hyper-V and VMware write GB when they mean GiB. Only the makers
of drives and arrays count in thousands.
"""

import re
from functools import lru_cache


def _factors(*lines: str) -> dict[str, float]:
    """Map each unit spelling to its factor, given lines such as ``1000 s sec seconds``."""
    factors: dict[str, float] = {}
    for line in lines:
        factor, *spellings = line.split()
        factors |= dict.fromkeys(spellings, float(factor))
    return factors


def _multiples(step: int, endings: str) -> dict[str, float]:
    """Map the spellings of a unit's multiples, from kilo to peta, to powers of ``step``.

    ``endings`` is a space-separated list of unit spellings. With a step of 1024 and the ending
    ``b``, the keys ``k``, ``kb``, ``kilo`` and ``kilob`` all map to 1024.
    """
    return {
        prefix + ending: float(step**power)
        for power, prefixes in enumerate(("k kilo", "m mega", "g giga", "t tera", "p peta"), 1)
        for prefix in prefixes.split()
        for ending in ("", *endings.split())
    }


SIZES = _factors("1 b byte bytes octet octets") | _multiples(1024, "b ib byte bytes o io octets")
VENDOR_SIZES = _multiples(1000, "b byte bytes o octets")
RATES = _factors("1 bit/s bps", "1000000000 ge gig gfc") | _multiples(
    1000, "bit/s bits/s bit bits bps b/s b be ige"
)
TIMES = _factors(
    "0.001 \u03bcs us",
    "1 ms msec",
    "1000 s sec sek seconds sekunden secondes",
    "60000 min minute minutes minuten",
    "3600000 h hour hours std stunden heures",
    "86400000 d day days tag tage jour jours",
)
POWER = _factors("1 w watt watts", "1000 kw kilowatt")
SHARES = _factors("1 % percent prozent")
HEIGHTS = _factors("1 u ru he hu")  # rack units
COUNTS = _factors(
    "1 vcpu vcpus cpu cpus core cores vcore vcores processor processors processeurs coeur coeurs "
    "c\u0153ur c\u0153urs kern kerne vkerne prozessor prozessoren pcs stk st\u00fcck x"
)
COUNTS[""] = 1


@lru_cache(maxsize=1000)
def conversion_factor(given: str, wanted: str) -> float | None:
    """Return the factor that converts ``given`` units to ``wanted``, or None if incompatible.

    The unit of a plain count is "", so ``4 vCPU`` converts to 4.
    """
    if "B/s" in given:  # bytes per second, but link speeds are in bits
        return None
    unit, target = (re.sub(r"[\s.]", "", text).casefold() for text in (given, wanted))
    for table in (SIZES, RATES, TIMES, POWER, SHARES, HEIGHTS, COUNTS):
        if target in table and unit in table:
            return table[unit] / table[target]
    return 1 if unit == target else None


def vendor_factor(given: str, wanted: str) -> float | None:
    """Return the factor that converts a decimal size such as TB to ``wanted``, else None."""
    size = VENDOR_SIZES.get(given.casefold())
    return size / SIZES[wanted.casefold()] if size else None
