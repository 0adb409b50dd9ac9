"""Field types of ``cluster-plan/1``, which define valid values for JSON, forms and grid rows.

They are ordinary Python types with metadata in ``Annotated``. The metadata builds pydantic core
schemas as plain dicts, so this module does not need to import pydantic.
"""

import datetime
import ipaddress
import re
import unicodedata
from collections.abc import Callable
from dataclasses import dataclass
from typing import Annotated, Any, Literal

Schema = dict[str, Any]
Handler = Callable[[Any], Schema]


@dataclass(frozen=True, slots=True)
class WholeNumber:
    """Field annotation for an integer within bounds. A JSON float such as ``4.0`` is accepted."""

    minimum: int = 0
    maximum: int | None = None

    def __get_pydantic_core_schema__(self, source: object, handler: Handler) -> Schema:
        schema: Schema = {"type": "int", "strict": True, "ge": self.minimum}
        if self.maximum is not None:
            schema["le"] = self.maximum
        return convert_first(without_fraction, schema)


@dataclass(frozen=True, slots=True)
class Amount:
    """Field annotation for a finite, non-negative number."""

    def __get_pydantic_core_schema__(self, source: object, handler: Handler) -> Schema:
        return {"type": "float", "strict": True, "ge": 0, "allow_inf_nan": False}


@dataclass(frozen=True, slots=True)
class FreeText:
    """Field annotation for free text with optional length limits. Empty is equivalent to null."""

    min_length: int = 0
    max_length: int | None = None

    def __get_pydantic_core_schema__(self, source: object, handler: Handler) -> Schema:
        schema: Schema = {"type": "str", "strict": True}
        if self.min_length:
            schema["min_length"] = self.min_length
        if self.max_length is not None:
            schema["max_length"] = self.max_length
        return schema


@dataclass(frozen=True, slots=True)
class Normalized:
    """Field annotation for text with a canonical form, such as an IP address, date or WWN."""

    kind: Literal["address", "subnet", "date", "time", "wwn"]

    def spell(self, text: str) -> str:
        """Return ``text`` in canonical form, or raise ``ValueError`` explaining what is wrong."""
        return SPELLINGS[self.kind](text)

    def __get_pydantic_core_schema__(self, source: object, handler: Handler) -> Schema:
        return {
            "type": "function-after",
            "function": {"type": "no-info", "function": self.spell},
            "schema": {"type": "str", "strict": True},
        }


@dataclass(frozen=True, slots=True)
class Ref:
    """Field annotation for text that refers to another plan object by its name.

    ``to`` names the plan's lists in which that object may be, such as ``("sites",)``.
    """

    to: tuple[str, ...]


def convert_first(function: Callable[[Any], Any], schema: Schema) -> Schema:
    """Wrap a pydantic core schema so that ``function`` converts the value before validation."""
    return {
        "type": "function-before",
        "function": {"type": "no-info", "function": function},
        "schema": schema,
    }


def without_fraction(value: object) -> object:
    """Convert a float such as ``4.0`` to an int, and return any other value unchanged."""
    if isinstance(value, float) and value.is_integer():
        return int(value)
    return value


def normalize_address(text: str) -> str:
    """Return an IPv4 or IPv6 address in dotted or RFC 5952 form."""
    if "%" in text:
        raise ValueError("must not include a zone ID. Remove the % sign and the text after it")
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        raise ValueError("is not a valid IPv4 or IPv6 address") from None


def normalize_subnet(text: str) -> str:
    """Return a subnet in CIDR notation. Raise ``ValueError`` if invalid or host bits are set."""
    if not re.fullmatch(r"[0-9A-Fa-f.:]+/[0-9]{1,3}", text):
        raise ValueError("must be in CIDR notation, such as 192.168.10.0/24")
    try:
        return str(ipaddress.ip_network(text))
    except ValueError:
        pass
    try:
        network = ipaddress.ip_network(text, strict=False)
    except ValueError:
        raise ValueError("must be in CIDR notation, such as 192.168.10.0/24") from None
    raise ValueError(f"has host bits set. Enter {network} instead")


