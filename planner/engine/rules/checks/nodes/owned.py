"""Rules that ask for the client's own hardware wherever the plan only assumes it.

They report nothing but open questions. Each has the level of the worst finding that the answer
could reveal, which decides whether the verdict has to wait for it.
"""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import Topic, guessed_hardware
from planner.engine.rules.base import Level, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.schema import Node, StorageArray, Switch


def _is_ownership_set(*devices: Node | StorageArray | Switch) -> bool:
    """Return whether the plan says for any of the devices whether the client owns it."""
    return any(device.owned is not None for device in devices)


def _questions(plan: Plan, *topics: Topic) -> Iterator[Unknown]:
    return (
        Unknown(guess.subject, guess.field, is_assumed=True)
        for guess in guessed_hardware(plan)
        if guess.topic in topics
    )


@rule(
    Level.BLOCKER,
    title="Size of the client's servers not confirmed",
    why="The VMs may not fit if the client's servers are smaller than the suggested ones.",
    remedy="Enter the processors, cores and memory of each server that the client owns.",
    source=source("DERIVED"),
    applies=lambda plan: _is_ownership_set(*plan.nodes),
)
def server_size(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "cores", "memory")


@rule(
    Level.BLOCKER,
    title="Client's network cards not confirmed",
    why="The network design relies on suggested cards that the client's servers may not have.",
    remedy="Enter the network cards in the client's servers, with their ports and speeds.",
    source=source("DERIVED"),
    applies=lambda plan: _is_ownership_set(*plan.nodes),
)
def network_cards(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "cards")


@rule(
    Level.BLOCKER,
    title="Client's HBAs not confirmed",
    why="The storage paths rely on suggested HBAs that the client's servers may not have.",
    remedy="Enter the number of HBA ports and cards per node, and of any Fibre Channel switches.",
    source=source("DERIVED"),
    applies=lambda plan: any(_is_ownership_set(node) for node in plan.nodes if node.hbas),
)
def hbas(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "hbas")


@rule(
    Level.BLOCKER,
    title="Client's drives not confirmed",
    why="The volumes may not fit if the client's servers have fewer or smaller drives.",
    remedy="Enter the number and size of the drives in the client's servers.",
    source=source("DERIVED"),
    applies=lambda plan: any(_is_ownership_set(node) for node in plan.nodes if node.drives),
)
def drives(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "drives")


@rule(
    Level.RISK,
    title="Number of switches not confirmed",
    why="If the client has only one switch, its failure cuts off every VM.",
    remedy="Enter the number of Ethernet switches that the servers will connect to.",
    source=source("DERIVED"),
    applies=lambda plan: _is_ownership_set(*plan.nodes, *plan.switches),
)
def switches(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "switches")


@rule(
    Level.BLOCKER,
    title="Capacity of the client's storage not confirmed",
    why="The volumes may not fit if the client's storage is smaller than the suggested capacity.",
    remedy="Enter the usable capacity of the storage that the client owns.",
    source=source("DERIVED"),
    applies=lambda plan: _is_ownership_set(*plan.storage.arrays),
)
def array_capacity(plan: Plan) -> Iterator[Unknown]:
    return _questions(plan, "capacity")
