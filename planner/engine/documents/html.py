"""Renders documents as HTML with a standalone template engine, without settings or a database.

The browser preview and the PDF use the same templates and style sheet.
"""

from functools import cache
from typing import Literal

from django.template import Context, Engine

from planner.engine.core.paper import DEFAULT_PAPER, PAPERS
from planner.engine.documents.content.blocks import TEXT_WIDTH_MM
from planner.engine.documents.content.document import Document, tint
from planner.engine.documents.content.widths import all_words_are_short
from planner.paths import ROOT

STYLE = ROOT / "static" / "css" / "print-document.css"
COVER_MARGINS_MM = 39
STEPS_STYLE = ROOT / "static" / "css" / "print-steps.css"
SCREEN_STYLE = ROOT / "static" / "css" / "screen-document.css"

# The layout of the text before the first section. A "tight" opening uses smaller type to fit on one
# page. A "long" one needs several pages, so the first section follows it without a page break.
Opening = Literal["normal", "tight", "long"]


class MissingVariable(str):
    """A ``string_if_invalid`` value that makes an undefined template variable raise an error."""

    __slots__ = ()

    def __mod__(self, variable: object) -> str:
        """Raise ``LookupError`` for the undefined template variable."""
        raise LookupError(f"The document template uses the undefined variable {variable}.")


@cache
def document_engine() -> Engine:
    """Return the template engine for documents, with autoescaping enabled."""
    return Engine(
        dirs=[str(ROOT / "templates")],
        autoescape=True,
        string_if_invalid=MissingVariable("%s"),
    )


def document_context(
    document: Document,
    *,
    flowing: bool = False,
    opening: Opening = "normal",
    printed: bool = False,
    style: str = "",
    front_only: bool = False,
) -> dict[str, object]:
    """Return the template context for ``documents/document.html``.

    If ``flowing`` is true, sections do not start on a new page. ``printed`` is true when rendering
    for WeasyPrint. ``style`` is the URL of the style sheet for browsers. ``front_only`` leaves out
    everything but the cover and the table of contents.
    """
    return {
        "document": document,
        "flowing": flowing or document.dense or document.has_short_sections,
        "opening": opening,
        "facts_have_short_words": all_words_are_short(document.facts),
        "printed": printed,
        "style": style,
        "front_only": front_only,
        "title": " ".join(document.title.split()),
        "description": document.footer.partition("\n")[0],
    }


def document_html(
    document: Document,
    *,
    flowing: bool = False,
    opening: Opening = "normal",
    printed: bool = False,
    style: str = "",
    front_only: bool = False,
) -> str:
    """Render a document as a single HTML page. See ``document_context`` for the options."""
    values = document_context(
        document,
        flowing=flowing,
        opening=opening,
        printed=printed,
        style=style,
        front_only=front_only,
    )
    template = document_engine().get_template("documents/document.html")
    return str(template.render(Context(values, use_l10n=False, use_tz=False)))


@cache
def paper_style() -> str:
    """Return the base style sheet for documents, without fonts or accent colors."""
    widths = "".join(
        f"col.w{percent} {{ width: {percent}% }}\n"
        f".dense-type .picture.w{percent} {{ --width: {percent * TEXT_WIDTH_MM / 100}mm }}\n"
        for percent in range(1, 101)
    )
    return widths + STYLE.read_text("utf-8") + STEPS_STYLE.read_text("utf-8")


def team_style(accent: str, paper: str) -> str:
    """Return the CSS rules that set a team's paper size and its ``#rrggbb`` accent color."""
    _, width, height = PAPERS[paper]
    return (
        f"@page {{ size: {width}mm {height}mm }}\n"
        f".cover {{ height: {height - COVER_MARGINS_MM:g}mm }}\n"
        f"html {{ --accent: {accent}; --tint: {tint(accent, 0.08)} }}\n"
    )


@cache
def document_style(accent: str, font: str, paper: str = DEFAULT_PAPER) -> str:
    """Return the complete style sheet for browsers. ``font`` is the URL of the Inter font."""
    face = f'@font-face {{ font-family: Inter; font-weight: 400 700; src: url("{font}") }}\n'
    return face + paper_style() + team_style(accent, paper) + SCREEN_STYLE.read_text("utf-8")
