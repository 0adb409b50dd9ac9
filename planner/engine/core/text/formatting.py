"""Formats numbers, units, dates, names and values for pages, documents and logs.

``None`` is shown as "not set". A narrow no-break space separates a number from its unit,
except for the percent sign.
"""

import datetime
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

from planner.engine.core.field_paths import Leaf, empty_meaning, leaves
from planner.engine.core.plan import Plan
from planner.engine.core.structure import member_name
from planner.engine.core.text.labels import VERSION_WORDS, choices, field_info
from planner.engine.schema import Certification, Growth

GIB_PER_TIB = 1024
NARROW = "\u202f"  # between a number and its unit
TIB_FROM_GIB = 20 * 1024  # from here on, sums are easier to read in TiB
TIMES = "\u00d7"
UNDECIDED = "not set"
WRITE_IN = "_" * 4  # a blank within a text, for a value that only the site can supply
COUNTED = ("days", "minutes")  # units with a singular
VERDICT_WORDS = {
    "supported": "Supported",
    "unsupported": "Unsupported",
    "not_buildable": "Blocked",
    "incomplete": "Incomplete",
}
LEVEL_WORDS = {
    "blocker": "Blocker",
    "unsupported": "Unsupported",
    "risk": "Risk",
    "advice": "Recommendation",
    "unknown": "Open question",
}
MONTHS = (
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
)
NOT_DECIDED = "Not set"


def number(value: float | None) -> str:
    """Format a number with up to two decimals and thousands separators: ``1,228.8``."""
    if value is None:
        return UNDECIDED
    text = f"{value:,.2f}".rstrip("0").rstrip(".")
    return text.replace("-", "\u2212")


def day(value: str) -> str:
    """Format an ISO date string as ``31 January 2026``."""
    return date(datetime.date.fromisoformat(value))


def date(value: str | datetime.date | None) -> str:
    """Format a date object or an ISO date string as ``31 January 2026``."""
    if value is None:
        return UNDECIDED
    if isinstance(value, str):
        return day(value)
    return f"{value.day} {MONTHS[value.month - 1]} {value.year}"


def clock_time(moment: datetime.time | datetime.datetime, *, has_am_pm: bool = False) -> str:
    """Format a time of day as ``18:00`` or ``6:00 PM``."""
    if not has_am_pm:
        return f"{moment:%H:%M}"
    return f"{moment.hour % 12 or 12}:{moment:%M}\u00a0{'AM' if moment.hour < 12 else 'PM'}"


def with_unit(value: float | None, unit: str) -> str:
    """Format a number with its unit, such as ``256 GiB`` or ``1 day``."""
    return UNDECIDED if value is None else f"{number(value)}{_suffix(value, unit)}"


def _suffix(value: object, unit: str) -> str:
    """Return a unit as it is written after ``value``, including the space before it."""
    if unit in ("", "%"):
        return unit
    return NARROW + (unit.removesuffix("s") if value == 1 and unit in COUNTED else unit)


def gib(value: float | None) -> str:
    return with_unit(value, "GiB")


def tenths_gib(value: float | None) -> str:
    """Format a size for a calculation with one decimal, unless that would round it to zero."""
    if value is None:
        return UNDECIDED
    return gib(round(value, 1) or value)


def short_gib(value: float) -> str:
    """Format a size for a summary, without decimals from 10 GiB upward."""
    return gib(round(value, 1 if abs(value) < 10 else None))


def utilization(needed: float, available: float) -> str:
    """Format a share in whole percent, never rounding a shortfall down to 100%."""
    share = round(100 * needed / available)
    return percent(max(share, 101) if needed > available + 1e-6 else share)


def gbps(value: float | None) -> str:
    return with_unit(value, "Gbit/s")


def mbps(value: float | None) -> str:
    return with_unit(value, "Mbit/s")


def ms(value: float | None) -> str:
    return with_unit(value, "ms")


def whole_gib(value: float) -> str:
    """Format a size in whole GiB (``763 GiB``), or in TiB if it is large (``118.6 TiB``)."""
    if value >= TIB_FROM_GIB:
        return f"{value / 1024:,.1f}{NARROW}TiB"
    return f"{value:,.0f}{NARROW}GiB"


def hours(value: float) -> str:
    """Format a duration given in hours as ``45 min`` or ``1 h 30 min``."""
    full_hours, minutes = divmod(round(60 * value), 60)
    parts = [f"{full_hours:,}{NARROW}h"] if full_hours else []
    if minutes or not full_hours:
        parts.append(f"{minutes}{NARROW}min")
    return " ".join(parts)


def watts(value: float | None) -> str:
    return with_unit(value, "W")


def percent(value: float | None) -> str:
    return with_unit(value, "%")


