"""Warns about characters that print as boxes because no installed font covers them."""

import unicodedata
import warnings
from collections.abc import Iterator
from contextlib import contextmanager

MAX_LISTED = 8
# The Debian package with a font for a character, by the first word of its Unicode name.
CJK_SCRIPTS = ("CJK", "HIRAGANA", "KATAKANA", "HANGUL", "IDEOGRAPHIC", "FULLWIDTH", "HALFWIDTH")
CJK_FONTS, SYMBOL_FONTS, OTHER_FONTS = "fonts-noto-cjk", "fonts-symbola", "fonts-noto-core"


class MissingCharactersWarning(UserWarning):
    """Warns that a document was created, but some of its ``characters`` appear as boxes."""

    def __init__(self, characters: str) -> None:
        self.characters = characters
        super().__init__(describe_missing(characters))


def describe_missing(characters: str, *, on_server: bool = False) -> str:
    """Return a message that lists the characters that print as boxes and the fonts to install."""
    character_list = ", ".join(map(_label, characters[:MAX_LISTED]))
    if len(characters) > MAX_LISTED:
        character_list += f" and {len(characters) - MAX_LISTED} more"
    problem = (
        "The following characters print as boxes because no installed font supports them: "
        f"{character_list}. A PDF with missing characters does not conform to the PDF/UA "
        "accessibility standard."
    )
    package_names = {_package(character) for character in characters} - {""}
    packages = " and ".join(sorted(package_names))
    if not packages:
        return f"{problem} Replace these characters."
    install = f"install a suitable font ({packages} on Debian and Ubuntu)"
    if on_server:
        return f"{problem} Ask your administrator to {install} and restart Clusterwright."
    return f"{problem} To print them, {install}."


def _label(character: str) -> str:
    return character if character.isprintable() else f"U+{ord(character):04X}"


def _package(character: str) -> str:
    """Return the Debian font package that covers a character.

    Return "" for an unassigned, private-use or invisible character.
    """
    name = unicodedata.name(character, "")
    if not name or not character.isprintable():
        return ""
    if name.startswith(CJK_SCRIPTS):
        return CJK_FONTS
    return SYMBOL_FONTS if unicodedata.category(character) == "So" else OTHER_FONTS


@contextmanager
def collect_missing() -> Iterator[set[str]]:
    """Suppress ``MissingCharactersWarning`` in a ``with`` block and collect the characters.

    The yielded set is filled when the block ends, with the characters that no font could print.
    """
    missing: set[str] = set()
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("always", MissingCharactersWarning)
        yield missing
    for warning in caught:
        if isinstance(warning.message, MissingCharactersWarning):
            missing.update(warning.message.characters)
        else:
            warnings.warn_explicit(
                warning.message, warning.category, warning.filename, warning.lineno
            )
