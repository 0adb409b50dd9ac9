"""Parses the family and version of a guest OS from free text in a plan or an inventory.

Windows versions are kernel versions, so that server and client editions can be compared: ``(6, 1)``
is both Windows 7 and Windows Server 2008 R2.
"""

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import Literal

Family = Literal[
    "windows_server", "windows", "ubuntu", "debian", "red_hat", "oracle", "suse", "other"
]
Numbers = tuple[int, ...]
LINUX: tuple[Family, ...] = ("ubuntu", "debian", "red_hat", "oracle", "suse")

NT4, WINDOWS_2000, XP, WINDOWS_2003 = (4, 0), (5, 0), (5, 1), (5, 2)
VISTA = WINDOWS_2008 = (6, 0)
WINDOWS_7 = WINDOWS_2008_R2 = (6, 1)
WINDOWS_8 = WINDOWS_2012 = (6, 2)
WINDOWS_8_1 = WINDOWS_2012_R2 = (6, 3)
WINDOWS_10, WINDOWS_2016, WINDOWS_2019 = (10, 0, 10240), (10, 0, 14393), (10, 0, 17763)
WINDOWS_2022, WINDOWS_11, WINDOWS_2025 = (10, 0, 20348), (10, 0, 22000), (10, 0, 26100)

FIRST_TO_NEED_SSE42: dict[Family, Numbers] = {  # VM-22 and VM-25
    "windows": WINDOWS_11,
    "windows_server": WINDOWS_2025,
    "red_hat": (9,),
    "oracle": (9,),
    "suse": (16,),
}
LEAP_42 = (42,)  # It preceded openSUSE Leap 15.
SERVERS: dict[str, Numbers] = {
    "2000": WINDOWS_2000,
    "2003": WINDOWS_2003,
    "2008": WINDOWS_2008,
    "2008r2": WINDOWS_2008_R2,
    "2011": WINDOWS_2008_R2,  # Small Business Server
    "2012": WINDOWS_2012,
    "2012r2": WINDOWS_2012_R2,
    "2016": WINDOWS_2016,
    "2019": WINDOWS_2019,
    "2022": WINDOWS_2022,
    "2025": WINDOWS_2025,
}
CLIENTS: dict[str, Numbers] = {
    "95": NT4,
    "98": NT4,
    "me": NT4,
    "nt": NT4,
    "xp": XP,
    "vista": VISTA,
    "7": WINDOWS_7,
    "8": WINDOWS_8,
    "8.1": WINDOWS_8_1,
    "10": WINDOWS_10,
    "11": WINDOWS_11,
}
DISTRIBUTIONS: dict[Family, re.Pattern[str]] = {
    "ubuntu": re.compile(r"ubuntu(?![a-z])"),
    "debian": re.compile(r"\bdebian(?![a-z])"),
    "red_hat": re.compile(r"\b(?:red ?hat|rhel|centos|rocky|alma ?linux)"),
    "oracle": re.compile(r"\boracle (?:enterprise )?linux|\boel\b|\boe?l(?=[ -]?\d)"),
    "suse": re.compile(r"suse\b|\bsle[sd]?(?![a-z])"),
}

# Text between "Windows" and the year. It must not name another product, as in "Windows Server, SQL
# Server 2019".
_BETWEEN = r"(?:(?!lts[bc]|sql|exchange|sharepoint)\D){0,30}?"
_WINDOWS = rf"(?:\bwindows{_BETWEEN}|\b(?:win|ws|w)[ -]?)"
_YEAR = r"(20(?:00|03|08|11|12|16|19|22|25)|2k(?:3|8|12|16|19|22|25)?)(?!\d)"
_SERVER = re.compile(
    rf"{_WINDOWS}{_YEAR}|^(?:(?:ms|microsoft|win\.?) ?)?(?:server|srv){_BETWEEN}{_YEAR}"
)
_CLIENT = re.compile(
    r"\bwin(?:dows)?[ -]?(?:embedded standard )?"
    r"(95|98|me|nt|xp|vista|7|8\.1|8|10|11)(?!\.?\d\d|[a-z])"
    r"|\bw(7|8\.1|8|10|11)(?![\w.])"
)
_SEVERAL = re.compile(r"\d/\d|\d\+|\bor (?:later|newer|higher)\b")
_NUMBER = re.compile(r"\d{1,4}(?:\.\d{1,4})*")
_BITS = re.compile(r"\b(?:32|64)[- ]?bit|\bx86[- ]64\b|\bx(?:86|64)\b")
_OTHER_LINUX = re.compile(r"linux|\b(?:fedora|photon|coreos|flatcar|alpine|gentoo|talos)\b")
_IS_32_BIT = re.compile(r"\b32[- ]?bit|\bx86\b(?![- ]?64)|\bi[36]86\b")


