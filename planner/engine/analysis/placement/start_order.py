"""Detects circular dependencies in the start order of VMs."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import dependent_vms


def circular_dependencies(plan: Plan) -> Iterator[list[str]]:
    """Yield each dependency cycle between VMs once, as a list of VM names.

    A depth-first search follows the dependencies, and finds a cycle whenever it returns to a VM on
    its current chain. It does not use recursion, because a chain can have thousands of VMs.
    """
    vms = {vm.name.casefold(): vm for vm in dependent_vms(plan)}
    finished: set[str] = set()
    for start, start_vm in vms.items():
        if start in finished:
            continue
        # Each VM on the chain, with the dependencies that have yet to be followed.
        chain = {start: map(str.casefold, start_vm.depends_on)}
        while chain:
            current = next(reversed(chain))
            dependency = next(chain[current], None)
            if dependency is None:
                chain.popitem()
                finished.add(current)
            elif dependency in chain:
                names = list(chain)
                cycle = names[names.index(dependency) :]
                yield [vms[name].name for name in cycle]
            elif dependency in vms and dependency not in finished:
                chain[dependency] = map(str.casefold, vms[dependency].depends_on)
