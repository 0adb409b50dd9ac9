"""Rules that compare the servers and NICs with what is known about their models.

The tables can be wrong or outdated, so these findings are never more than risks.
"""

from collections.abc import Iterator

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.adapters import find_adapter, lacks_rdma
from planner.engine.core.hardware.known_hardware.nodes import (
    fitting_sockets,
    memory_limit,
    needs_socket_count,
    server_of,
    socket_limit,
)
from planner.engine.core.hardware.known_hardware.processor_fit import (
    is_other_generation,
    known_generations,
)
from planner.engine.core.hardware.known_hardware.processors import (
    find_processor,
    is_processor_model,
    vendor_of,
)
from planner.engine.core.hardware.known_hardware.tables import VENDOR_NAMES, KnownAdapter
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, choice, gib, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.schema import Nic, Node


def _known_nics(plan: Plan) -> Iterator[tuple[Node, Nic, KnownAdapter]]:
    for node in plan.nodes:
        for nic in node.nics:
            if adapter := find_adapter(nic.model):
                yield node, nic, adapter


@rule(
    Level.RISK,
    title="Cores differ from the processor model",
    why=(
        "Capacity is calculated from the cores in the plan, but licenses are counted for all of "
        "the model's cores, even if some are disabled."
    ),
    remedy=(
        "Correct the cores per socket or the processor model. If cores are disabled in the "
        "firmware on purpose, accept this finding."
    ),
    source=source("X-QUATTOR"),
    more_sources=(source("X-CPUSPECS"),),
    facts=("CPU-26",),
    applies=lambda plan: any(is_processor_model(node.processor.model) for node in plan.nodes),
)
def other_cores(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        if not is_processor_model(node.processor.model):
            continue
        subject = path("nodes", node.name)
        cores = node.processor.cores_per_socket
        known = find_processor(node.processor.model)
        if cores is None:
            yield Unknown(subject, "processor/cores_per_socket")
        elif known and cores != known.cores:
            message = (
                f"{node.name} has {pluralize(cores, 'core')} per socket, but the {known.model} "
                f"has {known.cores}."
            )
            yield Problem(subject, message)
        elif not known and is_assumed(plan, "nodes", node.name, "processor", "cores_per_socket"):
            yield Unknown(subject, "processor/cores_per_socket", is_assumed=True)


@rule(
    Level.RISK,
    title="More processors than the model supports",
    why="The server cannot be built this way, so it would have fewer cores than planned.",
    remedy="Reduce the sockets, or choose a server and a processor that support this many.",
    source=source("X-DMI"),
    more_sources=(source("X-CPUSPECS"),),
    facts=("CPU-27",),
    applies=lambda plan: any(socket_limit(node) or needs_socket_count(node) for node in plan.nodes),
)
def too_many_sockets(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        subject = path("nodes", node.name)
        sockets = node.processor.sockets
        limit = socket_limit(node)
        if limit is None and not needs_socket_count(node):
            continue
        if sockets is None:
            yield Unknown(subject, "processor/sockets")
        elif _has_guessed_sockets(plan, node):
            yield Unknown(subject, "processor/sockets", is_assumed=True)
        elif limit and sockets > limit.value:
            message = (
                f"{node.name} has {sockets} processors, but the {limit.model} supports only "
                f"{pluralize(limit.value, 'socket')}."
            )
            yield Problem(subject, message)


def _has_guessed_sockets(plan: Plan, node: Node) -> bool:
    """Leave out the client's servers, since another rule asks about all of their guesses."""
    is_guess = is_assumed(plan, "nodes", node.name, "processor", "sockets")
    return is_guess and not node.owned and needs_socket_count(node)


@rule(
    Level.RISK,
    title="Processor vendor differs from the model",
    why=(
        "A server takes processors from only one vendor, and running VMs cannot move between "
        "Intel and AMD."
    ),
    remedy="Correct the processor vendor, the processor model or the server model.",
    source=source("X-DMI"),
    more_sources=(source("X-QUATTOR"),),
    facts=("CPU-28",),
    applies=lambda plan: any(
        server_of(node) or find_processor(node.processor.model) for node in plan.nodes
    ),
)
def other_processor_vendor(plan: Plan) -> Iterator[Problem]:
    for node in plan.nodes:
        vendor = vendor_of(node.processor)
        if vendor is None:  # The rules that compare the nodes ask for it.
            continue
        processor = find_processor(node.processor.model)
        server = server_of(node)
        if processor and processor.generation.vendor != vendor:
            fact = f"the {processor.model} is made by {VENDOR_NAMES[processor.generation.vendor]}"
        elif server and server.processor_vendor != vendor:
            fact = f"the {server.model} takes {VENDOR_NAMES[server.processor_vendor]} processors"
        else:
            continue
        message = f"The processor vendor of {node.name} is {VENDOR_NAMES[vendor]}, but {fact}."
        yield Problem(path("nodes", node.name), message)


@rule(
    Level.RISK,
    title="Processor generation does not suit the server",
    why="A processor that needs another socket or chipset cannot be installed in the server.",
    remedy=(
        "Choose a processor that the vendor lists for this server, or choose another server. If "
        "the server already runs, correct its model or its processor model."
    ),
    source=source("X-DMI"),
    source_note=(
        "The source lists the processors that were seen in each model, so the generations next to "
        "those are not reported. For recent models, the generation follows from the name."
    ),
    facts=("CPU-30",),
    applies=lambda plan: any(server_of(node) and node.processor.model for node in plan.nodes),
)
def other_processor_generation(plan: Plan) -> Iterator[Problem]:
    for node in plan.nodes:
        server = server_of(node)
        if server and is_other_generation(node):
            series = dict.fromkeys(generation.series for generation in known_generations(server))
            message = (
                f"The {node.processor.model} in {node.name} is unlikely to fit the {server.model}, "
                f"which is known to take {and_list(series)} processors."
            )
            yield Problem(path("nodes", node.name), message)


@rule(
    Level.RISK,
    title="More memory than the processors support",
    why="The server cannot use this much memory, so the VMs may not fit.",
    remedy="Correct the memory, or choose a larger server or more nodes.",
    source=source("X-CPUSPECS"),
    source_note=(
        "The limit is that of the processor generation, and a server may take less. Most limits "
        "for AMD EPYC are general knowledge."
    ),
    facts=("CPU-29",),
    applies=lambda plan: any(map(memory_limit, plan.nodes)),
)
def too_much_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        subject = path("nodes", node.name)
        limit = memory_limit(node)
        if limit is None:
            continue
        if node.memory_gib is None:
            yield Unknown(subject, "memory_gib")
        elif node.processor.sockets is None:
            yield Unknown(subject, "processor/sockets")
        elif node.memory_gib > limit.value * fitting_sockets(node, node.processor.sockets or 1):
            message = (
                f"{node.name} has {gib(node.memory_gib)} of memory, but the {limit.model} "
                f"supports at most {gib(limit.value)} per socket."
            )
            yield Problem(subject, message)


@rule(
    Level.RISK,
    title="NIC speed not supported by its model",
    why="The networks on this port would have less bandwidth than the plan relies on.",
    remedy="Correct the speed, or choose an adapter that supports it.",
    source=source("X-PCIIDS"),
    facts=("NET-54",),
    applies=lambda plan: any(_known_nics(plan)),
)
def nic_lacks_speed(plan: Plan) -> Iterator[Problem | Unknown]:
    for node, nic, adapter in _known_nics(plan):
        subject = path("nodes", node.name, "nics", nic.name)
        if nic.speed_gbps is None:
            yield Unknown(subject, "speed_gbps")
        elif nic.speed_gbps > adapter.max_gbps:
            message = (
                f"{nic.name} on {node.name} is set to {nic.speed_gbps:g} Gbit/s, but the "
                f"{adapter.name} supports at most {adapter.max_gbps} Gbit/s."
            )
            yield Problem(subject, message)


@rule(
    Level.RISK,
    title="RDMA type not supported by the NIC",
    why="Without RDMA, storage and live migration traffic uses TCP, which takes more CPU time.",
    remedy="Correct the RDMA type, or choose an adapter that supports it.",
    source=source("X-RDMACORE"),
    source_note="The source lists what the Linux drivers offer. A Windows driver may offer less.",
    facts=("RDMA-13",),
    applies=lambda plan: any(_known_nics(plan)),
)
def nic_lacks_rdma(plan: Plan) -> Iterator[Problem]:
    for node, nic, adapter in _known_nics(plan):
        if nic.rdma and lacks_rdma(adapter, nic.rdma):
            fact = "does not support it" if adapter.rdma else "has no RDMA"
            message = (
                f"{nic.name} on {node.name} is set to {choice(nic.rdma, 'Nic.rdma')}, but the "
                f"{adapter.name} {fact}."
            )
            yield Problem(path("nodes", node.name, "nics", nic.name), message)
