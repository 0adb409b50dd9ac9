"""Says how to make a component fail in a test, and how to restore it afterward."""

from collections.abc import Iterable, Iterator

from planner.analysis.capacity.storage_pool import pool_drives
from planner.analysis.connections.storage_paths import stack_members
from planner.analysis.failures import Component
from planner.analysis.failures.components import components_text, with_kind
from planner.analysis.failures.impact import Impact
from planner.analysis.failures.phrases import names_text
from planner.core.formatting import and_list
from planner.core.host_ports import ports
from planner.core.plan import Plan
from planner.documents.acceptance.conditions import (
    has_cache_drives,
    has_pool,
    runs_at_least,
    storage_is_repaired,
)
from planner.documents.acceptance.expected_results import (
    CABLES,
    affects_vms,
    crashes_vms,
    cuts_csvs_off_from_domain,
    lost_paths,
)
from planner.documents.acceptance.vms import has_planned_vms
from planner.documents.build_steps.plan_terms import cluster_manager, uses_storage_replica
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
    "hba": ("reconnect the cable", "the link is up"),
    "nic": ("reconnect the cable", "the link is up"),
    "switch": ("restore the power", "all links are up"),
    "controller": ("bring the controller back online", "it is healthy"),
    "array": ("bring the array back online", "it is healthy"),
    "drive": ("reinsert the drive", "it is Healthy"),
    "feed": ("reconnect the power cords", "no power supply reports a fault"),
    "link": ("reconnect the link", "all cluster networks are Up"),
    "witness": ("bring the witness back online", "its status is Online"),
    "node": ("reconnect the power and start the node", "it has rejoined the cluster"),
}


def failure_title(part: Component) -> str:
    """Return a test's title, which names the component if a plan often has several such tests."""
    title, is_named = TITLES[part.kind], part.kind in ("nic", "hba", "switch", "link", "site")
    return f"{title} ({part.last})" if is_named else title


def how_to_fail(after: Impact) -> str:
    """Return the instruction that causes the failure whose impact is ``after``."""
    plan, (part,) = after.plan, after.parts
    name = components_text([part])
    if part.kind == "drive":
        return (
            f"If the drives are hot-swappable, pull {drive_text(plan, part)} from {part.names[0]}. "
            "Identify it first by its serial number in the pool, so that you do not pull a boot "
            "drive."
        )
    if part.kind in ("nic", "hba"):
        return (
            f"With the test VM running on {part.names[0]}, unplug the cable from "
            f"{'port ' * part.last.isdigit()}{part.last}{_far_end(plan, part)}."
        )
    if part.kind == "switch":
        stack = stack_members(plan, part.last)
        return f"Power off {f'the whole stack of {and_list(stack)}' if stack[1:] else name}."
    if part.kind == "site":
        return _fail_site(plan, part.last)
    if part.kind == "controller" and (after.paused or after.without_standby):
        role = "active" if after.paused else "on standby"  # a takeover swaps the roles
        name = f"whichever controller of {part.names[0]} is currently {role}"
        return f"Follow the vendor's procedure to shut down {name}."
    witness = WITNESSES.get(plan.quorum.witness.type or "", "file share witness")
    broken = after.now.broken
    powered = "every dual-powered device" if broken.nodes or broken.switches else "every device"
    return {
        "controller": f"Follow the vendor's procedure to take {name} offline.",
        "array": f"Follow the vendor's procedure to take {name} offline.",
        "feed": f"Confirm that {powered} has a working power supply on another feed. "
        f"Then unplug this cluster's devices from {name}.",
        "link": f"Disconnect {name} completely, including any redundant connections.",
        "witness": f"In {cluster_manager(plan)}, take the {witness} offline.",
        "node": f"With the test VM running on {name}, unplug all of the node's power cords.",
    }[part.kind]


def how_to_protect_vms(after: Impact) -> str:
    """Return what to do first if a test would affect the workload VMs."""
    if not (has_planned_vms(after.plan) and affects_vms(after)):
        return ""
    if where := _where_vms_are_safe(after):
        return f"Move the workload VMs {where}, or shut them down for this test."
    return "Shut down the workload VMs for this test."


def _where_vms_are_safe(after: Impact) -> str:
    """Return where to move VMs so that a failure cannot affect them, or "" if there is no place."""
    (part,) = after.parts
    if part.kind == "site":
        return "to another site"
    is_local = part.kind in CABLES and not crashes_vms(after) and len(after.plan.nodes) > 1
    return f"off {part.names[0]}" if part.kind == "node" or is_local else ""


