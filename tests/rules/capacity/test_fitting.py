from planner.engine.rules import RULES
from planner.engine.schema import CapacityPolicy, Cluster, ClusterProperties
from tests.support.builders import a_node, a_plan, a_vm


def cluster(*vms, nodes=3, memory_gib=14, limit=None, growth=0, enforced=None):
    """Return a plan with ``vms`` whose nodes each have 10 GiB of memory for VMs by default.

    ``limit`` is the maximum number of vCPUs per core, ``growth`` is the growth reserve in percent,
    and ``enforced`` says whether anti-affinity is enforced. The plan uses Windows Server 2016, so
    that no memory goes to the CSV cache.
    """
    return a_plan(
        *(
            a_node(f"HV{number}", memory_gib=memory_gib, sockets=1, cores_per_socket=4)
            for number in range(1, nodes + 1)
        ),
        vms=vms,
        windows_server="2016",
        capacity=CapacityPolicy(
            host_reserve_gib=4, vcpus_per_core_limit=limit, growth_percent=growth
        ),
        cluster=Cluster(properties=ClusterProperties(enforced_anti_affinity=enforced)),
    )


def test_rule_for_vms_that_fit_on_no_node_after_failures_does_not_apply_to_single_node_plan():
    applies = RULES["fitting.no-place-after-failures"].applies

    assert applies(cluster(a_vm())) is True
    assert applies(cluster(a_vm(), nodes=1)) is False
