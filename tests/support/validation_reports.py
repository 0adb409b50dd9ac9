"""Test-Cluster validation reports, from the test data or written for a test."""

from pathlib import Path

from planner.engine.validation.report import ReportedOutcome, ReportedTest, ValidationReport

DATA = (
    Path(__file__).parent.parent / "data" / "validation-report" / "windows-2016.htm"
).read_bytes()
REPORT = ValidationReport(
    machines=(),
    started="",
    completed="11/19/2017 8:32:40 PM",
    results=(ReportedTest("Storage", "Validate Disk Failover", ReportedOutcome.FAILED, "Failed"),),
)
NODES = ("HV01.contoso.com", "HV02.contoso.com")
VERSION = "Validate Operating System Version"
SYSTEM = "List System Information"
SYSTEM_2022 = "Microsoft Windows Server 2022 Datacenter"


def row(cells, tag="td"):
    return f"<tr>{''.join(f'<{tag}>{each}</{tag}>' for each in cells)}</tr>"


def table(headers, *rows):
    return f"<table>{row(headers, 'th')}{''.join(map(row, rows))}</table><br>"


def items(**values):
    """Return an HTML table of items and values, with one row per element of a list value."""
    pairs = [
        (name.replace("_", " "), each)
        for name, value in values.items()
        for each in (value if isinstance(value, list) else [value])
    ]
    return table(("Item", "Value"), *pairs)


def by_node(*contents):
    return "".join(f"<h3>{node}</h3>{text}" for node, text in zip(NODES, contents, strict=True))


def report(nodes=NODES, end="</html>", **changes):
    """Return the bytes of an HTML validation report for ``nodes``.

    Each extra keyword argument adds a test. Its name is the test's name with underscores for
    spaces, and its value is the test's HTML output. ``end`` is the text that closes the document.
    """
    tests = {VERSION: table(("Node", "Operating System"), *((n, SYSTEM_2022) for n in NODES))}
    tests |= {name.replace("_", " "): text for name, text in changes.items()}
    done = "".join(
        f'<tr><td><a href="#t{index}">{name}</a></td><td></td><td>Success</td></tr>'
        for index, name in enumerate(tests)
    )
    output = "".join(
        f'<h2 id="t{index}">{name}</h2><div><b>Description:</b> It tests.</div>'
        f'<div class="info">Start: 1.</div>{text}'
        for index, (name, text) in enumerate(tests.items())
    )
    node_rows = "".join(row(("Node:", each, "Validated")) for each in nodes)
    return (
        f"<html><table>{node_rows}{row(('Completed', '11/19/2024 8:32:40 PM'))}</table>"
        '<h2 id="1">Results by Category</h2><table><tr><td><a href="#2">All</a></td><td></td>'
        f'<td>Success</td></tr></table><h2 id="2">All</h2><table>{done}</table>{output}{end}'
    ).encode()