def how_to_protect_quorum(after: Impact) -> str:
    """Return the precaution for a test that powers off Windows Server 2025 nodes."""
    if not (after.now.broken.nodes and runs_at_least(after.plan, "2025")):
        return ""
    return (
        "To avoid a known quorum issue in Windows Server 2025, make sure that the core cluster "
        "group is on a node that will stay powered on."
    )


def how_to_keep_access(after: Impact) -> str:
    """Return a warning if a test cuts nodes off from the management network."""
    text = "Use the local console, because remote sessions will drop." if after.unmanaged else ""
    if cuts_csvs_off_from_domain(after):
        text += (
            " Do not start or move a VM or CSV during the failure, because a node needs a domain "
            "controller to connect to a CSV."
        )
    return text


def how_to_return_vms(after: Impact) -> str:
    """Return a sentence to append to a test for which the workload VMs were moved or shut down."""
    if not how_to_protect_vms(after):
        return ""
    if _where_vms_are_safe(after):
        return " Finally, start any VMs that you shut down, and move the others back."
    return " Finally, start the workload VMs."


def drive_text(plan: Plan, part: Component) -> str:
    """Return a phrase such as "a cache drive" for a drive in the storage pool."""
    drives = pool_drives(plan.node_by_name[part.names[0].casefold()])
    drive = next(each for each in drives if each.name == part.last)
    if drive.role == "cache":
        return "a cache drive"
    if drive.media == "pmem":
        return "a persistent memory module"
    return "a capacity drive" if has_cache_drives(plan) else "a drive"


def _far_end(plan: Plan, part: Component) -> str:
    """Return the switch and port at the other end of a cable, such as `` (SW1, port 7)``."""
    node = plan.node_by_name[part.names[0].casefold()]
    port = next(each for each in ports(node) if each.name == part.last)
    if not port.switch:
        return ""
    return f" ({port.switch}, port {port.switch_port})" if port.switch_port else f" ({port.switch})"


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


def how_to_restore(after: Impact) -> str:
    """Return the instruction that undoes a failure and waits until the cluster is healthy."""
    plan, (part,) = after.plan, after.parts
    if part.kind == "site":
        # What the nodes depend on starts before the nodes.
        groups = (plan.switches, plan.storage.arrays, plan.nodes)
        names = filter(None, (and_list(_at(part.last, each)) for each in groups))
        action, signs = f"power on {', then '.join(names)}", ["all nodes are Up"]
    else:
        action, sign = REPAIRS[part.kind]
        signs = [sign]
    is_witness_link = part.kind == "link" and _leads_only_to_witness(plan, part.last)
    if is_witness_link:
        signs = ["the witness is Online and all nodes can reach it"]
    if part.kind == "feed" and after.now.broken.nodes:
        action += " and start the nodes that lost power"
    has_lost_nodes = bool(after.now.broken.nodes or after.out)
    if has_lost_nodes and part.kind not in ("node", "site"):
        signs.append("all nodes are Up")
    if len(after.unmanaged) == len(plan.nodes):
        signs.append("the cluster name is Online")
    signs += _storage_access_is_back(after)
    is_replicated = any(each.replicates_to for each in plan.storage.arrays)
    if is_replicated and part.kind in ("site", "link", "array") and not is_witness_link:
        signs.append("replication is back in sync")
    if has_lost_nodes or after.rerouted or part.kind == "controller":
        signs += storage_is_repaired(plan)
    elif has_pool(plan) and part.kind not in ("witness", "feed"):
        signs += storage_is_repaired(plan)[:1]
    text = f"After you have checked the result, {action}. Wait until {and_list(signs)}."
    if uses_storage_replica(plan) and "replication is back in sync" in signs:
        text += " Move any CSV that failed over back to a node at its original site."
    return text


def _storage_access_is_back(after: Impact) -> Iterator[str]:
    if any(lost.kind == "array" for lost in lost_paths(after)):
        yield "all storage paths are back"
    if after.far:
        yield "every cluster disk has returned to its normal status"


def _leads_only_to_witness(plan: Plan, link: str) -> bool:
    """Return whether a site link ends at a site that has the witness, but no nodes or arrays."""
    site = (plan.quorum.witness.site or "").casefold()
    ends = (end for each in plan.site_links if each.name == link for end in (each.a, each.b))
    is_end = any(end and end.casefold() == site for end in ends)
    return is_end and not _at(site, (*plan.nodes, *plan.storage.arrays))


def _at(site: str, devices: Iterable[Node | Switch | StorageArray]) -> list[str]:
    return [each.name for each in devices if (each.site or "").casefold() == site.casefold()]
