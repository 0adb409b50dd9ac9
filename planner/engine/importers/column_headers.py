"""Maps column headers to fields and extracts the units that the headers specify.

The field keys are the same as in the wizard's grids.
"""

import re
import unicodedata
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from itertools import zip_longest

from planner.engine.core.text.units import POWER, RATES, SIZES, conversion_factor
from planner.engine.former_wording.grid_labels import FORMER_HEADERS, FORMER_LABELS
from planner.engine.importers.known_headers import OTHER_LABELS, SPELLINGS

MAX_HEADER_ROW = 10  # the header row must be within this many rows of the top

# Filler words that are ignored when matching a header, as in "CPU Anzahl", "Configured memory" and
# "Disk C".
FILLERS = re.compile(
    r"^(?:number|no|nr|num|nombre|nbr?e?) (?:of |de |d')?"
    r"|\b(?:of|the|amount|total|configured|provisioned|allocated|assigned|installed|virtual|count"
    r"|size|capacity|anzahl|zahl|gesamt|(?:bereitgestellt|zugewiesen|konfiguriert|installiert"
    r"|virtuell)(?:e[nrs]?)?|grosse|kapazitat|der|des|je|pro|per|(?:provisionne|alloue|attribue"
    r"|configure|installe|virtuel)(?:le)?e?s?|taille|capacite|totale?|du|de|la|les?|vm|[a-z])\b"
    r"|\bgesamt(?=[a-z])"
)
# Per-item fields. A column with a total, such as the price of several servers, must not match them.
PER_ITEM_FIELDS = frozenset(
    {"price", "cents", "cost_cents", "cores_per_socket", "processor_cores_per_socket"}
)
SUM = re.compile(r"\b(?:total|sum|summe|somme)\b|\bgesamt", re.IGNORECASE)
MAX_SUBHEADERS = 200  # each is looked up on its own, which is too slow for very wide rows
LABEL_RANK = -1  # a field's own label beats all other spellings
FILLER_PENALTY = 1000  # rank penalty for a header that matches only without its filler words
# Fields that may have several columns, such as "Disk 1 (GB)" and "Disk 2 (GB)".
SEVERAL_COLUMNS = frozenset(
    {"disks.size_gib", "nics.virtual_switch", "nics.vlan", "nics.address", "use.iops"}
)

_UNITS = sorted({*SIZES, *RATES, *POWER, "ms", "minutes", "days", "%"}, reverse=True)
# Units that are recognized without brackets, because they are not a drive letter or a word.
_BARE_UNITS = [
    unit for unit in _UNITS if unit in ("w", "%") or (len(unit) > 1 and unit not in ("to", "be"))
]
_IN = r"(?:(?:in|en)[\s_]+)?"
_UNIT_PATTERNS = (
    # Memory (in GB)
    re.compile(rf"\s*[(\[]\s*{_IN}({'|'.join(_UNITS)})\s*[)\]]", re.IGNORECASE),
    # Memory GB, Memory_GB
    re.compile(rf"(?:\s*[,:/_-]\s*|\s+){_IN}({'|'.join(_BARE_UNITS)})$", re.IGNORECASE),
    # MemoryInGB, but not MemoryMinGB
    re.compile(r"(?:(?<!m)|(?<=ram|mem))in([kmgtp]i?b|bytes)$", re.IGNORECASE),
    # MemoryGB
    re.compile(r"(?<=[a-z0-9])([kmgtp]i?b|bytes)$", re.IGNORECASE),
)


YES = frozenset(
    {"yes", "y", "true", "1", "x", "ja", "j", "wahr", "oui", "vrai", "\u2713", "\u2714"}
)
NO = frozenset({"no", "n", "false", "0", "nein", "falsch", "non", "faux"})


@dataclass(frozen=True, slots=True)
class ColumnHeader:
    """A column header with its field key ("" if not recognized) and its unit."""

    text: str
    key: str = ""
    unit: str = ""


@lru_cache(maxsize=1024)  # Cells with a choice, such as the power state, repeat in every row.
def plain_header(text: str) -> str:
    """Normalize a header by removing case, spaces, accents and punctuation.

    For example, ``Größe`` becomes ``grosse``.
    """
    text = unicodedata.normalize("NFKD", text.casefold().replace("\u0153", "oe"))
    text = re.sub(r"[^a-z0-9]", "", text)
    return re.sub(r"(?<=[aou])e", "", text)  # Umlauts can also be written as ae, oe and ue.


