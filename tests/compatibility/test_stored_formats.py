"""Stored values that look like sentences but have a fixed format."""

from planner.engine.analysis.spare_lun import is_usual_omission
from planner.engine.core.workload.host_devices import local_disk_device, local_drives
from planner.models import ClientReply
from planner.services.links.acceptance_answers import not_confirmed
from planner.services.plans.summaries import undo_summary


def test_local_disks_are_written_and_read_in_the_stored_format():
    stored = "disk on D: and E: of HV01"

    assert local_disk_device({"E:", "D:"}, "HV01") == stored
    assert local_drives(stored) == "D: and E: on HV01"
    assert local_drives("USB dongle") == ""


def test_stored_acceptance_gives_option_order_and_answers():
    order = ["Purchase order number: No", "Optional item ordered: Training (€900, excluding VAT)"]
    doubts = ["Your server room has two separate power circuits: No", "Racks: two: I do not know"]
    lines = [*order, *doubts, "The room is cooled: Yes", "No"]
    reply = ClientReply(option="B: Two sites: stretched", text="\n".join(lines))

    answers = not_confirmed(reply)

    assert reply.option_key == "B"
    assert [str(each) for each in answers] == doubts
    assert [each.has_one_circuit for each in answers] == [True, False]


def test_stored_reason_marks_the_validation_that_is_left_out_by_default():
    stored = "The storage is validated from all nodes on a spare LUN, which stops no VM."

    assert is_usual_omission(stored)
    assert not is_usual_omission("The client refuses the outage.")


def test_markers_of_stored_revision_summaries_are_recognized():
    assert undo_summary("Wizard: 3 nodes") == "Undone: 3 nodes"
    assert undo_summary("Undone: 3 nodes") == "Redone: 3 nodes"
    assert undo_summary("Redone: 3 nodes") == "Undone: 3 nodes"
