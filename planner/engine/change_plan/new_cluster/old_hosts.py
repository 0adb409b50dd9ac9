"""What the hosts that run the VMs today mean for a migration."""

from collections.abc import Iterable, Iterator
from itertools import product
from typing import Literal

from planner.engine.analysis.placement.processors import is_known_to_accept
from planner.engine.change_plan.effects.vm_versions import SOURCE_VERSIONS, vms_needing_sse42
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.known_hardware.processors import generation_of, vendor_of
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.workload.vm_origins import has_only_physical, migrated_rows
from planner.engine.schema import OldHost, Processor, Vm
from planner.engine.vm_moves.choices import chosen_method, source_platform

Answer = Literal["version", "domain", "processor"]
ANY_HOST = OldHost(name="the existing hosts")
CAUSES: tuple[StopCause, ...] = ("version", "domain", "vendor", "generation")  # hardest first


def hosts_of(plan: Plan, vm: Vm | None = None) -> tuple[OldHost, ...]:
    """Return the hosts on which a VM may run, which is all of them unless its import says."""
    host = _hosts_by_name(plan).get((vm.source.host or "").casefold()) if vm and vm.source else None
    return (host,) if host else existing_hosts(plan) or (ANY_HOST,)


@once_per_plan
def _hosts_by_name(plan: Plan) -> dict[str, OldHost]:
    return {host.name.casefold(): host for host in existing_hosts(plan)}


def cause_on_hosts(plan: Plan, vm: Vm | None = None) -> StopCause | None:
    """Return what rules out a live migration from any of the hosts on which a VM may run."""
    by_host = host_causes(plan)
    causes = {by_host[host.name] for host in hosts_of(plan, vm)}
    return next((cause for cause in CAUSES if cause in causes), None)


def cause_via(plan: Plan, host: str, cause: StopCause | None) -> StopCause | None:
    """Return what stops a VM with that ``cause`` once it has moved to another existing host."""
    return next((other for other in CAUSES if other in (cause, host_causes(plan)[host])), cause)


def cause_on_all_hosts(plan: Plan) -> StopCause | None:
    if chosen_method(plan) != "hyper_v":
        return "conversion"
    stops_all = all(cause_on_hosts(plan, vm) for vm in migrated_rows(plan))
    return cause_on_hosts(plan) if stops_all else None


@once_per_plan
def host_causes(plan: Plan) -> dict[str, StopCause | None]:
    return {host.name: _cause(plan, host) for host in hosts_of(plan)}


def _cause(plan: Plan, host: OldHost) -> StopCause | None:
    accepted = SOURCE_VERSIONS[plan.oldest_version]
    if not accepted or host.windows_server not in (None, *accepted):
        return "version"
    if host.in_domain is False or plan.directory.mode == "workgroup":
        return "domain"
    cause = processor_cause([host.processor], (node.processor for node in plan.nodes))
    return None if cause == "generation" and enables_compatibility(plan) else cause


def processor_cause(
    origins: Iterable[Processor | None], destinations: Iterable[Processor | None]
) -> StopCause | None:
    """Return what is known to keep a running VM from moving to any of some processors."""
    sources = set(filter(None, origins))
    targets = set(filter(None, destinations))
    if len({vendor_of(processor) for processor in sources | targets} - {None}) > 1:
        return "vendor"
    for source, target in product(sources, targets):
        are_known = generation_of(source.model) and generation_of(target.model)
        if are_known and not is_known_to_accept(target, source):
            return "generation"
    return None


def missing_answers(plan: Plan, host: OldHost) -> Iterator[Answer]:
    """Yield what is unknown about a host, as far as it could still change how its VMs move."""
    cause = host_causes(plan)[host.name]
    if host.windows_server is None and cause != "version":
        yield "version"
    if host.in_domain is None and cause not in ("version", "domain"):
        yield "domain"
    if not (cause or (host.processor and vendor_of(host.processor))):
        yield "processor"


def has_proven_processors(plan: Plan, host: OldHost) -> bool:
    """Return whether the models show that the nodes' processors are no older than a host's."""
    source = host.processor or Processor()
    return bool(plan.nodes) and all(
        is_known_to_accept(node.processor, source) for node in plan.nodes
    )


def enables_compatibility(plan: Plan) -> bool:
    """Return whether the VMs get processor compatibility, because existing hosts become nodes."""
    return bool(kept_hosts(plan) and plan.live_migration.processor_compatibility)


def moves_in_compatibility_mode(plan: Plan) -> bool:
    """Return whether every VM can get that mode before it leaves the existing hosts."""
    return enables_compatibility(plan) and not vms_needing_sse42(plan)


def may_have_replicas(plan: Plan) -> bool:
    """Return whether the hosts could use Hyper-V Replica, which no list of their VMs shows."""
    versions = {host.windows_server or plan.windows_server for host in hosts_of(plan)}
    return (
        source_platform(plan) == "hyper_v"
        and versions != {"2008r2"}
        and not has_only_physical(plan)
    )
