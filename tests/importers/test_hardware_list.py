"""Tests for importing hardware lists, as typed by users or resaved by Excel."""

import pytest

from planner.engine.importers.hardware_list import FaultyListError, read_hardware
from planner.engine.schema import Certification
from tests.support.workbooks import workbook


def one(text):
    """Parse a list with exactly one hardware model, and return ``(component, certifications)``.

    ``text`` is the content of the file, as text or bytes.
    """
    (model,) = read_hardware(text if isinstance(text, bytes) else text.encode()).models
    return model.part, model.certifications


@pytest.mark.parametrize(
    ("header", "cell", "watts"),
    [
        ("power_watts", '"2,200"', 2200),
        ("power_watts", "750", 750),
        ("Power (kW)", "1.1", 1100),
        ("Leistung in W", "1.100", 1100),
        ("Power", "1'100 W", 1100),
    ],
)
def test_power_in_any_notation_is_converted_to_watts(header, cell, watts):
    assert one(f"hardware,model,{header}\nserver,S1,{cell}")[0].power_watts == watts


@pytest.mark.parametrize(
    ("cells", "speed"), [("Speed (Mbit/s)\nnic,X,25000", 25), ("speed_gbps\nnic,X,100 GbE", 100)]
)
def test_nic_speed_with_unit_is_converted_to_gbps(cells, speed):
    assert one(f"hardware,model,{cells}")[0].speed_gbps == speed


CHECKED = "Hardware;Model;Certification;Certified for;Checked on;Processor vendor;TPM;Comment\n"
FOUND = Certification(
    status="certified", windows_server="2022", checked_on="2025-12-24", note="rack 4"
)


@pytest.mark.parametrize("date", ["2025-12-24", "24.12.2025", "12/24/2025", "24-Dec-25", "46015"])
def test_choice_labels_and_excel_date_formats_are_accepted(date):
    part, certifications = one(
        f"{CHECKED}Server;S1;CERTIFIED;Windows Server 2022;{date};AMD;2;rack 4"
    )

    assert certifications == (FOUND,)
    assert (part.processor.vendor, part.tpm) == ("amd", "2.0")


@pytest.mark.parametrize(
    ("row", "name"),
    [
        ("Node;Dell;R760;ja;Windows Server 2022 Datacenter;-", "R760"),
        ("Network adapter;Intel;E810;YES;WS2022;n/a", "Intel E810"),
        ("NIC;Intel;Intel E810;zertifiziert;2022;", "Intel E810"),
    ],
)
def test_synonyms_for_hardware_type_and_certification_are_accepted(row, name):
    part, certifications = one(f"Hardware;Vendor;Model;Certified;Certified for;Power\n{row}")

    assert part.model == name
    assert certifications == (Certification(status="certified", windows_server="2022"),)


def test_ambiguous_date_error_names_column_header_from_file():
    with pytest.raises(FaultyListError) as refused:
        one(f"{CHECKED}server;S1;certified;2022;5/6/2025;;;")

    assert str(refused.value) == (
        "Row 2, column Checked on: could mean 6 May 2025 or 5 June 2025. Enter the date as "
        "2025-05-06 or 2025-06-05."
    )


def test_day_month_order_is_inferred_from_another_row():
    rows = "server;S1;certified;2022;5/6/2025;;;\nserver;S2;certified;2022;5/30/2025;;;"

    models = read_hardware(f"{CHECKED}{rows}".encode()).models

    assert [each.certifications[0].checked_on for each in models] == ["2025-05-06", "2025-05-30"]


def test_unknown_columns_are_ignored_and_reported():
    found = read_hardware(b"hardware,model,Price,Remarks\nserver,S1,4000,spare")

    assert [each.part.model for each in found.models] == ["S1"]
    assert found.report.ignored == ("Price",)
    assert [str(each) for each in found.report.remarks] == [
        "Row 2, column Remarks: “spare” was skipped because notes belong to a certification."
    ]


def test_totals_row_is_skipped_and_reported():
    found = read_hardware(b"hardware,model,power_watts\nserver,S1,800\nTotal,,800")

    assert [each.part.power_watts for each in found.models] == [800]
    assert [str(each) for each in found.report.remarks] == [
        "Row 3: “Total” is a row of totals. This row was skipped."
    ]


def test_title_above_header_row_is_skipped():
    with pytest.raises(FaultyListError, match="Row 4, column Kind of hardware: "):
        one("Our servers\n\nKind of hardware,Model\ntoaster,T1")

    assert one("Our servers\n\nHardware,Model\nserver,S1")[0].model == "S1"


def test_hardware_list_is_found_on_second_sheet_of_workbook():
    rows = [["hardware", "model", "power_watts"], ["server", "S1", 1400]]

    assert one(workbook({"Notes": [["hello"]], "Servers": rows}))[0].power_watts == 1400
