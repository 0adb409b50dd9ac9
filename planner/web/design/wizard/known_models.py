"""Suggests hardware models on the wizard's steps, and says what is known about the entered ones."""

from collections.abc import Iterator
from functools import cache

from crispy_forms.layout import LayoutObject
from django.template.loader import render_to_string

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.adapters import find_adapter
from planner.engine.core.hardware.known_hardware.nodes import needs_socket_count, server_of
from planner.engine.core.hardware.known_hardware.processors import (
    find_processor,
    is_processor_model,
)
from planner.engine.core.hardware.traffic_classes import ROCE
from planner.engine.core.text.formatting import pluralize
from planner.engine.schema import Node

FIRST_SUGGESTED_YEAR = (
    2014  # Older processors are recognized too, but would only lengthen the list.
)


def _processors() -> Iterator[tables.KnownProcessor]:
    newest_first = sorted(tables.processors(), key=lambda known: -known.generation.launch_year)
    for processor in newest_first:
        if processor.generation.launch_year >= FIRST_SUGGESTED_YEAR and not processor.is_oem:
            yield processor


SUGGESTIONS = {"processors": _processors, "servers": tables.servers, "adapters": tables.adapters}


class ModelLists(LayoutObject):
    """The lists of models for the text fields that name them in ``suggests``."""

    def __init__(self, *kinds: str) -> None:
        self.kinds = kinds
        self.fields: list[str] = []

    def render(self, *_: object, **options: object) -> str:
        return "".join(map(_render_list, self.kinds))


@cache
def _render_list(kind: str) -> str:
    return render_to_string(
        "design/wizard/_model_list.html", {"kind": kind, "models": SUGGESTIONS[kind]}
    )


def describe_models(node: Node) -> str:
    """Say what is known about a node's server and processor, or ask for what is not."""
    sentences = []
    if server := server_of(node):
        sockets = pluralize(server.sockets, "socket")
        sentences.append(f"The {server.model} has {sockets} and {server.memory_slots} DIMM slots.")
    elif needs_socket_count(node) and node.processor.sockets is None:
        sentences.append("This server is not in our list, so enter its number of sockets in use.")
    if processor := find_processor(node.processor.model):
        leaves_socket_empty = processor.max_sockets == 1 and not (server and server.sockets == 1)
        limit = " and supports only one socket" if leaves_socket_empty else ""
        model = f"{processor.model} ({processor.generation.launch_year} generation)"
        sentences.append(f"The {model} has {processor.cores} cores{limit}.")
    elif is_processor_model(node.processor.model) and node.processor.cores_per_socket is None:
        sentences.append("This processor is not in our list, so enter its cores.")
    return " ".join(sentences)


def describe_adapter(name: str | None) -> str:
    adapter = find_adapter(name)
    if adapter is None:
        return ""
    kinds = dict.fromkeys("RoCE" if kind in ROCE else "iWARP" for kind in adapter.rdma)
    rdma = f"with {' or '.join(kinds)}" if kinds else "without RDMA"
    return f"The {adapter.name} supports up to {adapter.max_gbps} Gbit/s, {rdma}."