def normalize_date(text: str) -> str:
    """Validate a date and return it in ISO 8601 form, such as 2026-01-31."""
    if not re.fullmatch(r"[0-9]{4}-[0-9]{2}-[0-9]{2}", text):
        raise ValueError("must be a date in YYYY-MM-DD format, such as 2026-01-31")
    try:
        return datetime.date.fromisoformat(text).isoformat()
    except ValueError:
        raise ValueError("is not a valid date") from None


def normalize_time(text: str) -> str:
    """Validate a time of day and return it in 24-hour form, such as 06:00."""
    if not re.fullmatch(r"([01]?[0-9]|2[0-3]):[0-5][0-9]", text):
        raise ValueError("must be a time from 00:00 to 23:59")
    return text.zfill(5)


def normalize_wwn(text: str) -> str:
    """Return a WWPN or WWNN in lowercase with colons, or any other text unchanged.

    The format allows any text here, so that a plan can be saved before the hardware label is
    available.
    """
    digits = re.sub(r"[\s:.\-]", "", text).lower().removeprefix("0x")
    if re.fullmatch(r"[0-9a-f]{16}", digits):
        return ":".join(digits[index : index + 2] for index in range(0, 16, 2))
    return text


def normalize_text(text: str) -> str:
    """Normalize Unicode text for storing in a plan, so that identical-looking texts are equal.

    Word, chat apps and Windows add invisible characters. Every kind of space becomes an ordinary
    space, a letter and its accent become one character, and invisible characters are removed,
    except for the joiners that emoji and some scripts need. Typographic quotes and dashes are kept.

    Raise ``ValueError`` with the location of any control character or text direction override,
    because only the author knows what the text should be.
    """
    if refused := _REFUSED.search(text):
        before = " ".join(text[: refused.start()].split())[-20:]
        place = f"after “{before}”" if before else "at the beginning"
        raise ValueError(
            f"contains a hidden control character {place}. Retype the text to remove the character"
        )
    text = _ACCENTED.sub(lambda match: unicodedata.normalize("NFC", match[0]), text)
    text = _INVISIBLE.sub(lambda match: match[0] if _is_needed_joiner(match) else "", text)
    return _SPACE.sub(" ", _LINE_END.sub("\n", text))


def normalize_line(text: str) -> str:
    """Normalize text like ``normalize_text``, then collapse it to one line with single spaces."""
    return " ".join(normalize_text(text).split())


def one_line(text: str) -> str:
    """Normalize text like ``normalize_line``, but replace control characters with spaces.

    Use this instead of raising an error for text that the user cannot correct, such as a
    spreadsheet cell.
    """
    return normalize_line(_REFUSED.sub(" ", text))


# Direction overrides, surrogates, noncharacters, and control characters except tabs and line ends.
_REFUSED = re.compile("[\x00-\x08\x0e-\x1f\x7f-\x84\x86-\x9f\u202d\u202e\ud800-\udfff\ufffe\uffff]")
_ACCENTED = re.compile(r"[^\W\d_][\u0300-\u036f]+")
# Soft hyphens, zero-width spaces, joiners and text direction marks.
_INVISIBLE = re.compile(
    "[\u00ad\u034f\u061c\u180e\u200b-\u200f\u202a-\u202c\u2060-\u2064\u2066-\u206f\ufeff]"
)
_CONTROL_LINE_END = re.compile("\r\n|[\r\v\f\x85]")  # Word uses \v as a line break
_LINE_END = re.compile(f"{_CONTROL_LINE_END.pattern}|[\u2028\u2029]")
_SPACE = re.compile(r"[^\S\n]")
_JOINERS = "\u200c\u200d"
_VIRAMA = 9  # combining class of the sign that joins Indic letters


def _is_needed_joiner(match: re.Match[str]) -> bool:
    """Return whether the matched invisible character is a joiner that the text needs.

    A joiner affects rendering in emoji, between Arabic letters and after a virama (RFC 5892, A.1).
    """
    text = match.string
    is_between_characters = match.start() > 0 and match.end() < len(text)
    if match[0] not in _JOINERS or not is_between_characters:
        return False
    before = text[match.start() - 1]
    after = text[match.end()]
    is_emoji = unicodedata.category(after) == "So" and not before.isalnum()
    is_arabic = unicodedata.bidirectional(before) == unicodedata.bidirectional(after) == "AL"
    return is_emoji or is_arabic or unicodedata.combining(before) == _VIRAMA


