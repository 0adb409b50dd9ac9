"""Which summary and picture each tab shows beside its values."""

from collections.abc import Callable
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.web.design.details.summaries import cluster, networks, servers, storage
from planner.web.design.details.summaries.parts import Summary
from planner.web.parts.grid.lists import VMS

# The result is rendered again after each edit, so it is left out for a large plan.
MAX_NODES = 16
MAX_VM_ROWS = 250


class Excerpt(NamedTuple):
    summarize: Callable[[Plan], Summary]
    picture: str


EXCERPTS: dict[str, Excerpt | None] = {  # by page, or by page and tab
    "requirements": None,
    "requirements/vms": Excerpt(servers.summarize, "nodes"),
    "servers": Excerpt(servers.summarize, "nodes"),
    "networks": Excerpt(networks.summarize, "cluster"),
    "storage": Excerpt(storage.summarize, "storage"),
    "storage/volumes": Excerpt(storage.summarize, "volumes"),
    "cluster": Excerpt(cluster.summarize, "cluster"),
    "cluster/operation": Excerpt(servers.summarize, "nodes"),
    "cluster/windows": Excerpt(servers.summarize, "nodes"),
    "cluster/live-migration": Excerpt(networks.summarize, "cluster"),
    "cluster/quorum": Excerpt(cluster.summarize, "votes"),
}


def excerpt_of(plan: Plan, page: str, tab: str) -> Excerpt | None:
    """Return what the tab shows, if anything. A large plan and a full page of VMs show nothing."""
    max_rows = VMS.page_size if tab == "vms" else MAX_VM_ROWS
    if len(plan.nodes) > MAX_NODES or len(plan.vms) > max_rows:
        return None
    return EXCERPTS.get(f"{page}/{tab}", EXCERPTS[page])
