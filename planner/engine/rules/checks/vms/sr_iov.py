"""Rules about SR-IOV: the teams that it bypasses, and its requirements for switch, NIC and VM."""

from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.guest_os import parse_guest_os
from planner.engine.core.workload.vms import group_by_vm, virtual_nics
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.checks.vms.vms import is_old_or_32_bit
from planner.engine.rules.facts import source
from planner.engine.schema import Vm, VmNic


@once_per_plan
def _sr_iov_nics_by_vm(plan: Plan) -> list[tuple[Vm, list[VmNic]]]:
    """Return (VM, its SR-IOV NICs) for each VM that has a virtual NIC with SR-IOV enabled."""
    return group_by_vm((vm, nic) for vm, nic in virtual_nics(plan) if nic.sr_iov)


@rule(
    since("2012", Level.ADVICE),
    title="SR-IOV on an LBFO team",
    why=(
        "SR-IOV traffic bypasses the host, so an LBFO team provides neither load balancing nor "
        "failover for that traffic."
    ),
    remedy=(
        "Disable SR-IOV on the virtual switch, or give each VM two virtual NICs and team them in "
        "the guest OS."
    ),
    source=source("W-LBFO"),
    facts=("NET-50",),
    applies=lambda plan: bool(plan.teams) and bool(plan.virtual_switches),
)
def over_an_lbfo_team(plan: Plan) -> Iterator[Problem | Unknown]:
    for switch in plan.virtual_switches:
        team = plan.team_by_name.get((switch.via or "").casefold())
        if team is None or team.kind not in ("lbfo", None) or switch.sr_iov is False:
            continue
        if switch.sr_iov is None:
            yield Unknown(path("virtual_switches", switch.name), "sr_iov")
        elif team.kind is None:
            yield Unknown(path("teams", team.name), "kind")
        else:
            message = (
                f"Virtual switch “{switch.name}” has SR-IOV enabled but is bound to LBFO team "
                f"“{team.name}”."
            )
            yield Problem(path("virtual_switches", switch.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="SR-IOV disabled on the VM's virtual switch",
    why=(
        "If SR-IOV is disabled on the virtual switch, the VM is not assigned a virtual function, "
        "so its traffic passes through the switch as usual."
    ),
    remedy="Enable SR-IOV when you create the virtual switch, or disable SR-IOV for the VM.",
    source=source("PRACTICE"),
    facts=("NET-50",),
    applies=lambda plan: bool(_sr_iov_nics_by_vm(plan)),
)
def not_on_the_switch(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that requests SR-IOV on a virtual switch that was created without it."""
    unknown: dict[str, None] = {}
    for vm, nics in _sr_iov_nics_by_vm(plan):
        lacking = []
        for nic in nics:
            switch = plan.virtual_switch_by_name.get((nic.virtual_switch or "").casefold())
            if switch is None:
                continue
            if switch.sr_iov is None:
                unknown[switch.name] = None
            elif not switch.sr_iov:
                lacking.append(switch.name)
        if lacking:
            message = (
                f"{vm.name} is configured to use SR-IOV, but SR-IOV is disabled on "
                f"{join_names(lacking)}."
            )
            yield Problem(vm_subject(vm), message)
    for name in unknown:
        yield Unknown(path("virtual_switches", name), "sr_iov")


@rule(
    since("2012", Level.ADVICE),
    title="SR-IOV switch uses NICs without SR-IOV support",
    why=(
        "A VM cannot get an SR-IOV virtual function from a NIC that does not support SR-IOV, so "
        "its traffic over that NIC passes through the virtual switch as usual."
    ),
    remedy="Use SR-IOV-capable NICs on every node, or disable SR-IOV on the virtual switch.",
    source=source("PRACTICE"),
    facts=("NET-50",),
    applies=lambda plan: any(switch.sr_iov for switch in plan.virtual_switches),
)
def not_on_the_nic(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual switch that has SR-IOV enabled on NICs that do not support it."""
    for switch in plan.virtual_switches:
        if not switch.sr_iov:
            continue
        lacking = []
        for node in plan.nodes:
            for nic in plan.nics_below(node, switch.name).nics:
                if nic.sr_iov is None:
                    yield Unknown(path("nodes", node.name, "nics", nic.name), "sr_iov")
                elif not nic.sr_iov:
                    lacking.append(f"{nic.name} on {node.name}")
        if lacking:
            nics = "a NIC that does" if len(lacking) == 1 else "NICs that do"
            message = (
                f"{switch.name} has SR-IOV enabled but uses {nics} not support SR-IOV "
                f"({join_names(lacking)})."
            )
            yield Problem(path("virtual_switches", switch.name), message)


@rule(
    since("2012", Level.ADVICE),
    title="Guest OS does not support SR-IOV",
    why=(
        "SR-IOV requires a 64-bit guest OS. Windows guests must run at least Windows 8 or "
        "Windows Server 2012."
    ),
    remedy="Disable SR-IOV for the VM, or use a newer guest OS.",
    source=source("W-BPA-SRIOV"),
    more_sources=(source("W-FEATGEN"),),
    origin="bpa",
    applies=lambda plan: bool(_sr_iov_nics_by_vm(plan)),
)
def guest_too_old(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm, _ in _sr_iov_nics_by_vm(plan):
        if vm.guest_os is None:
            yield Unknown(vm_subject(vm), "guest_os")
        elif is_old_or_32_bit(parse_guest_os(vm.guest_os)):
            message = (
                f"{vm.name} is configured to use SR-IOV, which its guest OS ({vm.guest_os}) does "
                "not support."
            )
            yield Problem(vm_subject(vm), message)
