"""``same_client`` as the migrations used it, so that later edits cannot change their effects.

Django does not load a module whose name starts with an underscore as a migration.
"""

import re
import unicodedata
from operator import ne

LEGAL_FORMS = frozenset(
    {
        *("ab", "ag", "as", "aps", "bv", "co", "company", "corp", "corporation", "gmbh", "inc"),
        *("incorporated", "kg", "kgaa", "limited", "llc", "llp", "ltd", "nv", "ohg", "oy", "plc"),
        *("pty", "sa", "sarl", "sas", "se", "spa", "srl", "ug"),
    }
)
UMLAUTS = {"ä": "ae", "ö": "oe", "ü": "ue", "å": "aa", "æ": "ae", "ø": "oe", "œ": "oe"}
AND = frozenset({"and", "und", "et"})
MIN_LENGTH_FOR_TYPO = 4
MIN_LENGTH_FOR_WRONG_LETTER = 8


def normalize_client_name(name: str | None) -> str:
    """Normalize the case, whitespace and Unicode form of a client name for comparison.

    Return "" if there is no name.
    """
    return " ".join(unicodedata.normalize("NFKC", name or "").casefold().split())


def without_legal_form(name: str | None) -> str:
    """Return the normalized name without punctuation or legal form: "Acme, Ltd." is "acme"."""
    normalized = normalize_client_name(name)
    words = re.findall(r"\w+", normalized.replace(".", ""))
    return " ".join(word for word in words if word not in LEGAL_FORMS) or normalized


def same_client(name: str | None, other: str | None) -> bool:
    """Return whether two client names are similar enough to refer to the same client.

    One name may have extra words at the end, a different spelling or typos.
    """
    first, second = _plain_words(name), _plain_words(other)
    if not first or not second:
        return first == second
    return "".join(first) == "".join(second) or all(map(_is_typo_of, first, second, strict=False))


def _plain_words(name: str | None) -> list[str]:
    text = "".join(UMLAUTS.get(char, char) for char in without_legal_form(name))
    text = "".join(
        char for char in unicodedata.normalize("NFD", text) if not unicodedata.combining(char)
    )
    return [word for word in text.split() if word not in AND]


def _is_typo_of(word: str, other: str) -> bool:
    """Return whether two words are equal apart from one missing, swapped or wrong character."""
    short, long = sorted((word, other), key=len)
    if short == long:
        return True
    if len(short) < MIN_LENGTH_FOR_TYPO or re.search(r"\d", short + long):
        return False
    swapped = (
        short[:index] + short[index + 1] + short[index] + short[index + 2 :]
        for index in range(len(short) - 1)
    )
    left_out = (long[:index] + long[index + 1 :] for index in range(1, len(long)))
    if long in swapped or short in left_out:
        return True
    if len(short) != len(long) or len(short) < MIN_LENGTH_FOR_WRONG_LETTER:
        return False
    wrong_letters: int = sum(map(ne, short, long, strict=False))
    return wrong_letters == 1
