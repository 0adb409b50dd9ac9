"""Small random plans with hard-to-place VMs, and an exact solver that decides if the VMs fit."""

from dataclasses import replace
from functools import cache
from random import Random

import highspy
import numpy as np

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.schema import CapacityPolicy, Cluster, ClusterProperties
from tests.support.builders import a_nic, a_node, a_plan, a_vm

SIZES_GIB = (1, 2, 3, 4, 6, 8, 12, 16, 24, 32)
NICS = ("NIC1", "NIC2")
GROUPS = ("one", "two")


def a_case(seed):
    """Return a random plan with two to six nodes that are nearly full or slightly overfull."""
    random = Random(seed)  # noqa: S311 - plans, no secrets
    names = [f"HV{index}" for index in range(1, random.randint(2, 6) + 1)]
    vms = tuple(a_random_vm(random, index, names) for index in range(random.randint(3, 20)))
    enforced = random.random() < 0.3
    fill = random.uniform(0.75, 1.02)
    needed = sum(vm.count * vm.memory_gib for vm in vms) / fill / len(names)
    vcpus = sum(vm.count * vm.vcpus for vm in vms) / random.uniform(0.75, 1.02) / len(names)
    uneven = random.random() < 0.5
    nodes = []
    for name in names:
        part = random.choice((0.5, 1, 1.5)) if uneven else 1
        nics = tuple(a_nic(nic) for nic in NICS if random.random() < 0.8)
        nodes.append(
            a_node(
                name,
                memory_gib=max(round(needed * part), 4) + 4,
                nics=nics,
                sockets=1,
                cores_per_socket=max(round(vcpus * part), 1),
            )
        )
    limit = 1 if random.random() < 0.5 else None
    return a_plan(
        *nodes,
        windows_server="2016",
        vms=vms,
        capacity=CapacityPolicy(host_reserve_gib=4, vcpus_per_core_limit=limit),
        cluster=Cluster(properties=ClusterProperties(enforced_anti_affinity=enforced)),
    )


def a_random_vm(random, index, names):
    vm = a_vm(
        f"VM{index}",
        memory_gib=random.choice(SIZES_GIB),
        vcpus=random.choice((1, 2, 4, 8)),
        count=random.choice((1, 1, 1, 2, 3)),
        priority=random.choice(("high", "medium", "low", None)),
    )
    if random.random() < 0.15:
        vm = replace(vm, owners=tuple(random.sample(names, random.randint(1, len(names)))))
    if random.random() < 0.2:
        vm = replace(vm, anti_affinity=random.choice(GROUPS))
    if random.random() < 0.05:
        vm = replace(vm, dedicated_nic=random.choice(NICS))
    return vm


def fits(plan, nodes):
    """Return whether all VMs fit on the nodes, using integer programming.

    Each entry in ``plan.vms`` can stand for several identical VMs. There is one variable for each
    combination of entry and node.
    """
    vms = plan.vms
    if not nodes:
        return not vms
    highest = [[_most(plan, vm, node) for node in nodes] for vm in vms]
    rows = [
        ({(v, n): 1 for n in range(len(nodes))}, vm.count, vm.count) for v, vm in enumerate(vms)
    ]
    for n, node in enumerate(nodes):
        everything = range(len(vms))
        usable = node_memory(plan, node).usable_gib
        rows.append(({(v, n): vms[v].memory_gib for v in everything}, 0, usable))
        if plan.capacity.vcpus_per_core_limit is not None:
            rows.append(({(v, n): vms[v].vcpus for v in everything}, 0, node.processor.cores))
        rows += [_at_most_one(n, [vm.dedicated_nic == nic for vm in vms]) for nic in NICS]
        if plan.cluster.properties.enforced_anti_affinity:
            rows += [_at_most_one(n, [vm.anti_affinity == one for vm in vms]) for one in GROUPS]
    return solved(highest, rows)


def _at_most_one(node, chosen):
    return {(v, node): 1 for v, is_chosen in enumerate(chosen) if is_chosen}, 0, 1


def _most(plan, vm, node):
    """Return how many of the identical VMs in the entry ``vm`` may run on ``node``: all or none.

    The result is 0 if the node is not a possible owner or lacks the VM's dedicated NIC.
    """
    if vm.owners and node.name not in vm.owners:
        return 0
    if vm.dedicated_nic and vm.dedicated_nic not in [nic.name for nic in node.nics]:
        return 0
    return vm.count


def solved(highest, rows):
    """Return whether a matrix of integer variables has values that satisfy all constraints.

    Each variable ranges from zero to its entry in the matrix ``highest``. Each constraint in
    ``rows`` is ``({(row, column): factor}, low, high)``, and requires the weighted sum of those
    variables to lie between ``low`` and ``high``.
    """
    width = len(highest[0])
    starts, columns, values = [0], [], []
    for row, _, _ in rows:
        columns += [v * width + n for v, n in row]
        values += row.values()
        starts.append(len(columns))
    upper = np.array(highest, dtype=float).ravel()
    lp = highspy.HighsLp()
    lp.num_col_, lp.num_row_ = len(upper), len(rows)
    lp.col_cost_, lp.col_lower_, lp.col_upper_ = np.zeros(len(upper)), np.zeros(len(upper)), upper
    lp.row_lower_ = np.array([low for _, low, _ in rows], dtype=float)
    lp.row_upper_ = np.array([high for _, _, high in rows], dtype=float)
    lp.a_matrix_.format_ = highspy.MatrixFormat.kRowwise
    lp.a_matrix_.start_ = np.array(starts)
    lp.a_matrix_.index_ = np.array(columns)
    lp.a_matrix_.value_ = np.array(values, dtype=float)
    lp.integrality_ = [highspy.HighsVarType.kInteger] * len(upper)
    solver = _solver()
    solver.passModel(lp)
    solver.run()
    status = solver.getModelStatus()
    assert status in (highspy.HighsModelStatus.kOptimal, highspy.HighsModelStatus.kInfeasible)
    return status == highspy.HighsModelStatus.kOptimal


@cache
def _solver():
    solver = highspy.Highs()
    solver.setOptionValue("output_flag", False)
    solver.setOptionValue("threads", 1)
    return solver
