"""The wizard, answer files and price lists read a number of processors alike."""

import pytest

from planner.engine.core.text.processor_counts import processor_count
from planner.engine.designer.questions.server_texts import server
from planner.engine.importers.server_list import read_servers
from planner.web.design.nodes.server_cells import COLUMNS, split_description

KIT = "Intel Xeon-Gold 6248R (3.0GHz/24-core/205W) FIO Processor Kit for HPE ProLiant DL360 Gen10"


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("2xXeon Gold 6248R", 2),
        ("2 * Xeon Gold 6248R", 2),
        ("2 Xeon Gold 6248R", 2),
        ("(2x) Xeon Gold 6248R", 2),
        ("(1) Xeon Gold 6248R", 1),
        ("single Xeon Gold 6248R", 1),
        ("Xeon Gold 6248R x2", 2),
        ("Xeon Gold 6248R X1", 1),
        ("Xeon Gold 6248R 2x", 2),
        ("Xeon Gold 6248R (2x)", 2),
        ("Xeon Gold 6248R (Qty: 1)", 1),
        ("2 x Xeon Gold 6248R Kit for HPE ProLiant DL380 Gen10 Plus", 2),
        (f"1 x {KIT}", 1),
        (f"{KIT} x2", 2),
    ],
)
def test_count_is_read_before_or_after_the_processor(text, count):
    empty_row = dict.fromkeys(column.name for column in COLUMNS)

    cells = split_description("processor", empty_row | {"product": "F100", "processor": text})
    (offer,) = read_servers(f"Name,Processor,RAM,Price\nF100,{text},256,9000".encode()).servers

    assert cells["sockets"] == server(f"F100, {text}")["sockets"] == count
    assert "6248R" in cells["processor"]
    assert offer.cores == count * 24


@pytest.mark.parametrize(
    "text",
    [
        "EPYC 7373X",
        "Xeon X5670",
        "2 x Intel X710, Xeon Gold 6248R",
        "Xeon Gold 6248R, Intel X710 x2",
        "Xeon Gold 6248R 32 GB x 8",
        "Xeon Gold 6248R PSU x2",
        "R640 Xeon Gold 6248R x3",
    ],
)
def test_count_of_something_else_is_not_taken(text):
    assert processor_count(text) == 0


def test_kit_names_the_server_unless_another_is_given():
    assert server(KIT)["server_model"] == "ProLiant DL360 Gen10"
    assert server(f"{KIT}, HPE DL380 Gen10")["server_model"] == "DL380 Gen10"
