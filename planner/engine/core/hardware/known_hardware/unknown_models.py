"""What the vendors' naming schemes reveal about a model that the tables lack."""

import re

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.tables import Generation, Vendor

SERIES = (  # a pattern, and its series in the table of generations
    (r"\b[elwx]5[34]\d\d\b", "Xeon 5400"),  # No earlier generation has higher limits.
    (r"\b[elwx]5([56])\d\d\b", r"Xeon 5\g<1>00"),
    (r"\be([357]) ?\d{4}[a-z]? ?(v\d)\b", r"Xeon E\1 \2"),
    (r"\be([357]) ?\d{4}[a-z]?\b", r"Xeon E\1"),
    (r"\b(?:bronze|silver|gold|platinum) \d([1-5])\d\d", r"Xeon Scalable \1"),
    (r"\bxeon 6[57]\d\dp\b", "Xeon 6500P and 6700P"),
    (r"\bepyc ?(\d)\w\w(\d)", r"EPYC \g<1>00\2"),
)
MODEL_NUMBER = re.compile(
    r"(?<![\d.,])(?<!ddr\d-)(?!\d00\d)"  # neither "DDR5-5600" nor the series "EPYC 9004"
    r"\d(?:\d\w|\w\d)\d(?!\d|\w? ?(?:series|family|mhz|mt/s))",
    re.IGNORECASE,
)
INTEL = re.compile(
    r"\b(?:intel|xeon|(?:e|bronze|silver|gold|platinum)[- ]\d{4}\w*)\b", re.IGNORECASE
)
AMD = re.compile(r"\b(?:amd|epyc|opteron|ryzen)(?![a-z])", re.IGNORECASE)
SERVERS_UNTIL_2016 = re.compile(
    r"(?:^|\b(?:dell|emc|poweredge) )[rtm][2-9][123]0(?!\d)"
    r"|\b[dmb]l\d{3}[a-z]? ?g(?:en)? ?[5-9]\b"  # HPE
    r"|\bx3\d{3} ?[mx]\d\b"  # IBM and Lenovo
    r"|\b[bc][24]\d0[ -]?m[1-4](?!\d)"  # Cisco
    r"|\b[rt]x(?:\d00 ?s\d|(?:13|25|47)\d0 ?m[12])",  # Fujitsu
    re.IGNORECASE,
)
ADAPTER_VENDORS = (
    r"nvidia|mellanox|connectx",
    r"\bintel\b",
    # QLogic took over some of Broadcom's controllers, and is now part of Marvell.
    r"broadcom|netxtreme|\bbcm|emulex|qlogic|cavium|marvell|fastlinq",
    r"chelsio",
    r"realtek",
)


def generation(normalized_name: str) -> Generation | None:
    """Return a processor's generation. If its series has several, return the largest."""
    for pattern, series in SERIES:
        if match := re.search(pattern, normalized_name):
            name = match.expand(series)
            candidates = [known for known in tables.generations().values() if known.series == name]
            return max(candidates, key=lambda known: known.max_cores, default=None)
    return None


def has_model_number(processor: str) -> bool:
    return bool(MODEL_NUMBER.search(processor))


def processor_vendor(name: str) -> Vendor | None:
    if AMD.search(name):
        return "amd"
    return "intel" if INTEL.search(name) else None


def is_server_until_2016(name: str) -> bool:
    return bool(SERVERS_UNTIL_2016.search(name))


def adapter_vendors(name: str) -> set[str]:
    """Return a key for each controller vendor that a name mentions."""
    return {pattern for pattern in ADAPTER_VENDORS if re.search(pattern, name, re.IGNORECASE)}
