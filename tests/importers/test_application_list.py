"""Tests for importing lists that assign VMs to applications."""

import pytest

from planner.engine.importers.application_list import ListedVm, read_applications
from planner.engine.importers.hardware_list import FaultyListError


def test_application_list_import_skips_vms_without_an_application():
    text = "My waves\n\nServer;Anwendung;Criticality\nerp1;ERP;High\nsql1;ERP;\nold;;\n"

    assert read_applications(text.encode()).vms == (
        ListedVm("erp1", "ERP", "high"),
        ListedVm("sql1", "ERP"),
    )


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        (
            "",
            (
                "Row 1: the VM and Application columns are missing. The list needs columns named "
                "“VM” and “Application”."
            ),
        ),
        (
            "VM,Application\nweb,\n",
            (
                "Row 2: none of the VMs is assigned to an application. Fill in the “Application” "
                "column."
            ),
        ),
        (
            "VM,Application\n,Shop\n",
            "Row 2: the list does not name any VMs. Fill in the “VM” column.",
        ),
        (
            "VM,Application,Criticality\nweb,Shop,very\n",
            (
                "Row 2, column Criticality: “very” is not a valid criticality. Enter low, medium "
                "or high."
            ),
        ),
    ],
)
def test_invalid_application_list_is_rejected_with_hint(text, fault):
    with pytest.raises(FaultyListError) as error:
        read_applications(text.encode())

    assert str(error.value) == fault
