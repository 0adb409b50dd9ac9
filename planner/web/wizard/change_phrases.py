"""Puts changed answers into words, for the preview of a change and for the plan's history."""

from collections.abc import Iterator
from dataclasses import replace

from planner.core.formatting import (
    and_list,
    choice,
    gbps,
    gib,
    join_names,
    percent,
    pluralize,
    tb,
)
from planner.core.labels import lower_first, version_name
from planner.sizing.answers import Answers, NicKind
from planner.sizing.vms import make_vms
from planner.web.wizard.draft import Draft
from planner.web.wizard.fields import Choice
from planner.web.wizard.step_form import StepForm

IN_PHRASES = (  # the fields that have a phrase of their own
    *("windows_server", "nodes", "storage", "vm_", "held", "failures", "growth"),
    *("cores", "memory", "capacity", "nics", "speed", "rdma"),
)


def describe_changes(draft: Draft, after: Answers) -> list[str]:
    """Return a phrase for each answer that the user changed, such as "4 nodes instead of 3"."""
    phrases = [*_about_workload(draft.before, after), *_about_hardware(draft.before, after)]
    phrases += [
        _about_field(form, name)
        for form, name in draft.changed_fields
        if not name.startswith(IN_PHRASES)
    ]
    first, *rest = phrases or ["answers confirmed" if draft.is_changed else "design completed"]
    return [first if first.startswith("iSCSI") else first[0].upper() + first[1:], *rest]


def _about_field(form: StepForm, name: str) -> str:
    label = lower_first(form.label(name))
    if isinstance(form.fields[name], Choice):
        return f"{label} set to “{form.describe(name, form.data[name])}”"
    return f"{label} changed"


def _about_vms(before: Answers, after: Answers) -> Iterator[str]:
    more = sum(vm.count for vm in after.vms) - sum(vm.count for vm in before.vms)
    if more:
        yield pluralize(abs(more), f"{'more' if more > 0 else 'fewer'} VM")
    was = {vm.name: replace(vm, count=1) for vm in make_vms(before)}
    now = {vm.name: replace(vm, count=1) for vm in make_vms(after)}
    if resized := [name for name, vm in now.items() if was.get(name, vm) != vm]:
        yield f"new sizes for {join_names(resized)}"
    elif not more:
        yield "VM list changed"


def _about_workload(before: Answers, after: Answers) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.windows_server != before.windows_server:
        yield " instead of ".join(version_name(e.windows_server) for e in (after, before))
    if "vms" in changed:
        yield from _about_vms(before, after)
    if "growth_percent" in changed:
        now, was = percent(after.growth_percent), percent(before.growth_percent)
        yield f"{now} growth per year instead of {was}"
    if "failures" in changed:
        yield f"{pluralize(after.failures, 'node failure')} to survive instead of {before.failures}"


def _about_hardware(before: Answers, after: Answers) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.nodes != before.nodes:
        yield f"{pluralize(after.nodes, 'node')} instead of {before.nodes}"
    if "server.cores_per_socket" in changed and after.server.cores_per_socket:
        yield f"{after.server.cores_per_socket} cores per socket"
    if "server.memory_gib" in changed and after.server.memory_gib:
        yield f"{gib(after.server.memory_gib)} of memory per node"
    if after.storage != before.storage:
        yield " instead of ".join(choice(e.storage, "Storage.type") for e in (after, before))
    if "usable_gib" in changed and after.usable_gib:
        yield f"{tb(after.usable_gib, 2)} of usable capacity"
    elif "usable_gib" in changed and after.storage == before.storage:
        yield "capacity sized for the VMs"
    if len(after.nics) != len(before.nics):
        yield f"{len(after.nics)} NIC ports per node instead of {len(before.nics)}"
    if after.nics != before.nics and (
        len(after.nics) == len(before.nics) or set(after.nics) != set(before.nics)
    ):
        yield f"NICs with {and_list(dict.fromkeys(map(_about_nic, after.nics)))}"


def _about_nic(kind: NicKind) -> str:
    speed_gbps, rdma = kind
    return gbps(speed_gbps) + ("" if rdma == "none" else f" {choice(rdma, 'Nic.rdma')}")
