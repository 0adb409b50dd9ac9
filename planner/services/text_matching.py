"""Query conditions that ignore the case of all letters.

``icontains`` and ``iexact`` ignore only the case of A to Z on SQLite, and depend on the database's
locale on PostgreSQL. A pattern that lists each letter's forms gives the same result everywhere.
"""

import re
import unicodedata

from django.db.models import Q

SHARP_S = "(?:[sS][sS]|[ßẞ])"
# Greek has two lowercase sigmas, and Turkish has an I with and without a dot in each case.
IRREGULAR_LETTERS = ("Σσς", "Iiİ\N{LATIN SMALL LETTER DOTLESS I}")


def contains_text(text: str, *fields: str) -> Q:
    """Return the condition that at least one of the fields contains the text."""
    pattern = _any_case_pattern(text)
    condition = Q()
    for field in fields:
        condition |= Q((f"{field}__regex", pattern))
    return condition


def equals_text(text: str, field: str) -> Q:
    """Return the condition that the field holds this text and nothing else."""
    return Q((f"{field}__regex", rf"\A{_any_case_pattern(text)}\Z"))


def _any_case_pattern(text: str) -> str:
    """Match accents both as part of their letters and separately, as in macOS file names."""
    spellings = {text, unicodedata.normalize("NFC", text), unicodedata.normalize("NFD", text)}
    patterns = []
    for spelling in sorted(spellings):
        # "ss" and "ß" match each other. The text between them is matched letter by letter.
        parts = re.split(SHARP_S, spelling)
        part_patterns = ["".join(map(_character_pattern, part)) for part in parts]
        patterns.append(SHARP_S.join(part_patterns))
    return f"(?:{'|'.join(patterns)})"


def _character_pattern(character: str) -> str:
    for letters in IRREGULAR_LETTERS:
        if character in letters:
            return f"[{letters}]"
    cases = {character, character.lower(), character.upper()}
    forms = "".join(sorted(form for form in cases if len(form) == 1))
    return f"[{forms}]" if len(forms) > 1 else re.escape(character)
