"""One reader for each kind of quantity, shared by the wizard, the grids and answer files."""

import re
from dataclasses import dataclass, replace

from planner.core.amounts import (
    DISKS,
    LARGEST,
    MEMORY,
    USUAL,
    AmbiguousError,
    AmountReader,
    unambiguous_text,
)
from planner.core.formatting import and_list, number
from planner.core.limits import MAX_VMS

GIB_PER_TB = 1e12 / 2**30
MAX_TOTAL = 10_000_000
SPACED = re.compile(r"([1-9][0-9]{1,2}(?: [1-9][0-9]{2})+)(\D*)")  # unlike 1 500 and 60 000


class SeveralValuesError(ValueError):
    """Raised for a list of values where one is expected."""


@dataclass(frozen=True)
class Quantity:
    """A kind of quantity, with the range that real clusters have.

    The wizard refuses a value outside the ``limits``, an answer file warns about it, and the grids
    leave it to the rules. The message of each ``ValueError`` can follow the field's name.
    """

    amounts: AmountReader
    limits: tuple[float, float] = (0, LARGEST)
    example: float = 1

    def read(self, text: str) -> float:
        """Return the number in a text, or raise ``AmbiguousError`` if it could mean several."""
        self._refuse_spaced_values(text)
        try:
            value = self._read(text)
        except AmbiguousError as error:
            value = self._only_reading(text, error)
        return int(value) if self.amounts.integer else value

    def allows(self, value: float) -> bool:
        return self.limits[0] <= value <= self.limits[1]

    def between(self, minimum: float, maximum: float) -> "Quantity":
        return replace(self, limits=(minimum, maximum))

    @property
    def range(self) -> str:
        """Return the limits in the unit that people type, such as "0.1 to 800 Gbit/s"."""
        typed_unit_size = self.amounts.one("1")
        minimum, maximum = (number(limit / typed_unit_size) for limit in self.limits)
        unit = self.amounts.header_unit or self.amounts.unit
        suffix = unit if unit in ("", "%") else f" {unit}"
        return f"{minimum} to {maximum}{suffix}"

    @property
    def advice(self) -> str:
        return f"Enter a value from {self.range}, such as {self.example:g}"

    def _read(self, text: str) -> float:
        return self.amounts.one(text)

    def _refuse_spaced_values(self, text: str) -> None:
        """Refuse a text such as "256 512", in which each group is a valid value by itself."""
        if spaced := SPACED.fullmatch(text.strip()):
            groups, unit = spaced[1].split(), spaced[2]
            if all(self.allows(self.amounts.one(group + unit)) for group in groups):
                raise SeveralValuesError(
                    f"could mean {''.join(groups)} or the separate values {and_list(groups)}. "
                    "Enter one value without spaces"
                )

    def _only_reading(self, text: str, error: AmbiguousError) -> float:
        """Return the only reading that is in range, or raise the ``error``."""
        try:
            values = [self._read(spelling) for spelling in error.spellings]
        except SeveralValuesError:
            raise error from None
        allowed = list(filter(self.allows, values))
        if len(allowed) != 1:
            raise error
        is_decimal_reading = allowed[0] < max(values)  # such as 1.5 for "1,500"
        if is_decimal_reading and self._suggests_thousands(text):
            raise error
        return allowed[0]

    def _suggests_thousands(self, text: str) -> bool:
        """Return whether the separator probably marks thousands, even if that is out of range.

        Nobody writes 20 as 20,000, or a size in GiB with three decimals.
        """
        return "000" in text or self.amounts.unit_in(text).lower().startswith("g")


class Percentage(Quantity):
    """A percentage. Below 1, it needs the percent sign, because spreadsheets store 15% as 0.15."""

    def _read(self, text: str) -> float:
        value = self.amounts.one(text)
        if 0 < value < 1 and text.rstrip()[-1].isdigit():
            raise AmbiguousError(
                f"{unambiguous_text(round(percent, 6))}%" for percent in (value * 100, value)
            )
        return value

    def _suggests_thousands(self, text: str) -> bool:
        """Nobody means thousands of percent, so 10.000 is 10%."""
        return False


