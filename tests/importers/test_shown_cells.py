"""Tests that workbook cells are read as Excel shows them."""

import pytest

from planner.engine.importers.vms.workbook import read_sheets
from tests.importers.cells import formatted
from tests.importers.vms.reading import VINFO, read
from tests.support.workbooks import MAIN, workbook


@pytest.mark.parametrize("from_a1", [False, True])
def test_cells_have_the_value_that_excel_shows(from_a1):
    shown = {
        (0.6, "0%"): "60%",
        (0.07, "0.00%"): "7%",
        (0.12125, "0.0\\ %"): "12.1250%",
        (1, "[Blue]#,##0%;-0%"): "100%",
        (60, '0" %"'): 60,
        (61, "0\\%"): 61,
        (0.6, "0.0_%"): 0.6,
        ("n/a", "0%"): "n/a",
        "#REF!": "#REF!",
        "=A1*2": "=A1*2",
    }
    data = formatted({"List": [["x"] * len(shown), list(shown)]}, top=3, left=27)

    (sheet,) = read_sheets(data, lambda _: (), from_a1=from_a1)

    assert sheet.rows[-1][-len(shown) :] == list(shown.values())


def test_percentages_are_found_in_cells_that_state_no_position():
    cells = '<row><c><v>1</v></c></row><row><c><v>0.5</v></c><c s="1"><v>0.5</v></c></row>'
    styles = '<cellXfs><xf numFmtId="0"/><xf numFmtId="9"/></cellXfs>'
    data = workbook(
        {"List": f'<worksheet xmlns="{MAIN}"><sheetData>{cells}</sheetData></worksheet>'},
        {"xl/styles.xml": f'<styleSheet xmlns="{MAIN}">{styles}</styleSheet>'},
    )

    (sheet,) = read_sheets(data, lambda _: ())

    assert sheet.rows[1] == [0.5, "50%"]


def test_utilization_formatted_as_a_percentage_is_read_in_every_format():
    listed = [["Name", "vCPUs", "CPU average"], ["app", 4, (0.6, "0%")]]
    hosts = [["Host", "# Cores", "CPU usage %"], ["esx", 32, (0.35, "0%")]]
    measured = [["VM Name", "Peak vCPU %"], ["app", (0.9, "0%")]]

    assert read(formatted({"VMs": listed})).machines[0].use.cpu_percent == 60
    assert read(formatted({"vInfo": VINFO, "vHost": hosts})).hosts[0].use.cpu_percent == 35
    optics = read(formatted({"VMs": listed, "VM Performance": measured}))
    assert optics.machines[0].use.peak_cpu_percent == 90
