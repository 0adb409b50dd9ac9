"""Each field declares whether a new value takes work."""

import pytest

from planner.engine.change_plan.operations.differences import differences
from planner.engine.schema import Host, Nic, Node, Operations, Witness


@pytest.mark.parametrize(
    ("old", "new", "is_work"),
    [
        (Operations(), Operations(update_source="WSUS"), False),
        (Operations(), Operations(management_tool="admin_center"), False),
        (Operations(), Operations(backup_interval_days=1), False),
        (Witness(), Witness(on_cluster=False, uses_dfs=False), False),
        (Operations(update_source="WSUS"), Operations(update_source="Intune"), True),
        (Witness(on_cluster=True), Witness(on_cluster=False), True),
        (Host(), Host(power_plan="high_performance"), True),
        (Node(name="N1", serial="A1"), Node(name="N1", serial="B2"), False),
        (Nic(name="P1", team="LAN"), Nic(name="P1"), True),
        (Nic(name="P1", driver="4.2"), Nic(name="P1"), False),
    ],
)
def test_difference_is_work_as_its_field_declares(old, new, is_work):
    assert any(differences(old, new)) is is_work
