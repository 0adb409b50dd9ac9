"""A physical server needs memory on the cluster, but is on none of the hosts that are kept."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from tests.support.kept_hosts import standalone_hosts, three_esxi_hosts
from tests.support.requests import plan_text, proposal_text

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    "plan",
    [
        lambda: standalone_hosts(2, vms="Web: 20 x 2/8/100; FS: 2 x 4/48/100 physical"),
        lambda: standalone_hosts(2, vms="Web: 10 x 2/8/100; FS: 2 x 4/32/100 physical"),
        lambda: three_esxi_hosts(vms="Web: 10 x 2/8/100; FS: 2 x 4/32/100 physical"),
    ],
    ids=["full", "hyper_v", "esxi"],
)
def test_physical_server_is_migrated_but_never_moves_between_hosts(plan):
    plan = plan()

    change = change_plan(plan)

    assert not change.obstacles
    turns = [task.work for task in change.tasks if isinstance(task.work, EmptyHost | ReuseHost)]
    assert turns
    assert not [move.vm for turn in turns for move in turn.moves if move.vm.startswith("FS")]
    assert sum(vm.startswith("FS") for wave in change.vm_moves for vm in wave.vms) == 2
    assert "FS" in plan_text(plan)
    assert "FS" in proposal_text(plan)
