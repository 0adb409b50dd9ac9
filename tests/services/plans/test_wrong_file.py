"""Tests for the message shown when a file uploaded as a plan is of another type."""

import pytest

from planner.engine.core.hardware.components import HardwareModel
from planner.engine.importers.hardware_list import hardware_list
from planner.engine.importers.table_export import write_table
from planner.engine.schema import Nic
from planner.services.plans import wrong_file
from planner.services.plans.wrong_file import wrong_file_message
from tests.support.builders import EXAMPLES
from tests.support.commands import ROOT

pytestmark = pytest.mark.slow

DATA = ROOT / "tests" / "data"
HARDWARE = write_table(hardware_list([HardwareModel(Nic(name="-", model="Example 25G"))]), "csv")
WORKBOOK = write_table(hardware_list([HardwareModel(Nic(name="-", model="Example 25G"))]), "xlsx")


@pytest.mark.parametrize(
    ("data", "said"),
    [
        (b"Name;vCPUs;RAM GB\r\nWEB01;2;8\r\n", wrong_file.VMS.format(count="1 VM")),
        (
            "\ufeffName\tvCPUs\tMemory (GB)\r\nWEB01\t2\t8\r\nSQL01\t4\t16\r\n".encode("utf-16-le"),
            wrong_file.VMS.format(count="2 VMs"),
        ),
        (HARDWARE, wrong_file.HARDWARE_LIST),
        (WORKBOOK, wrong_file.HARDWARE_LIST),
        ((DATA / "validation-report" / "windows-2016.htm").read_bytes(), wrong_file.REPORT),
        (b"\x89PNG\r\n\x1a\n and so on", wrong_file.UNKNOWN),
    ],
    ids=["list", "list as UTF-16", "hardware", "hardware workbook", "validation report", "picture"],
)
def test_non_plan_upload_gets_message_for_detected_file_type(data, said):
    assert wrong_file_message(data) == said


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_plan_json_and_pdf_get_no_wrong_file_message(encoding):
    text = (EXAMPLES / "article-fc.json").read_text("utf-8")

    assert wrong_file_message(text.encode(encoding)) == ""
    assert wrong_file_message(b"%PDF-1.7") == ""


def test_rvtools_workbook_is_recognized_as_vm_list():
    said = wrong_file_message((DATA / "rvtools" / "example1.xlsx").read_bytes())

    assert said.startswith("This file is a list of ")
    assert said.endswith("on the Workload step.")
