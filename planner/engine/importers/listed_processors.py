"""Reads the processors that a price list names, as in "R660, 2 x Xeon Gold 6430"."""

from typing import NamedTuple

from planner.engine.core.hardware.known_hardware.nodes import socket_limit
from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.hardware.known_hardware.tables import KnownProcessor
from planner.engine.core.text.processor_counts import processor_count
from planner.engine.schema import Node, Processor


class ListedProcessors(NamedTuple):
    known: KnownProcessor
    sockets: int  # 0 if the list does not say

    @property
    def cores(self) -> int:
        return self.sockets * self.known.cores


def find_listed_processors(name: str, *cells: str, sockets: int = 0) -> ListedProcessors | None:
    """Return the known processors in a server's other ``cells``, or else in its name."""
    for text in (*cells, name):
        if known := find_processor(text):
            return ListedProcessors(known, sockets or _count(text, name, known))
    return None


def _count(text: str, server: str, known: KnownProcessor) -> int:
    if count := processor_count(text):
        return count
    limit = socket_limit(Node(name="", model=server, processor=Processor(model=known.model)))
    return 1 if limit and limit.value == 1 else 0
