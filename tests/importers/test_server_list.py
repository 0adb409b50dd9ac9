"""Tests for importing server price lists in the various forms that users write them."""

import pytest

from planner.importers.hardware_list import FaultyListError
from planner.importers.server_list import read_servers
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
def test_a_row_is_a_server(text):
    assert values(text) == [("R760", 64, 1024, 26_000.5, "")]


@pytest.mark.parametrize("price", ["$26,000", "USD 26000", "26000 USD", "US$ 26,000.00"])
def test_a_price_may_name_its_currency(price):
    assert values(f'{HEADS}R760,64,1024,"{price}"') == [("R760", 64, 1024, 26_000, "USD")]


@pytest.mark.parametrize(
    ("rows", "said"),
    [
        ("", "Row 2: there is no server."),
        ("R760,0,1024,5", 'Row 2, column Cores: "0" must be more than 0.'),
        ("R760,64,,5", "Row 2, column Memory GB: is empty. Enter a number."),
        ("R760,64,1024,free", 'Row 2, column Price: "free" has to be a number'),
        ("R760,64,1024,-5", 'Row 2, column Price: "-5" has to be a number'),
        (",64,1024,5", "Row 2, column Name: is empty."),
        (
            "R760,64,1024,5\nr760,64,2048,6",
            'Row 3, column Name: "r760" is in row 2 too. Give each server a name of its own.',
        ),
        (
            "A,64,1024,EUR 5\nB,64,1024,USD 5",
            "Row 3, column Price: is in USD, others are in EUR. Use one currency.",
        ),
    ],
)
def test_what_is_wrong_has_its_place_and_cure(rows, said):
    with pytest.raises(FaultyListError) as found:
        values(HEADS + rows)

    assert str(found.value).startswith(said)


def test_what_is_no_server_is_left_out_with_a_remark():
    rows = "R660,32,512,14000\nR760,64,1024,on request\nR860,,,\n* without VAT,,,\n"
    found = read_servers(f"{HEADS}{rows}{HEADS}R960,64,1024,26000\nTotal,96,1536,40000".encode())

    assert [each.name for each in found.servers] == ["R660", "R960"]
    assert found.notes == (
        'Row 3, column Price: "on request" has to be a number of 0 or more, such as 1024 or 1.5. '
        "The row is left out.",
        "Row 4, column Cores: is empty. Enter a number. The row is left out.",
        "Row 5, column Cores: is empty. Enter a number. The row is left out.",
        'Row 6: "Name" is a repeated header row. The row is left out.',
        'Row 8: "Total" is a row of totals. The row is left out.',
    )


def test_every_typed_row_has_to_be_a_server():
    with pytest.raises(FaultyListError, match='Row 3, column Price: "on request"'):
        read_servers(f"{HEADS}R660,32,512,14000\nR760,64,1024,on request".encode(), every=True)


@pytest.mark.parametrize(
    "heads",
    [
        "Server,Sockets,Cores per socket,RAM,Price",
        "Modell;CPUs;Kerne je CPU;Arbeitsspeicher (GB);Listenpreis",
        "Mod\u00e8le;Processeurs;C\u0153urs par processeur;M\u00e9moire (Go);Prix unitaire",
    ],
)
def test_cores_of_a_socket_are_multiplied(heads):
    row = "R760,2,16,512,14000"
    text = f"{heads}\n{row.replace(',', ';') if ';' in heads else row}"

    assert values(text) == [("R760", 32, 512, 14_000, "")]


def test_cores_beside_sockets_are_asked():
    text = "Server,Sockets,Cores,RAM,Price\nR760,2,16,512,14000"

    with pytest.raises(FaultyListError) as refused:
        values(text)

    assert str(refused.value) == (
        "Row 2, column Cores: may be 16 in all or 32, as there are 2 sockets. "
        'Call the column "Total cores" or "Cores per socket".'
    )
    assert values(text.replace("Cores", "Total cores"))[0][1] == 16
    assert values(text.replace("2,16", "1,16"))[0][1] == 16


@pytest.mark.parametrize(
    ("heads", "row"),
    [
        ("Artikel;Kerne;Arbeitsspeicher;Preis (EUR)", "R760;32;512;14.000,-"),
        ("Bezeichnung;Kerne;RAM in GB;Preis in \u20ac", "R760;32;512;14.000"),
        ("Nom;C\u0153urs;M\u00e9moire;Prix;Devise", "R760;32;512;14 000;EUR"),
        ("Name;Cores;Memory;Price;Currency;Total price", "R760;32;512;14000;\u20ac;28000"),
    ],
)
def test_prices_in_their_currency(heads, row):
    assert values(f"{heads}\n{row}") == [("R760", 32, 512, 14_000, "EUR")]


def test_the_price_of_several_is_not_that_of_one():
    with pytest.raises(FaultyListError, match="Row 1: Price is missing"):
        values("Name,Cores,Memory,Quantity,Total price\nR760,32,512,2,28000")


def test_a_file_that_is_no_list_is_refused():
    with pytest.raises(FaultyListError, match="CSV"):
        values(b"\x00\x01\x02")
