"""Tests for importing lists that assign VMs to applications."""

import pytest

from planner.importers.application_list import ListedVm, read_applications
from planner.importers.hardware_list import FaultyListError


def test_application_list_import_skips_vms_without_an_application():
    text = "My waves\n\nServer;Anwendung;Criticality\nerp1;ERP;High\nsql1;ERP;\nold;;\n"

    assert read_applications(text.encode()) == (
        ListedVm("erp1", "ERP", "high"),
        ListedVm("sql1", "ERP"),
    )


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("", "Row 1: VM and Application are missing. Name the columns VM and Application."),
        ("VM,Application\nweb,\n", "Row 2: no VM has an application. Enter them."),
        (
            "VM,Application,Criticality\nweb,Shop,very\n",
            'Row 2, column Criticality: "very" is no criticality: write low, medium or high.',
        ),
    ],
)
def test_invalid_application_list_is_rejected_with_hint(text, fault):
    with pytest.raises(FaultyListError) as error:
        read_applications(text.encode())

    assert str(error.value) == fault
