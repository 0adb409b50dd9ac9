"""Says how to make a component fail in a test, and how to restore it afterward."""

from collections.abc import Iterable, Iterator, Sequence

from planner.analysis.capacity.storage_pool import pool_drives
from planner.analysis.connections.storage_paths import stack_members
from planner.analysis.failures import Component
from planner.analysis.failures.components import with_kind
from planner.analysis.failures.impact import Impact
from planner.analysis.failures.phrases import names_text
from planner.core.formatting import and_list
from planner.core.plan import Plan
from planner.documents.acceptance.conditions import (
    has_cache_drives,
    has_pool,
    storage_is_repaired,
    uncabled_file_servers,
)
from planner.documents.acceptance.expected_results import (
    CABLES,
    cuts_csvs_off_from_domain,
    lost_paths,
)
from planner.documents.build_steps.plan_terms import cluster_manager, uses_storage_replica
from planner.documents.content.steps import Caution
from planner.schema import Node, StorageArray, Switch

TITLES = {
    "hba": "Cable failure",
    "nic": "Cable failure",
    "switch": "Switch failure",
    "controller": "Storage controller failure",
    "array": "Storage array failure",
    "drive": "Drive failure",
    "feed": "Power feed failure",
    "link": "Site link failure",
    "witness": "Witness failure",
    "node": "Node failure",
    "site": "Site failure",
}
WITNESSES = {"disk": "witness disk", "disk_only": "witness disk", "cloud": "cloud witness"}
# What to do to restore each kind of component, and the sign that it is back.
REPAIRS = {
    "hba": ("reconnect it", "the link is up"),
    "nic": ("reconnect it", "the link is up"),
    "switch": ("restore the power", "all links are up"),
    "controller": ("bring it back", "it is healthy"),
    "array": ("bring the array back online", "it is healthy"),
    "drive": ("reinsert the drive", "it is Healthy"),
    "feed": ("reconnect them", "no power supply reports a fault"),
    "link": ("reconnect the link", "all cluster networks are Up"),
    "witness": ("bring it back", "it is Online"),
    "node": ("power it on", "it is Up"),
}


def failure_title(parts: Sequence[Component]) -> str:
    """Return a test's title, which names the components if a plan often has several such tests."""
    title, is_named = (
        TITLES[parts[0].kind],
        parts[0].kind in ("nic", "hba", "switch", "link", "site"),
    )
    return f"{title} ({names_text({component.last for component in parts})})" if is_named else title


def precautions(impact: Impact) -> Iterator[Caution]:
    plan, (part,) = impact.plan, impact.parts
    if part.kind == "drive":
        yield Caution(
            "Identify the drive by its serial number in the pool, so that you do not pull a boot "
            "drive."
        )
    if impact.now.broken.switches:
        yield Caution("Save the switch configuration first.")
    if part.kind == "feed":
        is_partial = impact.now.broken.nodes or impact.now.broken.switches
        yield Caution(
            f"Confirm that every {'dual-powered ' if is_partial else ''}device has a working "
            "power supply on another feed."
        )
    if part.kind == "switch" and (servers := uncabled_file_servers(plan)):
        yield Caution(
            f"Confirm that every storage network has its own connection to {names_text(servers)}. "
            "Otherwise, the test can stop all VMs."
        )
    if impact.unmanaged:
        yield Caution("Use the local console, because remote sessions will drop.")
    if cuts_csvs_off_from_domain(impact):
        yield Caution(
            "Do not start or move a VM or CSV during the failure, because a node needs a domain "
            "controller to connect to a CSV."
        )


def how_to_fail(impact: Impact) -> str:
    """Return the instruction that causes the failure whose impact is ``impact``."""
    plan, (part,) = impact.plan, impact.parts
    if part.kind == "drive":
        return (
            f"If the drives are hot-swappable, pull {drive_text(plan, part)} from {part.names[0]}."
        )
    if part.kind in CABLES:
        return "Move the test VM to the node, and unplug the cable."
    if part.kind == "switch":
        return f"Power off the {'whole stack' if stack_members(plan, part.last)[1:] else 'switch'}."
    if part.kind == "site":
        return _fail_site(plan, part.last)
    if part.kind == "controller" and (impact.paused or impact.without_standby):
        role = "active" if impact.paused else "on standby"  # a takeover swaps the roles
        name = f"whichever controller is currently {role}"
        return f"Follow the vendor's procedure to shut down {name}."
    witness = WITNESSES.get(plan.quorum.witness.type or "", "file share witness")
    return {
        "controller": "Take the controller offline, as its vendor describes.",
        "array": "Take the array offline, as its vendor describes.",
        "feed": "Unplug this cluster's devices from the feed.",
        "link": "Disconnect the link completely, including any redundant connections.",
        "witness": f"In {cluster_manager(plan)}, take the {witness} offline.",
        "node": "Move the test VM to the node, and unplug all of its power cords.",
    }[part.kind]