def matching_option(text: str, options: Mapping[str, str]) -> str | None:
    """Return the value of the choice that ``text`` names, or None unless exactly one matches.

    ``options`` maps a field's allowed values to their labels. The text may be a value or a label.
    It may also contain a number or version among other words, such as ``TPM 2.0``, ``Gen 2`` or
    ``Windows Server 2012 R2 Datacenter``.
    """
    plain_text = plain_header(text)
    answer = text.strip().casefold()
    for value, label in options.items():
        if (answer in YES and value == "yes") or (answer in NO and value in ("no", "none")):
            return value
        spellings = (value, label, *FORMER_LABELS.get(value, ()), *OTHER_LABELS.get(value, ()))
        if plain_text and plain_text in map(plain_header, spellings):
            return value
    versions = {value for value in options if _mentions_version(text, value)}
    # "2012 R2" mentions both 2012 and 2012r2, so drop a version that is part of another.
    matches = [
        value for value in versions if not any(value in other for other in versions - {value})
    ]
    return matches[0] if len(matches) == 1 else None


def _mentions_version(text: str, value: str) -> bool:
    """Return whether ``value`` is a version, such as "2012r2" or "2.0", that occurs in ``text``."""
    if not value[:1].isdigit():
        return False
    if value.isalnum():
        return plain_header(value) in plain_header(text)
    numbers = re.findall("[0-9]+(?:[.,][0-9]+)?", text)
    return len(numbers) == 1 and float(numbers[0].replace(",", ".")) == float(value)


def split_unit(text: str) -> tuple[str, str]:
    """Split a header such as ``Memory (In MB)`` or ``RAM GB`` into its text and its unit."""
    text = unicodedata.normalize("NFKC", text).strip(" *")
    for pattern in _UNIT_PATTERNS:
        match = pattern.search(text)
        if match and match.start():
            return f"{text[: match.start()]} {text[match.end() :]}".strip(), match[1]
    return text, ""


def join_second_row(part: str, above: Sequence[str], below: Sequence[str]) -> list[str] | None:
    """Merge the header row ``above`` with the row ``below``, which holds units or subheaders.

    Return the merged headers, or None if ``below`` is not part of the header. ``part`` names the
    class of the objects that the table lists, such as "Vm".
    """
    units = [text.strip("()[]# -") for text in below]
    if _is_row_of_units(units):
        return [_with_unit(text, unit) for text, unit in zip_longest(above, units, fillvalue="")]
    if _count_filled(below) > MAX_SUBHEADERS or any(re.match("[0-9]", text) for text in below):
        return None
    merged = []
    group = ""  # An upper header also covers the empty cells to its right.
    for upper, lower in zip_longest(above, below, fillvalue=""):
        group = upper or group
        merged.append(_subheader(part, group, lower) if lower else upper)
    return merged if _has_subheaders(part, above, below, merged) else None


def _is_row_of_units(texts: Sequence[str]) -> bool:
    has_size_or_speed = any(
        conversion_factor(text, "GiB") or conversion_factor(text, "Gbit/s") for text in texts
    )
    return has_size_or_speed and all(_is_unit(text) for text in texts if text)


def _with_unit(header: str, unit: str) -> str:
    _, stated_unit = split_unit(header)
    return f"{header} ({unit})" if unit and not stated_unit else header


def _has_subheaders(
    part: str, above: Sequence[str], below: Sequence[str], merged: Sequence[str]
) -> bool:
    """Return whether the row ``below`` holds subheaders of the row ``above``.

    There are two signs of that. Either the cell below the name header is empty, unlike in a row of
    data, and merging the rows identifies more columns. Or the lower row by itself names at least
    two fields besides the name, and more than the upper row does.
    """
    upper_keys = _field_keys(above, part)
    text_below = dict(zip_longest(upper_keys, below, fillvalue=""))
    is_empty_below_name = "name" in text_below and not text_below["name"]
    if is_empty_below_name and _count_filled(_field_keys(merged, part)) > _count_filled(upper_keys):
        return True

    is_below_title = _count_filled(above) < 2 and not is_empty_below_name
    if is_below_title:
        return False
    upper_fields = set(upper_keys) - {"", "name"}
    lower_fields = set(_field_keys(below, part)) - {"", "name"}
    return len(lower_fields) >= 2 and len(lower_fields) > len(upper_fields)


def _field_keys(texts: Sequence[str], part: str) -> list[str]:
    return [header.key for header in read_headers(texts, part)]


def _count_filled(texts: Sequence[str]) -> int:
    return sum(1 for text in texts if text)


def _subheader(part: str, group: str, text: str) -> str:
    """Return the header of a column that has ``text`` below a ``group`` such as "Disks (GB)"."""
    if not group:
        return text
    label, unit = split_unit(group)
    if conversion_factor(text.strip("()[]"), "GiB") and _is_unit(text):
        return f"{label} ({text.strip('()[]')})"
    for header in (text, f"{label} {text}", f"{text} {label}", f"{text} {label.removesuffix('s')}"):
        key = read_headers([header], part)[0].key
        if key not in ("", "count", "name"):  # "Count" below "CPU" is not the number of VMs
            takes_unit = unit and key.endswith(("_gib", "_percent")) and not split_unit(text)[1]
            return f"{header} ({unit})" if takes_unit else header
    return text


