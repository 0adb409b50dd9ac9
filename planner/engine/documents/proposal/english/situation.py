"""Proposal text on the client's current environment and the VMs in scope."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.unnamed_vms import has_invented_name
from planner.engine.core.text.formatting import TIMES
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.documents.content.blocks import Block, Strong, Text
from planner.engine.documents.content.document import NO_BREAK
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
    sentence,
    vms as count_vms,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.schema import Vm

MAX_NAMES = 20  # VM names and ranges. With more, the list moves to the appendix.
APPENDIX = "Appendix: virtual machines"
UNKNOWN = "an unspecified operating system"
IN_SCOPE = "This proposal covers the following virtual machines. Let us know if any are missing."


class _Limits(NamedTuple):
    systems: int
    names_per_system: int


LIMITS = _Limits(systems=30, names_per_system=200)
FORMER_LIMITS = _Limits(systems=6, names_per_system=12)


def background(proposal: Proposal) -> list[Text]:
    """Return the consultant's description of the current environment."""
    own_text = proposal.offer.situation
    return [Text(text) for text in (own_text.text if own_text else ()) if text.strip()]


def vms_in_scope(proposal: Proposal) -> Iterator[Block]:
    """Yield the list of the VMs, or a reference to the appendix that has it."""
    facts = proposal.best
    if _has_appendix(proposal):
        yield Text(
            f"This proposal covers the {count_vms(facts.vm_count)} in the appendix.",
            calculated="scope",
        )
    elif lines := list(_vm_lines(facts, FORMER_LIMITS if proposal.has_former_layout else LIMITS)):
        parts = [IN_SCOPE]
        for line in lines:
            parts += ("\n", *line)
        yield Text(tuple(parts))


def vm_appendix(proposal: Proposal) -> tuple[Block, ...]:
    if not _has_appendix(proposal):
        return ()
    return Text(IN_SCOPE), *map(Text, _vm_lines(proposal.best, LIMITS))


def _has_appendix(proposal: Proposal) -> bool:
    if proposal.has_former_layout or proposal.is_assessment:
        return False
    plan = proposal.best.plan
    return len(_name_items([vm for vm in plan.vms if not has_invented_name(plan, vm)])) > MAX_NAMES


def _vm_lines(facts: Facts, limits: _Limits) -> Iterator[tuple[str, ...]]:
    """Yield a compact list of the VMs by operating system, so that the client can verify the list.

    Yield nothing if no VM has a name or guest OS that a user entered.
    """
    groups = _group_by_guest_os(facts, limits)
    knows_guest_os = any(group.guest_os != UNKNOWN for group in groups)
    if not knows_guest_os and not any(group.names for group in groups):
        return
    for group in groups:
        label = sentence(count_vms(group.size))
        if knows_guest_os:
            label += f" with {group.guest_os}"
        if group.names:
            yield Strong(f"{label}:"), f" {group.names}"
        else:
            yield (Strong(label),)


class _VmGroup(NamedTuple):
    guest_os: str
    size: int
    names: str = ""


def _group_by_guest_os(facts: Facts, limits: _Limits) -> list[_VmGroup]:
    """Return the largest groups first, and combine the smallest if there are too many."""
    vms_by_guest_os: dict[str, list[Vm]] = {}
    for vm in facts.plan.vms:
        guest_os = vm.guest_os if vm.guest_os and facts.is_known(vm, "guest_os") else UNKNOWN
        vms_by_guest_os.setdefault(guest_os, []).append(vm)
    groups = []
    for guest_os, vms in vms_by_guest_os.items():
        named_vms = [vm for vm in vms if not has_invented_name(facts.plan, vm)]
        size = sum(vm.count for vm in vms)
        groups.append(_VmGroup(guest_os, size, _names(named_vms, size, limits.names_per_system)))
    groups.sort(key=lambda group: -group.size)
    if len(groups) <= limits.systems:
        return groups
    other_count = sum(group.size for group in groups[limits.systems - 1 :])
    return [*groups[: limits.systems - 1], _VmGroup("other operating systems", other_count)]


def _name_items(vms: list[Vm]) -> list[str]:
    single = name_ranges(vm.name for vm in vms if vm.count == 1)
    return [
        *single,
        *(f"{vm.count:,}{NO_BREAK}{TIMES}{NO_BREAK}{vm.name}" for vm in vms if vm.count > 1),
    ]


def _names(vms: list[Vm], total: int, max_names: int) -> str:
    """List VM names, using ranges and counts for groups, and count the rest of ``total``."""
    texts = _name_items(vms)
    names = ", ".join(texts[:max_names])
    if len(texts) > max_names:
        return f"{names} and others"
    unnamed = total - sum(vm.count for vm in vms)
    return f"{names} and {count_with_noun(unnamed, 'other VM')}" if names and unnamed else names
