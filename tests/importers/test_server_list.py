"""Tests for importing server price lists in the various forms that users write them."""

import pytest

from planner.engine.importers.hardware_list import FaultyListError
from planner.engine.importers.server_list import read_servers
from tests.support.workbooks import workbook

HEADS = "Name,Cores,Memory GB,Price\n"


def values(text):
    data = text if isinstance(text, bytes) else text.encode()
    return [
        (e.name, e.cores, e.memory_gib, e.price, e.currency) for e in read_servers(data).servers
    ]


@pytest.mark.parametrize(
    "text",
    [
        f"{HEADS}R760,64,1024,26000.5",
        f'{HEADS}R760,64 cores,1 TB,"26,000.50"',
        f"{HEADS}R760,\uff16\uff14,\uff11\uff10\uff12\uff14,\uff12\uff16\uff10\uff10\uff10.5",
        f"\ufeffOur prices\n\n{HEADS}R760,64,1024,26000.5\n,,,\n",
        "Price;Server;RAM (GiB);CPU cores\n26.000,50;R760;1.024;64",
        workbook({"A": [["Name", "Cores", "Memory TB", "Price"], ["R760", 64, 1, 26000.5]]}),
    ],
    ids=["plain", "units", "full-width digits", "a title", "German", "workbook"],
)
def test_server_row_is_parsed_in_every_supported_notation(text):
    assert values(text) == [("R760", 64, 1024, 26_000.5, "")]


@pytest.mark.parametrize("price", ["$26,000", "USD 26000", "26000 USD", "US$ 26,000.00"])
def test_currency_is_read_from_symbol_or_code_in_price_cell(price):
    assert values(f'{HEADS}R760,64,1024,"{price}"') == [("R760", 64, 1024, 26_000, "USD")]


@pytest.mark.parametrize(
    ("rows", "said"),
    [
        ("", "Row 2: the price list does not contain any servers."),
        ("R760,0,1024,5", "Row 2, column Cores: “0” must be greater than 0."),
        ("R760,64,,5", "Row 2, column Memory GB: cannot be empty. Enter a number."),
        ("R760,64,1024,free", "Row 2, column Price: “free” must be a number"),
        ("R760,64,1024,-5", "Row 2, column Price: “-5” must be a number"),
        (",64,1024,5", "Row 2, column Name: cannot be empty."),
        (
            "R760,64,1024,5\nr760,64,1024,6",
            "Row 3, column Name: “r760” is already used in row 2 for the same cores and memory.",
        ),
        (
            "A,64,1024,EUR 5\nB,64,1024,USD 5",
            (
                "Row 3, column Price: is in USD, but other prices are in EUR. Use the same "
                "currency for all prices."
            ),
        ),
    ],
)
def test_invalid_row_is_rejected_with_location_and_hint(rows, said):
    with pytest.raises(FaultyListError) as found:
        values(HEADS + rows)

    assert str(found.value).startswith(said)


def test_incomplete_rows_repeated_headers_and_totals_rows_are_skipped_with_note():
    rows = "R660,32,512,14000\nR760,64,1024,on request\nR860,,,\n* without VAT,,,\n"
    found = read_servers(f"{HEADS}{rows}{HEADS}R960,64,1024,26000\nTotal,96,1536,40000".encode())

    assert [each.name for each in found.servers] == ["R660", "R960"]
    assert tuple(map(str, found.report.remarks)) == (
        (
            "Row 3, column Price: “on request” must be a number that is 0 or greater, such as "
            "1024 or 1.5. This row was skipped."
        ),
        "Row 4, column Cores: cannot be empty. Enter a number. This row was skipped.",
        "Row 5, column Cores: cannot be empty. Enter a number. This row was skipped.",
        "Row 6: “Name” is a repeated header row. This row was skipped.",
        "Row 8: “Total” is a row of totals. This row was skipped.",
    )


def test_incomplete_row_is_rejected_when_every_row_is_required():
    with pytest.raises(FaultyListError, match="Row 3, column Price: “on request”"):
        read_servers(f"{HEADS}R660,32,512,14000\nR760,64,1024,on request".encode(), every=True)


@pytest.mark.parametrize(
    "headers",
    [
        "Server,Sockets,Cores per socket,RAM,Price",
        "Modell;CPUs;Kerne je CPU;Arbeitsspeicher (GB);Listenpreis",
        "Mod\u00e8le;Processeurs;C\u0153urs par processeur;M\u00e9moire (Go);Prix unitaire",
    ],
)
def test_cores_per_socket_are_multiplied_by_socket_count(headers):
    row = "R760,2,16,512,14000"
    text = f"{headers}\n{row.replace(',', ';') if ';' in headers else row}"

    assert values(text) == [("R760", 32, 512, 14_000, "")]


def test_cores_column_is_rejected_as_ambiguous_with_several_sockets():
    text = "Server,Sockets,Cores,RAM,Price\nR760,2,16,512,14000"

    with pytest.raises(FaultyListError) as refused:
        values(text)

    assert str(refused.value) == (
        "Row 2, column Cores: could mean a total of either 16 or 32 cores because the server has "
        "2 sockets. Rename the column to “Total cores” or “Cores per socket”."
    )
    assert values(text.replace("Cores", "Total cores"))[0][1] == 16
    assert values(text.replace("2,16", "1,16"))[0][1] == 16


@pytest.mark.parametrize(
    ("headers", "row"),
    [
        ("Artikel;Kerne;Arbeitsspeicher;Preis (EUR)", "R760;32;512;14.000,-"),
        ("Bezeichnung;Kerne;RAM in GB;Preis in \u20ac", "R760;32;512;14.000"),
        ("Nom;C\u0153urs;M\u00e9moire;Prix;Devise", "R760;32;512;14 000;EUR"),
        ("Name;Cores;Memory;Price;Currency;Total price", "R760;32;512;14000;\u20ac;28000"),
    ],
)
def test_currency_is_read_from_price_header_or_currency_column(headers, row):
    assert values(f"{headers}\n{row}") == [("R760", 32, 512, 14_000, "EUR")]


def test_total_price_column_is_not_accepted_as_unit_price():
    with pytest.raises(FaultyListError, match="Row 1: the Price column is missing"):
        values("Name,Cores,Memory,Quantity,Total price\nR760,32,512,2,28000")


def test_binary_file_is_rejected_as_price_list():
    with pytest.raises(FaultyListError, match=r"or a \.csv file"):
        values(b"\x00\x01\x02")
