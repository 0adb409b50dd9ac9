"""What the tests of a report list in tables: servers, adapters, networks and disks."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from planner.schema.fields import one_line
from planner.validation.report_files.html_report import HtmlSection

NOTHING = ("", "value not found", "<unknown>", "unknown")  # how the report says that it has none
FLAGS = {"true": True, "yes": True, "false": False, "no": False}


def server_key(name: str) -> str:
    """The key of a server: the name of the computer without its domain, folded."""
    return one_line(name.partition(".")[0]).casefold()


@dataclass(slots=True)
class Record:
    """One thing in a table: a row below column heads, or a whole table of items and values.

    ``node`` is the full name of the server that it is about, ``above`` the text over its table.
    """

    node: str
    above: str
    values: dict[str, list[str]] = field(default_factory=dict)

    @property
    def server(self) -> str:
        """The key of that server."""
        return server_key(self.node or self.text("Node") or self.text("Fqdn") or "")

    def add(self, name: str, value: str) -> None:
        text = one_line(value)
        if text.casefold() not in NOTHING:
            self.values.setdefault(name, []).append(text)

    def text(self, name: str) -> str | None:
        """A value; None where the report has none."""
        return next(iter(self.texts(name)), None)

    def texts(self, name: str) -> list[str]:
        """All values of an item that a table has several times, such as addresses."""
        return self.values.get(name, [])

    def flag(self, name: str) -> bool | None:
        return FLAGS.get((self.text(name) or "").casefold())


class Tables:
    """The output of the tests, by their names."""

    def __init__(self, sections: Iterable[HtmlSection]) -> None:
        self._sections = {each.title: each for each in reversed(list(sections))}

    def __contains__(self, test: str) -> bool:
        """Whether a test was run."""
        return test in self._sections

    def messages(self, test: str) -> list[str]:
        return [each.text for each in self._section(test).messages]

    def records(self, test: str) -> list[Record]:
        """What the tables of a test list; nothing where it did not run."""
        found: list[Record] = []
        heads: list[str] = []
        for row in self._section(test).rows:
            if row.is_head:
                heads = row.cells
            has_items = heads[:1] == ["Item"]  # then the whole table is about one thing
            if row.is_head == has_items:
                found.append(Record(row.node, row.above))
            if has_items and len(row.cells) == 2 and not row.is_head:
                found[-1].add(*row.cells)
            elif not has_items and not row.is_head:
                for name, value in zip(heads, row.cells, strict=False):
                    found[-1].add(name, value)
        return found

    def _section(self, test: str) -> HtmlSection:
        return self._sections.get(test) or HtmlSection()