def drive_text(plan: Plan, part: Component) -> str:
    """Return a phrase such as "a cache drive" for a drive in the storage pool."""
    drives = pool_drives(plan.node_by_name[part.names[0].casefold()])
    drive = next(drive for drive in drives if drive.name == part.last)
    if drive.role == "cache":
        return "a cache drive"
    if drive.media == "pmem":
        return "a persistent memory module"
    return "a capacity drive" if has_cache_drives(plan) else "a drive"


def _fail_site(plan: Plan, site: str) -> str:
    devices = and_list([*_at(site, plan.nodes), *_at(site, plan.switches)])
    text = (
        f"With the test VM running at {with_kind('site', site)}, cut the power to {devices} "
        "all at once."
    )
    if arrays := _at(site, plan.storage.arrays):
        text += (
            f" At the same time, follow the vendor's procedure to take {names_text(arrays)} "
            "offline."
        )
    return text


def how_to_restore(impact: Impact) -> str:
    """Return the instruction that undoes a failure and waits until the cluster is healthy."""
    plan, (part,) = impact.plan, impact.parts
    if part.kind == "site":
        # What the nodes depend on starts before the nodes.
        groups = (plan.switches, plan.storage.arrays, plan.nodes)
        names = filter(None, (and_list(_at(part.last, group)) for group in groups))
        action, signs = f"power on {', then '.join(names)}", ["all nodes are Up"]
    else:
        action, sign = REPAIRS[part.kind]
        signs = [sign]
    is_witness_link = part.kind == "link" and _leads_only_to_witness(plan, part.last)
    if is_witness_link:
        signs = ["the witness is Online and all nodes can reach it"]
    if part.kind == "feed" and impact.now.broken.nodes:
        action += " and start the nodes that lost power"
    has_lost_nodes = bool(impact.now.broken.nodes or impact.out)
    if has_lost_nodes and part.kind not in ("node", "site"):
        signs.append("all nodes are Up")
    if len(impact.unmanaged) == len(plan.nodes):
        signs.append("the cluster name is Online")
    signs += _storage_access_is_back(impact)
    is_replicated = any(array.replicates_to for array in plan.storage.arrays)
    resyncs = is_replicated and part.kind in ("site", "link", "array") and not is_witness_link
    if resyncs:
        signs.append("replication is back in sync")
    if has_lost_nodes or impact.rerouted or part.kind == "controller":
        signs += storage_is_repaired(plan)
    elif has_pool(plan) and part.kind not in ("witness", "feed"):
        signs += storage_is_repaired(plan)[:1]
    text = f"Check the result, then {action}. Wait until {and_list(signs)}."
    if uses_storage_replica(plan) and resyncs:
        text += " Move any CSV that failed over back to a node at its original site."
    return text


def _storage_access_is_back(impact: Impact) -> Iterator[str]:
    if any(loss.kind == "array" for loss in lost_paths(impact)):
        yield "all storage paths are back"
    if impact.far:
        yield "every cluster disk has returned to its normal status"


def _leads_only_to_witness(plan: Plan, link: str) -> bool:
    """Return whether a site link ends at a site that has the witness, but no nodes or arrays."""
    site = (plan.quorum.witness.site or "").casefold()
    ends = (
        end
        for site_link in plan.site_links
        if site_link.name == link
        for end in (site_link.a, site_link.b)
    )
    is_end = any(end and end.casefold() == site for end in ends)
    return is_end and not _at(site, (*plan.nodes, *plan.storage.arrays))


def _at(site: str, devices: Iterable[Node | Switch | StorageArray]) -> list[str]:
    return [device.name for device in devices if (device.site or "").casefold() == site.casefold()]
