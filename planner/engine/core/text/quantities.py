"""One reader for each kind of quantity, shared by the wizard, the grids and answer files."""

import re
from dataclasses import dataclass, replace

from planner.engine.core.limits import MAX_VMS
from planner.engine.core.text.amounts import (
    DISKS,
    LARGEST,
    MEMORY,
    USUAL,
    AmbiguousError,
    AmountReader,
    unambiguous_text,
)
from planner.engine.core.text.formatting import GIB_PER_TIB, and_list, number
from planner.engine.core.text.units import SIZES, VENDOR_SIZES
from planner.engine.schema.licenses import MAX_LICENSED_CORES
from planner.engine.schema.migration import MAX_ROLLBACK_DAYS, MAX_SETUP_HOURS
from planner.engine.schema.purchases import IMMUTABLE_DAYS, MAX_CALS
from planner.engine.schema.work import MAX_COPY_RATE

GIB_PER_TB = 1e12 / 2**30
GB_PER_GIB = 2**30 / 1e9
MAX_TOTAL = 10_000_000
SPACED = re.compile(r"([1-9][0-9]{1,2}(?: [1-9][0-9]{2})+)(\D*)")  # unlike 1 500 and 60 000
# What may accompany a value without changing it
HARMLESS = r"approx(?:\.|imately)?|about|estimated|planned|installed|required|default"
PER_NODE = r"(?:per |/ ?)(?:node|server|host)"
PER_SOCKET = r"(?:per |/ ?)(?:socket|cpu|processor)"
PER_VM = r"each|(?:per |/ ?)vm"
IN_TOTAL = r"(?:in )?total"
MEMORY_TRAITS = (
    r"(?:tru)?ddr[2-5]l?(?:-\d{4})?|(?:l?r|u)?dimms?|ecc|registered|\d{4} ?(?:mt/s|mhz)"
    r"|(?:single|dual|quad)[ -]rank|[124]rx[48]"
)
THREADS = r"(?<=[a-z])(?: ?[/,] ?| )?\d{1,3} ?(?:t|threads)"
CONNECTORS = r"q?sfp(?:28|56|\+)?|rj-?45|base-?(?:t|[slc]r4?)|ethernet|copper|fib(?:er|re)|dac"
RATE_UNIT = re.compile(  # "GB/h" or "MiB per second"
    r"(?P<size>[mgt]i?b) ?(?:/ ?|per )(?P<period>h(?:r|our)?|min(?:ute)?|s(?:ec(?:ond)?)?)$",
    re.IGNORECASE,
)
PERIODS_PER_HOUR = {"h": 1, "m": 60, "s": 3600}
MODULE_SIZES = (1, 2, 4, 8, 16, 24, 32, 48, 64, 96, 128, 256)  # GiB
MODULES = re.compile(  # "16 x 32 GB", "32 GB x 16" or "512 GB (16 x 32 GB)"
    r"(?:(?P<total>[^(]{1,30})\()?"
    r"(?:(?P<count>\d\d?) ?[x\u00d7*] ?(?P<size>\d[^()]*)"
    r"|(?P<first_size>\d+ ?[a-z]{1,6}) *[x\u00d7*] ?(?P<last_count>\d\d?))[ ()]{0,20}",
    re.IGNORECASE,
)
SOCKETS_AND_CORES = re.compile(  # "2 x 16 cores" or "32 (2 x 16)"
    r"(?:(?P<total>[^(]{1,30})\()?(?P<sockets>[1-8]) ?[x\u00d7*] ?(?P<cores>\d[^()]*)[ ()]{0,20}",
    re.IGNORECASE,
)


class UnreadWordsError(ValueError):
    """Raised for words that may change what a number means. ``value`` is the number alone."""

    def __init__(self, words: str, value: float, meaning: str) -> None:
        self.value = value
        super().__init__(f"contains “{words}”, which may change its meaning. Enter only {meaning}")


class SeveralValuesError(ValueError):
    """Raised for a list of values where one is expected."""


