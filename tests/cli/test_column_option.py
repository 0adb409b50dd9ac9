"""Tests for assigning the columns of a VM list on the command line."""

import json

import pytest

from tests.cli.running import run


@pytest.fixture
def vms(capsys, tmp_path):
    file = tmp_path / "vms.csv"
    file.write_text("Kone,Ytimet,Muisti,Levy\nerp,4,512,1\n,,,2")
    return lambda *columns: run(
        capsys, "vms", str(file), "--format=json", *(f"--column={each}" for each in columns)
    )


def test_columns_are_read_with_the_given_meanings_and_units(vms):
    result = json.loads(vms("kone=name", "Ytimet=vcpus", "Muisti=memory:MB", "Levy=disks:TiB")[1])

    (vm,) = result["vms"]
    assert (vm["name"], vm["vcpus"], vm["memory_gib"]) == ("erp", 4, 0.5)
    assert [disk["size_gib"] for disk in vm["disks"]] == [1024, 2048]
    assert result["disk_rows"] == [{"row": 3, "name": "erp"}]


@pytest.mark.parametrize(
    ("columns", "status"),
    [
        ((), 2),
        (("Kone=name", "Ytimet=vcpus"), 0),
        (("Kone=name", "Ytimet=vcpus", "Misspelled=memory"), 2),
        (("Kone=name", "Muisti=memory", "Levy=memory"), 2),
    ],
)
def test_missing_or_unusable_column_names_the_option_and_the_headers(vms, columns, status):
    code, out, error = vms(*columns)

    assert code == status
    assert "--column" in out + error
    assert "Muisti" in out + error
