"""Normalizes client names and decides whether two names refer to the same client."""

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
UMLAUT_BY_DIGRAPH = {"ae": "ä", "oe": "ö", "ue": "ü"}
AND = frozenset({"and", "und", "et"})
MIN_LENGTH_FOR_TYPO = 4
MIN_LENGTH_FOR_WRONG_LETTER = 8  # Hamburg is not Homburg.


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


def short_forms(name: str | None) -> set[str]:
    """Return the spellings to search for when a client name is very short.

    "E.ON" gives both "eon" and "e.on", whereas "H&M" gives only "h&m".
    """
    bare_name = without_legal_form(name)
    punctuated_name = re.sub(
        rf"(?:\W+(?:{'|'.join(LEGAL_FORMS)}))+\W*$", "", normalize_client_name(name)
    )
    return {punctuated_name} if " " in bare_name else {punctuated_name, bare_name}


def spelling_pattern(name: str) -> str:
    """Return a regex that matches the alternative spellings of a casefolded client name.

    With case ignored, the pattern for "müller" matches Müller, MUELLER and Muller, all of which can
    appear in text or in host names.
    """
    text = re.escape(name).replace("\\ ", r"[\W_]*")
    return re.sub(r"[aou]e|ss|[^\x00-\x7f]", lambda match: _spellings(match[0]), text)


def _spellings(letters: str) -> str:
    """Return a regex for "ss", for a pair such as "ue", or for an accented letter.

    An accent may also be a separate combining character (U+0300 to U+036F).
    """
    if letters == "ss":
        return "(?:ss|ß)"
    bare = unicodedata.normalize("NFD", letters)[0]
    if letters.isascii():
        return f"(?:{letters}|{UMLAUT_BY_DIGRAPH[letters]}|{bare}\u0308)"
    return f"(?:{letters}|{UMLAUTS.get(letters, letters)}|{bare}[\u0300-\u036f]*)"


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
