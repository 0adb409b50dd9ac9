"""A direct cable between two nodes has no link until the second node has been changed."""

from planner.engine.change_plan import change_plan
from planner.engine.documents.change_steps import task_steps
from planner.engine.recommendation import recommend
from tests.recommendation.running_clusters import pair


def test_steps_of_the_first_node_need_no_link_on_its_direct_ports():
    plan = recommend(pair()).plan
    visits = [task for task in change_plan(plan).tasks if task.kind == "visit_node"]

    first, second = ({step.action: step for step in task_steps(plan, task)} for task in visits)

    commands = " ".join(first["configure-network"].commands)
    assert commands.count("netsh interface ipv4 set address") == 2
    assert "New-NetIPAddress" not in commands
    assert second.keys() - first.keys() == {"configure-cluster-networks"}
    for action in ("recable", "configure-network", "check-node"):
        assert "NIC5 and NIC6" in first[action].result
        assert first[action].result == second[action].result