def growth_text(growth: Growth) -> str:
    """Format planned growth as one percentage, or per resource if the rates differ.

    Examples are ``20%`` and ``10% (vCPUs), 40% (memory) and 100% (disks)``.
    """
    if len({*growth}) == 1:
        return percent(growth.memory)
    names = ("vCPUs", "memory", "disks")
    return and_list(f"{percent(rate)} ({name})" for name, rate in zip(names, growth, strict=True))


def yes_no(value: bool | None) -> str:
    if value is None:
        return UNDECIDED
    return "yes" if value else "no"


def choice(value: Any, field: str) -> str:
    """Return the display label of an enumerated value.

    ``field`` names the plan class and field, as in ``{{ nic.rdma|choice:"Nic.rdma" }}``.
    """
    if value is None:
        return UNDECIDED
    part, _, name = field.rpartition(".")
    return choices(part, name).get(value, str(value))


def version(value: str | None) -> str:
    """Return the full name of a Windows Server version, such as ``Windows Server 2022``."""
    return UNDECIDED if value is None else VERSION_WORDS.get(value, value)


def certified_for(certification: Certification) -> str:
    """Format a Windows Server Catalog lookup with its version, status and date.

    An example is ``Windows Server 2022: certified, 3 May 2026``.
    """
    version = choices("Certification", "windows_server").get(
        certification.windows_server or "", "Any version"
    )
    status = choices("Certification", "status")[certification.status or "unknown"].lower()
    checked_on = day(certification.checked_on) if certification.checked_on else "date not set"
    return f"{version}: {status}, {checked_on}"


@dataclass(frozen=True, slots=True)
class LabelledValue:
    """A field's label and its value as display text. ``decided`` is False if it is not set."""

    label: str
    text: str
    decided: bool = True


def labelled_value(part: Any, key: str) -> LabelledValue:
    """Return the label and display text for the field or list ``key`` of a plan object."""
    kind: type = type(part)
    leaf = next((leaf for leaf in leaves(kind) if leaf.key == key), None)
    if leaf is None:
        label = field_info(kind.__name__, key).label
        members = getattr(part, key)
        return LabelledValue(label, _names(members), bool(members))
    return leaf_value(leaf, part)


def _names(members: tuple[Any, ...]) -> str:
    names = list(map(member_name, members))
    if len(names) > 6:
        return f"{len(names)}: {', '.join(names[:5])} …"
    return ", ".join(names) or "None"


def leaf_value(leaf: Leaf, part: Any) -> LabelledValue:
    info = field_info(leaf.part, leaf.name)
    value = leaf.of(part)
    if leaf.key == "dynamic_memory":
        return LabelledValue(info.label, "Off (static memory)" if value is None else "On")
    if value is None or value == ():
        meaning = empty_meaning(leaf)
        return LabelledValue(info.label, NOT_DECIDED if meaning is None else meaning, decided=False)
    return LabelledValue(info.label, _text(leaf, value) + _suffix(value, info.unit))


def _text(leaf: Leaf, value: Any) -> str:
    labels = choices(leaf.part, leaf.name)
    if isinstance(value, bool):
        return "Yes" if value else "No"
    if isinstance(value, tuple):
        return ", ".join(labels.get(member, str(member)) for member in value)
    if value in labels:
        return labels[value]
    if isinstance(value, int | float):
        return number(value) if leaf.name not in ("vlan", "mtu", "lun_id") else str(value)
    return day(value) if leaf.name in ("checked_on", "on") else str(value)


def value_text(kind: type, name: str, value: Any) -> str:
    """Format ``value`` as display text for the field ``name`` of the plan class ``kind``."""
    leaf = next((leaf for leaf in leaves(kind) if leaf.path == (name,)), None)
    if leaf is not None:
        return leaf_value(leaf, SimpleNamespace(**{name: value})).text
    if value is None:
        return NOT_DECIDED
    return "; ".join(
        f"{cell.label}: {cell.text}" for _, cell in labelled_values(value) if cell.decided
    )


def labelled_values(
    part: Any, only: tuple[str, ...] = (), omit: tuple[str, ...] = ()
) -> Iterator[tuple[Leaf, LabelledValue]]:
    """Yield a ``(Leaf, LabelledValue)`` pair for each field of a plan object, in schema order.

    ``only`` limits the result to the named top-level fields, and ``omit`` excludes the named
    fields.
    """
    kind: type = type(part)
    for leaf in leaves(kind):
        if leaf.path[0] in omit or (only and leaf.path[0] not in only):
            continue
        if kind is Plan and leaf.name == "format":
            continue
        if leaf.key.startswith("dynamic_memory_") and leaf.of(part) is None:
            continue
        yield leaf, leaf_value(leaf, part)