@dataclass(frozen=True)
class Quantity:
    """A kind of quantity, with the range that real clusters have.

    The wizard refuses a value outside the ``limits``, an answer file warns about it, and the grids
    leave it to the rules. The message of each ``ValueError`` can follow the field's name.

    ``harmless`` is a pattern for the words that leave the value as it is. Any others raise
    ``UnreadWordsError``, which asks for the ``meaning``.
    """

    amounts: AmountReader
    limits: tuple[float, float] = (0, LARGEST)
    example: float = 1
    harmless: str = "each"
    meaning: str = "the value"

    def read(self, text: str) -> float:
        """Return the number in a text, or raise ``AmbiguousError`` if it could mean several."""
        text = self._without_harmless_words(text)
        self._refuse_spaced_values(text)
        try:
            value = self._read(text)
        except AmbiguousError as error:
            value = self._only_reading(text, error)
        value = int(value) if self.amounts.integer else value
        if words := self._unread_words(text):
            raise UnreadWordsError(words, value, self.meaning)
        return value

    def allows(self, value: float) -> bool:
        return self.limits[0] <= value <= self.limits[1]

    def between(self, minimum: float, maximum: float) -> Quantity:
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

    def _without_harmless_words(self, text: str) -> str:
        """Leave two spaces for each, so that the numbers around it do not join into one."""
        words = rf",?(?:(?<![a-z])|(?![a-z]))(?:{HARMLESS}|{self.harmless})(?![a-z])"
        rest = re.sub(words, "  ", text, flags=re.IGNORECASE).strip()
        unit_in = self.amounts.unit_in
        if self.amounts.remark_in(text) and unit_in(text) == unit_in("") != unit_in(rest):
            return text  # The rest of the remark in "4 each,about" would be taken for a unit.
        return rest

    def _unread_words(self, text: str) -> str:
        return self.amounts.remark_in(text)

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


class NodeMemory(Quantity):
    """A server's memory, which a quote gives as a number of modules."""

    def _read(self, text: str) -> float:
        modules = MODULES.fullmatch(text)
        if modules is None:
            return self.amounts.one(text)
        count = int(modules["count"] or modules["last_count"])
        try:
            module_gib = self.amounts.one(modules["size"] or modules["first_size"])
        except AmbiguousError:  # Its spellings would lack the number of modules.
            raise ValueError("must give the size of a module as in 16 x 32 GB") from None
        if module_gib not in MODULE_SIZES:  # "2 x 960 GB" describes drives.
            raise SeveralValuesError("does not describe memory modules. Enter the memory per node")
        size_gib = count * module_gib
        if modules["total"] and self.read(modules["total"]) != size_gib:
            raise SeveralValuesError(
                f"lists modules that add up to {number(size_gib)} GiB. Enter the correct total"
            )
        return size_gib

    def _unread_words(self, text: str) -> str:
        modules = MODULES.fullmatch(text)
        return self.amounts.remark_in(modules["size"] or "" if modules else text)


class ServerCores(Quantity):
    """All cores of a server, which a quote gives as a number of processors and their cores."""

    def read(self, text: str) -> float:
        product = SOCKETS_AND_CORES.fullmatch(text.strip())
        if product is None:
            return super().read(text)
        try:
            cores = int(product["sockets"]) * CORES.read(product["cores"])
        except AmbiguousError, UnreadWordsError:  # Their values would lack the sockets.
            raise ValueError("must give the sockets and their cores as in 2 x 16") from None
        if product["total"] and super().read(product["total"]) != cores:
            raise SeveralValuesError(f"adds up to {cores} cores. Enter the correct total")
        return cores


class LinkSpeed(Quantity):
    """A speed, which may be the name of an Ethernet standard: 10GBASE-T or 1000BASE-T."""

    def read(self, text: str) -> float:
        text = re.sub(r"(?i)(?<=00)(?=base)", " Mbit/s ", text)
        return super().read(re.sub(r"(?i)(?<=g)(?=base)", " ", text))


class CopyRate(Quantity):
    """Whole GB per hour, which migration tools often report in MB per second."""

    def read(self, text: str) -> float:
        unit = RATE_UNIT.search(text.rstrip())
        if unit is None:
            return super().read(text)
        size, period = unit["size"].lower(), unit["period"].casefold()[0]
        if size not in SIZES or (period == "s" and unit["size"].endswith("b")):  # Mb/s counts bits.
            raise ValueError("must count bytes, as in 400 GB/h or 110 MB/s")
        figure = Quantity(AmountReader(), harmless=self.harmless).read(text[: unit.start()])
        size_gb = VENDOR_SIZES.get(size, SIZES[size]) / 1e9
        return round(figure * size_gb * PERIODS_PER_HOUR[period])


@dataclass(frozen=True)
class Period(Quantity):
    """A period, which may be given in an ``other_unit`` that is ``factor`` times as long."""

    unit: str = ""
    other_unit: str = ""
    factor: float = 1

    def read(self, text: str) -> float:
        other = re.fullmatch(rf"(?i)([0-9.,]{{1,9}})[ -]?\(?(?:{self.other_unit})\)?", text.strip())
        if other is None:
            return super().read(text)
        try:
            value = round(AmountReader().one(other[1]) * self.factor, 6)
        except AmbiguousError:  # Its spellings would lack the unit.
            raise ValueError(f"is ambiguous. Enter {self.meaning}") from None
        if self.amounts.integer and value != int(value):
            raise ValueError(f"must be a whole number of {self.unit}")
        return super().read(unambiguous_text(value))


