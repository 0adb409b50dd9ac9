"""Read the tables in a validation report that list servers, adapters, networks and disks."""

from collections.abc import Iterable
from dataclasses import dataclass, field

from planner.engine.schema.fields import one_line
from planner.engine.validation.report_files.html_report import HtmlSection

NOTHING = ("", "value not found", "<unknown>", "unknown")  # placeholders for no value
FLAGS = {"true": True, "yes": True, "false": False, "no": False}


def server_key(name: str) -> str:
    """Return the lookup key for a server: its case-folded computer name without the domain."""
    return one_line(name.partition(".")[0]).casefold()


@dataclass(slots=True)
class Record:
    """The values that a validation report lists for one object, such as an adapter or a disk.

    They come either from one row under column headers, or from a whole table that has a name and a
    value in each row. ``node`` is the full name of the server that the record describes, and
    ``above`` is the text before its table.
    """

    node: str
    above: str
    values: dict[str, list[str]] = field(default_factory=dict)

    @property
    def server(self) -> str:
        """Return the lookup key of the server that this record describes."""
        return server_key(self.node or self.text("Node") or self.text("Fqdn") or "")

    def add(self, name: str, value: str) -> None:
        text = one_line(value)
        if text.casefold() not in NOTHING:
            self.values.setdefault(name, []).append(text)

    def text(self, name: str) -> str | None:
        """Return this record's first value labeled ``name``, or None if it has none."""
        return next(iter(self.texts(name)), None)

    def texts(self, name: str) -> list[str]:
        """Return all values called ``name``, for repeated items such as IP addresses."""
        return self.values.get(name, [])

    def flag(self, name: str) -> bool | None:
        return FLAGS.get((self.text(name) or "").casefold())


class Tables:
    """The tables and messages of a validation report, looked up by test name."""

    def __init__(self, sections: Iterable[HtmlSection]) -> None:
        self._sections: dict[str, HtmlSection] = {}
        for section in sections:
            self._sections.setdefault(section.title, section)

    def __contains__(self, test: str) -> bool:
        """Return whether the report contains the output of this test."""
        return test in self._sections

    def messages(self, test: str) -> list[str]:
        return [message.text for message in self._section(test).messages]

    def records(self, test: str) -> list[Record]:
        """Return the records in a test's tables, or an empty list if the test did not run."""
        records: list[Record] = []
        headers: list[str] = []
        is_single_object = False  # such a table has a name and a value in each row
        for row in self._section(test).rows:
            if row.is_header:
                headers = row.cells
                is_single_object = headers[:1] == ["Item"]
                if is_single_object:
                    records.append(Record(row.node, row.above))
            elif is_single_object:
                if len(row.cells) == max(len(headers), 2):  # There may be a Result in between.
                    records[-1].add(row.cells[0], row.cells[-1])
            else:
                record = Record(row.node, row.above)
                for name, value in zip(headers, row.cells, strict=False):
                    record.add(name, value)
                records.append(record)
        return records

    def _section(self, test: str) -> HtmlSection:
        return self._sections.get(test) or HtmlSection()
