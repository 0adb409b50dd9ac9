"""Steps that return to the VMs that a wave has left registered on the old cluster.

The route ``back`` leads from the new cluster to the old one.
"""

from collections.abc import Iterator

from planner.engine.documents.build_steps.command_line import block, literal
from planner.engine.documents.build_steps.migration.waves import arrival, transfer
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.content.steps import Caution, Instruction

ONLY_SOME_VMS = (
    "To move only some VMs back, take the other records out of the wave's folder until the "
    "rollback is finished."
)
RESUME_BACKUPS = (
    "Take each returned VM out of the new cluster's backup jobs. Put it back in its former backup "
    "job, resume that job, and check that it succeeds."
)


def stop_new_vms(back: Route, *notes: Instruction) -> Step:
    return back.on_old(
        "Stop the VMs on the new cluster",
        *notes,
        back.script(
            "Stop-new-VMs",
            *back.for_each_record(
                arrival.FIND_VM,
                "if ($vm.State -eq 'Running') { $vm | Stop-VM }",
                *back.remove_role,
            ),
            lead="Shut down the wave's VMs, and remove their roles.",
        ),
        key="stop-new-vms",
        expected="The VMs are off, and have no roles.",
    )


def return_to_originals(back: Route) -> Iterator[Step]:
    """Yield the rollback of VMs that were exported or created again."""
    data_loss = Caution(
        "The source VMs lack everything that was written since the copy, and the next attempt "
        "overwrites the new disks. Save any newer data first. Never start an outdated domain "
        "controller without the directory team."
    )
    yield stop_new_vms(back, "" if back.keeps_files else data_loss, ONLY_SOME_VMS)
    yield _remove_new_vms(back)
    yield arrival.add_roles(back)


def _remove_new_vms(back: Route) -> Step:
    """Return the step without which a second attempt would start the first one's outdated copy."""
    old_node = literal(back.new_nodes[0], "an old node")
    return back.on_old(
        "Remove the new VMs",
        back.script(
            "Remove-new-VMs",
            "$members = (Get-ClusterNode).Name",
            f"if ($members -contains {old_node}) {{ throw 'This is the old cluster.' }}",
            *back.for_each_record(
                arrival.FIND_VM,
                *block("if ($vm)", [transfer.REQUIRE_OFF, "$vm | Remove-VM -Force"]),
                transfer.SELECT_MARKER,
                "if (Test-Path -LiteralPath $marker) { Remove-Item -LiteralPath $marker }",
            ),
            lead="Remove them, so that the wave can be repeated. Their virtual disks remain.",
        ),
        "Attach any detached disks and devices to the source VMs again.",
        key="remove-new-vms",
        expected="Hyper-V Manager lists the wave's VMs only on the old nodes.",
    )
