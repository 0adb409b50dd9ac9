"""Decides whether a processor is too old or too new for a server model."""

import re

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.nodes import server_of
from planner.engine.core.hardware.known_hardware.processors import generation_of
from planner.engine.core.hardware.known_hardware.tables import Generation, KnownServer
from planner.engine.schema import Node

# Few recent models have a firmware dump, but their names give the generation of their launch.
LAUNCH_GENERATIONS = (
    (r"PowerEdge [RT][4-9]60|Gen11$|V3$", "Sapphire Rapids"),
    (r"PowerEdge [RT][4-9]70|Gen12$|V4$", "Granite Rapids-SP"),
    (r"PowerEdge [RC]\d6\d5|Gen11$|V3$", "Genoa"),
    (r"PowerEdge R\d7\d5|Gen12$", "Turin"),
)
# The table does not list everything that fits, and most boards take two generations.
MAX_DISTANCE = 1
THREE_ON_ONE_SOCKET = {"Ivy Bridge-EX", "Haswell-EX", "Broadwell-EX"}


def known_generations(server: KnownServer) -> tuple[Generation, ...]:
    """Return the processor generations that a server is known to take. Others may fit too."""
    if server.generations_seen:
        return server.generations_seen
    for pattern, name in LAUNCH_GENERATIONS:
        generation = tables.generations()[name]
        if generation.vendor == server.processor_vendor and re.search(pattern, server.model):
            return (generation,)
    return ()


def is_other_generation(node: Node) -> bool:
    """Return whether a node's processor has the right vendor, but is generations off."""
    server = server_of(node)
    generation = generation_of(node.processor.model)
    if server is None or generation is None or generation.vendor != server.processor_vendor:
        return False
    known = known_generations(server)
    return bool(known) and not any(_may_share_board(generation, other) for other in known)


def _may_share_board(first: Generation, second: Generation) -> bool:
    is_close = abs(first.order - second.order) <= MAX_DISTANCE
    return is_close or {first.name, second.name} <= THREE_ON_ONE_SOCKET