class YearlyRate(Percentage):
    def _read(self, text: str) -> float:
        if re.search("week|month|quarter|years", text, re.IGNORECASE):
            raise ValueError("must be a rate per year")
        return super()._read(text)


class DiskSize(Quantity):
    """The size of one disk. It recognizes a list of sizes, which people often enter instead."""

    def read_all(self, text: str) -> tuple[float, ...]:
        """Return each size in a text. 60,80 could be two disks, but 1,5 TB is one."""
        is_decimal = re.fullmatch(r"[0-9]+,[0-9]\D*|[0-9],[0-9]{2}\D*", text)
        return (self.amounts.one(text),) if is_decimal else self.amounts.several(text)

    def _read(self, text: str) -> float:
        values = self.read_all(text)
        if len(values) > 1:
            raise SeveralValuesError(
                "contains more than one value. Enter their total, or add each disk in the VM list"
            )
        return values[0] if values else self.amounts.one(text)


class DiskTotal(Quantity):
    """The total size of all disks. TB and PB are decimal here, as they are in summaries."""

    def _read(self, text: str) -> float:
        is_tb_or_pb = self.amounts.unit_in(text)[0] in "TtPp"
        return replace(self.amounts, vendor_units=is_tb_or_pb).one(text)


class VlanId(Quantity):
    def _read(self, text: str) -> float:
        is_untagged = text.strip().lower() in ("none", "untagged", "native", "no vlan")
        return 0 if is_untagged else self.amounts.one(text)


def _count(words: str) -> AmountReader:
    return AmountReader(integer=True, words=rf"^\+|{words}")


def in_terabytes(size: Quantity) -> Quantity:
    """Return the reader of a size for a field that is labeled in TB. The result is still in GiB."""
    return replace(size, amounts=replace(size.amounts, header_unit="TB", rounds_down=False))


VM_COUNT = Quantity(_count("vms?|virtual machines?"), (1, MAX_VMS), 10)
VCPUS = Quantity(_count("vcpus?"), (1, 2048), 4)
VM_MEMORY = Quantity(replace(MEMORY, words="ram|memory"), (0.1, 240 * 1024), 16)
VM_DISK = DiskSize(replace(DISKS, maximum=LARGEST), (1, DISKS.maximum), 200)
TOTAL_VCPUS = Quantity(VCPUS.amounts, (1, MAX_TOTAL), 120)
TOTAL_MEMORY = Quantity(VM_MEMORY.amounts, (1, MAX_TOTAL), 480)
TOTAL_DISK = DiskTotal(AmountReader("GiB"), (1, MAX_TOTAL), 6000)
GROWTH = YearlyRate(AmountReader("%", words=r"^\+|growth"), (0, 100), 15)
FAILURES = Quantity(_count("nodes?|failures?|^n ?[+]"), (0, 63), 3)
VCPUS_PER_CORE = Quantity(AmountReader(words=": ?1$|per core"), (1, 32), 4)

NODES = Quantity(_count("nodes?|servers?|hosts?"), (1, 64), 6)
SOCKETS = Quantity(_count("sockets?"), (1, 8), 2)
CORES = Quantity(_count("-?cores?|c$"), (1, 288), 16)
NODE_MEMORY = Quantity(replace(VM_MEMORY.amounts, usual=USUAL["memory_gib"]), (4, 48 * 1024), 512)
PORTS = Quantity(_count("-?ports?|nics?"), example=2)
SPEED = Quantity(AmountReader("Gbit/s", usual=USUAL["speed_gbps"]), (0.1, 800), 25)
VLAN = VlanId(_count("^vlan(?: ?id)?[-:]?"), (0, 4094), 10)

CAPACITY = Quantity(
    AmountReader("GiB", vendor_units=True), (0.1 * GIB_PER_TB, 10_000 * GIB_PER_TB), 40
)
DRIVES = Quantity(_count("drives?|disks?|ssds?|hdds?"), example=4)
DRIVE_SIZE = Quantity(
    replace(CAPACITY.amounts, usual=USUAL["size_gib"]), (0.1 * GIB_PER_TB, 500 * GIB_PER_TB), 3.84
)
