"""Parse the HTML report that Test-Cluster writes.

The first section has one row per category, which links to the category's section. That section has
one row per test, which links to the test's output. The heading IDs differ from run to run.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from html.parser import HTMLParser

from planner.engine import sandbox
from planner.engine.validation.report import (
    MessageLevel,
    ReportedNode,
    ReportedOutcome,
    ReportedTest,
    ReportMessage,
    ValidationReport,
)
from planner.engine.validation.report_files.terms import (
    CUT_OFF,
    NOT_A_REPORT,
    UPLOAD_HINT,
    important_lines,
    one_line,
    outcome_of,
)

LEVELS = {
    "info": MessageLevel.INFO,
    "warn": MessageLevel.WARNING,
    "error": MessageLevel.ERROR,
    "cancel": MessageLevel.CANCELLED,
    "notapplicable": MessageLevel.NOT_APPLICABLE,
}
SIGN_IN = f"The file is a saved sign-in page instead of a validation report. {UPLOAD_HINT}"
# The report refers to its result icons by name, and a script at the end inserts them.
ICONS = {
    "successimg": ReportedOutcome.SUCCESS,
    "warningimg": ReportedOutcome.WARNING,
    "failimg": ReportedOutcome.FAILED,
    "cancelimg": ReportedOutcome.CANCELLED,
    "notapplicableimg": ReportedOutcome.NOT_APPLICABLE,
}
SYSTEMS = "List Operating System Information"


@dataclass(slots=True)
class HtmlRow:
    """A table row of the HTML report: its cells, the heading it links to, and its icon's name.

    ``node`` is the node that the table describes, or "" if it covers all nodes. ``above`` is the
    last plain text before the table.
    """

    node: str
    above: str = ""
    cells: list[str] = field(default_factory=list)
    is_header: bool = False
    link_target: str = ""
    icon: str = ""


@dataclass(slots=True)
class HtmlSection:
    """The table rows and messages between one heading of the HTML report and the next."""

    id: str = ""
    title: str = ""
    rows: list[HtmlRow] = field(default_factory=list)
    messages: list[ReportMessage] = field(default_factory=list)


class HtmlPage(HTMLParser):
    """Parser that splits an HTML report into sections. The first section has no heading."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.sections = [HtmlSection()]
        self.is_complete = False
        self.asks_for_password = False
        self._text: list[str] = []
        self._node = ""  # from the last <h3>
        self._above = ""
        # The parser is inside at most one block: a table row, or a message such as
        # <div class="warn">. A message may contain more <div> elements, so their depth is counted.
        self._row: HtmlRow | None = None
        self._message_level: MessageLevel | None = None
        self._message_depth = 0
        self.feed(text)
        self.close()
        self._end_block()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Start a new section, table row, cell or message."""
        values = {name: value or "" for name, value in attrs}
        if tag in ("br", "div", "li", "p"):
            self._text.append(" ")
        if tag in ("h2", "h3", "tr"):
            self._end_block()
        if tag == "h2":
            self.sections.append(HtmlSection(id=values.get("id", "")))
            self._node = self._above = ""
        elif tag == "tr":
            self._row = HtmlRow(self._node, self._above)
        elif self._row is not None:
            self._start_tag_in_row(self._row, tag, values)
        elif tag == "div":
            self._start_div(values.get("class", "").lower())
        elif tag == "input" and values.get("type", "").lower() == "password":
            self.asks_for_password = True

    def handle_endtag(self, tag: str) -> None:
        """Finish the current heading, table row or message."""
        if tag == "h2":
            self.sections[-1].title = self._take_text()
        elif tag == "h3":
            self._node = self._take_text()
        elif tag in ("tr", "table"):
            self._end_block()
        elif tag == "div" and self._message_level is not None:
            self._message_depth -= 1
            if not self._message_depth:
                self._end_block()
        elif tag == "html":
            self.is_complete = True

    def handle_data(self, data: str) -> None:
        """Buffer text until its element ends."""
        self._text.append(data)

    def _start_tag_in_row(self, row: HtmlRow, tag: str, values: dict[str, str]) -> None:
        if tag in ("td", "th"):
            self._end_cell(row)
            row.cells.append("")
            row.is_header = row.is_header or tag == "th"
        elif tag == "a":
            row.link_target = row.link_target or values.get("href", "").rpartition("#")[2].strip()
        elif tag == "img":
            row.icon = row.icon or values.get("name", "").lower()

    def _start_div(self, kind: str) -> None:
        if self._message_level is not None:
            self._message_depth += 1
        elif kind in LEVELS:
            self._end_block()
            self._message_level = LEVELS[kind]
            self._message_depth = 1

    def _end_block(self) -> None:
        """Finish the open row or message, or remember plain text as the next table's caption."""
        section = self.sections[-1]
        if self._row is not None:
            self._end_cell(self._row)
            section.rows.append(self._row)
        text = self._take_text()
        if self._message_level is not None and text:
            section.messages.append(ReportMessage(self._message_level, text))
        elif text:
            self._above = text
        self._row = self._message_level = None

    def _end_cell(self, row: HtmlRow) -> None:
        text = self._take_text()
        if row.cells:
            row.cells[-1] = text

    def _take_text(self) -> str:
        text = one_line("".join(self._text))
        self._text = []
        return text


