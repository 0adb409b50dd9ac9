"""Recognizes a cluster in two server rooms: two sites that share all subnets.

The second room repeats the first. Each switch has a *twin* there, and the array may have a
*mirror*. Routed sites and Storage Replica are other designs, and have no rooms in this sense.
"""

from collections.abc import Iterable

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import SiteLink, StorageArray, Switch, Witness

ROOM_COUNT = 2


def are_same_sites(first: Iterable[str | None], second: Iterable[str | None]) -> bool:
    """Return whether two lists name the same one or more sites, in any order and letter case."""
    keys = {site.casefold() for site in first if site}
    return bool(keys) and keys == {site.casefold() for site in second if site}


def rooms_of(plan: Plan) -> tuple[str, ...]:
    """Return the names of the two rooms, or nothing for any other cluster."""
    names = tuple(site.name for site in plan.sites if not site.witness_only)
    if len(names) != ROOM_COUNT or any(network.site for network in plan.networks):
        return ()
    if plan.nodes and not are_same_sites((node.site for node in plan.nodes), names):
        return ()
    if any(array.replicated_by == "storage_replica" for array in plan.storage.arrays):
        return ()
    return names


def site_noun(plan: Plan) -> str:
    """Return what documents call one of the plan's sites."""
    return "room" if rooms_of(plan) else "site"


def room_routes(plan: Plan) -> list[SiteLink]:
    """Return the site links between the two rooms. Each is a separate cable route."""
    rooms = rooms_of(plan)
    return [link for link in plan.site_links if are_same_sites((link.a, link.b), rooms)]


def first_room_switches(plan: Plan) -> list[Switch]:
    """Return the switches that are not in a second room."""
    second_room = rooms_of(plan)[1:]
    return [switch for switch in plan.switches if not are_same_sites([switch.site], second_room)]


def switch_twins(plan: Plan) -> dict[str, str]:
    """Map the first room's switches to those of the same kind and position in the second."""
    rooms = rooms_of(plan)
    if not rooms:
        return {}
    twins: dict[str, str] = {}
    for kind in ("ethernet", "fibre_channel"):
        switches = [switch for switch in plan.switches if switch.kind == kind]
        first = [switch.name for switch in switches if are_same_sites([switch.site], rooms[:1])]
        second = [switch.name for switch in switches if are_same_sites([switch.site], rooms[1:])]
        twins.update(zip(first, second, strict=False))
    return twins


def mirror_array(plan: Plan) -> StorageArray | None:
    """Return the one of two arrays that only holds the other's copy, in the other room."""
    if len(plan.storage.arrays) != ROOM_COUNT:
        return None
    first, second = sorted(plan.storage.arrays, key=lambda array: not array.replicates_to)
    are_in_both_rooms = are_same_sites((first.site, second.site), rooms_of(plan))
    if first.replicates_to != second.name or not are_in_both_rooms:
        return None
    return None if any(volume.array == second.name for volume in plan.storage.volumes) else second


def primary_arrays(plan: Plan) -> tuple[StorageArray, ...]:
    """Return the arrays without the mirror."""
    mirror = mirror_array(plan)
    return tuple(array for array in plan.storage.arrays if array is not mirror)


def has_like_rooms(plan: Plan) -> bool:
    """Return whether there are two rooms, and the design of one describes both."""
    if not rooms_of(plan) or len(primary_arrays(plan)) > 1:
        return False
    have_twins = ROOM_COUNT * len(switch_twins(plan)) == len(plan.switches)
    return have_twins and all(node.site for node in plan.nodes)


@once_per_plan
def node_sites(plan: Plan) -> list[str]:
    """Return the names of the sites that contain nodes, in plan order."""
    sites_with_nodes = {node.site.casefold() for node in plan.nodes if node.site}
    return [site.name for site in plan.sites if site.name.casefold() in sites_with_nodes]


def internet_site(plan: Plan) -> str | None:
    """Return the site through which all others reach a cloud witness, if they share one line.

    Unless the witness names a site, the line is taken to be at the first one that has nodes.
    """
    witness = plan.quorum.witness
    if witness.type != "cloud" or witness.internet_at_each_site is not False:
        return None
    names = node_sites(plan)
    return (witness.site or names[0]) if len(names) > 1 else None


def cloud_witness(plan: Plan) -> Witness:
    """Return a new cloud witness that keeps what is known about the sites' internet lines."""
    has_own_lines = plan.quorum.witness.internet_at_each_site
    if has_own_lines is None and plan.baseline:
        has_own_lines = plan.baseline.quorum.witness.internet_at_each_site
    return Witness(type="cloud", internet_at_each_site=has_own_lines)


def witness_location(plan: Plan) -> str:
    """Return the case-folded name of the site whose loss cuts off the witness, or ""."""
    return (plan.quorum.witness.site or internet_site(plan) or "").casefold()
