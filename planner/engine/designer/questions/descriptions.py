"""Splits a description of hardware, such as "Dell R650 2x8 cores 128GB", into *phrases*.

A phrase is either a detail that the reader knows, or the text between two details. Such text counts
as a model name only if nothing in it could change the hardware.
"""

import re
from typing import NamedTuple

from planner.engine.core.hardware.components import split_vendor
from planner.engine.designer.questions.answer_texts import COUNT

NAME = "name"
WORD_START = r"(?<![^\W_])(?<![0-9][.,])"
WORD_END = r"(?![^\W_])"
FIGURES = r"\d{1,9}(?:[.,]\d{1,9}){0,3}"
BYTES = r"(?:i?[bo]|bytes?)"
SIZE_OR_COUNT = re.compile(
    rf"{WORD_START}(?:"
    r"(?!(?-i:\d\d? ?Gb))"  # "16Gb" is the speed in the name of many arrays.
    rf"(?:\d+ ?x ?)?{FIGURES}[ -]?(?:[gtp]{BYTES}|(?:giga|tera|peta)bytes?|gigs?)"
    rf"|{FIGURES} [gt]|[\d.,]{{4,12}} ?mi?b"
    r"|(?<!-)(?:\d\d?(?:[.,]\d+)?t|(?:32|48|64|96|(?!100)\d{3,4})g)"  # unlike "500T"
    # "2 x", "x2" or "(2)"
    r"|(?<!-\[)"  # unlike Lenovo's machine type, as in "-[7X06CTO1WW]-"
    r"(?<!-)\d\d? ?[x*](?: ?\d[\w.]*)?|(?<![/-])(?-i:x) ?\d\d?(?!-)|(?<=\()\d\d?(?=\))"
    r"|(?!\d{4} (?:cpu|processor)\b)"  # unlike "Gold 6248 CPU"
    rf"(?:{COUNT})[ -]?(?:core|socket|cpu|processor|port|nic|controller|drive|disk|hba|fabric)s?"
    rf"){WORD_END}"
    r"|[\u00d7*] ?\d|\d ?\u00d7",  # These signs give a count even within a word.
    re.IGNORECASE,
)
# Words that say something about the design, and that no model name has
DESIGN_WORD = re.compile(
    r"\b(?:no|not|without|or|per|total|each|qty|max(?! 9\d{3})|up to"  # but "Xeon Max 9462"
    r"|raw|effective|usable|used|free|ram|memory|boot|gpu|nvidia"
    r"|cores|core(?! i\d| ultra)|kerne|cpus|sockets?|controllers?|standby|passive"
    r"|mirror(?:ed)?|parity|raid ?\d*|switch(?:es|less)?|direct(?:ly)?|subnets?)\b"
    r"|\d\d[a-z]{0,3} (?:\d{1,4}|[124]p)$"  # a number after the model's, as in "R650 256"
    r"|^(?:ssd|hdd|nvme|sas|sata|fc|iscsi|smb|s2d|cache|disk|storage|single|dual|\d\d?)s?$",
    re.IGNORECASE,
)
JOINERS = ("with", "w/", "and", "of", "+")
PUNCTUATION = " -\u2013\u2014/|&:.@\u2022\u00b7"


class Phrase(NamedTuple):
    kind: str
    text: str


def details_pattern(**patterns: str) -> re.Pattern[str]:
    """Combine the patterns for each kind of detail. Earlier ones take precedence."""
    details = "|".join(f"(?P<{kind}>{pattern})" for kind, pattern in patterns.items())
    return re.compile(rf"{WORD_START}(?:{details}){WORD_END}", re.IGNORECASE)


def split_phrases(text: str, details: re.Pattern[str]) -> list[Phrase]:
    phrases = []
    position = 0
    for match in details.finditer(text):
        phrases.append(Phrase(NAME, trim(text[position : match.start()])))
        phrases.append(Phrase(str(match.lastgroup), match[0]))
        position = match.end()
    phrases.append(Phrase(NAME, trim(text[position:]) if phrases else text))
    return [phrase for phrase in phrases if phrase.text]


def trim(text: str) -> str:
    """Remove the punctuation and the words that join a text to its neighbors."""
    words = text.lstrip(")] ").rstrip("([ ").split()
    for end in (0, -1):
        while words and (words[end].lower() in JOINERS or not words[end].strip(PUNCTUATION)):
            words.pop(end)
    text = " ".join(words).strip(PUNCTUATION)
    for opening, closing in ("()", "[]"):
        if text.startswith(opening) or text.count(opening) != text.count(closing):
            text = text.strip(opening + closing + PUNCTUATION)
    return text


def is_model_name(text: str) -> bool:
    return not (SIZE_OR_COUNT.search(text) or DESIGN_WORD.search(text))


def is_plain_wording(text: str) -> bool:
    """Return whether a text has no capital, digit or vendor, so it may be a remark or a model."""
    return text.islower() and not re.search(r"\d", text) and not split_vendor(text)[0]


def names_a_product(text: str) -> bool:
    """Return whether a text has a vendor or a model number, unlike "flash" in "4 TB flash"."""
    return bool(split_vendor(text)[0] or re.search(r"[A-Za-z][ -]?\d{3}", text))
