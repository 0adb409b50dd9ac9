"""Parse the XML report that Test-Cluster writes next to its HTML report.

The format is inferred from public scripts. ``Report/Channel`` contains one ``Channel`` of type
"Summary" per category, and one ``Channel`` per test that refers to its category by ID. A value can
be an attribute, element text or a ``Value`` element.
"""

from xml.etree import ElementTree
from xml.etree.ElementTree import Element

from planner.engine import sandbox
from planner.engine.validation.report import (
    MessageLevel,
    ReportedOutcome,
    ReportedTest,
    ReportMessage,
    ValidationReport,
)
from planner.engine.validation.report_files.terms import (
    CUT_OFF,
    NOT_A_REPORT,
    important_lines,
    one_line,
    outcome_of,
)

LEVELS = {"warn": MessageLevel.WARNING, "fail": MessageLevel.ERROR}


def report_from_xml(text: str) -> ValidationReport:
    """Parse an XML report, or raise ``Refusal`` if it is not a report or is truncated."""
    # Test-Cluster writes neither of these, and entity expansion attacks need them.
    if "<!DOCTYPE" in text or "<!ENTITY" in text:
        raise sandbox.Refusal(NOT_A_REPORT)
    try:
        root = ElementTree.fromstring(text)  # noqa: S314 - no entities, and in a capped child
    except ElementTree.ParseError:
        raise sandbox.Refusal(CUT_OFF if "<Channel" in text else NOT_A_REPORT) from None
    channels = root.findall("{*}Channel/{*}Channel")
    categories = {
        _value(channel, "id"): _value(channel, "ChannelName")
        for channel in channels
        if _value(channel, "Type") == "Summary"
    }
    results = []
    for channel in channels:
        category_id = _value(channel, "SummaryChannel")
        if category_id in categories:
            results.append(_result(categories[category_id], channel))
    return ValidationReport(machines=(), started="", completed="", results=tuple(results))


def _value(channel: Element, name: str) -> str:
    element = channel.find(f"{{*}}{name}")
    if element is None:
        return one_line(channel.get(name, ""))
    value = element.find("{*}Value")
    return one_line("".join((element if value is None else value).itertext()))


def _result(category: str, channel: Element) -> ReportedTest:
    texts = (_value(channel, "ResultDescription"), _value(channel, "Result"))
    result_text = next(
        (text for text in texts if outcome_of(text) is not ReportedOutcome.OTHER), texts[0]
    )
    messages, left_out = important_lines(
        [_message(element) for element in channel.findall("{*}Message")]
    )
    name = _value(channel, "Title") or _value(channel, "ChannelName")
    return ReportedTest(category, name, outcome_of(result_text), result_text, messages, left_out)


def _message(element: Element) -> ReportMessage:
    weight = LEVELS.get(element.get("Level", "").lower(), MessageLevel.INFO)
    return ReportMessage(weight, one_line("".join(element.itertext())))
