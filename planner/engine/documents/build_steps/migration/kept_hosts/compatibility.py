"""The step that restarts VMs in processor compatibility mode, on their hosts or on the cluster."""

from collections.abc import Iterator

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan import Task
from planner.engine.change_plan.kept_hosts.tasks import COMPATIBILITY_KEY
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import Code, block, placeholder
from planner.engine.documents.build_steps.migration.kept_hosts.standalone import FIND_VM
from planner.engine.documents.build_steps.migration.kept_hosts.states import remaining_hosts
from planner.engine.documents.build_steps.model import Step, as_unit, once
from planner.engine.documents.build_steps.name_lists import all_names
from planner.engine.documents.build_steps.nodes import processor_mode
from planner.engine.documents.build_steps.nodes.leaving import LOCKED_GUEST
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Caution, Checklist, Instruction

KEEP_MAC_ADDRESS = "Set-VMNetworkAdapter -VMNetworkAdapter $nic -StaticMacAddress $nic.MacAddress"


def enable_compatibility(plan: Plan, task: Task, work: EnableCompatibility) -> Step:
    vms_by_place = _vms_by_place(task, work)
    rows = tuple((describe_vms(plan, vms), place) for place, vms in vms_by_place.items())
    return once(
        task.title,
        all_names(vms_by_place or remaining_hosts(task)),
        key="enable-compatibility" if task.key == COMPATIBILITY_KEY else "enable-dynamic-mode",
        how=(
            Caution(
                "Each VM restarts, so tell the applications' owners first. Restart a domain "
                "controller on its own, and wait until it responds."
            ),
            Checklist(("VMs", "Node" if work.is_on_cluster else "Host"), rows),
            *_precautions(work),
            "Check that each VM has a current backup. Resume any that is saved or paused.",
            "Try one VM of each kind first, because some applications require processor features "
            "that this mode can hide.",
            as_unit(
                "$static = <VMs that need a static MAC address>",
                *for_each("name", placeholder("VMs to restart"), *_restart(work)),
                lead="Shut down, change and start one VM at a time, on the server that runs it. If "
                "no guest depends on its MAC address, set $static to @().",
            ),
            LOCKED_GUEST,
        ),
        expected="Each VM that ran before is running in compatibility mode, and its applications "
        "respond.",
    )


def _vms_by_place(task: Task, work: EnableCompatibility) -> dict[str, list[str]]:
    if task.sides and work.is_on_cluster:  # The free memory has decided each VM's node.
        return {all_names(task.sides.cluster.names): list(work.vms)}
    wanted = set(work.vms)
    hosts = task.sides.existing.servers if task.sides else ()
    return by_key((host.name, vm) for host in hosts for vm in host.vms if vm in wanted)


def _precautions(work: EnableCompatibility) -> Iterator[Instruction]:
    if work.updates_versions:
        yield Caution(
            "The commands update any older VM's configuration version, after which it cannot "
            "return to an existing host. Wait until the rollback period is over, and the client "
            "has accepted every VM and approved the update."
        )
    elif not work.is_on_cluster:
        yield Caution(
            f"Leave out any VM with {processor_mode.NEW_GUESTS}, which may not start in this mode. "
            "It moves without the mode."
        )


def _restart(work: EnableCompatibility) -> Iterator[str]:
    yield FIND_VM
    yield 'if (@($vm).Count -ne 1) { throw "No single VM is named $name." }'
    if work.is_on_cluster and not work.updates_versions:
        advice = '"Update the version of $name after the rollback period, and repeat this."'
        yield from block(f"if ({processor_mode.IS_TOO_OLD})", [advice, "continue"])
    yield "$nics = @($vm.NetworkAdapters | Where-Object { $_.DynamicMacAddressEnabled })"
    yield "if ($name -notin $static) { $nics = @() }"
    if not work.is_on_cluster:  # There, even a VM in this mode must restart to suit a new node.
        yield "$processor = $vm | Get-VMProcessor"
        yield "$isSet = $processor.CompatibilityForMigrationEnabled"
        yield "if ($isSet -and -not $nics) { continue }"
    yield "$wasRunning = $vm.State -eq 'Running'"
    yield "if ($wasRunning) { $vm | Stop-VM }"
    if work.updates_versions:
        yield from processor_mode.UPDATE_VERSION
    yield processor_mode.enable_mode(is_dynamic=work.is_on_cluster)
    yield from for_each("nic", Code("$nics"), KEEP_MAC_ADDRESS)
    yield "if ($wasRunning) { $vm | Start-VM }"