def printable_text(text: str) -> str:
    """Return the text with line endings normalized and other control characters removed.

    Tabs become spaces. Every output format supports the result.
    """
    if text.isprintable():
        return text
    text = _CONTROL_LINE_END.sub("\n", text).replace("\t", " ")
    return "".join(filter(_is_printable, text))


def _is_printable(char: str) -> bool:
    if char == "\n" or " " <= char <= "~":
        return True
    is_control_or_surrogate = unicodedata.category(char) in ("Cc", "Cs")
    is_noncharacter = (ord(char) & 0xFFFF) in (0xFFFE, 0xFFFF)  # the end of each Unicode plane
    return not is_control_or_surrogate and not is_noncharacter


SPELLINGS: dict[str, Callable[[str], str]] = {
    "address": normalize_address,
    "subnet": normalize_subnet,
    "date": normalize_date,
    "time": normalize_time,
    "wwn": normalize_wwn,
}


Text = Annotated[str, FreeText()]
Name = Annotated[str, FreeText(min_length=1)]
Title = Annotated[str, FreeText(min_length=1, max_length=200)]
Address = Annotated[str, Normalized("address")]
Subnet = Annotated[str, Normalized("subnet")]
Date = Annotated[str, Normalized("date")]
TimeOfDay = Annotated[str, Normalized("time")]
Wwn = Annotated[str, Normalized("wwn")]
Count = Annotated[int, WholeNumber()]
CountFromOne = Annotated[int, WholeNumber(minimum=1)]
VlanId = Annotated[int, WholeNumber(0, 4094)]
Weight = Annotated[int, WholeNumber(0, 100)]
PartPercent = Annotated[int, WholeNumber(1, 99)]  # a share that leaves room for another
Number = Annotated[float, Amount()]

SiteRef = Annotated[str, FreeText(min_length=1), Ref(("sites",))]
SwitchRef = Annotated[str, FreeText(min_length=1), Ref(("switches",))]
NetworkRef = Annotated[str, FreeText(min_length=1), Ref(("networks",))]
TeamRef = Annotated[str, FreeText(min_length=1), Ref(("teams",))]
VirtualSanRef = Annotated[str, FreeText(min_length=1), Ref(("virtual_sans",))]
VirtualSwitchRef = Annotated[str, FreeText(min_length=1), Ref(("virtual_switches",))]
UplinkRef = Annotated[str, FreeText(min_length=1), Ref(("teams", "nics"))]
InterfaceRef = Annotated[
    str, FreeText(min_length=1), Ref(("virtual_switches", "teams", "own_nics"))
]
NodeRef = Annotated[str, FreeText(min_length=1), Ref(("nodes",))]
NicRef = Annotated[str, FreeText(min_length=1), Ref(("nics",))]
ArrayRef = Annotated[str, FreeText(min_length=1), Ref(("arrays",))]
VolumeRef = Annotated[str, FreeText(min_length=1), Ref(("volumes",))]
VmRef = Annotated[str, FreeText(min_length=1), Ref(("vms",))]

Version = Literal["2008r2", "2012", "2012r2", "2016", "2019", "2022", "2025"]
CertifiedVersion = Literal["2008", "2008r2", "2012", "2012r2", "2016", "2019", "2022", "2025"]
Environment = Literal["production", "lab"]
Scenario = Literal["new_cluster", "existing_cluster", "vmware_migration", "hyper_v_migration"]
Edition = Literal["enterprise", "standard", "datacenter", "datacenter_azure", "hyper_v_server"]
Installation = Literal["server_core", "desktop_experience"]
Purpose = Literal[
    "management", "vm", "cluster", "live_migration", "iscsi", "smb", "backup", "replica"
]


def same_name(name: str, other: str) -> bool:
    """Return whether two object names are equal, ignoring case."""
    return name.casefold() == other.casefold()
