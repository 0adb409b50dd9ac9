"""Matches the hardware names in a plan with the names that drivers and firmware report."""

import re

# What firmware reports if the vendor has not entered a name.
PLACEHOLDER = re.compile(
    r"to be filled.*|default string|system (?:manufacturer|product name|serial number)"
    r"|super server|not (?:specified|applicable|available)|0123456789",
    re.IGNORECASE,
)
# Words that describe a model instead of naming it, such as "2U", "16-core" and "2.5GHz".
SPECIFICATION = re.compile(r"\d[\d.,]*-?(?:u|c|cores?|[gm]hz|[gmt]b)|\dx")
HPE = re.compile(r"\bhpe?\b|hewlett", re.IGNORECASE)
# The groups of each pattern identify a controller, from its family to its variant.
NIC_FAMILIES = tuple(
    re.compile(pattern, re.IGNORECASE)
    for pattern in (
        r"(connectx)[- ]?(\d)(?:[- ]?([ld]x)\b)?",
        r"\b(e[68]\d\d|x(?:l|xv)?7\d\d|x5\d\d|i[23]\d\d)(?!\d)",
        r"\b(?:bcm)?(57\d{2,3})(?!\d)",
        r"\b(ql4\d)",
    )
)
NIC_VENDORS = tuple(
    re.compile(pattern, re.IGNORECASE)
    for pattern in (
        r"nvidia|mellanox|connectx",
        r"\bintel\b|\b(?:e8\d\d|x(?:l|xv)?7\d\d)",
        # QLogic took over some of Broadcom's controllers, and is now part of Marvell.
        r"broadcom|netxtreme|\bbcm|emulex|qlogic|cavium|marvell|fastlinq",
        r"chelsio",
        r"realtek",
    )
)


def same_nic(planned: str | None, reported: str | None) -> bool:
    """Return whether the NIC that a driver calls ``reported`` can be the planned model.

    Drivers omit the speed and the number of ports, and many omit the controller too, as in
    "Broadcom NetXtreme Gigabit Ethernet". Two names therefore match unless they name different
    controllers or different controller vendors.
    """
    if not planned:
        return False
    planned_family = _nic_family(planned)
    reported_family = _nic_family(reported or "")
    if planned_family and reported_family:
        length = min(len(planned_family), len(reported_family))
        return planned_family[:length] == reported_family[:length]
    planned_vendors = _nic_vendors(planned)
    reported_vendors = _nic_vendors(reported or "")
    if planned_vendors and reported_vendors:
        return bool(planned_vendors & reported_vendors)
    return True


def _nic_family(name: str) -> list[str]:
    for pattern in NIC_FAMILIES:
        if match := pattern.search(name):
            return [group.casefold() for group in match.groups() if group]
    return []


def _nic_vendors(name: str) -> set[re.Pattern[str]]:
    return {vendor for vendor in NIC_VENDORS if vendor.search(name)}


def same_vendor(planned: str | None, reported: str | None) -> bool:
    """Return whether two names mean one vendor, as "Dell EMC" and "Dell Inc." do."""
    planned_words = _vendor_words(planned)
    reported_words = _vendor_words(reported)
    if not planned_words or not reported_words:
        return False
    # Joining the words lets "Supermicro" match "Super Micro".
    return planned_words[0] in "".join(reported_words) or reported_words[0] in planned_words


def _vendor_words(name: str | None) -> list[str]:
    return re.findall(r"\w+", HPE.sub("hpe", name or "").casefold())


def same_model(planned: str | None, reported: str | None) -> bool:
    """Return whether a planned server or processor model is the one that Windows reports.

    Every word of the planned name that contains a digit must occur in the reported name. If no word
    contains a digit, all words must occur.
    """
    words = re.sub(r"[(),]", " ", planned or "").casefold().split()
    words = [word for word in words if not SPECIFICATION.fullmatch(word)]
    key_words = [word for word in words if any(map(str.isdigit, word))] or words
    return bool(key_words) and all(word in (reported or "").casefold() for word in key_words)


def firmware_text(text: str | None) -> str | None:
    """Return a name or serial number from the firmware, or None if it is a placeholder."""
    return None if PLACEHOLDER.fullmatch(text or "") else text


def plain_model(text: str | None) -> str | None:
    """Shorten a reported model or vendor name to the form that people normally write.

    For example, ``Intel(R) Xeon(R) Gold 6426Y CPU`` becomes ``Xeon Gold 6426Y``.
    """
    text = re.sub(r"\((?:R|TM|C)\)", "", text or "", flags=re.IGNORECASE)
    text = re.sub(r" CPU\b.*| @ .*| \d+-Core Processor.*| #\d+$", "", text)
    text = re.sub(r"^(?:Intel|AMD) (?=Xeon|EPYC)|,? (?:Inc|Corp|Corporation|Ltd)\.?$", "", text)
    return " ".join(text.split()) or None
