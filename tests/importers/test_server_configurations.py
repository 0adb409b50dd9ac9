"""Tests for price lists that count processors in a column or repeat a model."""

import pytest

from planner.engine.importers.hardware_list import FaultyListError
from planner.engine.importers.server_list import read_servers
from planner.engine.vmware.move_settings import MoveSettings
from planner.web.design.nodes.sizing_forms import ServersForm

CONFIGURATIONS = b"""Model,CPU,RAM,Price
R760,2 x Xeon Gold 6526Y,384 GB,11000
R760,2 x Xeon Gold 6526Y,768 GB,15000
R760,2 x Xeon Gold 6526Y,768 GB,15000
R660,2 x Xeon Gold 6526Y,384 GB,10000
R660,2 x Xeon Gold 6426Y,384 GB,9000
"""


def read_with_count(headers):
    text = f"Name,{headers},Cores,RAM,Price\nR760,Xeon Gold 6526Y,2,16,384,9000"
    return read_servers(text.encode())


@pytest.mark.parametrize(
    "headers", ["Processor,CPU Qty", "CPU,Processor quantity", "CPU,CPU count"]
)
def test_column_with_the_processor_count_multiplies_the_cores(headers):
    assert read_with_count(headers).servers[0].cores == 32


def test_cores_of_an_unknown_processor_are_the_total_with_a_remark():
    servers, report = read_servers(b"Name,CPU Qty,Cores,RAM,Price\nF100,2,48,384,9000")

    assert servers[0].cores == 48
    assert "total for all 2 processors" in report.remarks[0].text


def test_unread_column_that_may_count_processors_gets_a_remark():
    servers, report = read_with_count("Processor,CPUs fitted")

    assert servers[0].cores == 16
    assert [remark.column for remark in report.remarks] == ["CPUs fitted"]
    assert not read_with_count("Processor,Rack units").report.remarks
    total = b"Name,CPUs fitted,Total cores,RAM,Price\nR760,2,32,384,9000"
    assert not read_servers(total).report.remarks


def test_rows_of_one_model_are_told_apart_by_their_configuration():
    servers = read_servers(CONFIGURATIONS).servers

    assert [(server.name, server.model, server.price) for server in servers] == [
        ("R760, 32 cores, 384 GiB", "R760", 11_000),
        ("R760, 32 cores, 768 GiB", "R760", 15_000),
        ("R660, Intel Xeon Gold 6526Y", "", 10_000),
        ("R660, Intel Xeon Gold 6426Y", "", 9000),
    ]


def test_saving_the_list_again_keeps_the_configurations():
    settings = MoveSettings(servers=read_servers(CONFIGURATIONS).servers)
    shown = ServersForm(None, None, settings=settings, currency="USD")

    assert read_servers(shown.initial["rows"].encode()).servers == settings.servers


@pytest.mark.parametrize(
    ("cores", "ending"),
    [("0", "The same applies to rows 3, 4, 5 and 36 more."), ("-{}", "30 more errors.")],
)
def test_many_errors_are_summarized(cores, ending):
    rows = [f"F{number},{cores.format(number)},256,9000" for number in range(40)]

    with pytest.raises(FaultyListError) as raised:
        read_servers("\n".join(["Name,Cores,RAM,Price", *rows]).encode())

    assert str(raised.value).endswith(ending)
    assert len(str(raised.value)) < 1000
    assert len(raised.value.faults) == 40
