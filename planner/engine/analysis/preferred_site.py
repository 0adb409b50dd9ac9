"""Chooses the preferred site of a stretched cluster.

The cluster starts VMs at its preferred site after a cold start, and dynamic quorum keeps that
site's votes in a tie. The best choice is therefore the site that can run the most on its own.
"""

from collections import Counter
from typing import NamedTuple

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.fault_domains import fault_domains
from planner.engine.analysis.quorum.sites import site_topology
from planner.engine.core.plan import Plan

# One reason for each criterion in ``preferred_site``, worded to follow "because".
REASONS = (
    "most of the primary storage is there",
    "it holds the quorum witness",
    "it has the most nodes",
)
TIE = "one of the equivalent sites has to be chosen"


class PreferredSite(NamedTuple):
    name: str
    reason: str

    def is_named(self, name: str) -> bool:
        return self.name.casefold() == name.casefold()


def preferred_site(plan: Plan) -> PreferredSite | None:
    """Return the site to prefer and why, or None unless all nodes are assigned to several sites."""
    topology = site_topology(plan)
    csv_gib = _csv_gib_by_site(plan)
    scores = {}
    for index, site in enumerate(topology.places):
        if site.nodes:
            has_witness = index == topology.witness
            scores[site.name] = (csv_gib[site.name.casefold()], has_witness, len(site.nodes))
    if len(scores) < 2:
        return None

    best, runner_up, *_ = sorted(scores, key=lambda name: scores[name], reverse=True)
    if csv_gib.total() > 0 and csv_gib[best.casefold()] == csv_gib.total():
        return PreferredSite(best, "the primary storage is there")
    for reason, score, other_score in zip(REASONS, scores[best], scores[runner_up], strict=True):
        if score != other_score:
            return PreferredSite(best, reason)
    return PreferredSite(best, TIE)


def _csv_gib_by_site(plan: Plan) -> Counter[str]:
    """Add up the CSVs by casefolded site name. One without a size counts as 1 GiB."""
    csv_gib: Counter[str] = Counter()
    for array in plan.storage.arrays:
        volumes = volumes_by_array(plan)[array.name.casefold()]
        sizes = [volume.size_gib or 1 for volume in volumes if volume.purpose == "csv"]
        csv_gib[(array.site or "").casefold()] += round(sum(sizes))
    return csv_gib


def nodes_outside_preferred_site(plan: Plan) -> frozenset[str]:
    """Return the casefolded names of the nodes that lose their vote first in a tie.

    The build sets the preferred site, so a cluster that already exists is not known to have one.
    """
    domains = None if plan.is_existing else fault_domains(plan)
    site = preferred_site(plan) if domains and domains.kind == "site" else None
    if site is None:
        return frozenset()
    return frozenset(
        node.name.casefold() for node in plan.nodes if not site.is_named(node.site or "")
    )
