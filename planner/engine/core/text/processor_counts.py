"""Reads the number beside a processor's name, for the wizard, answer files and price lists."""

import re

from planner.engine.core.hardware.known_hardware.processors import find_processor

NUMBER_WORDS = {"one": 1, "single": 1, "two": 2, "dual": 2, "four": 4, "quad": 4}
NUMBER = rf"(?<!-)(?:\d\d?|(?a:{'|'.join(NUMBER_WORDS)}))"
BRAND = (
    r"(?:intel(?! server)|xeon|amd|epyc|opteron)(?:\b|(?=\d{4}))|ucsx?-cpu-"
    r"|(?:bronze|silver|gold|platinum) \d{4}|e[357]-\d{4}"
)
NAME_START = rf"(?:{BRAND}|(?:int )?xeon|(?:bronze|silver|gold|platinum)-?\d{{4}}|\d\w\w gen)"
SIGN = r"[x\u00d7*]"
COUNT_BEFORE = (  # "2 x Xeon", "dual Xeon" or "2 Xeon"
    rf"{NUMBER}(?: ?{SIGN}(?= ?{NAME_START})|(?:(?<=[a-z])|(?<=^\d))(?=[ -]?{NAME_START}))"
)
QUANTITY = rf"(?:(?:{SIGN}|qty[.:]?|quantity:?) ?[1-8]|[1-8] ?{SIGN})"
COUNT_AT_EDGE = re.compile(  # "(2) Xeon 6430", "Xeon 6430 x 2" or "Xeon 6430 (2x)"
    rf"^\((?:{QUANTITY}|[1-8])\) ?|(?: |(?=[\u00d7*])){QUANTITY}$| ?\({QUANTITY}\)$", re.IGNORECASE
)
OTHER_PART = re.compile(
    r"\d ?[gt]i?be?\b|\b(?:psu|nic|hba|gpu|ssd|hdd|nvme|\w*dimm|pcie|server|node)s?\b",
    re.IGNORECASE,
)


def split_count(text: str) -> tuple[int, str]:
    """Return the count that follows a name or precedes it in parentheses, or 0, and the name."""
    match = COUNT_AT_EDGE.search(text)
    if match is None:
        return 0, text
    return _number(match[0]), text[: match.start()] + text[match.end() :]


def processor_count(text: str, *, is_processor: bool = False) -> int:
    """Return the number of processors in a text, or 0 if it does not say.

    A count must be beside a known model, unless the whole text ``is_processor``.
    """
    if is_processor and re.match(rf"(?i)[1-8] ?{SIGN} ?\D", text):
        return int(text[0])
    for part in map(str.strip, re.split(r"[,;]", text)):
        # The last count before the model is its own, unlike in "2 x Intel X710 1 x Xeon 6517P".
        for match in reversed(list(re.finditer(rf"(?i)\b{COUNT_BEFORE}", part))):
            if is_processor or find_processor(part[match.end() :]):
                return _number(match[0])
        count, name = split_count(part)
        is_only_processor = re.match(rf"(?i){NAME_START}", name) and not OTHER_PART.search(name)
        if count and is_only_processor and (is_processor or find_processor(name)):
            return count
    return 0


def _number(count: str) -> int:
    digits = re.sub(r"\D", "", count)
    return int(digits) if digits else NUMBER_WORDS[count.lower().rstrip(" x\u00d7*")]
