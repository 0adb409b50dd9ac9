from django.template.loader import render_to_string

from planner.engine.importers.import_report import (
    ImportRemark,
    ImportReport,
    UsedColumn,
    column_name,
    join_reports,
    report_lines,
)

REPORT = ImportReport(
    (UsedColumn("Name", "Name"), UsedColumn("RAM", "Memory (GiB)")),
    ("Owner",),
    (ImportRemark("A sheet was skipped."), ImportRemark("“x” is not a number.", 4, "Nodes")),
)


def test_report_lines_name_columns_and_remarks():
    assert report_lines(join_reports([REPORT, REPORT])) == [
        "Columns used: Name, “RAM” as Memory (GiB)",
        "Columns ignored: Owner",
        "A sheet was skipped.",
        "Nodes, row 4: “x” is not a number.",
    ]
    assert report_lines(ImportReport()) == []


def test_column_without_header_is_named_by_its_letter():
    assert [column_name(" ", 2), column_name("", 26), column_name("RAM\n(GB)", 0)] == [
        "Column C (no header)",
        "Column AA (no header)",
        "RAM (GB)",
    ]


def test_long_report_shows_every_remark_and_column():
    remarks = tuple(ImportRemark(f"Remark {row}.", row) for row in range(1, 30))
    report = ImportReport(REPORT.used, tuple(f"<{n}>" for n in range(20)), remarks)
    html = render_to_string("parts/_import_report.html", {"report": report})
    assert all(html.count(each.text) == 1 for each in remarks)
    assert "as Memory (GiB)" in html
    assert "&lt;19&gt;" in html
