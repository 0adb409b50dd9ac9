"""Tests for reading the build record CSV, as written by the scripts or resaved by a user."""

import csv
from datetime import UTC, datetime

import pytest

from planner.engine.importers import build_record
from planner.engine.importers.build_record import NoRecordError, OtherFileError, read_record
from tests.importers.build_records import PLAN, as_csv


def test_build_record_written_by_script_is_parsed():
    (line,) = read_record(as_csv({"Message": 'He said "no"\r\nand left'}).encode("utf-8-sig")).lines

    assert line.started == datetime(2026, 12, 23, 13, 5, 9, tzinfo=UTC)
    assert (line.plan, line.node, line.step, line.result) == (PLAN, "HV01", "05.10", "done")
    assert (line.message, line.account) == ('He said "no"\nand left', "CONTOSO\\ann")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("delimiter", [",", ";", "\t"])
def test_build_record_resaved_by_spreadsheet_is_parsed(encoding, delimiter):
    saved = {"Started": "23.12.2026 14:05", "Ended": "23.12.2026 14:06", "Message": "Größe"}
    text = as_csv(saved, delimiter=delimiter, quoting=csv.QUOTE_MINIMAL)

    (line,) = read_record(text.encode(encoding)).lines

    assert line.started.isoformat() == "2026-12-23T14:05:00"  # the node's local time
    assert line.message == "Größe"


@pytest.mark.parametrize(
    ("text", "hour"), [("12/23/2026 2:05:09 PM", 14), ("12/23/2026 12:05 AM", 0)]
)
def test_us_timestamps_with_am_and_pm_are_parsed(text, hour):
    (line,) = read_record(as_csv({"Started": text, "Ended": text}).encode()).lines

    assert (line.started.day, line.started.hour) == (23, hour)


def test_invalid_lines_are_reported_and_valid_lines_are_kept():
    """A node that lost power may leave a truncated line or NUL bytes in the file."""
    text = as_csv({"Message": "two\r\nlines"}, {"Result": "don"}, {"Started": "later"}, {})

    record = read_record(text.encode() + b"\0\0\0" + f'"{PLAN}","HV01","05.1'.encode())

    assert len(record.lines) == 2
    assert record.faults == (
        "line 4: “don” is not a valid result. Enter done, failed, restart or skipped.",
        (
            "line 5: “later” in the Started column is not a valid time. Enter a date and time "
            "such as 2026-11-30T14:05:00."
        ),
        (
            "line 7: the Title, Started and Ended fields are empty. Enter the missing information "
            "or delete the line. The other lines were imported."
        ),
    )


@pytest.mark.parametrize("column", ["Started", "Ended"])
@pytest.mark.parametrize(
    "text",
    [
        "2026-12-23T25:00:00",
        "23.12.2026 25:00",
        "23.12.2026 24:00",
        "23.12.2026 14:60",
        "23.12.2026 14:05:60",
        "12/23/2026 2:60 PM",
    ],
)
def test_out_of_range_time_is_reported_with_our_own_message(column, text):
    """Python's message, such as "hour must be in 0..23", must not reach the user."""
    record = read_record(as_csv({column: text}, {}).encode())

    assert len(record.lines) == 1
    assert record.faults == (
        f"line 2: “{text}” in the {column} column is not a valid time. Enter a date and time "
        "such as 2026-11-30T14:05:00.",
    )


def test_last_second_of_day_is_accepted():
    text = "23.12.2026 23:59:59"

    (line,) = read_record(as_csv({"Started": text, "Ended": text}).encode()).lines

    assert line.started.isoformat() == "2026-12-23T23:59:59"


def test_ambiguous_date_is_reported_with_both_possible_dates():
    record = read_record(as_csv({"Started": "3/4/2026 14:05", "Ended": "3/4/2026 14:06"}).encode())

    assert record.lines == ()
    assert "Enter the date as 2026-03-04 or 2026-04-03" in record.faults[0]


@pytest.mark.parametrize("data", [b"", b"@{ Plan = 'x' }", b"%PDF-1.7\0\0", b"Name;Memory\nSQL;8"])
def test_file_that_is_not_a_build_record_is_rejected_as_wrong_file_type(data):
    with pytest.raises(OtherFileError):
        read_record(data)


def test_missing_column_is_named_in_error():
    headers = [each for each in build_record.COLUMNS if each != "Result"]

    with pytest.raises(NoRecordError, match="line 1: the Result column is missing"):
        read_record(as_csv({}, headers=headers).encode())


def test_build_record_over_line_or_byte_limit_is_rejected(monkeypatch):
    monkeypatch.setattr(build_record, "MAX_LINES", 2)
    assert len(read_record(as_csv({}, {}).encode()).lines) == 2
    with pytest.raises(NoRecordError, match="this file has more than"):
        read_record(as_csv({}, {}, {}).encode())

    monkeypatch.setattr(build_record, "MAX_BYTES", 10)
    with pytest.raises(NoRecordError, match="larger than"):
        read_record(as_csv({}).encode())