def _is_unit(text: str) -> bool:
    return re.search(r"[^\W\d_]|%", text) is not None and any(
        conversion_factor(text, unit) for unit in ("GiB", "Gbit/s", "", "%")
    )


def read_headers(
    texts: Iterable[str], part: str, labels: Mapping[str, str] | None = None
) -> list[ColumnHeader]:
    """Return a ``ColumnHeader`` for each header in ``texts``, with the field that it stands for.

    ``part`` names the class that has the fields, such as "Vm". ``labels`` maps field keys to extra
    headers to accept, such as the column labels of a grid. Each field gets the one column that
    matches it best, except that fields in ``SEVERAL_COLUMNS`` may have several columns.
    """
    headers = [ColumnHeader(text, unit=split_unit(text)[1]) for text in texts]
    key_by_label = _keys_by_label(labels or {})
    candidates: dict[str, list[tuple[int, int]]] = defaultdict(list)
    for index, header in enumerate(headers):
        for key, rank in _rank_fields(header, part, key_by_label).items():
            if key in PER_ITEM_FIELDS and _is_total(header):
                continue
            if key == "disks.size_gib" and _is_total(header):
                key = "disks.together_gib"
            candidates[key].append((rank, index))

    # The fields choose in turn, those with labels first. Each takes its best column that is left.
    key_by_index: dict[int, str] = {}
    for key in dict.fromkeys([*key_by_label.values(), *SPELLINGS.get(part, ())]):
        indexes = [index for _, index in sorted(candidates[key]) if index not in key_by_index]
        if key not in SEVERAL_COLUMNS:
            indexes = indexes[:1]
        key_by_index |= dict.fromkeys(indexes, key)
    return [
        ColumnHeader(header.text, key_by_index.get(index, ""), header.unit)
        for index, header in enumerate(headers)
    ]


def _rank_fields(
    header: ColumnHeader, part: str, key_by_label: Mapping[str, str]
) -> dict[str, int]:
    """Map the fields that a header may stand for to their ranks, where lower is better."""
    for variant, penalty in _header_variants(header.text):
        if variant in key_by_label:
            return {key_by_label[variant]: LABEL_RANK + penalty}
        ranks = _header_ranks(part).get(variant, {})
        # A column such as "Memory %" shows utilization rather than a size.
        if ranks and (header.unit != "%" or _is_percentage(ranks)):
            return {key: rank + penalty for key, rank in ranks.items()}
    return {}


def _is_total(header: ColumnHeader) -> bool:
    return SUM.search(split_words(header.text)) is not None


def _keys_by_label(labels: Mapping[str, str]) -> dict[str, str]:
    """Map each field's normalized label, and the labels it had in earlier releases, to its key."""
    current = {plain_header(label): key for key, label in labels.items()}
    former = ((plain_header(text), key) for key in labels for text in FORMER_HEADERS.get(key, ()))
    return current | {text: key for text, key in former if text not in current}


def _is_percentage(keys: Iterable[str]) -> bool:
    return any(key.endswith("_percent") for key in keys)


def _header_variants(text: str) -> list[tuple[str, int]]:
    """Return the normalized forms of a header with their rank penalties, strictest first.

    The first is the full header. The others successively drop its unit, its digits and its filler
    words, including those that are joined to other words.
    """
    label, unit = split_unit(text)
    bare = plain_header(label)
    is_size = conversion_factor(unit, "GiB") is not None
    if re.fullmatch(r"[C-Z](?::\\?)?", label, re.IGNORECASE) and (is_size or ":" in text):
        bare = "drive"  # such as "C: (GB)"
    return [
        (plain_header(text), 0),
        (bare, 0),
        (re.sub(r"[0-9]", "", bare), 0),
        (_without_fillers(label), FILLER_PENALTY),
        (_without_fillers(split_words(label)), FILLER_PENALTY),
    ]


def split_words(text: str) -> str:
    """Put spaces between the words of a header from a script, such as VM_RAM or VHDTotalSize."""
    return re.sub(r"_|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})|(?<=^VM)(?=\w{2})", " ", text)


def _without_fillers(label: str) -> str:
    folded = re.sub(r"[\u0300-\u036f]", "", unicodedata.normalize("NFKD", label.casefold()))
    key_words = FILLERS.sub(" ", re.sub(r"[^\w#']+", " ", folded).strip())
    return re.sub(r"[0-9]", "", plain_header(key_words))


@cache
def _header_ranks(part: str) -> dict[str, dict[str, int]]:
    """Return {normalized header: {field key: rank}} for the class named ``part``, such as "Vm".

    A header may stand for several fields. A lower rank means a better match for the field.
    """
    headers: dict[str, dict[str, int]] = defaultdict(dict)
    for key, texts in SPELLINGS.get(part, {}).items():
        for rank, text in enumerate(texts.split(",")):
            headers[plain_header(text)].setdefault(key, rank)
    return headers
