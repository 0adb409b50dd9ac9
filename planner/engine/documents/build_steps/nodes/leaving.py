"""How a node leaves a running cluster, in a change plan and in the build kit's upgrade."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, storage_vms
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.health import faults_preventing_drain
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.acceptance.conditions import has_pool, storage_is_repaired
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    argument,
    command,
    compared,
    literal,
)
from planner.engine.documents.build_steps.model import as_unit, run
from planner.engine.documents.build_steps.nodes.cluster_quorum import move_core_group
from planner.engine.documents.build_steps.nodes.tpm_certificates import STORE_NAME
from planner.engine.documents.build_steps.plan_terms import is_2008r2, uses_s2d
from planner.engine.documents.build_steps.storage.storage_maintenance import (
    START_MAINTENANCE,
    find_drives,
)
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.schema.fields import Version

NODE = Code("$node")  # whichever node the engineer has chosen
LOCKED_GUEST = (
    "If a guest refuses because it is locked, shut it down from inside. Add -Force to Stop-VM only "
    "with the owner's consent, because unsaved data can be lost."
)


def health_check(plan: Plan, *, has_repairs: bool = False, needs_witness: bool = True) -> str:
    """Return the conditions under which the cluster can spare a node or a cable."""
    conditions = ["all nodes are Up"]
    if has_repairs or faults_preventing_drain(plan):
        conditions.insert(0, "the reported faults are repaired")
    if needs_witness and plan.quorum.witness.type != "none":
        conditions.append("the witness is Online")
    if has_pool(plan):
        conditions.append("Get-VirtualDisk shows every volume as Healthy")
    return and_list([*conditions, *storage_is_repaired(plan), "no backup is running"])


def move_local_vms(plan: Plan, node: str, vms: Sequence[str]) -> str:
    return f"Move {describe_vms(plan, vms)} to another host, with all files that are on {node}."


def drain_actions(
    plan: Plan, node: str | Code, version: Version, *, pauses_drives: bool
) -> Iterator[Instruction]:
    if not can_live_migrate(plan):
        yield "Quick migrate the node's VMs, which interrupts them briefly."
    elif is_2008r2(plan):
        yield "Live migrate the node's VMs, and move its CSVs to another node."
    lines = []
    if at_least(version, "2025"):  # avoids a known loss of quorum
        lines.append(move_core_group(argument(node, "node")))
    suspend = command("Suspend-ClusterNode", Name=node)
    lines.append(suspend if is_2008r2(plan) else f"{suspend} -Drain -Wait")
    if pauses_drives:
        lines += [*find_drives(literal(node, "node")), START_MAINTENANCE]
    yield as_unit(*lines) if len(lines) > 1 else run(*lines)
    if pauses_drives:
        yield "Check that Get-PhysicalDisk lists its drives as In Maintenance Mode."


def eviction_actions(
    plan: Plan, node: str | Code, version: Version, *, returns: bool
) -> Iterator[Instruction]:
    """Yield how to evict a drained node. One that ``returns`` is reinstalled in between."""
    gives_up_drives = uses_s2d(plan) and not returns
    if at_least(version, "2016"):
        yield (
            f"If its {STORE_NAME} store has any certificates, check that the other nodes and a "
            "backup have them, with their private keys."
        )
    if gives_up_drives:
        yield run(
            command("Resume-ClusterNode", Name=node, Failback="NoFailback"),
            lead="Resume the empty node, so that the pool can read its drives.",
        )
        yield "Wait until Get-StorageJob is empty and every volume is Healthy."
        yield Caution(
            "The pool copies the node's data to the other nodes, which can take hours. Keep "
            "the server running."
        )
    elif hosted_arrays(plan):
        yield Caution(
            "Check that the storage software has a synchronized copy of every volume elsewhere."
        )
    yield as_unit(
        "" if node == NODE else f"$node = {literal(node, 'node')}",
        "" if is_2008r2(plan) else _require_no_vms(plan),
        command(
            "Remove-ClusterNode -Name $node",
            Force=OMIT if node == NODE else ON,  # the prompt shows which node was chosen
            CleanupDisks=ON if gives_up_drives else OMIT,
        ),
        lead="Evict the node.",
    )
    if returns:
        yield "Save an image of its boot disk outside the cluster."
        yield from _data_drive_warning(plan)


def _require_no_vms(plan: Plan) -> str:
    vms = "Get-VM -ComputerName $node"
    if staying := sorted(storage_vms(plan)):
        vms += f" | Where-Object {{ $_.Name -notin {literal(compared(staying), 'storage VMs')} }}"
    return f"if ({vms}) {{ throw 'The node still has VMs.' }}"


def _data_drive_warning(plan: Plan) -> Iterator[Caution]:
    if uses_s2d(plan) or hosted_arrays(plan):
        yield Caution(
            "The node's data drives hold a copy of the volumes. When you reinstall it, erase only "
            "the boot disk, and give the node the same name."
        )
