"""Rules about the hardware of each node: processors, memory, power."""

import re
from collections.abc import Callable, Iterator

from planner.engine.core.dates.lifecycle import version_after
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.labels import version_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.facts import source
from planner.engine.rules.queries.installation_media import EPYC_7002_7003, EPYC_9004_9005, is_epyc
from planner.engine.schema import Node
from planner.engine.schema.fields import Version

MIN_MEMORY_GIB = 4  # CPU-05, from 2016 on
MAX_LOGICAL_PROCESSORS: dict[Version, int] = {  # LIM-04
    "2008r2": 64,
    "2012": 320,
    "2012r2": 320,
    "2016": 512,
    "2019": 512,
    "2022": 1024,
    "2025": 2048,
}
MAX_EPYC_BEFORE_2019 = 255  # without x2APIC, per Microsoft's AMD EPYC 7000 page
MAX_MEMORY_TIB: dict[Version, int] = {  # LIM-05; from 2022 on with 5-level paging
    "2008r2": 1,
    "2012": 4,
    "2012r2": 4,
    "2016": 24,
    "2019": 24,
    "2022": 4096,
    "2025": 4096,
}
# The family name, or a bare EPYC model number such as 9354P or 74F3.
EPYC_MODEL = re.compile(r"epyc|^\s*(amd\s+)?[789]\d[\dA-Z]\d[FPS]?\b", re.IGNORECASE)


def has_nodes(plan: Plan) -> bool:
    return bool(plan.nodes)


def _require_on_every_node(
    plan: Plan, field: str, has_feature: Callable[[Node], bool | None], message: str
) -> Iterator[Problem | Unknown]:
    """Report a problem for each node for which the predicate ``has_feature`` returns ``False``.

    If it returns ``None``, report an open question about the node's ``field`` instead. ``message``
    is the problem's text, with a ``{node}`` placeholder for the node name.
    """
    for node in plan.nodes:
        subject = path("nodes", node.name)
        is_present = has_feature(node)
        if is_present is None:
            yield Unknown(subject, field)
        elif not is_present:
            yield Problem(subject, message.format(node=node.name))


@rule(
    Level.BLOCKER,
    title="Processor is not 64-bit",
    why="Hyper-V runs only on x64 processors.",
    remedy="Use a server with a 64-bit (x64) processor.",
    source=source("W-HVHW"),
    more_sources=(source("W-HWREQ"),),
    facts=("CPU-01", "OS-02"),
    tests=("SYS-09",),
    applies=has_nodes,
)
def not_64_bit(plan: Plan) -> Iterator[Problem | Unknown]:
    message = "{node} does not have a 64-bit (x64) processor."
    return _require_on_every_node(plan, "processor/x64", lambda node: node.processor.x64, message)


@rule(
    Level.BLOCKER,
    title="Hardware virtualization missing or disabled",
    why="Without Intel VT or AMD-V, the hypervisor cannot start and no VMs can run.",
    remedy=(
        "Enable Intel VT or AMD-V in the firmware, or use a processor that supports hardware "
        "virtualization."
    ),
    source=source("W-HVHW"),
    facts=("CPU-02",),
    applies=has_nodes,
)
def hardware_virtualization_off(plan: Plan) -> Iterator[Problem | Unknown]:
    message = "Hardware virtualization (Intel VT or AMD-V) is missing or disabled on {node}."
    field = "processor/hardware_virtualization"
    return _require_on_every_node(
        plan, field, lambda node: node.processor.hardware_virtualization, message
    )


@rule(
    Level.BLOCKER,
    title="Data Execution Prevention missing or disabled",
    why="Without the Intel XD or AMD NX bit, the hypervisor cannot start and no VMs can run.",
    remedy=(
        "Enable the XD or NX bit in the firmware, or use a processor that supports Data Execution "
        "Prevention."
    ),
    source=source("W-HVHW"),
    facts=("CPU-03",),
    applies=has_nodes,
)
def dep_off(plan: Plan) -> Iterator[Problem | Unknown]:
    message = "Hardware DEP (Intel XD or AMD NX bit) is missing or disabled on {node}."
    return _require_on_every_node(plan, "processor/dep", lambda node: node.processor.dep, message)


def _requires_slat(plan: Plan, node: Node) -> bool:
    return at_least(version_after(plan, node), "2016")


