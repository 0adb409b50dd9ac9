"""Recognizes the names in a handwritten list that describe several VMs."""

import re

# "RDS01-RDS06" or "WEB01 to 04". "WEB01-02" is too common as one VM's name.
RANGE = re.compile(
    r"(?P<prefix>.{0,62}[^\d\s] ?)(?P<first>\d{1,3})"
    r"(?:-(?P=prefix)|(?: (?:to|through|and|-) | ?(?:[/&+,\u2013\u2026]|\.{2,3}) ?)(?P=prefix)?)"
    r"(?P<last>\d{1,3})",
    re.IGNORECASE,
)
PAIR = re.compile(r"[/&+,]| and ", re.IGNORECASE)
NUMBER = r"(?:[2-9]|[1-9]\d{1,2})"
# "3 x App", "Workers (x10)" or "Kiosk (4 VMs)", but neither "Win11 x64" nor "Sage X3"
QUANTITY = re.compile(
    rf"^{NUMBER} ?[xX\u00d7] "
    rf"|(?:[ (][x\u00d7]|\(X)(?!32|64|86) ?{NUMBER}\)?$| {NUMBER}[x\u00d7]$"
    rf"|\({NUMBER} ?(?i:[x\u00d7]|vms|servers)\)$"
)


def vms_in_name(name: str) -> int:
    """Return how many VMs a name describes."""
    if name_range := RANGE.fullmatch(name):
        count = int(name_range["last"]) - int(name_range["first"]) + 1
        between = name[name_range.end("first") : name_range.start("last")]
        return max(1, min(count, 2) if PAIR.search(between) else count)
    quantity = QUANTITY.search(name)
    return int("".join(filter(str.isdecimal, quantity[0]))) if quantity else 1