class RenewalPeriod(Period):
    """A period that may have any remark except a unit, as in "12 (agreed)"."""

    def _unread_words(self, text: str) -> str:
        words = super()._unread_words(text)
        return words if re.fullmatch(r"(?i)(?:day|week|quarter|year)s?", words) else ""


class VlanId(Quantity):
    def read_all(self, text: str) -> tuple[int, ...]:
        """Return each VLAN in a list such as "20, 30 and 40"."""
        if self._may_be_two(text):
            return (int(self.read(text)),)
        entries = re.split(r"[;&]|\band\b|,(?!0\d)", text)
        return tuple(dict.fromkeys(int(self.read(entry)) for entry in entries))

    def _may_be_two(self, text: str) -> re.Match[str] | None:
        return re.fullmatch(r"\D*([1-3]),([1-9]\d\d)\D*", text)

    def _read(self, text: str) -> float:
        if pair := self._may_be_two(text):
            first, second = pair.groups()
            raise SeveralValuesError(
                f"could mean VLAN {first}{second}, or VLANs {first} and {second}. Enter it "
                "without the comma"
            )
        is_untagged = text.strip().lower() in ("none", "untagged", "native", "no vlan")
        return 0 if is_untagged else self.amounts.one(text)


def _count(words: str) -> AmountReader:
    return AmountReader(integer=True, words=rf"^\+|{words}")


def _duration(unit: str, spellings: str) -> Quantity:
    amounts = AmountReader(maximum=1_000_000, words=spellings)
    return Quantity(amounts, harmless=IN_TOTAL, meaning=f"the number of {unit}")


def in_terabytes(size: Quantity) -> Quantity:
    """Return the reader of a size for a field that is labeled in TB. The result is still in GiB."""
    return replace(size, amounts=replace(size.amounts, header_unit="TB", rounds_down=False))


VM_COUNT = Quantity(_count("vms?|virtual machines?"), (1, MAX_VMS), 10, IN_TOTAL)
VCPUS = Quantity(_count("vcpus?"), (1, 2048), 4, PER_VM, "the vCPUs per VM")
VM_MEMORY = Quantity(
    replace(MEMORY, words="(?:of )?(?:ram|memory)"),
    (0.1, 240 * 1024),
    16,
    f"{PER_VM}|static",
    "the memory per VM",
)
VM_DISK = DiskSize(
    replace(DISKS, maximum=LARGEST),
    (1, DISKS.maximum),
    200,
    rf"{PER_VM}|(?:disk|storage|ssd|hdd|vhdx?|os|data|provisioned)(?=\D{{0,40}}$)",
    "the disk size per VM",
)
TOTAL_VCPUS = Quantity(VCPUS.amounts, (1, MAX_TOTAL), 120, IN_TOTAL, "the total")
TOTAL_MEMORY = Quantity(VM_MEMORY.amounts, (1, MAX_TOTAL), 480, IN_TOTAL, "the total")
TOTAL_DISK = Quantity(
    AmountReader("GiB"), (1, MAX_TOTAL), 6000, f"{IN_TOTAL}|disks?|storage|provisioned", "the total"
)
GROWTH = YearlyRate(
    AmountReader("%", words=r"^\+|growth"),
    (0, 100),
    15,
    r"(?:per |a |each |every |/ ?)(?:year|yr|annum)|(?:annual|year)ly|annual|yoy|p\.? ?a\.?",
    "the rate per year",
)
FAILURES = Quantity(_count("nodes?|failures?|^n ?[+]"), (0, 63), 3)
CALS = Quantity(replace(_count("CALs?|users?|devices?"), maximum=MAX_CALS), (0, MAX_CALS), 60)
BACKUP_DAYS = Quantity(_count("days?"), (1, 365), 30)
BACKUP_MONTHS = Quantity(_count("months?"), (0, 120), 12)
BACKUP_IMMUTABLE_DAYS = Quantity(_count("days?"), IMMUTABLE_DAYS, 14)
DAILY_CHANGE = Quantity(AmountReader("%"), (0.1, 100), 5)
VCPUS_PER_CORE = Quantity(AmountReader(words=": ?1$|per (?:physical )?core"), (1, 32), 4)

