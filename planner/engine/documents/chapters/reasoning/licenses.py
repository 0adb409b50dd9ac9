"""Tables that compare the number of Standard and Datacenter licenses needed, without prices."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.capacity.license_versions import (
    oldest_license_version,
    upgraded_license,
)
from planner.engine.analysis.capacity.licenses import (
    Licenses,
    NodeLicenses,
    desktop_note,
    desktops,
    guests_per_license_set,
    license_key,
    licenses,
    survivors_of_site_losses,
)
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, number, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.name_ranges import group_by_key
from planner.engine.documents.content.blocks import Column, Table, table

MAX_LISTED_NODES = 3  # with more nodes, identical ones share a row
MAX_DOWN = 2


class Row(NamedTuple):
    node_names: str
    licenses: NodeLicenses


def smaller_edition(plan: Plan) -> str:
    """Return the Windows Server edition that is compared with Datacenter for licensing.

    This is "Enterprise" for 2008 R2 and otherwise "Standard". Its license count depends on the
    number of Windows VMs.
    """
    return "Enterprise" if oldest_license_version(plan) == "2008r2" else "Standard"


def by_failures(plan: Plan) -> Table:
    """Return a table of the licenses that the cluster needs for each number of failed nodes."""
    tolerated = plan.capacity.node_failures_to_tolerate
    failure_counts = sorted({*range(MAX_DOWN + 1), tolerated})
    needed = [licenses(plan, down) for down in failure_counts if down < max(1, len(plan.nodes))]
    columns: tuple[Column[Licenses], ...] = (
        Column("Licensed for", 40, lambda row: _policy(plan, row.failures)),
        Column("Windows VMs per node", 18, _most_guests, "number"),
        Column(smaller_edition(plan), 21, _smaller, "number"),
        Column("Datacenter", 21, _datacenter, "number"),
    )
    empty = "No nodes yet."
    note = " ".join(_notes(plan, needed)) if needed else ""
    return table(
        f"{_kind(plan)} by number of failed nodes", needed, columns, empty=empty, note=note
    )


def _kind(plan: Plan) -> str:
    return "Core licenses" if at_least(oldest_license_version(plan), "2016") else "Licenses"


def _policy(plan: Plan, down: int) -> str:
    tolerated = plan.capacity.node_failures_to_tolerate
    if down == tolerated and survivors_of_site_losses(plan):
        nodes = f"{pluralize(down, 'node')} or " if down else ""
        return f"{nodes}1 {site_noun(plan)} down (as planned)"
    text = f"{pluralize(down, 'node')} down" if down else "All nodes up"
    return f"{text} (as planned)" if down == tolerated else text


def _most_guests(needed: Licenses) -> str:
    prefix = "at least " if needed.unknown else ""
    return prefix + number(max((node.guests for node in needed.nodes), default=0))


def _smaller(needed: Licenses) -> str | None:
    """Format the number of Standard or Enterprise licenses needed.

    The number is prefixed with "at least" if the guest OS of any VM is not set.
    """
    if needed.smaller is None:
        return None
    return f"{'at least ' if needed.unknown else ''}{number(needed.smaller)}"


def _datacenter(needed: Licenses) -> str | None:
    return None if needed.datacenter is None else number(needed.datacenter)


def _notes(plan: Plan, needed: list[Licenses]) -> Iterator[str]:
    growth = plan.capacity.growth_percent
    with_growth = f", including {format_rounded(growth)}% growth" if growth else ""
    yield (
        "Each node is licensed for the highest number of Windows VMs placed on it or on an "
        f"identical node{with_growth}. "
        "Microsoft's Product Terms apply. Software Assurance and per-VM licensing are not "
        "included."
    )
    if newer := upgraded_license(plan):
        yield (
            f"Every node that can run a {version_name(newer)} VM needs licenses for that version."
        )
    if number_of_desktops := desktops(plan):
        yield desktop_note(number_of_desktops)
    if plan.has_storage("storage_spaces_direct"):
        yield "Storage Spaces Direct requires Datacenter edition, regardless of the number of VMs."
    if at_least(oldest_license_version(plan), "2016"):
        yield "Core licenses are sold in packs of 2 and 16."
    if unknown := needed[0].unknown:
        yield f"The guest OS is not set for {pluralize(unknown, 'VM')}."


def by_node(plan: Plan) -> Table:
    """Return a table of the licenses per node, assuming the tolerated number of node failures."""
    needed = licenses(plan, plan.capacity.node_failures_to_tolerate)
    name = smaller_edition(plan)
    columns: tuple[Column[Row], ...] = (
        Column("Node", 22, lambda row: row.node_names),
        Column("Licenses per set", 15, lambda row: number(row.licenses.in_a_set), "number"),
        Column("Windows VMs", 15, lambda row: number(row.licenses.guests), "number"),
        Column(f"{name} sets", 20, lambda row: number(row.licenses.sets), "number"),
        Column(name, 14, lambda row: number(row.licenses.smaller), "number"),
        Column("Datacenter", 14, lambda row: number(row.licenses.datacenter), "number"),
    )
    groups = group_by_key(needed.nodes, license_key, MAX_LISTED_NODES)
    rows = [Row(names, node_licenses) for names, node_licenses, _ in groups]
    return table("Licenses per node", rows, columns, note=_licensing_rules(plan, needed.unknown))


def _licensing_rules(plan: Plan, unknown: int) -> str:
    version = oldest_license_version(plan)
    allowed = guests_per_license_set("enterprise" if version == "2008r2" else "standard", version)
    if at_least(version, "2016"):
        covers = "A minimum of 8 cores per processor and 16 cores per server must be licensed."
    elif version == "2008r2":
        covers = (
            "Enterprise edition is licensed per server, and Datacenter edition is licensed per "
            "processor."
        )
    else:
        covers = "Each license covers two processors."
    sets = (
        f"A full set of {smaller_edition(plan)} licenses covers {allowed} Windows VMs. Additional "
        "VMs require additional sets."
    )
    roles = (
        " Because the host runs other roles, it counts as one of the covered VMs."
        if plan.host.other_roles
        else ""
    )
    caveat = " VMs whose guest OS is not set are not counted." if unknown else ""
    return f"{covers} {sets}{roles} Datacenter edition covers an unlimited number of VMs.{caveat}"
