"""Says how to make a component fail in a test, and how to restore it afterward."""

from collections.abc import Iterable, Iterator, Sequence

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.failures import Component
from planner.engine.analysis.failures.components import with_kind
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.name_ranges import list_items
from planner.engine.documents.acceptance.conditions import (
    POOL_IS_REPAIRED,
    has_cache_drives,
    has_pool,
    storage_is_repaired,
    uncabled_file_servers,
)
from planner.engine.documents.acceptance.expected_results import (
    CABLES,
    cuts_csvs_off_from_domain,
    lost_paths,
)
from planner.engine.documents.build_steps.plan_terms import (
    cluster_manager,
    copying_arrays,
    uses_storage_replica,
)
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema import Node, StorageArray, Switch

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
    "site": "{site} failure",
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
SWITCH_PRECAUTIONS = Caution(
    "Save each switch's configuration before it loses power. If other systems use the switches, "
    "arrange a maintenance window."
)
ALIGN_ARRAYS = (
    "If the arrays and the cluster chose different sides, the test has failed. Once they have "
    "recovered, align the arrays' preferred side with the cluster's preferred site, and repeat it."
)


def failure_actions(impact: Impact) -> Iterator[Instruction]:
    """Yield a test's warnings, and the actions that cause the failure and undo it."""
    plan = impact.plan
    (part,) = impact.parts
    yield from _precautions(impact)
    if part.kind == "site":
        yield from _fail_site(plan, part.last)
    else:
        yield _how_to_fail(impact)
    yield _how_to_restore(impact)
    if impact.state.by_chance and any(array.automatic_failover for array in copying_arrays(plan)):
        yield ALIGN_ARRAYS


def failure_title(plan: Plan, parts: Sequence[Component]) -> str:
    """Return a test's title, which names the components if a plan often has several such tests."""
    kind = parts[0].kind
    title = TITLES[kind].format(site=site_noun(plan).capitalize())
    if kind in ("nic", "hba", "switch", "link", "site"):
        names = names_text({part.last for part in parts})
        return f"{title} ({names})"
    return title


def _precautions(impact: Impact) -> Iterator[Caution]:
    plan = impact.plan
    (part,) = impact.parts
    if part.kind == "drive":
        yield Caution(
            "Identify the drive by its serial number in the pool, so that you do not pull a boot "
            "drive."
        )
    if part.kind == "site":
        yield Caution(
            f"Schedule a window for all users of the {site_noun(plan)}'s network or storage."
        )
    if part.kind == "site" or impact.state.broken.switches:
        yield SWITCH_PRECAUTIONS
    if part.kind == "feed":
        stops_some_devices = impact.state.broken.nodes or impact.state.broken.switches
        device = "dual-powered device" if stops_some_devices else "device"
        yield Caution(f"Confirm that every {device} has a working power supply on another feed.")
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


def is_active_standby_controller(impact: Impact) -> bool:
    """Return whether the failed component is either controller of an active/standby pair."""
    return impact.parts[0].kind == "controller" and bool(impact.paused or impact.without_standby)


def _how_to_fail(impact: Impact) -> str:
    """Return the instruction that causes a failure."""
    plan = impact.plan
    (part,) = impact.parts
    if part.kind == "drive":
        return (
            f"If the drives are hot-swappable, pull {drive_text(plan, part)} from {part.names[0]}."
        )
    if part.kind in CABLES:
        return "Move the test VM to the node, and unplug the cable."
    if part.kind == "switch":
        is_stacked = len(stack_members(plan, part.last)) > 1
        return "Power off the whole stack." if is_stacked else "Power off the switch."
    if is_active_standby_controller(impact):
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


def _fail_site(plan: Plan, site: str) -> Iterator[str]:
    yield f"Move the test VM to a node in {with_kind(site_noun(plan), site)}."
    devices = _names_at_site(site, (*plan.nodes, *plan.switches))
    text = f"Cut the power to {and_list(list_items(devices))} all at once."
    if arrays := _names_at_site(site, plan.storage.arrays):
        text += (
            f" Include {names_text(arrays)} if the vendor allows that, or else unplug all data and "
            "management cables there. An orderly shutdown would not test the takeover."
        )
    yield text
    yield (
        f"At the same moment, have the client disconnect the {site_noun(plan)}'s core switches, "
        "routers, internet connection, DNS servers and any domain controllers."
    )


