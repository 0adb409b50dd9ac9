"""Tests that no command acts on a value that the plan only assumes about the running cluster."""

import re

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import parts_at, with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.documents.change_steps import task_steps, way_back_steps
from planner.engine.documents.change_steps.blanks import LABELS
from tests.documents.change_steps.changes import sound
from tests.documents.change_steps.reading import steps_of, text_of

pytestmark = pytest.mark.slow

UNANSWERED = dict.fromkeys(("cluster_name", "node_names", "lan", "domain", "storage_cabling"))
NAMED_AT_INSTALLATION = ("nodes/*/nics/*/name", "teams/*/name")
# These values also occur in commands that do not set them.
PARAMETERS = {
    "networks/*/vlan": "-VlanId",
    "virtual_switches/*/bandwidth_mode": "-MinimumBandwidthMode",
}


def follow_advice(today):
    return with_baseline(clusterwright.recommend(today).plan, today)


def replace_encrypted_array(today):
    return replace_array(with_value(today, "storage/volumes/*/bitlocker", True))


def assumed_values(today):
    """Yield the field and the text of each assumed value, as a command would have it."""
    for field in LABELS:
        for names, value in parts_at(today, field):
            if value and is_assumed(today, *names):
                for entry in value if isinstance(value, tuple) else (value,):
                    yield field, f"{PARAMETERS[field]} {entry}" if field in PARAMETERS else entry


def commands_without_blanks(plan, task):
    steps = (*task_steps(plan, task), *way_back_steps(plan, task))
    return re.sub("<[^<>]*>", "", "\n".join(line for step in steps for line in step.commands))


@pytest.mark.parametrize(
    ("edit", "answers"),
    [
        (replace_array, {"storage": "SMB"}),
        (add_node, {"storage": "iSCSI"}),
        (add_node, {"domain_controllers": "none", "witness": "disk", "windows_server": "2025"}),
        (add_node, {"storage": "Storage Spaces Direct"}),
        (replace_array, {"storage": "iSCSI", "witness": "disk"}),
        (replace_servers, {"storage": "Fibre Channel"}),
        (replace_encrypted_array, {"windows_server": "2019"}),
        (upgrade_windows, {"storage": "iSCSI"}),
        (follow_advice, {"switches": 1, "teaming": "LACP"}),
        (follow_advice, {"storage": "SMB", "witness": "none", "domain_controllers": "inside"}),
    ],
)
def test_no_assumed_value_reaches_a_command(edit, answers):
    today = sound(**UNANSWERED | {"witness": "file share"} | answers)
    plan = edit(today)
    tasks, values = change_plan(plan).tasks, set(assumed_values(today))
    assert tasks
    assert values

    leaks = []
    for task in tasks:
        commands = commands_without_blanks(plan, task)
        for field, value in values:
            if task.kind in ("add_node", "upgrade_windows") and field in NAMED_AT_INSTALLATION:
                continue
            if re.search(rf"(?<![\w-]){re.escape(value)}(?![\w-])", commands, re.IGNORECASE):
                leaks.append((task.title, field, value))

    assert leaks == []


def test_vm_name_with_brackets_is_printed_where_it_is_only_compared():
    today = sound(vms="Web [2]: 1 x 2/8/100")
    plan = with_value(start_change(today), "vms/*/priority", "low")

    printed = text_of(steps_of(plan, "change_settings"))

    assert "'Web [2]'" in printed
    assert "-Name $name" not in printed
