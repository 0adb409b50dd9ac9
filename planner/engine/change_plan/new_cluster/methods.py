"""Decides whether a VM can move to the new cluster while it runs."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import product

from planner.engine.analysis.placement.processors import is_known_to_accept
from planner.engine.analysis.plan_field import PlanField
from planner.engine.change_plan.effects.vm_versions import can_import
from planner.engine.change_plan.new_cluster.old_hosts import (
    cause_on_all_hosts,
    hosts_of,
    moves_in_compatibility_mode,
    processor_cause,
)
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.core.hardware.known_hardware.processors import generation_of, vendor_of
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import has_local_disk
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.schema import Node, OldHost, Vm


def cause_for_all(old: Plan | None, new: Plan) -> StopCause | None:
    """Return what stops every VM. ``old`` is None for hosts that no baseline describes."""
    if old is None:
        return cause_on_all_hosts(new)
    if not can_import(replace(new, baseline=old)):
        return "version"
    directories = (old.directory, new.directory)
    domains = {directory.domain.casefold() for directory in directories if directory.domain}
    if len(domains) > 1 or any(directory.mode == "workgroup" for directory in directories):
        return "domain"
    sources = {node.processor for node in old.nodes}
    cause = processor_cause(sources, (node.processor for node in new.nodes))
    return None if cause == "generation" and old.live_migration.processor_compatibility else cause


def cause_for_vm(vm: Vm) -> StopCause | None:
    if has_shared_disk(vm):
        return "shared"
    if vm.has_virtual_hba or any(disk.format == "pass_through" for disk in vm.disks):
        return "lun"
    if vm.local_device and not has_local_disk(vm):
        return "device"
    return None


def assumes_processors(old: Plan, new: Plan) -> bool:
    """Return whether the models do not show that running VMs can move to the new processors."""
    sources = {node.processor for node in old.nodes}
    targets = {node.processor for node in new.nodes}
    return not all(
        is_known_to_accept(target, source) for source, target in product(sources, targets)
    )


def may_lack_features(old: Plan | None, new: Plan) -> bool:
    """Return whether only the pilot can show that the new processors accept running VMs.

    Newer generations drop features too, as Intel's Ice Lake did with MPX.
    """
    uses_compatibility = (
        old.live_migration.processor_compatibility if old else moves_in_compatibility_mode(new)
    )
    if uses_compatibility:
        return False
    sources: Sequence[Node | OldHost] = old.nodes if old else hosts_of(new)
    models = {server.processor.model if server.processor else None for server in sources}
    models |= {node.processor.model for node in new.nodes} or {None}
    return None in models or len({generation_of(model) or model for model in models}) > 1


def missing_for_live_move(old: Plan, new: Plan) -> Iterator[PlanField]:
    """Yield the unset values that decide whether VMs can keep running.

    A processor that is not chosen yet can be ordered to suit the old ones, whatever those are.
    """
    if not old.vms:
        yield "", "vms"
    if None in (old.directory.mode, new.directory.mode):
        yield "directory", "mode"
    has_model = any(node.processor.model for node in new.nodes)
    has_vendor = any(vendor_of(node.processor) for node in new.nodes)
    for node in old.nodes:
        if has_model and not node.processor.model:
            yield path("nodes", node.name), "processor/model"
        elif has_vendor and not vendor_of(node.processor):
            yield path("nodes", node.name), "processor/vendor"
