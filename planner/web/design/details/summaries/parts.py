"""What a summary consists of: key figures, and panels of facts and tables."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from planner.engine.documents.chapters.configuration.shared_tables import Setting
from planner.engine.documents.content.blocks import Table

NOT_SET = "Not set"
NOT_KNOWN = "\N{EN DASH}"
MAX_OPEN_ROWS = 16  # a longer table is collapsed

Figure = tuple[str, str]  # a value, and the label that follows it


@dataclass(frozen=True, slots=True)
class Panel:
    """A titled part of a design page. It is false, and left out, if it has nothing to say.

    ``tab`` is the slug of the tab that shows it. ``template`` renders whatever is neither a fact
    nor a table. A fact with several lines is one that differs between the nodes.
    """

    title: str
    tab: str
    facts: tuple[Setting, ...] = ()
    tables: tuple[Table, ...] = ()
    template: str = ""
    note: str = ""

    def __bool__(self) -> bool:
        return bool(self.facts or self.tables or self.template or self.note)

    @property
    def is_long(self) -> bool:
        return sum(len(table.rows) for table in self.tables) > MAX_OPEN_ROWS


@dataclass(frozen=True, slots=True)
class Summary:
    """The result of a design page. Without ``figures``, there is no design to show yet.

    ``context`` is for the templates of the picture and the panels.
    """

    figures: tuple[Figure, ...] = ()
    panels: tuple[Panel, ...] = ()
    context: Mapping[str, object] = field(default_factory=dict)


def facts_panel(title: str, tab: str, settings: Iterable[Setting]) -> Panel:
    """Return a panel of the settings that have a value, or one that says that none has."""
    facts = tuple((label, text) for label, text in settings if text)
    return Panel(title, tab, facts, note="" if facts else "Nothing has been set yet.")


def count_figure(count: int, singular: str, plural: str = "") -> Figure:
    if count == 1:
        return "1", singular
    return f"{count:,}", plural or f"{singular}s"
