"""Benchmark of checking a plan against the rules: ``.venv/bin/python -m bench.rules [rounds]``.

Each round checks every plan once, as a fresh ``Plan`` whose indexes have not been built yet. It
measures CPU time, so other load on the computer has little effect. The output shows the median, the
quartiles and how much longer each plan takes than the plan with half as many VMs (the median of the
per-round ratios). It then lists the slowest rules for the largest plans.

* ``alike``: an iSCSI plan that repeats the VMs of an example.
* ``varied``: the same plan, but every VM has its own sizes, guest OS and address.
* ``broken``: repeats the nodes and VMs of the example that has every type of fault.
* ``undecided``: repeats the nodes and VMs of the half-done example.

The last two produce the most findings.
"""

from __future__ import annotations

import gc
import sys
import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from ipaddress import ip_address
from statistics import median, quantiles

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.rules import RULES, check
from planner.engine.schema import Network, Vm, VmNic
from tests.support.large_plans import EXAMPLE, plan_of

ROUNDS = 20
SIZES = ((2, 12), (4, 40), (16, 200), (64, 1000), (64, 2000), (64, 4000), (64, 8000))
GUESTS = "10.64.0.0/16"
FIRST_GUEST = int(ip_address("10.64.0.2"))
SHOWN = 12


def build_varied_plan(nodes: int, vms: int) -> Plan:
    """Return the plan from ``plan_of``, changed so that no two VMs are identical."""
    plan = plan_of(nodes, vms)
    there = next(network for network in plan.networks if "vm" in network.purposes)
    return replace(
        plan,
        networks=tuple(replace(n, subnet=GUESTS) if n is there else n for n in plan.networks),
        vms=tuple(_vary_vm(vm, index, there) for index, vm in enumerate(plan.vms)),
    )


def _vary_vm(vm: Vm, index: int, there: Network) -> Vm:
    def assign_address(nic: VmNic) -> VmNic:
        address = str(ip_address(FIRST_GUEST + index)) if nic.vlan == there.vlan else None
        return replace(nic, address=address)

    return replace(
        vm,
        vcpus=1 + index % 16,
        memory_gib=1.0 + index % 61,
        disks=tuple(replace(disk, size_gib=40.0 + index % 977) for disk in vm.disks),
        nics=tuple(map(assign_address, vm.nics)),
        guest_os=f"Windows Server 2022, image {index % 499}",
    )


def make_plan_factory(example: str) -> Callable[[int, int], Plan]:
    """Return a function that builds plans of any size from an example's nodes and VMs."""
    base = plan_json.loads(EXAMPLE.with_name(f"{example}.json").read_bytes())

    def build_plan(nodes: int, vms: int) -> Plan:
        hosts = (base.nodes[index % len(base.nodes)] for index in range(nodes))
        guests = (base.vms[index % len(base.vms)] for index in range(vms))
        return replace(
            base,
            nodes=tuple(replace(each, name=f"N{index:03}") for index, each in enumerate(hosts)),
            vms=tuple(
                replace(each, name=f"V{index:05}", owners=(), depends_on=())
                for index, each in enumerate(guests)
            ),
            storage=replace(
                base.storage,
                volumes=tuple(replace(each, presented_to=None) for each in base.storage.volumes),
            ),
            quorum=replace(base.quorum, no_vote=()),
        )

    return build_plan


KINDS = {
    "alike": plan_of,
    "varied": build_varied_plan,
    "broken": make_plan_factory("broken-everything"),
    "undecided": make_plan_factory("half-done-2019"),
}


@dataclass
class Timed:
    """A benchmark plan and the CPU time that checking it took in each round."""

    kind: str
    plan: Plan
    took_ms: list[float] = field(default_factory=list)

    def time_check(self) -> None:
        """Check a fresh copy of the plan, without cached indexes, and record the CPU time."""
        fresh = replace(self.plan)
        start = time.process_time()
        check(fresh)
        self.took_ms.append((time.process_time() - start) * 1000)


def main(rounds: int) -> None:
    """Print the check time of each plan, then the slowest rules for the largest plans."""
    plans = [Timed(kind, build(*size)) for kind, build in KINDS.items() for size in SIZES]
    gc.freeze()  # like the server, so that the garbage collector does not rescan the plans
    for _ in range(rounds):
        for each in plans:
            each.time_check()
    print(f"{rounds} rounds; milliseconds of processor time; {len(RULES)} rules")
    print(f"{'kind':10}{'nodes':>6}{'VMs':>6}{'findings':>9}{'median':>9}{'quartiles':>17}  growth")
    for each, half in zip(plans, [None, *plans], strict=False):
        print(_line(each, half))
    for kind, build in KINDS.items():
        print(f"\nSlowest rules, {kind} at {SIZES[-1]}:")
        for took_ms, rule_id in sorted(slow_rules(build(*SIZES[-1])), reverse=True)[:SHOWN]:
            print(f"{took_ms:9.2f} {rule_id}")


def _line(each: Timed, half: Timed | None) -> str:
    nodes, vms = len(each.plan.nodes), len(each.plan.vms)
    low, _, high = quantiles(each.took_ms, n=4)
    growth = ""
    if half is not None and (len(half.plan.nodes), 2 * len(half.plan.vms)) == (nodes, vms):
        growth = f"{median(b / a for a, b in zip(half.took_ms, each.took_ms, strict=True)):.2f}"
    findings = len(check(each.plan).findings)
    return (
        f"{each.kind:10}{nodes:6}{vms:6}{findings:9}{median(each.took_ms):9.2f}"
        f"{low:9.2f}{high:8.2f}  {growth}"
    )


def slow_rules(plan: Plan) -> list[tuple[float, str]]:
    """Time each rule on a plan, and return a list of (CPU milliseconds, rule ID) pairs.

    Rules that do not apply to the plan's Windows Server version are skipped. The plan's indexes are
    built before the rules are timed.
    """
    check(plan)
    took = []
    for rule in RULES.values():
        if rule.level_for(plan.windows_server) is None:
            continue
        start = time.process_time()
        if rule.applies(plan) is True:
            list(rule.check(plan))
        took.append(((time.process_time() - start) * 1000, rule.id))
    return took


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else ROUNDS)
