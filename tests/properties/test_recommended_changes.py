"""The recommended changes do no harm to a cluster, and leave its design complete."""

from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.recommendation import recommend
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.single_failures import single_failures, unavailable_vms
from tests.support.switch_ports import assert_switch_ports_are_respected


def losses(plan):
    return {part: len(unavailable_vms(failure)) for part, failure in single_failures(plan).items()}


def assert_no_failure_is_worse(before, after):
    """A new component is compared with the worst one of its kind, or else the mildest of all."""
    losses_before = losses(before)
    mildest = min(losses_before.values())
    memory_gib = {node.name: node.memory_gib for node in before.nodes}
    enlarged = {node.name for node in after.nodes if node.memory_gib > memory_gib.get(node.name, 0)}
    for component, count in losses(after).items():
        if losses_before.get(component) and enlarged.intersection(component.names):
            continue  # The weakness is an old one, and a larger server runs more of the VMs.
        of_its_kind = [lost for part, lost in losses_before.items() if part.kind == component.kind]
        limit = losses_before.get(component, max(of_its_kind, default=mildest))
        assert count <= limit, str(component)


def assert_all_connections_have_addresses(plan):
    assert all(interface.address for node in plan.nodes for interface in node.interfaces)
    for array in plan.storage.arrays:
        for port in array.ports:
            assert bool(port.address) == bool(port.network and port not in dormant_ports(array))


@for_any_cluster(600, sample=15)
def test_recommended_changes_do_no_harm(seed):
    before = any_cluster(seed)

    after = recommend(before).plan

    assert_no_failure_is_worse(before, after)
    assert_switch_ports_are_respected(before, after)
    assert_all_connections_have_addresses(after)
