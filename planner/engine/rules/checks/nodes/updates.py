"""Rules about update levels and installation media that are too old or have known bugs.

``platform.unlike-update-levels`` reports the open question if an update level is not set.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.update_level import Update, parse_update_level
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.queries.installation_media import has_many_core_epyc, needed_media
from planner.engine.rules.queries.storage import uses_s2d
from planner.engine.schema import Node
from planner.engine.schema.fields import Version

INSIDE_VMS = re.compile(r"\b(?:agents?|guests?|in(?:side)? (?:the |each )?vms?)\b", re.IGNORECASE)


def _has_csv(plan: Plan, node: Node) -> bool:
    return any(volume.purpose == "csv" for volume in plan.storage.volumes)


def _has_refs(plan: Plan, node: Node) -> bool:
    return any(volume.file_system == "refs" for volume in plan.storage.volumes)


def _has_pool(plan: Plan, node: Node) -> bool:
    return uses_s2d(plan)


def _backs_up_from_hosts(plan: Plan, node: Node) -> bool:
    product = plan.operations.backup_product
    return product is not None and INSIDE_VMS.search(product) is None


def _has_epyc(plan: Plan, node: Node) -> bool:
    return "epyc" in (node.processor.model or "").casefold() or has_many_core_epyc(node)


def _has_over_256_epyc_threads(plan: Plan, node: Node) -> bool:
    """Return whether the node has an AMD EPYC processor with more than 256 threads.

    Early builds of Windows Server 2022 put all these threads into one NUMA node.
    """
    processor = node.processor
    threads = (processor.cores_per_socket or 0) * (processor.threads_per_core or 1)
    return has_many_core_epyc(node) and threads > 256


def _has_set_team(plan: Plan, node: Node) -> bool:
    return any(team.kind == "set" for team in plan.teams)


def _has_two_nodes(plan: Plan, node: Node) -> bool:
    return len(plan.nodes) == 2


def _always(plan: Plan, node: Node) -> bool:
    return True


@dataclass(frozen=True, slots=True)
class UpdateFault:
    """A known Windows Server bug, with the range of updates that have it.

    ``fixed_in`` is the update that fixes the bug, and ``fix_name`` names the fix in messages.
    ``first`` is the update that introduced the bug, if there is one. ``concerns`` tests whether the
    bug matters for a given plan and node.
    """

    version: Version
    fix_name: str
    fixed_in: Update
    effect: str
    concerns: Callable[[Plan, Node], bool]
    first: Update | None = None

    def affects(self, plan: Plan, node: Node) -> bool:
        level = parse_update_level(node.update_level, self.version)
        if plan.version_of(node) != self.version or not level.is_before(self.fixed_in):
            return False
        predates_bug = self.first is not None and level.names_one_before(self.first)
        return not predates_bug and self.concerns(plan, node)


STALLS = "VMs can stall and nodes can drop out of the cluster when a drained node restarts"
SLOW_VMS = "VMs slow down after host-level backups enable change tracking"
DAMAGED_DISKS = "compacting a virtual disk can corrupt the disk"
UNSTABLE_POOL = "the Cluster service can fail with Storage Spaces Direct"
FEWER_PROCESSORS = "the host OS might see only the first 256 logical processors"
SWITCH_DISCONNECTED = "a SET virtual switch can become internal or private after a restart"
QUORUM_LOST = "shutting down a node without draining it can stop a two-node cluster"
MAY_2026 = Update(2605, 5087539, 32860, older_kbs=(5091157,))

# The facts of ``known_fault`` name the source of each bug. Build and KB numbers come from the
# Windows Server release information. An update is written as Update(YYMM, KB number, build).
FAULTS = (
    UpdateFault("2016", "KB4462928", Update(1811, 4462928, 2580), STALLS, _has_csv),
    UpdateFault(
        "2016",
        "KB5061010",
        Update(2506, 5061010, 8148),
        DAMAGED_DISKS,
        _always,
        first=Update(2505, 5058383, 8066),
    ),
    UpdateFault(
        "2019",
        "KB5060531",
        Update(2506, 5060531, 7434),
        DAMAGED_DISKS,
        _always,
        first=Update(2505, 5058392, 7314),
    ),
    UpdateFault(
        "2019",
        "KB5063877",
        Update(2508, 5063877, 7678),
        UNSTABLE_POOL,
        _has_pool,
        first=Update(2507, 5062557, 7558),
    ),
    UpdateFault(
        "2022",
        "KB5044281",
        Update(2410, 5044281, 2762),
        FEWER_PROCESSORS,
        _has_over_256_epyc_threads,
    ),
    UpdateFault(
        "2022",
        "KB5060526",
        Update(2506, 5060526, 3807),
        DAMAGED_DISKS,
        _always,
        first=Update(2505, 5058385, 3692),
    ),
    UpdateFault("2022", "KB5070884", Update(2511, 5068787, 4297), SLOW_VMS, _backs_up_from_hosts),
    UpdateFault(
        "2025",
        "KB5044284",
        Update(2410, 5044284, 2033),
        "a host that crashes might not write a memory dump",
        _has_epyc,
    ),
    UpdateFault(
        "2025",
        "KB5060842",
        Update(2506, 5060842, 4349),
        DAMAGED_DISKS,
        _always,
        first=Update(2505, 5058411, 4061),
    ),
    UpdateFault(
        "2025",
        "KB5072033",
        Update(2512, 5072033, 7462),
        "backups of ReFS volumes can stop responding",
        _has_refs,
    ),
    UpdateFault("2025", "KB5087539", MAY_2026, SWITCH_DISCONNECTED, _has_set_team),
    UpdateFault("2025", "KB5087539", MAY_2026, QUORUM_LOST, _has_two_nodes),
)


@rule(
    since("2016", Level.RISK),
    title="Update level with a known issue",
    why=(
        "This update level contains a known bug that affects hosts, VMs, networks, disks or "
        "backups."
    ),
    remedy="Install the latest cumulative update on every node, one node at a time.",
    source=source("PRACTICE"),
    more_sources=(
        source("W-RELEASES"),  # documents cite the first page, and only this one suits every bug
        source("S-5120"),
        source("S-HVMAN"),
        source("S-HVSTO"),
        source("S-MPIO"),
        source("S-ISCSI"),
        source("S-EPYC"),
        source("J-SETSWITCH"),
        source("J-SHUTDOWN"),
    ),
    source_note=(
        "Each troubleshooting page describes different bugs. Where a page does not name the update "
        "that fixes a bug, the rule assumes the next monthly update."
    ),
    facts=("HAS-11", "HAS-12", "HAS-13", "HAS-39", "HAS-40", "HVS-27", "HVS-29", "CPU-20"),
)
def known_fault(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes whose Windows update level has known bugs that affect this plan.

    Nodes with the same update level are reported together.
    """
    for level, nodes in by_key((node.update_level, node) for node in plan.nodes).items():
        faults = [fault for fault in FAULTS if any(fault.affects(plan, node) for node in nodes)]
        if level and faults:
            effects = " ".join(
                f"{fault.effect[0].upper()}{fault.effect[1:]} (fixed in {fault.fix_name})."
                for fault in faults
            )
            issues = "known issues" if len(faults) > 1 else "a known issue"
            names = join_names(node.name for node in nodes)
            message = f"The update level of {names} ({level}) has {issues}. {effects}"
            yield Problem("nodes", message, faults[0].version)


