"""Tests the downtime of a task that drains each node so that MPIO can claim a new array."""

import pytest

from planner.engine.designer.changes.planned_changes import replace_array
from tests.documents.change_steps.changes import sound
from tests.documents.change_steps.reading import first_task


@pytest.mark.parametrize(
    ("storage", "memory", "downtime"),
    [("Fibre Channel", 128, "unknown"), ("Fibre Channel", 384, "none"), ("iSCSI", 128, "none")],
)
def test_new_array_is_harmless_only_if_its_drains_are(storage, memory, downtime):
    servers = [f"Fabrikam R2, Intel, 2 x 16 cores, {memory} GB"] * 2
    plan = replace_array(sound(storage=f"{storage}, 12 TB", servers=servers))

    assert first_task(plan, "add_array").downtime == downtime


def test_claim_gets_the_precautions_of_any_other_drain():
    plan = replace_array(sound(storage="Fibre Channel, 12 TB"))

    assert first_task(plan, "add_array").needs_window
    assert "stops all VMs" in first_task(plan, "add_array").risk
    assert first_task(plan, "prepare").work.tpm_vms