def _check_slat(plan: Plan, nodes: list[Node], verb: str) -> Iterator[Problem | Unknown]:
    for node in nodes:
        subject = path("nodes", node.name)
        if node.processor.slat is None:
            yield Unknown(subject, "processor/slat")
        elif not node.processor.slat:
            version = version_after(plan, node)
            message = (
                f"The processor in {node.name} does not support SLAT (Intel EPT or AMD RVI), "
                f"which Hyper-V in {version_name(version)} {verb}."
            )
            yield Problem(subject, message, version)


@rule(
    since("2016", Level.BLOCKER),
    title="Processor lacks required SLAT support",
    why=(
        "In Windows Server 2016 and later, the hypervisor cannot start without second-level "
        "address translation (SLAT)."
    ),
    remedy="Use a processor that supports Intel EPT or AMD RVI.",
    source=source("W-HVHW"),
    facts=("CPU-04",),
    applies=has_nodes,
)
def no_slat(plan: Plan) -> Iterator[Problem | Unknown]:
    nodes = [node for node in plan.nodes if _requires_slat(plan, node)]
    return _check_slat(plan, nodes, "requires")


@rule(
    until("2012r2", Level.ADVICE),
    title="Processor lacks recommended SLAT support",
    why=(
        "SLAT is recommended up to Windows Server 2012 R2 and required in later versions, so a "
        "server without it cannot run Hyper-V after an upgrade."
    ),
    remedy="Use a processor that supports Intel EPT or AMD RVI.",
    source=source("W-HVHW"),
    facts=("CPU-04",),
    applies=has_nodes,
)
def slow_without_slat(plan: Plan) -> Iterator[Problem | Unknown]:
    nodes = [node for node in plan.nodes if not _requires_slat(plan, node)]
    return _check_slat(plan, nodes, "needs for best performance")


