"""Small designs and shorthands for the tests of the failure analysis."""

from dataclasses import replace

from planner.engine.analysis.failures import failure_matrix, parse_components, simulate_failure
from planner.engine.schema import Drive, Quorum, Witness
from tests.support.builders import a_vm, a_vm_disk, a_volume, example, storage

POOL = example("s2d-4node-2022")
CAPACITY = Drive(name="Data", media="ssd", count=4, size_gib=2000)
CACHE = Drive(name="Cache", media="nvme", count=2, size_gib=800)


def fail(plan, parts, **how):
    return simulate_failure(plan, parse_components(plan, parts), **how)


def labels(rows):
    return {row.title: row.loss.label for row in rows}


def single_failures(plan):
    return labels(failure_matrix(plan).singles)


def double_failures(plan):
    return labels(failure_matrix(plan).pairs)


def pool(racks, resiliency, drives=(CAPACITY,), **values):
    """Return a Storage Spaces Direct cluster with a node N1, N2 and so on for each of ``racks``.

    The switches are in a rack of their own.
    """
    nodes = tuple(
        replace(POOL.nodes[0], name=f"N{number}", rack=rack, drives=drives)
        for number, rack in enumerate(racks, start=1)
    )
    vm = a_vm("WEB", count=len(nodes), memory_gib=8, vcpus=2, disks=(a_vm_disk(volume="V1"),))
    defaults = {"vms": (vm,), "quorum": Quorum(witness=Witness(type="cloud"))}
    plan = replace(POOL, nodes=nodes, **(defaults | values))
    return storage(plan, volumes=(a_volume("V1", purpose="csv", resiliency=resiliency),))


def with_arrays(plan, **values):
    return storage(plan, arrays=tuple(replace(each, **values) for each in plan.storage.arrays))