def format_rounded(value: float) -> str:
    """Format a number with up to one decimal and thousands separators: ``1,228.8``."""
    rounded = round(value, 1)
    if rounded == 0:
        return "0" if value == 0 else f"{value:.2g}"
    return f"{rounded:,.1f}".removesuffix(".0")


def sum_text(values: Iterable[float], max_terms: int = 4) -> str:
    """Format values as a sum, such as ``2 x 4,000 + 500``, with equal values grouped.

    The largest terms come first, and any beyond ``max_terms`` are combined into one.
    """
    counts = Counter(values)
    largest_first = sorted(counts, key=lambda value: -value * counts[value])
    terms = []
    for value in largest_first[:max_terms]:
        multiplier = f"{counts[value]:,} x " if counts[value] > 1 else ""
        terms.append(multiplier + format_rounded(value))
    remainder = sum(value * counts[value] for value in largest_first[max_terms:])
    if remainder:
        terms.append(f"{format_rounded(remainder)} for the rest")
    return " + ".join(terms)


def gib_to_tb(gib: float) -> float:
    """Convert GiB to decimal TB, the unit in which drive sizes and their limits are given."""
    return gib * 2**30 / 10**12


def tb(size_gib: float, digits: int = 1) -> str:
    """Format a size in GiB as decimal TB."""
    return with_unit(round(gib_to_tb(size_gib), digits), "TB")


def is_shown_in_tb(size_gib: float) -> bool:
    """Return whether ``storage_size`` formats a size in TB."""
    return gib_to_tb(round(size_gib) + 1) >= 1  # 1 TB is stored as 931 GiB


def rough_size(size_gib: float) -> str:
    """Return a size without the decimals that would make it look measured."""
    size_tb = gib_to_tb(size_gib)
    return f"about {round(size_tb):,}\u202fTB" if size_tb >= 1 else "up to 1\u202fTB"


def storage_size(size_gib: float, *, with_gib: bool = False) -> str:
    """Format a storage size in TB, as storage is sold, or in GiB if it is less than 1 TB.

    Set ``with_gib`` for a value that an editor holds in GiB: ``8.8 TB (8,192 GiB)``.
    """
    in_gib = short_gib(size_gib) if size_gib >= 1 else gib(size_gib)
    if not is_shown_in_tb(size_gib):
        return in_gib
    return f"{tb(size_gib)} ({in_gib})" if with_gib else tb(size_gib)


def windows_size(size_gib: float, *, unit_of_gib: float = 0, with_gib: bool = False) -> str:
    """Format a volume's size with the figure that Windows shows, and its exact unit: ``4 TiB``.

    Sizes that are compared with each other get the unit of the size in ``unit_of_gib``.
    Set ``with_gib`` for a value that an editor holds in GiB: ``4 TiB (4,096 GiB)``.
    """
    if (unit_of_gib or size_gib) < GIB_PER_TIB:
        return short_gib(size_gib) if unit_of_gib else gib(round(size_gib, 1))
    in_tib = with_unit(round(size_gib / GIB_PER_TIB, 2), "TiB")
    return f"{in_tib} ({short_gib(size_gib)})" if with_gib else in_tib


def shortened(text: str, length: int) -> str:
    """Return ``text`` in at most ``length`` characters, cut after a word if it has a space."""
    if len(text) <= length:
        return text
    head = text[:length].rpartition(" ")[0] or text[: length - 1]
    return head.rstrip(" ,;:.\u2192") + "\u2026"


def and_list(names: Iterable[str]) -> str:
    """Join all names in the form ``A, B and C``."""
    texts = list(names)
    if not texts:
        return ""
    all_but_last = ", ".join(texts[:-1])
    return " and ".join(filter(None, (all_but_last, texts[-1])))


def join_names(names: Iterable[str], max_names: int = 4) -> str:
    """Join distinct names, abbreviating beyond ``max_names``: ``A, B, C and 5 more``."""
    texts = list(dict.fromkeys(names))
    if len(texts) > max_names:
        texts = [*texts[: max_names - 1], f"{len(texts) - max_names + 1} more"]
    return and_list(texts)


def plain_text(value: str | float | None) -> str:
    """Convert a cell value to text, writing 4.0 as ``4`` and None as ""."""
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    return "" if value is None else str(value)


def pluralize(number: int, singular: str, plural: str = "") -> str:
    """Format a count with its singular or plural noun: ``1 NIC``, ``2 NICs``, ``3 switches``."""
    if not plural:
        plural = f"{singular}es" if singular.endswith("ch") else f"{singular}s"
    return f"{number:,} {singular if number == 1 else plural}"
