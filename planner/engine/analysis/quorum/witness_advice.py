"""Recommends a quorum witness type and location for a cluster, and explains why."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from planner.engine.analysis.quorum.dynamic_quorum import dynamic_witness, initial_votes
from planner.engine.analysis.quorum.sites import SiteNodes, site_topology
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least

Kind = Literal["none", "disk", "file_share", "cloud", "usb"]
WORDS: dict[str, str] = {
    "none": "no witness",
    "disk": "a disk witness",
    "disk_only": "disk-only quorum",
    "file_share": "a file share witness",
    "cloud": "a cloud witness",
    "usb": "a witness on a USB share",
}
BLOCK_STORAGE = ("iscsi", "fibre_channel", "sas")


@dataclass(frozen=True, slots=True)
class WitnessAdvice:
    """A quorum witness recommendation, compared with the witness in the plan.

    ``what`` describes the recommended witness and its location, and ``why`` gives the reasons.
    ``kind`` is None if values are missing. ``serves`` says whether the planned witness is as good,
    and is None if none is planned.
    """

    kind: Kind | None
    what: str
    why: tuple[str, ...]
    serves: bool | None
    planned: str


@once_per_plan
def witness_advice(plan: Plan) -> WitnessAdvice:
    """Recommend a witness based on the Windows Server version, sites, storage and vote count."""
    suitable_kinds = _suitable_kinds(plan)
    best_kind = suitable_kinds[0] if suitable_kinds else None
    planned_kind = plan.quorum.witness.type
    is_suitable = None
    if planned_kind and best_kind:
        is_suitable = planned_kind in suitable_kinds and _is_well_placed(plan)

    if planned_kind is None:
        comparison = "The quorum witness is not set."
    elif not is_suitable:
        comparison = f"The plan specifies {WORDS[planned_kind]}."
    elif planned_kind == best_kind:
        comparison = f"The plan specifies {WORDS[planned_kind]}, which matches the recommendation."
    else:
        comparison = f"The plan specifies {WORDS[planned_kind]}, which is also suitable."
    return WitnessAdvice(
        kind=best_kind,
        what=_describe_advice(plan, best_kind),
        why=tuple(_explain_advice(plan, best_kind)),
        serves=is_suitable,
        planned=comparison,
    )


def _suitable_kinds(plan: Plan) -> tuple[Kind, ...]:
    """Return the witness types that suit the cluster, best first.

    Return () if the plan has no nodes, or if a single-site plan needs a witness but has no storage
    type set.
    """
    if not plan.nodes:
        return ()
    if _has_odd_votes(plan) and not _supports_dynamic_witness(plan):
        return ("none",)
    kinds: list[Kind] = []
    stretched = _is_stretched(plan)
    can_use_share = plan.directory.mode != "workgroup" or at_least(plan.oldest_version, "2019")
    has_witness_only_site = any(not site.nodes for site in site_topology(plan).places)
    has_third_site = has_witness_only_site or bool(_sites_without_nodes(plan))
    if not stretched and plan.storage.type is None:
        return ()
    if not stretched and plan.has_storage(*BLOCK_STORAGE):
        kinds.append("disk")
    # A file share ranks above a cloud witness only if the plan already has a place for it.
    has_place_for_share = has_third_site if stretched else plan.has_storage("smb")
    if can_use_share and has_place_for_share:
        kinds.append("file_share")
    if at_least(plan.oldest_version, "2016"):
        kinds.append("cloud")
    if can_use_share and not has_place_for_share:
        kinds.append("file_share")
    if at_least(plan.oldest_version, "2019"):
        kinds.append("usb")
    return tuple(kinds)


def _describe_advice(plan: Plan, kind: Kind | None) -> str:
    if kind is None and plan.nodes and plan.storage.type:
        return (
            "This Windows Server version does not support any witness type for a workgroup "
            "cluster without a shared disk."
        )
    if kind is None:
        return "To get a witness recommendation, add the nodes and select the storage type."
    if kind == "none":
        return "No witness is needed."
    if kind == "disk":
        return (
            f"Use {WORDS[kind]} on a dedicated LUN of at least 512 MB that is presented to all "
            "nodes."
        )
    if kind == "cloud" and _is_stretched(plan):
        return f"Use {WORDS[kind]}, with a separate internet connection at each site."
    if kind == "cloud":
        return f"Use {WORDS[kind]}."
    if _is_stretched(plan):
        spare = _sites_without_nodes(plan)
        return (
            f"Use {WORDS[kind]} on a server outside the cluster, located at "
            f"{spare[0] if spare else 'a third site'}."
        )
    return f"Use {WORDS[kind]} on a server outside the cluster."


def _explain_advice(plan: Plan, kind: Kind | None) -> Iterator[str]:
    if kind is None:
        return
    yield _explain_need(plan)
    if kind == "none":
        return
    if _is_stretched(plan):
        yield (
            "The cluster has voting nodes at more than one site. A witness at a third site stays "
            "available if any of those sites fails, so the remaining site keeps quorum."
        )
    elif kind == "disk":
        yield (
            "The nodes already have shared storage, and a disk witness also stores a copy of the "
            "cluster database."
        )
    elif plan.has_storage("storage_spaces_direct"):
        yield "A Storage Spaces Direct volume cannot be used as a disk witness."
    else:
        yield "The nodes have no shared disk that could be used as a witness."


def _explain_need(plan: Plan) -> str:
    count = len(initial_votes(plan).counting.may_vote)
    if count == 2:
        return (
            "Without a witness, a two-node cluster can stop if either node or the link between "
            "the nodes fails."
        )
    if _supports_dynamic_witness(plan) and not dynamic_witness(plan):
        return (
            "Dynamic quorum is disabled in this plan. When it is enabled, the cluster adjusts the "
            "witness vote automatically, so there is no downside to having a witness."
        )
    if _supports_dynamic_witness(plan):
        return (
            "In Windows Server 2012 R2 and later, always configure a witness because the cluster "
            "adjusts the witness vote automatically."
        )
    if count % 2:
        return (
            f"The cluster already has an odd number of votes ({count}), so a witness would only "
            "increase the number required for quorum."
        )
    return f"With {count} votes and no witness, neither half has a majority in a 50/50 split."


def _is_well_placed(plan: Plan) -> bool:
    """Return whether the witness is outside every site that has voting nodes."""
    site_index = site_topology(plan).witness
    return site_index is None or site_topology(plan).places[site_index] not in _voting_sites(plan)


def _supports_dynamic_witness(plan: Plan) -> bool:
    """Return whether the Windows Server version can adjust the witness vote (QRM-03)."""
    return at_least(plan.oldest_version, "2012r2")


def _has_odd_votes(plan: Plan) -> bool:
    return len(initial_votes(plan).counting.may_vote) % 2 == 1


def _is_stretched(plan: Plan) -> bool:
    return len(_voting_sites(plan)) > 1


def _voting_sites(plan: Plan) -> list[SiteNodes]:
    voting = initial_votes(plan).counting.may_vote
    return [
        place
        for place in site_topology(plan).places
        if not voting.isdisjoint(name.casefold() for name in place.nodes)
    ]


def _sites_without_nodes(plan: Plan) -> list[str]:
    """Return the names of the sites that have no nodes."""
    node_sites = {(node.site or "").casefold() for node in plan.nodes}
    return [site.name for site in plan.sites if site.name.casefold() not in node_sites]
