"""A seeded property test: each cell of a VM list is used, ignored or named in a remark."""

import csv
import io
import random

import pytest

from tests.importers.vms.reading import read
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

UNREADABLE = ("#REF!", "#DIV/0!", "ask Ann", "-77")
TEXT = ("red", "blue")
MIB = ("8192", "65536")
# For each format: the columns that identify it, and optional ones. Each has valid values.
FORMATS = {
    "list": (
        {"Name": (), "vCPUs": ("2", "12")},
        {
            "Memory (GB)": ("8", "512"),
            "Memory assigned (MB)": ("4096", "786432"),
            "Count": ("2", "3"),
            "Sockets": ("2", "4"),
            "Cores per socket": ("2", "6"),
            "Disk 1 (GB)": ("40", "80"),
            "Disk 2 (GB)": ("100", "2 TB"),
            "Total disk size (GB)": ("140", "9000"),
            "Number of disks": ("1", "5"),
            "Disks in use (GiB)": ("20", "35"),
            "CPU average %": ("0.4", "60%"),
            "CPU peak %": ("70", "95"),
            "Power state": ("Running", "Off"),
            "Template": ("yes", "no"),
            "Generation": ("1", "2"),
            "Priority": ("High", "Low"),
            "Type": ("Physical", "Virtual"),
            "VLAN": ("10", "20"),
            "IP address": ("10.0.0.1", "10.0.0.2"),
            "Guest OS": TEXT,
            "Application": TEXT,
            "Owner": TEXT,
        },
    ),
    "RVTools": (
        {"VM": (), "CPUs": ("2", "12"), "Memory": MIB, "Powerstate": ("poweredOn", "poweredOff")},
        {
            "Total disk capacity MiB": MIB,
            "In Use MiB": MIB,
            "Template": ("True", "False"),
            "HA Restart Priority": ("high", "low"),
            "Cluster": TEXT,
            "Annotation": TEXT,
        },
    ),
    "HyperVToolsX": (
        {
            "Name": (),
            "VM Id": TEXT,
            "Cluster Name": TEXT,
            "Processor Count": ("2", "12"),
            "Host Name": (),
        },
        {
            "Memory Startup (MB)": MIB,
            "State": ("Running", "Off"),
            "Generation": ("1", "2"),
            "Notes": TEXT,
        },
    ),
    "Live Optics": (
        {"VM Name": (), "Virtual CPU": ("2", "12"), "Provisioned Memory (MiB)": MIB},
        {"Virtual Disk Size (MiB)": MIB, "IsRunning": ("TRUE", "FALSE"), "Host": TEXT},
    ),
}


def generate_list(chance, source):
    """Return the valid values by header, and rows with valid, empty and unreadable cells."""
    required, optional = FORMATS[source]
    columns = [*required.items(), *(each for each in optional.items() if chance.random() < 0.5)]
    chance.shuffle(columns)

    def cell(values, number):
        if not values:
            return f"vm{number}"
        is_valid = number == 0 or values is TEXT or chance.random() < 0.7
        return chance.choice(values if is_valid else ("", *UNREADABLE))

    return dict(columns), [[cell(values, number) for _, values in columns] for number in range(3)]


def read_rows(headers, rows, delimiter):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows([headers, *rows])
    return read(text.getvalue())


@pytest.mark.parametrize("source", FORMATS)
def test_every_cell_is_used_or_named_in_a_remark(source):
    for seed in range(count_cases(100)):
        chance = random.Random(seed)  # noqa: S311 - generates test cases
        columns, rows = generate_list(chance, source)
        delimiter = chance.choice(",;\t")
        found = read_rows(columns, rows, delimiter)
        report = found.report

        listed = [*(each.header for each in report.used), *report.ignored]
        assert sorted(listed) == sorted(columns), seed
        assert [vm.row for vm in found.machines] == [2, 3, 4], seed
        for number, (row, vm) in enumerate(zip(rows, found.machines, strict=True)):
            said = " ".join(each.text for each in report.remarks if each.row in (0, vm.row))
            for index, (header, values) in enumerate(columns.items()):
                if not values or not row[index] or header in report.ignored:
                    continue
                if row[index] not in values:
                    assert row[index] in said, (seed, header, row[index])
                elif number == 1:
                    changed = [*row]
                    changed[index] = values[1 - values.index(row[index])]
                    other = read_rows(columns, [rows[0], changed, rows[2]], delimiter)
                    assert other != found, (seed, header, row[index])
