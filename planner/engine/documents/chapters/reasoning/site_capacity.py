"""Text and table on the capacity that remains when a stretched cluster loses a site."""

from typing import NamedTuple

from planner.engine.analysis.placement.site_loss import (
    SiteLoad,
    SiteLoss,
    nodes_without_site,
    site_losses,
    worst_site_loss,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, number, pluralize
from planner.engine.documents.content.blocks import Column, Table, table


class Row(NamedTuple):
    scenario: str
    loss: SiteLoss
    load: SiteLoad


def site_answer(plan: Plan) -> str:
    """Return sentences on whether the VMs fit after the loss of a site, or "" for a single site."""
    if nodes_without_site(plan):
        return "The loss of a site cannot be calculated until every node has a site."
    loss = worst_site_loss(plan)
    if loss is None:
        return ""
    down = f"With site {loss.site} down"
    if loss.today.left_out:
        answer = f"{down}, {loss.describe_shortfall(loss.today)}."
    elif loss.grown.left_out:
        answer = f"{down}, today's VMs fit, but with growth, {loss.describe_shortfall(loss.grown)}."
    else:
        grown = ", including growth" if any(plan.capacity.growth) else ""
        answer = f"With any one site down, the remaining nodes have enough capacity{grown}."
    stranded = {name for site_loss in site_losses(plan) for name in site_loss.stranded}
    if stranded:
        answer += f" This excludes {pluralize(len(stranded), 'VM')} that cannot change sites."
    return answer


def site_table(plan: Plan) -> Table:
    """Return a table of the capacity without each site. It has no rows for a single site."""
    rows: list[Row] = []
    for loss in site_losses(plan):
        rows.append(Row(f"Site {loss.site} down, today", loss, loss.today))
        if any(plan.capacity.growth):
            rows.append(Row(f"Site {loss.site} down, with growth", loss, loss.grown))
    columns: tuple[Column[Row], ...] = (
        Column("Scenario", 29, lambda row: row.scenario),
        Column("Memory available", 15, lambda row: gib(row.loss.available_gib), "number"),
        Column("Memory required", 15, lambda row: gib(row.load.memory_gib), "number"),
        Column("Memory free", 15, lambda row: gib(row.loss.spare_gib(row.load)), "number"),
        Column("vCPUs per core", 12, lambda row: _per_core(row.loss, row.load), "number"),
        Column("VMs that do not fit", 14, lambda row: number(len(row.load.left_out)), "number"),
    )
    note = (
        "This table covers memory and CPU only. The failure analysis shows whether the cluster "
        "keeps its quorum and storage when a site is lost."
    )
    return table("Capacity after the loss of a site", rows, columns, note=note)


def _per_core(loss: SiteLoss, load: SiteLoad) -> str | None:
    return number(load.vcpus / loss.cores) if loss.cores and load.vcpus else None