def _how_to_restore(impact: Impact) -> str:
    """Return the instruction that undoes a failure and waits until the cluster is healthy."""
    signs = [*_signs_of_cluster_recovery(impact), *_signs_of_storage_recovery(impact)]
    text = f"Check the result, then {_repair_action(impact)}. Wait until {and_list(signs)}."
    if _may_move_csvs(impact):
        text += " Move any CSV that failed over back to a node at its original site."
    return text


def routine_instructions(impact: Impact) -> Iterator[Instruction]:
    """Yield those of a test's instructions that ``failure_routine`` and the warning cover."""
    yield SWITCH_PRECAUTIONS
    if impact.parts[0].kind != "site" and not _may_move_csvs(impact):
        yield _how_to_restore(impact)


def failure_routine(plan: Plan) -> str:
    """Return how to run any failure test, with every sign of recovery that the plan needs."""
    text = (
        "Cause one failure at a time, once for each box. Check the result, undo the failure, and "
        "wait until all devices, links, storage paths and cluster resources are back to normal."
    )
    signs = storage_is_repaired(plan)
    if any(array.replicates_to for array in plan.storage.arrays):
        signs.append("replication is back in sync")
    return f"{text} Do not continue until {and_list(signs)}." if signs else text


def _may_move_csvs(impact: Impact) -> bool:
    return uses_storage_replica(impact.plan) and _interrupts_replication(impact)


def _repair_action(impact: Impact) -> str:
    plan = impact.plan
    (part,) = impact.parts
    if part.kind == "site":
        # What the nodes depend on starts before the nodes.
        groups = (plan.switches, plan.storage.arrays, plan.nodes)
        names = [and_list(list_items(_names_at_site(part.last, devices))) for devices in groups]
        return "reconnect everything and power on " + ", then ".join(filter(None, names))
    action, _ = REPAIRS[part.kind]
    if part.kind == "feed" and impact.state.broken.nodes:
        action += " and start the nodes that lost power"
    return action


def _signs_of_cluster_recovery(impact: Impact) -> Iterator[str]:
    (part,) = impact.parts
    if part.kind == "site":
        yield "all nodes are Up"
    elif _is_witness_link(impact.plan, part):
        yield "the witness is Online and all nodes can reach it"
    else:
        _, sign = REPAIRS[part.kind]
        yield sign
    if _has_lost_nodes(impact) and part.kind not in ("node", "site"):
        yield "all nodes are Up"
    if len(impact.unmanaged) == len(impact.plan.nodes):
        yield "the cluster name is Online"


def _signs_of_storage_recovery(impact: Impact) -> Iterator[str]:
    (part,) = impact.parts
    if any(loss.kind == "array" for loss in lost_paths(impact)):
        yield "all storage paths are back"
    if impact.redirected_csvs:
        yield "every cluster disk has returned to its normal status"
    if _interrupts_replication(impact):
        yield "replication is back in sync"
    if _has_lost_nodes(impact) or impact.rerouted or part.kind == "controller":
        yield from storage_is_repaired(impact.plan)
    elif has_pool(impact.plan) and part.kind not in ("witness", "feed"):
        yield POOL_IS_REPAIRED


def _has_lost_nodes(impact: Impact) -> bool:
    return bool(impact.state.broken.nodes or impact.evicted_nodes)


def _interrupts_replication(impact: Impact) -> bool:
    (part,) = impact.parts
    if part.kind not in ("site", "link", "array") or _is_witness_link(impact.plan, part):
        return False
    return any(array.replicates_to for array in impact.plan.storage.arrays)


def _is_witness_link(plan: Plan, part: Component) -> bool:
    """Return whether a component is a link to a site with the witness, but no nodes or arrays."""
    site = plan.quorum.witness.site
    if part.kind != "link" or not site:
        return False
    if _names_at_site(site, (*plan.nodes, *plan.storage.arrays)):
        return False
    for link in plan.site_links:
        ends = [end.casefold() for end in (link.a, link.b) if end]
        if link.name == part.last and site.casefold() in ends:
            return True
    return False


def _names_at_site(site: str, devices: Iterable[Node | Switch | StorageArray]) -> list[str]:
    return [device.name for device in devices if (device.site or "").casefold() == site.casefold()]
