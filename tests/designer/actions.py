"""Random edits of a plan, in a grid or in the wizard."""

from dataclasses import replace
from ipaddress import ip_network
from typing import NamedTuple

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import map_parts, replace_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.networks.port_traffic import fits_one_table
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.room_limits import storage_obstacle
from planner.engine.designer.stages.storage import storage_types
from planner.engine.designer.stages.vms import vm_row
from planner.web.parts.grid.list_actions import with_copies
from planner.web.parts.grid.lists import NODES

SIZES = ("nodes/*/memory_gib", "nodes/*/processor/cores_per_socket", "storage/arrays/*/usable_gib")
PLACES = ("name", "address", "switch", "switch_port")


class Action(NamedTuple):
    """An edit as a grid would make it, as answers in the wizard, or as both."""

    edited: Plan | None = None
    answers: dict | None = None
    moves: tuple[str, ...] = ()  # the kinds of ``PLACES`` that it may change
    replaces: bool = False  # whether the answer replaces hardware or moves entered addresses
    is_import: bool = False


def serial(plan, random):
    return Action(replace_at(plan, ("nodes", 0, "serial"), f"S{random.random()}"))


def memory(plan, random):
    size = random.randrange(200, 2000, 2) + 1
    answers = None if kept_hosts(plan) else {"memory_gib": size}  # It asks about new servers only.
    return Action(with_value(plan, SIZES[0], size), answers)


def one_memory(plan, random):
    size = random.choice([None, 96, 1000])
    return Action(replace_at(plan, ("nodes", len(plan.nodes) - 1, "memory_gib"), size))


def capacity(plan, random):
    size = random.randrange(5_001, 90_000, 2)
    return Action(
        with_value(plan, SIZES[2], size), {"usable_gib": size} if plan.storage.arrays else None
    )


def vm_memory(plan, random):
    edited = replace_at(plan, ("vms", 0, "memory_gib"), random.choice([1.5, 7.5, 40.5]))
    return Action(edited, {"vms": edited.vms})


def vm_import(plan, random):
    names = (f"SRV{random.randrange(10**6)}" for _ in range(3))
    vms = (
        vm_row(name=e, count=random.randint(1, 20), vcpus=2, memory_gib=8, disk_gib=400)
        for e in names
    )
    return Action(replace(plan, vms=(*plan.vms, *vms)), is_import=True)


def version(plan, random):
    chosen = random.choice(["2012r2", "2019", "2025"])
    is_refused = len(plan.sites) > 1 and storage_obstacle(plan.storage.type, chosen)
    answers = None if is_refused else {"windows_server": chosen}
    return Action(replace(plan, windows_server=chosen), answers, PLACES)


def subnet(plan, random):
    lan, chosen = plan.networks_for("management")[0], f"172.16.{random.randrange(200)}.0/24"
    edited = map_parts(
        plan, "networks/*", lambda _, e: replace(e, subnet=chosen) if e is lan else e
    )
    return Action(edited, {"subnet": chosen}, ("address",), replaces=True)


def dns_server(plan, random):
    taken = random.choice(plan.host_addresses).address
    return Action(with_value(plan, "directory/dns_servers", (taken,)), moves=("address",))


def address(plan, random):
    each = random.choice([each for each in plan.connections if each.network.subnet])
    new = replace(
        each.interface, address=str(ip_network(each.network.subnet)[random.randrange(2, 7)])
    )
    edited = map_parts(plan, "nodes/*/interfaces/*", lambda _, e: new if e is each.interface else e)
    return Action(edited, moves=("address",))


def more_nodes(plan, random):
    return (
        Action(answers={"nodes": len(plan.nodes) + 1})
        if random.random() < 0.5
        else Action(with_copies(plan, NODES, 0))
    )


def fewer_nodes(plan, random):
    nodes = (plan.nodes[0], *plan.nodes[2:]) if plan.nodes[2:] else plan.nodes
    moves = ("switch_port",) if plan.has_storage("sas") else ()  # the array loses ports too
    return Action(without_broken_references(replace(plan, nodes=nodes)), moves=moves)


def fewer_switches(plan, random):
    switches = (*plan.switches[:1], *plan.switches[2:])
    return Action(
        without_broken_references(replace(plan, switches=switches)), moves=("switch", "switch_port")
    )


def storage(plan, random):
    kind = random.choice(storage_types(plan.windows_server))
    return Action(with_value(plan, "storage/type", kind), {"storage": kind}, PLACES, replaces=True)


def ports(plan, random):
    speed_gbps, sizes = random.choice([1, 25]), random.choice([(1, 1), (2, 1), (2, 2), (4, 2)])
    cards = tuple(Card(f"Card {n}", each, speed_gbps) for n, each in enumerate(sizes, 1))
    return (
        Action(None, {"cards": cards}, PLACES, replaces=True)
        if fits_one_table(plan)
        else serial(plan, random)
    )


ACTIONS = (
    *(serial, memory, one_memory, capacity, vm_memory, vm_import, version, subnet, dns_server),
    *(address, more_nodes, fewer_nodes, fewer_switches, storage, ports),
)


def overwritten(old, new):
    """Return the entered values that differ, apart from those of removed nodes and VMs."""
    gone = {each.name for each in (*old.nodes, *old.vms)} - {e.name for e in (*new.nodes, *new.vms)}
    found = (e for e in changes(old, new) if e.old is not None and gone.isdisjoint(e.names))
    return [each for each in found if not is_assumed(old, *each.names)]
