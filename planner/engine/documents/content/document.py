"""The top-level ``Document`` of the content model, and text cleanup for all output formats."""

import re
from collections.abc import Callable
from dataclasses import dataclass, fields, is_dataclass, replace
from typing import Any, cast

from django.utils.safestring import SafeString

from planner.engine.core.paper import DEFAULT_PAPER
from planner.engine.documents.content.blocks import Figure, Section
from planner.engine.documents.content.document_info import ReleaseStamp
from planner.engine.schema.fields import printable_text

NO_BREAK = "\u00a0"
ACCENT = "#0e5a60"  # default for teams without their own color
PACKAGE = "planner.engine.documents."


@dataclass(frozen=True, slots=True)
class ContentsEntry:
    """A part of the build plan, as the cover lists it. ``anchor`` is that of its first section."""

    title: str
    reader: str
    contents: str
    anchor: str


@dataclass(frozen=True, slots=True)
class Cover:
    """A build plan's first page, with the verdict, the release and who reads which part.

    ``drawing`` is None if the plan has nothing to draw yet.
    """

    verdict: str
    title: str
    text: str
    seal: ReleaseStamp | None
    contents: tuple[ContentsEntry, ...]
    drawing: Figure | None = None
    is_warning: bool = False


@dataclass(frozen=True, slots=True)
class Document:
    """A complete document, consisting of title data and sections of content blocks.

    ``facts`` are (label, value) pairs shown below the title. Every page has ``header`` at the top
    and ``footer`` at the bottom, followed by ``team_footer``. ``logo`` is a PNG ``data:`` URL or
    "", and ``accent`` is a color with enough contrast on white. ``made_on`` is an ISO date, and
    ``language`` is a tag such as ``en-US``. ``dense`` selects smaller type for working documents.
    ``has_short_sections`` lets sections share a page, as they always do in a ``dense`` document.
    """

    kind: str
    title: str
    subtitle: str
    facts: tuple[tuple[str, str], ...]
    footer: str
    sections: tuple[Section, ...]
    author: str
    accent: str
    logo: str
    made_on: str
    language: str
    dense: bool = False
    header: str = ""
    team_footer: str = ""
    cover: Cover | None = None
    paper: str = DEFAULT_PAPER
    has_short_sections: bool = False
    has_contents: bool = False

    @property
    def contents(self) -> tuple[Section, ...]:
        """Return the sections for the table of contents, which precedes the first of them."""
        return tuple(section for section in self.sections if self.has_contents and section.title)


def tint(color: str, share: float) -> str:
    """Blend a ``#rrggbb`` color with white. A ``share`` of 1 leaves the color unchanged."""
    channels = (int(color[start : start + 2], 16) for start in (1, 3, 5))
    return "#" + "".join(f"{round(255 - (255 - channel) * share):02x}" for channel in channels)


def clean_texts[T](content: T, unbreakable_space: re.Pattern[str]) -> T:
    """Return a copy of a document or block with unprintable characters cleaned from all text.

    ``unbreakable_space`` is a regex that matches the spaces at which a line must not break.
    They become non-breaking spaces.
    """
    return change_texts(content, lambda text: unbreakable_space.sub(NO_BREAK, printable_text(text)))


def change_texts[T](content: T, change: Callable[[str], str]) -> T:
    """Return a copy of a document or block with ``change`` applied to all text except images."""
    changed: Any = content
    if isinstance(content, SafeString):  # the SVG markup of an image
        return content
    if isinstance(content, str):
        changed = type(content)(change(content))  # a ``Strong`` string stays emphasized
    elif isinstance(content, tuple):
        changed = tuple(change_texts(member, change) for member in content)
    elif is_dataclass(content) and type(content).__module__.startswith(PACKAGE):
        values = {
            field.name: change_texts(getattr(content, field.name), change)
            for field in fields(content)
        }
        changed = replace(changed, **values)
    return cast("T", changed)