NODES = Quantity(_count("nodes?|servers?|hosts?"), (1, 64), 6, IN_TOTAL)
SOCKETS = Quantity(_count("sockets?"), (1, 8), 2, f"each|{PER_NODE}", "the sockets per node")
CORES = Quantity(
    _count("-?cores?|c$"),
    (1, 288),
    16,
    f"each|physical|{PER_SOCKET}|{THREADS}",
    "the cores per socket",
)
LICENSED_CORES = Quantity(
    replace(CORES.amounts, maximum=MAX_LICENSED_CORES),
    (0, MAX_LICENSED_CORES),
    72,
    IN_TOTAL,
    "the number of licensed cores",
)
NODE_MEMORY = NodeMemory(
    replace(VM_MEMORY.amounts, usual=USUAL["memory_gib"]),
    (4, 48 * 1024),
    512,
    f"each|{PER_NODE}|{MEMORY_TRAITS}",
    "the memory per node",
)
SERVER_CORES = ServerCores(
    replace(CORES.amounts, maximum=4096),
    (1, 4096),
    32,
    f"physical|{IN_TOTAL}|{PER_NODE}|{THREADS}",
    "the server's total cores",
)
SERVER_MEMORY = replace(
    NODE_MEMORY, amounts=replace(NODE_MEMORY.amounts, maximum=65_536, usual=(16, 65_536))
)
PORTS = Quantity(_count("-?ports?|nics?"), example=2, harmless=f"each|per card|{CONNECTORS}")
SPEED = LinkSpeed(
    AmountReader("Gbit/s", usual=USUAL["speed_gbps"]),
    (0.1, 800),
    25,
    f"each|per port|ports?|nics?|{CONNECTORS}",
    "the speed of one port",
)
VLAN = VlanId(
    _count("^vlans?(?: ?id)?[-:]?"),
    (0, 4094),
    10,
    "tagged",
    "the ID of a tagged VLAN, or 0 for an untagged one",
)
COPY_RATE = CopyRate(_count("gb"), (1, MAX_COPY_RATE), 400, IN_TOTAL, "the GB per hour")
# ping reports "time<1ms", and the upper limit is the safe value to plan with.
ROUND_TRIP = Quantity(
    AmountReader("ms", words=r"^(?:time ?)?(?:<=?|=|\u2264)|^under|^less than"), (0.01, 1000), 0.5
)

CAPACITY = Quantity(
    AmountReader("GiB", vendor_units=True),
    (0.1 * GIB_PER_TB, 10_000 * GIB_PER_TB),
    40,
    "use?able|net|capacity",
    "the usable capacity",
)
FREE_SPACE = in_terabytes(
    Quantity(CAPACITY.amounts, (0, CAPACITY.limits[1]), 1.5, "free|available", "the free space")
)
# A volume's figures are copied from Windows, which writes GB and TB for GiB and TiB.
VOLUME_SIZE = Quantity(
    AmountReader("GiB", header_unit="TiB"), (9, 500 * GIB_PER_TIB), 4, "size|total", "the size"
)
VOLUME_FREE_SPACE = replace(
    FREE_SPACE, amounts=VOLUME_SIZE.amounts, limits=(0, VOLUME_SIZE.limits[1])
)
FREE_PERCENT = Quantity(AmountReader("%"), (0, 100), 8, "free|available", "the free space")
DRIVES = Quantity(
    _count("drives?|disks?|ssds?|hdds?"),
    example=4,
    harmless=f"each|{PER_NODE}",
    meaning="the drives per node",
)
DRIVE_SIZE = Quantity(
    replace(CAPACITY.amounts, usual=USUAL["size_gib"]),
    (0.1 * GIB_PER_TB, 500 * GIB_PER_TB),
    3.84,
    "each|raw|(?:per )?(?:drive|disk)s?",
    "the size of one drive",
)

PRICE_PERCENT = Percentage(
    AmountReader("%", maximum=100),
    (0, 100),
    19,
    "vat|gst|(?:sales )?tax|discount|off",
    "the percentage",
)
MARKUP = Percentage(AmountReader("%", maximum=1000), (0, 1000), 15, "markup", "the percentage")
WORK_DAYS = _duration("days", "(?:(?:person|man|working|work)[ -]?)?days?|p?d")
WEEKS = _duration("weeks", "weeks?|wks?|w")
HOURS = _duration("hours", "hours?|hrs?|h")
PAYMENT_DAYS = Quantity(_count("days?"), (0, 10_000), 30, "net", "the number of days")
DAYS = Period(
    _count("days?|d"),
    harmless="calendar",
    meaning="the number of days",
    unit="days",
    other_unit=WEEKS.amounts.words,
    factor=7,
)
ROLLBACK_DAYS = replace(DAYS, limits=(0, MAX_ROLLBACK_DAYS), example=14)
SETUP_HOURS = Quantity(
    _count("hours?|hrs?|h"), (0, MAX_SETUP_HOURS), 4, meaning="the number of hours"
)
RENEWAL_MONTHS = RenewalPeriod(
    AmountReader(maximum=120, words="months?|mos?"),
    (0, 120),
    meaning="the number of months",
    unit="months",
    other_unit="years?|yrs?|y",
    factor=12,
)
YEARS = Period(
    _count("-?years?|yrs?|y"),
    (0, 10_000),
    meaning="the number of years",
    unit="years",
    other_unit=RENEWAL_MONTHS.amounts.words,
    factor=1 / 12,
)
