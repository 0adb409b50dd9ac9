"""Checks whether the nodes at the other sites can run the VMs when a whole site is lost.

The VMs are placed as in the failure analysis, so both give the same answer. Quorum and storage are
not considered here, because the nodes need the capacity even if the failover is manual.
"""

from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.model import Placement, bitmask, missing_fields, vm_instances
from planner.engine.analysis.placement.placement import place_all
from planner.engine.analysis.quorum.sites import SiteNodes, site_topology
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.schema.vms import Growth, Vm


@dataclass(frozen=True, slots=True)
class SiteLoad:
    """The demand on the remaining nodes, either today or with the planned growth.

    ``left_out`` lists the VMs that may run on those nodes but find no room. If ``proven`` is false,
    the search found no room for them but did not prove that there is none.
    """

    memory_gib: float
    vcpus: float
    left_out: tuple[str, ...]
    proven: bool


@dataclass(frozen=True, slots=True)
class SiteLoss:
    """The capacity that remains without the ``nodes`` of one site, and the demand on it.

    ``cores`` and ``max_vcpus`` are None if a processor or the plan's limit is not set. ``stranded``
    VMs cannot leave the site whatever the capacity, so they are not part of the demand.
    """

    site: str
    nodes: tuple[str, ...]
    available_gib: float
    cores: int | None
    max_vcpus: float | None
    stranded: tuple[str, ...]
    today: SiteLoad
    grown: SiteLoad

    @property
    def fits(self) -> bool:
        """Return whether every VM that may leave the site finds room, today and with growth."""
        return not (self.today.left_out or self.grown.left_out)

    def spare_gib(self, load: SiteLoad) -> float:
        """Return the memory that is free under ``load``, which is negative for a shortfall."""
        return round(self.available_gib - load.memory_gib, 6)

    def describe_shortfall(self, load: SiteLoad) -> str:
        """Return a clause that says why some VMs do not fit under ``load``."""
        if self.spare_gib(load) < 0:
            return (
                f"the remaining nodes are {format_rounded(-self.spare_gib(load))} GiB short of "
                f"the {format_rounded(load.memory_gib)} GiB of memory that the VMs need"
            )
        if self.max_vcpus is not None and load.vcpus > self.max_vcpus + 1e-6:
            return (
                f"the VMs need {format_rounded(load.vcpus)} vCPUs, but the plan allows only "
                f"{format_rounded(self.max_vcpus)} on the remaining nodes"
            )
        vms = pluralize(len(load.left_out), "VM")
        if load.proven:
            return f"no suitable node has enough free capacity for {vms}"
        return f"no suitable node was found for {vms}"


def nodes_without_site(plan: Plan) -> tuple[tuple[str, str], ...]:
    """Return the (subject, field) pairs of the nodes that have no site in a stretched cluster."""
    if len({node.site.casefold() for node in plan.nodes if node.site}) < 2:
        return ()
    return tuple((path("nodes", node.name), "site") for node in plan.nodes if not node.site)


@once_per_plan
def site_losses(plan: Plan) -> tuple[SiteLoss, ...]:
    """Return the result of losing each site that has nodes.

    The result is empty if the nodes are at one site, or if VMs, sizes or a node's site are missing.
    """
    return tuple(_simulate_site_loss(plan, site) for site in _sites_to_lose(plan))


def site_lacks_memory(plan: Plan) -> bool:
    """Return whether the totals alone show that the grown VMs do not fit without some site."""
    for site in _sites_to_lose(plan):
        vms = _vms_to_keep_running(plan, _stranded_vms(plan, site))
        if _memory_needed(vms, plan.capacity.growth) > _memory_left(plan, site):
            return True
    return False


def _sites_to_lose(plan: Plan) -> list[SiteNodes]:
    sites = [site for site in site_topology(plan).places if site.nodes]
    return [] if len(sites) < 2 or not plan.vms or missing_fields(plan) else sites


def worst_site_loss(plan: Plan) -> SiteLoss | None:
    """Return the loss of the site that leaves the least capacity, or None if there is no result."""
    return max(
        site_losses(plan),
        key=lambda site_loss: (
            len(site_loss.today.left_out),
            len(site_loss.grown.left_out),
            -site_loss.spare_gib(site_loss.grown),
        ),
        default=None,
    )


def _simulate_site_loss(plan: Plan, site: SiteNodes) -> SiteLoss:
    nodes = [node for node in plan.nodes if node.name not in site.nodes]
    core_counts = [node.processor.cores for node in nodes]
    cores = None if None in core_counts else sum(count or 0 for count in core_counts)
    limit = plan.capacity.vcpus_per_core_limit
    max_vcpus = None if cores is None or limit is None else cores * limit

    stranded = _stranded_vms(plan, site)
    vms = _vms_to_keep_running(plan, stranded)
    vcpus = sum([vm.vcpus or 0 for vm in vms.values()])
    exceeds_ratio = max_vcpus is not None and vcpus > max_vcpus + 1e-6

    up = {node.name.casefold() for node in nodes}
    # A site must be sized within the vCPU-to-core ratio, but a placement enforces that only with
    # ``growth``. Today's load therefore uses it too if the load already exceeds the ratio.
    today = _site_load(vms, place_after_failure(plan, up, growth=exceeds_ratio), Growth())
    grown = today
    if any(plan.capacity.growth):
        grown = _site_load(vms, place_after_failure(plan, up, growth=True), plan.capacity.growth)
    return SiteLoss(
        site=site.name,
        nodes=site.nodes,
        available_gib=_memory_left(plan, site),
        cores=cores,
        max_vcpus=max_vcpus,
        stranded=stranded,
        today=today,
        grown=grown,
    )


def _stranded_vms(plan: Plan, site: SiteNodes) -> tuple[str, ...]:
    """Return the VMs that may not run outside a site, or are tied to one of its nodes."""
    other_nodes = bitmask(
        index for index, node in enumerate(plan.nodes) if node.name not in site.nodes
    )
    stranded = []
    for name, vm in vm_instances(plan).items():
        is_tied_to_site = vm.tied and place_all(plan).hosts.get(name) in site.nodes
        if is_tied_to_site or not vm.kind.nodes & other_nodes:
            stranded.append(name)
    return tuple(stranded)


def _vms_to_keep_running(plan: Plan, stranded: tuple[str, ...]) -> dict[str, Vm]:
    vms = {name: instance.vm for name, instance in vm_instances(plan).items()}
    for name in stranded:
        del vms[name]
    return vms


def _memory_needed(vms: dict[str, Vm], growth: Growth) -> float:
    return round(sum([vm.memory_gib or 0 for vm in vms.values()]) * (1 + growth.memory / 100), 6)


def _memory_left(plan: Plan, site: SiteNodes) -> float:
    nodes = [node for node in plan.nodes if node.name not in site.nodes]
    return round(sum(node_memory(plan, node).usable_gib or 0 for node in nodes), 6)


def _site_load(vms: dict[str, Vm], placement: Placement, growth: Growth) -> SiteLoad:
    vcpus = sum([vm.vcpus or 0 for vm in vms.values()])
    return SiteLoad(
        memory_gib=_memory_needed(vms, growth),
        vcpus=round(vcpus * (1 + growth.vcpus / 100), 6),
        left_out=tuple(name for name in placement.not_placed if name in vms),
        proven=placement.proven,
    )
