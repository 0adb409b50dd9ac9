"""Detects the VM properties (traits) in an RVTools export that affect migration."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple, Protocol

from planner.engine.core.text.amounts import NOTHING, possible_values
from planner.engine.importers.column_headers import NO
from planner.engine.importers.columns import TRUE, ColumnIndex, Row, text_at
from planner.engine.importers.vms.inventory import Trait

Test = Callable[[str], bool]
LARGE_MIB = 2 * 1024 * 1024


class PartRows(Protocol):
    """An RVTools sheet other than vInfo whose rows belong to individual VMs."""

    columns: ColumnIndex

    def rows_of_vm(self, row: Row, name: str) -> Sequence[Row] | None:
        """Return this sheet's rows that belong to the VM called ``name`` in the vInfo ``row``.

        Return None if the rows can only be matched by name and several VMs have this name.
        """


class TraitColumn(NamedTuple):
    """An RVTools column that reveals a migration-related VM property (trait).

    ``shows`` receives a cell's casefolded text and returns whether the VM has the trait.
    """

    trait: Trait
    headers: tuple[str, ...]
    shows: Test


def _is(*texts: str) -> Test:
    return lambda text: text in texts


def _is_other_than(*usual: str) -> Test:
    """Return a predicate that is true for any enum value other than the ``usual`` ones.

    Blank values and 0 count as usual too, because some exports write an enum's first value as 0.
    """
    usual_texts = {"", *NO, *usual}
    return lambda text: text not in usual_texts and not NOTHING.fullmatch(text)


def _is_above(mib: int) -> Test:
    return lambda text: max(possible_values(text), default=0) > mib


def _yes(text: str) -> bool:
    return text in TRUE


def _no(text: str) -> bool:
    return bool(text) and text not in TRUE


is_shared = _is_other_than("nosharing", "sharingnone")
is_unreachable = _is_other_than("connected")

# Trait columns by sheet.
COLUMNS: dict[str, tuple[TraitColumn, ...]] = {
    "vinfo": (
        TraitColumn("secure_boot", ("efisecureboot",), _yes),
        TraitColumn("consolidation_needed", ("consolidationneeded",), _yes),
        TraitColumn("no_change_tracking", ("cbt",), _no),
        TraitColumn("host_device", ("fixedpassthruhotplug",), _yes),
        TraitColumn("fault_tolerance", ("ftstate",), _is_other_than("notconfigured")),
        TraitColumn("not_connected", ("connectionstate",), is_unreachable),
    ),
    "vdisk": (
        TraitColumn("physical_raw_disk", ("rawcompmode",), _is("physicalmode")),
        TraitColumn("virtual_raw_disk", ("rawcompmode",), _is("virtualmode")),
        TraitColumn("shared_disk", ("sharingmode",), is_shared),
        TraitColumn("shared_disk", ("sharedbus",), is_shared),
        TraitColumn("independent_disk", ("diskmode",), lambda text: text.startswith("independent")),
        TraitColumn("ide_disk", ("controller",), lambda text: text.startswith("ide")),
    ),
    # "Direct Path IO" is no sign of a host device, because ordinary VMXNET3 adapters have it set.
    "vnetwork": (TraitColumn("static_mac", ("type",), _is("manual")),),
    "vtools": (
        TraitColumn(
            "tools_not_running",
            ("tools",),
            _is("toolsnotrunning", "toolsnotinstalled", "notrunning"),
        ),
    ),
    "vpartition": (
        TraitColumn("large_partition", ("capacitymib", "capacitymb"), _is_above(LARGE_MIB)),
    ),
    "vusb": (TraitColumn("host_device", ("connected",), _yes),),
}
# Sheets in which any row for a VM indicates a trait.
TRAIT_BY_SHEET: dict[str, Trait] = {"vsnapshot": "snapshots"}


class TraitReader:
    """Finds the migration-related traits of VMs in vInfo and the other RVTools sheets."""

    def __init__(self, info: ColumnIndex, parts: Mapping[str, PartRows]) -> None:
        self.parts = parts
        self.columns_by_sheet = {"vinfo": _find_columns("vinfo", info)}
        for sheet, part in parts.items():
            self.columns_by_sheet[sheet] = _find_columns(sheet, part.columns)

    @property
    def unknown(self) -> list[Trait]:
        """Return the VM properties that cannot be detected because a column or sheet is missing."""
        detectable = {
            column.trait for columns in self.columns_by_sheet.values() for column, _ in columns
        }
        detectable |= {trait for sheet, trait in TRAIT_BY_SHEET.items() if sheet in self.parts}
        column_traits = [column.trait for columns in COLUMNS.values() for column in columns]
        return [
            trait
            for trait in dict.fromkeys((*column_traits, *TRAIT_BY_SHEET.values()))
            if trait not in detectable
        ]

    def detect(self, row: Row, name: str) -> list[Trait]:
        """Return the migration-related properties of the VM in a vInfo row, without duplicates."""
        traits = [*_detect_traits(self.columns_by_sheet["vinfo"], [row])]
        for sheet, part in self.parts.items():
            rows = part.rows_of_vm(row, name) or ()
            if rows and sheet in TRAIT_BY_SHEET:
                traits.append(TRAIT_BY_SHEET[sheet])
            traits += _detect_traits(self.columns_by_sheet.get(sheet, ()), rows)
        return list(dict.fromkeys(traits))


def _find_columns(sheet: str, columns: ColumnIndex) -> list[tuple[TraitColumn, int]]:
    """Return the trait columns that a sheet has, each with its index."""
    trait_columns = []
    for column in COLUMNS.get(sheet, ()):
        index = columns.find(*column.headers)
        if index is not None:
            trait_columns.append((column, index))
    return trait_columns


def _detect_traits(
    trait_columns: Iterable[tuple[TraitColumn, int]], rows: Sequence[Row]
) -> Iterator[Trait]:
    for column, index in trait_columns:
        if any(column.shows(text_at(row, index).casefold()) for row in rows):
            yield column.trait