@dataclass(frozen=True, slots=True)
class GuestOs:
    """A parsed guest OS. ``version`` is empty if the text names no version or several."""

    family: Family
    version: Numbers = ()
    is_32_bit: bool = False

    @property
    def is_windows(self) -> bool:
        return self.family in ("windows", "windows_server")

    @property
    def needs_sse42(self) -> bool:
        """Return whether it needs SSE4.2 and POPCNT, which processor compatibility can hide."""
        first_version = FIRST_TO_NEED_SSE42.get(self.family)
        if first_version is None or self.version[:1] == LEAP_42:
            return False
        return self.version >= first_version

    def is_before(self, version: Numbers) -> bool:
        """Return whether the guest OS version is known and older than ``version``."""
        return bool(self.version) and self.version < version


def _normalize(text: str) -> str:
    return " ".join(re.sub(r"[®™_/]|\(r\)|\(tm\)", " ", text.casefold()).split())


def is_desktop(guest_os: str) -> bool:
    """Return whether a guest OS is a client version of Windows, such as Windows 11."""
    text = _normalize(guest_os)
    return _CLIENT.search(text) is not None and _SERVER.search(text) is None


def is_linux(guest_os: str) -> bool:
    """Return whether a guest OS is Linux, including distributions that have no ``Family``."""
    family = parse_guest_os(guest_os).family
    return family in LINUX or (family == "other" and bool(_OTHER_LINUX.search(guest_os.casefold())))


@lru_cache(maxsize=4096)
def parse_guest_os(description: str) -> GuestOs:
    """Parse a guest OS description into its family, version and bitness.

    Examples are ``Microsoft Windows Server 2008 R2 (64-bit)``, ``W2K3`` and ``RHEL 9``.
    """
    text = _normalize(description)
    is_32_bit = _IS_32_BIT.search(text) is not None
    # As in "CentOS 4/5/6" or "2016 or later"
    has_several_versions = _SEVERAL.search(description.casefold()) is not None
    if match := _SERVER.search(text):
        year = match[1] or match[2]
        version = () if has_several_versions else _server_version(year, text[match.end() :])
        return GuestOs("windows_server", version, is_32_bit)
    if match := _CLIENT.search(text):
        version = () if has_several_versions else CLIENTS[match[1] or match[2]]
        return GuestOs("windows", version, is_32_bit)
    if re.search(r"\bwindows\b", text):
        family: Family = "windows_server" if "server" in text else "windows"
        return GuestOs(family, (), is_32_bit)
    for distribution, pattern in DISTRIBUTIONS.items():
        if name_match := pattern.search(text):
            version = () if has_several_versions else _linux_version(text[name_match.end() :])
            return GuestOs(distribution, version, is_32_bit)
    return GuestOs("other", (), is_32_bit)


def _linux_version(text: str) -> Numbers:
    """Return the first version number in a text, such as ``(8, 4)`` for "64-bit 8.4"."""
    number = _NUMBER.search(_BITS.sub("", text))
    return tuple(map(int, number[0].split("."))) if number else ()


def _server_version(year: str, rest: str) -> Numbers:
    """Return the kernel version of a Windows Server release, such as ``(6, 1)`` for 2008 R2.

    ``rest`` is the text after the year, which may contain "R2". ``2k8`` is the same as ``2008``,
    and 2003 R2 has the same kernel as 2003.
    """
    if year.startswith("2k"):
        year = "20" + year.removeprefix("2k").zfill(2)
    release = "r2" if re.search(r"(?<![a-z])r2\b", rest) else ""
    return SERVERS.get(year + release, SERVERS[year])
