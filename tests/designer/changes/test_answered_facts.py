"""Which answers in a planned change describe the running cluster."""

import pytest

from clusterwright import quick_start
from planner.engine.core.paths import change_part, path
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.answered_facts import split_answers
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_servers,
    upgrade_windows,
)

pytestmark = pytest.mark.slow


def rename_node(today):
    return change_part(start_change(today), "nodes/HV01", name="North", former_name="HV01")


def add_memory(today):
    return change_part(start_change(today), "nodes/HV01", memory_gib=2048)


@pytest.mark.parametrize(
    ("change", "subject", "values", "in_today"),
    [
        (rename_node, "nodes/North", {"serial": "A1"}, ["nodes/HV01/serial"]),
        (add_node, "nodes/HV01", {"memory_gib": 1536}, ["nodes/HV01/memory_gib"]),
        (add_memory, "nodes/HV01", {"memory_gib": 1536}, []),
        (upgrade_windows, "nodes/HV01", {"firmware": "2.1"}, ["nodes/HV01/firmware"]),
        (upgrade_windows, "nodes/HV01", {"update_level": "26100.1"}, []),
        (replace_servers, "host", {"secure_boot_2023": True}, []),
        (start_change, "host", {"smb_priority": 4}, []),
        (start_change, "", {"notes": "The client cables the racks."}, []),
    ],
)
def test_only_answers_about_what_is_kept_go_to_today(change, subject, values, in_today):
    plan = change(quick_start({"scenario": "existing_cluster", "windows_server": "2022"}))

    facts, planned = split_answers(plan, change_part(plan, subject, **values))

    assert [path(*names) for names in facts] == in_today
    assert len(facts) + len(planned) == 1