@rule(
    {"2019": Level.BLOCKER, "2022": Level.BLOCKER},
    title="Installation media too old",
    why=(
        "Some AMD EPYC processors need updated installation media unless you change firmware "
        "settings for the installation. On early builds of Windows Server 2019, you might need a "
        "support case to enable Storage Spaces Direct."
    ),
    remedy=(
        "Install from the latest media, or add the latest cumulative update to boot.wim and "
        "install.wim."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-EPYC"), source("S-EPYC7"), source("W-S2D19")),
    source_note=(
        "The pages give the minimum builds for EPYC 9004 and 9005 processors and for Storage "
        "Spaces Direct. For EPYC 7002 and 7003 processors, they name the media published in "
        "October 2019, which the rule identifies as build 17763.737. The rule also matches KB "
        "numbers that the pages do not list."
    ),
    facts=("CPU-19", "HVS-26"),
)
def old_media(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose update level indicates that its installation media are too old.

    Some processors and storage configurations need media of a minimum build.
    """
    for node, media, reason in needed_media(plan):
        level = parse_update_level(node.update_level, media.version)
        if level.names_one_before(media.oldest):
            message = (
                f"The update level of {node.name} is “{node.update_level}”, but {reason} requires "
                f"installation media with build {media.build} ({media.month}) or later."
            )
            yield Problem(path("nodes", node.name), message, media.version)
