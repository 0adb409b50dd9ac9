"""A small PowerShell tokenizer, used to compare the structure of two scripts.

It is based on the language's character classes and is stricter than PowerShell itself. Every token
except a literal value keeps its text, so two scripts produce equal tokens only if they differ in
literal values alone. A token's ``glued`` attribute is true if no whitespace precedes it. That
matters because ``'a''b'`` and ``'a' 'b'`` mean different things in PowerShell.
"""

import re
from dataclasses import dataclass

SINGLE_QUOTES = "'\u2018\u2019\u201a\u201b"
DOUBLE_QUOTES = '"\u201c\u201d\u201e'
DASHES = "-\u2013\u2014\u2015"
NEWLINES = "\r\n"
# Line and paragraph separators and the other spaces of Unicode separate words like a space.
BLANKS = " \t\v\f\u0085\u00a0\u2028\u2029"
STOPS = set(SINGLE_QUOTES + DOUBLE_QUOTES + NEWLINES + BLANKS + "(){}[],;|&<>$@#`=+*/%!")

NUMBER = re.compile(r"(?:\d+(?:\.\d+)?)(?P<unit>[kmgtp]b)?(?![\w.])", re.IGNORECASE)
VARIABLE = re.compile(r"\$(?:\{[^}]*\}|[\w:?^$]+)")
SPLATTED = re.compile(r"@\w+")
OPERATOR = re.compile(r"&&|\|\||>>|\+=|::|\.\.|[-+*/%=!<>|&;,.(){}\[\]]|\$\(|@\(|@\{")


class BrokenError(ValueError):
    """Raised when PowerShell source ends inside an unterminated string or comment."""


@dataclass(frozen=True)
class Token:
    """A PowerShell token; the text of literal values is omitted so that comparisons ignore it.

    ``glued`` is true if no whitespace precedes the token.
    """

    kind: str
    text: str
    glued: bool


def powershell(text):
    """Yield the tokens of a PowerShell command."""
    position, glued = 0, False
    while position < len(text):
        blank = _blank(text, position)
        if blank:
            position, glued = position + blank, False
            continue
        kind, kept, length = _token(text, position, glued=glued)
        yield Token(kind, kept, glued)
        position, glued = position + length, kind != "newline"


def _blank(text, position):
    if text[position] in BLANKS:
        return 1
    if text[position] == "`" and text[position + 1 : position + 2] in tuple(NEWLINES):
        return 3 if text[position + 1 : position + 3] == "\r\n" else 2
    return 0


def _token(text, position, *, glued):
    here = text[position]
    if here in NEWLINES:
        return "newline", "", 1
    if text.startswith("<#", position):
        return "comment", *_until(text, position, text.find("#>", position + 2), 2)
    if here == "#" and not glued:
        return "comment", *_until(text, position, min(_ends(text, position)), 0)
    if (
        here == "@"
        and text[position + 1 : position + 2]
        and text[position + 1] in SINGLE_QUOTES + DOUBLE_QUOTES
    ):
        return "here-string", *_here_string(text, position)
    if here in SINGLE_QUOTES:
        return "string", "", _single(text, position)
    if here in DOUBLE_QUOTES:
        return "expandable", *_double(text, position)
    return _word(text, position)


def _ends(text, position):
    return [found for mark in NEWLINES if (found := text.find(mark, position)) >= 0] or [len(text)]


def _until(text, position, end, more):
    if end < 0:
        raise BrokenError(text)
    return text[position : end + more], end + more - position


def _here_string(text, position):
    quotes = SINGLE_QUOTES if text[position + 1] in SINGLE_QUOTES else DOUBLE_QUOTES
    found = re.compile(f"[\r\n][{quotes}]@").search(text, position)
    if found is None:
        raise BrokenError(text)
    return text[position : found.end()], found.end() - position


def _single(text, position):
    end = position + 1
    while end < len(text):
        if text[end] in SINGLE_QUOTES:
            if text[end + 1 : end + 2] and text[end + 1] in SINGLE_QUOTES:
                end += 1
            else:
                return end + 1 - position
        end += 1
    raise BrokenError(text)


def _double(text, position):
    end = position + 1
    while end < len(text):
        if text[end] == "`":
            end += 1
        elif text[end] in DOUBLE_QUOTES:
            if text[end + 1 : end + 2] and text[end + 1] in DOUBLE_QUOTES:
                end += 1
            else:
                return text[position : end + 1], end + 1 - position
        end += 1
    raise BrokenError(text)


def _word(text, position):
    for kind, pattern in (
        ("number", NUMBER),
        ("variable", VARIABLE),
        ("splatted", SPLATTED),
    ):
        found = pattern.match(text, position)
        if found is not None:
            kept = {"string": "", "number": (found.groupdict().get("unit") or "").upper()}
            return kind, kept.get(kind, found[0]), len(found[0])
    if text[position] in DASHES and text[position + 1 : position + 2].isalpha():
        end = _end_of_word(text, position + 1)
        return "parameter", text[position:end], end - position
    found = OPERATOR.match(text, position)
    if found is not None:
        return "operator", found[0], len(found[0])
    end = max(_end_of_word(text, position), position + 1)
    return "word", text[position:end], end - position


def _end_of_word(text, position):
    while position < len(text) and text[position] not in STOPS:
        position += 1
    return position