def report_from_page(page: HtmlPage) -> ValidationReport:
    """Build the report from a parsed page.

    Raise ``Refusal`` if the page is not a validation report or is truncated.
    """
    sections = {section.id: section for section in page.sections if section.id}
    overview = page.sections[1] if len(page.sections) > 1 else HtmlSection()
    categories = [row for row in _result_rows(overview) if row.link_target in sections]
    has_results = any(_outcome(row) is not ReportedOutcome.OTHER for row in categories)
    if not has_results:
        raise sandbox.Refusal(SIGN_IN if page.asks_for_password else NOT_A_REPORT)
    if not page.is_complete:
        raise sandbox.Refusal(CUT_OFF)
    preamble = page.sections[0]
    return ValidationReport(
        machines=_nodes(preamble, page.sections),
        started=_value(preamble, "started"),
        completed=_value(preamble, "completed"),
        results=tuple(
            _result(category.cells[0], row, sections)
            for category in categories
            for row in _result_rows(sections[category.link_target])
        ),
    )


def _result_rows(section: HtmlSection) -> list[HtmlRow]:
    """Return the rows in a report section that give the result of a test or test category.

    Such a row has three cells: name, icon and result text.
    """
    return [row for row in section.rows if len(row.cells) == 3 and not row.is_header]


def _outcome(row: HtmlRow) -> ReportedOutcome:
    """Return the row's result from its text, or from its icon if the text is not English."""
    outcome = outcome_of(row.cells[2])
    return ICONS.get(row.icon, outcome) if outcome is ReportedOutcome.OTHER else outcome


def _result(category: str, row: HtmlRow, sections: Mapping[str, HtmlSection]) -> ReportedTest:
    messages, left_out = important_lines(sections.get(row.link_target, HtmlSection()).messages)
    name, _, result_text = row.cells
    return ReportedTest(category, name, _outcome(row), result_text, messages, left_out)


def _nodes(preamble: HtmlSection, sections: list[HtmlSection]) -> tuple[ReportedNode, ...]:
    """Return the tested nodes, each with its state, operating system and build number.

    The nodes are listed in ``preamble``, the top section of the report. Their operating systems
    come from the inventory section among ``sections``.
    """
    inventory = next((section for section in sections if section.title == SYSTEMS), HtmlSection())
    texts = {
        (row.node.casefold(), row.cells[0]): row.cells[1]
        for row in inventory.rows
        if len(row.cells) == 2
    }
    preamble_rows = [row.cells for row in preamble.rows if len(row.cells) == 3]
    return tuple(
        ReportedNode(
            name=name,
            state=state,
            system=texts.get((name.casefold(), "Name"), ""),
            build=texts.get((name.casefold(), "Build Number"), ""),
        )
        for label, name, state in preamble_rows
        if label.casefold().startswith("node")
    )


def _value(preamble: HtmlSection, label: str) -> str:
    """Return the value next to ``label`` in the report's top section, or "" if there is none.

    ``label`` must be lowercase, and only has to match the start of the label in the report.
    """
    pairs = (row.cells for row in preamble.rows if len(row.cells) == 2)
    return next((value for name, value in pairs if name.casefold().startswith(label)), "")