@rule(
    since("2012", Level.UNSUPPORTED, Level.RISK),
    title="Too many logical processors for this version",
    why=(
        "Hyper-V supports a limited number of logical processors per host, and each hardware "
        "thread counts toward that limit. With AMD EPYC processors, Windows Server 2012 R2 and "
        "2016 support no more than 255."
    ),
    remedy="Use fewer cores, disable hyper-threading, or select a later Windows Server version.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS"), source("S-EPYC7000"), source("B-RATIO")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-04", "LIM-43"),
    applies=has_nodes,
)
def too_many_logical_processors(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with more logical processors than its Windows Server version supports."""
    for node in plan.nodes:
        subject = path("nodes", node.name)
        version = plan.version_of(node)
        count = node.processor.logical_processors
        max_processors = MAX_LOGICAL_PROCESSORS[version]
        if version in ("2012r2", "2016") and is_epyc(node, EPYC_7002_7003):
            max_processors = MAX_EPYC_BEFORE_2019
        if count is None:
            for field in ("sockets", "cores_per_socket", "threads_per_core"):
                if getattr(node.processor, field) is None:
                    yield Unknown(subject, f"processor/{field}")
        elif count > max_processors:
            limit = f"{version_name(version)} supports a maximum of {max_processors:,}"
            if max_processors == MAX_EPYC_BEFORE_2019:
                limit += " with AMD EPYC processors"
            message = f"{node.name} has {count:,} logical processors, but Hyper-V in {limit}."
            yield Problem(subject, message, version)


@rule(
    until("2016", Level.RISK),
    title="Processor too new for this version",
    why=(
        "Microsoft does not list any version before Windows Server 2019 as supported on AMD EPYC "
        "9004 and 9005 processors."
    ),
    remedy="Use Windows Server 2019 or later, or choose a server with an earlier processor.",
    source=source("S-EPYC"),
    source_note=(
        "The page lists the supported versions but does not explicitly rule out the others, so "
        "the rule reports a risk."
    ),
    facts=("CPU-19",),
    applies=has_nodes,
)
def processor_too_new(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        version = version_after(plan, node)
        if at_least(version, "2019"):
            continue
        if node.processor.vendor == "amd" and node.processor.model is None:
            yield Unknown(path("nodes", node.name), "processor/model")
        elif is_epyc(node, EPYC_9004_9005):
            message = (
                f"Microsoft does not list {version_name(version)} as supported on the processor "
                f"in {node.name} ({node.processor.model})."
            )
            yield Problem(path("nodes", node.name), message, version, names_version=True)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Insufficient memory for a Hyper-V host",
    why=(
        "In Windows Server 2016 and later, a host requires at least 4 GiB of memory, plus "
        "additional memory for its VMs."
    ),
    remedy="Add memory to the node.",
    source=source("W-HVHW"),
    facts=("CPU-05",),
    applies=has_nodes,
)
def too_little_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with less memory than its Windows Server version requires."""
    for node in plan.nodes:
        version = plan.version_of(node)
        subject = path("nodes", node.name)
        if not at_least(version, "2016"):
            continue
        if node.memory_gib is None:
            yield Unknown(subject, "memory_gib")
        elif node.memory_gib < MIN_MEMORY_GIB:
            node_size = f"{node.name} has {node.memory_gib:g} GiB of memory"
            message = (
                f"{node_size}, but {version_name(version)} requires at least {MIN_MEMORY_GIB} GiB."
            )
            yield Problem(subject, message, version, names_version=True)


@rule(
    since("2012", Level.UNSUPPORTED, Level.RISK),
    title="Node memory exceeds the limit for this version",
    why="Hyper-V supports a limited amount of memory per host.",
    remedy="Reduce the memory per node, or use a later Windows Server version.",
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"), source("X-KRAUS")),
    source_note="The limit for Windows Server 2008 R2 comes from the third-party table.",
    facts=("LIM-05",),
    applies=has_nodes,
)
def too_much_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with more memory than its Windows Server version supports."""
    for node in plan.nodes:
        version = plan.version_of(node)
        max_tib = MAX_MEMORY_TIB[version]
        if node.memory_gib is None:
            yield Unknown(path("nodes", node.name), "memory_gib")
        elif node.memory_gib > max_tib * 1024:
            node_size = f"{node.name} has {node.memory_gib:,.10g} GiB of memory"
            message = (
                f"{node_size}, but Hyper-V in {version_name(version)} supports a maximum of "
                f"{max_tib:,} TiB."
            )
            yield Problem(path("nodes", node.name), message, version)


@rule(
    Level.RISK,
    title="Memory without error correction (ECC)",
    why=(
        "Without ECC or a similar technology, memory errors go uncorrected and can crash the host "
        "or corrupt VM data."
    ),
    remedy="Use a server with ECC memory.",
    source=source("PRACTICE"),
    more_sources=(source("W-HWREQ"),),
    source_note=(
        "Microsoft lists ECC or a similar technology as a minimum requirement for Windows Server "
        "2016 and later. The rule also applies it to earlier versions."
    ),
    facts=("CPU-25",),
    applies=has_nodes,
)
def no_error_correction(plan: Plan) -> Iterator[Problem | Unknown]:
    message = "{node} does not have ECC memory."
    return _require_on_every_node(plan, "ecc_memory", lambda node: node.ecc_memory, message)


@rule(
    Level.RISK,
    title="Single power feed",
    why=(
        "If its only power feed fails, the node goes down no matter how many power supplies it "
        "has. If all nodes share that feed, the entire cluster stops."
    ),
    remedy="Install two power supplies in each node, and connect them to independent power feeds.",
    source=source("PRACTICE"),
    facts=("CERT-29",),
    applies=has_nodes,
)
def single_power_feed(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        subject = path("nodes", node.name)
        if not node.power_feeds:
            yield Unknown(subject, "power_feeds")
        elif len({feed.casefold() for feed in node.power_feeds}) == 1:
            message = f"{node.name} has only one power feed ({node.power_feeds[0]})."
            yield Problem(subject, message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Processor not supported by Storage Spaces Direct",
    why="Storage Spaces Direct requires AMD processors to be EPYC or a later compatible family.",
    remedy="Use AMD EPYC processors, or Intel Nehalem or later processors.",
    source=source("W-S2DHW"),
    facts=("CPU-17",),
    applies=lambda plan: has_nodes(plan) and plan.storage.type == "storage_spaces_direct",
)
def unfit_for_storage_spaces_direct(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with a non-EPYC AMD processor, which Storage Spaces Direct cannot use.

    The rules that compare nodes report an open question if the processor vendor is not set.
    """
    for node in plan.nodes:
        if node.processor.vendor != "amd":
            continue
        if node.processor.model is None:
            yield Unknown(path("nodes", node.name), "processor/model")
        elif not EPYC_MODEL.search(node.processor.model):
            message = (
                f"The processor in {node.name} ({node.processor.model}) is not an AMD EPYC "
                "processor."
            )
            yield Problem(path("nodes", node.name), message, plan.version_of(node))
