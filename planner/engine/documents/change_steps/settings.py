"""Steps for cluster, host and VM settings, and for differences that have no procedure."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.change_plan.effects.vm_versions import (
    MIN_DYNAMIC_MODE_VERSION,
    has_dynamic_mode,
)
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.operations.from_differences import COMPATIBILITY_MODE
from planner.engine.change_plan.work import ChangeSettings, Manual, VisitNode
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan, at_least
from planner.engine.documents.build_steps.command_line import ON, Code, command
from planner.engine.documents.build_steps.data_file import HEARTBEAT, hyper_v_data
from planner.engine.documents.build_steps.data_values import gigabytes
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.build_steps.model import DESK, Step, as_unit, once, run
from planner.engine.documents.build_steps.nodes import processor_mode
from planner.engine.documents.build_steps.nodes.cluster import network_role_commands
from planner.engine.documents.build_steps.nodes.hosts import host_commands
from planner.engine.documents.build_steps.nodes.joining import migration_test
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.build_steps.workload.vm_data import PRIORITIES, vm_names
from planner.engine.documents.change_steps.blanks import vm_list
from planner.engine.documents.change_steps.host_network import rebuilt_networks
from planner.engine.documents.change_steps.transition import ALL_VMS, Transition, on, only_node
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import Host

HOST_SETTINGS = ("time_zone", "power_plan", "memory_dump", "remote_registry", "automount")
# The other steps of a node visit take care of these.
NETWORK_SETTINGS = (
    "teams/*",
    "teams/*/kind",
    "teams/*/mode",
    "virtual_switches/*",
    "virtual_switches/*/via",
    "virtual_switches/*/allow_management_os",
    "virtual_switches/*/sr_iov",
    "virtual_switches/*/bandwidth_mode",
    "networks/*",
    "storage/mpio/enabled",
)
# The steps for parts, cables and addresses cover these.
NODE_FIELDS = (
    "memory_gib",
    "numa_nodes",
    "gpu_count",
    "gpu_model",
    "sockets",
    "cores_per_socket",
    "model",
    "card",
    "kind",
    "speed_gbps",
    "switch",
    "switch_port",
    "direct_cable",
    "team",
    "interfaces",
)
HOST_PARAMETERS = {
    "live_migration/authentication": (
        "VirtualMachineMigrationAuthenticationType",
        "Authentication",
    ),
    "live_migration/performance": ("VirtualMachineMigrationPerformanceOption", "Performance"),
    "live_migration/simultaneous": ("MaximumVirtualMachineMigrations", "Simultaneous"),
}
MANUAL_CHANGE = "change-manually"  # the key of the main step in any work by hand
SET_HOSTS = "Set-VMHost -ComputerName (Get-ClusterNode).Name"


def settings_table(changes: Iterable[Difference]) -> Checklist:
    rows = tuple((change.label, change.old_text, change.new_text) for change in changes)
    return Checklist(("Setting", "Before", "Afterward"), rows)


def _by_hand(changes: Sequence[Difference]) -> Iterator[Instruction]:
    if changes:
        yield "Change these settings manually."
        yield settings_table(changes)


def change_by_hand(_change: Transition, work: Manual) -> Iterator[Step]:
    yield once(
        "Plan and make the change",
        DESK,
        key=MANUAL_CHANGE,
        how=(
            "Agree on the procedure, the downtime and the rollback before you start.",
            settings_table(work.differences),
        ),
        expected="The cluster has the new values, and its VMs are running.",
    )


def host_setting_steps(change: Transition, work: VisitNode) -> Iterator[Step]:
    plan = change.after
    changes = [setting for setting in work.settings if setting.field not in NETWORK_SETTINGS]
    rebuilt = {("virtual_switches", switch.name) for switch in work.rebuilt_switches}
    rebuilt |= {("networks", name) for name in rebuilt_networks(change)}
    changes = [
        setting
        for setting in changes
        if setting.names[:2] not in rebuilt or setting.names[-1] == "uplink_vlan"
    ]
    if work.enables_mpio:
        changes = [setting for setting in changes if not setting.is_in("storage/mpio")]
    changes += (
        setting
        for setting in differences(work.old, work.new, ("nodes", work.new.name), "nodes/*/")
        if setting.names[-1] not in NODE_FIELDS and not setting.is_item
    )
    if change.is_rollback:
        changes = [replace(setting, old=setting.new, new=setting.old) for setting in changes]
    scripted = {
        setting.names[-1]: setting.new
        for setting in changes
        if setting.names[-1] in HOST_SETTINGS and setting.new is not None
    }
    manual = [setting for setting in changes if setting.names[-1] not in scripted]
    lines = host_commands(replace(only_node(plan, change.new_node), host=Host(**scripted)))
    if changes:
        yield on(
            change.new_node,
            "Change the host settings",
            run(*lines),
            *_by_hand(manual),
            key="configure-hosts",
            expected="The node has the new settings, after a restart where one is needed.",
        )


def change_settings(change: Transition, work: ChangeSettings) -> Iterator[Step]:
    plan = change.after
    lines: list[str] = []
    manual = []
    for setting in work.differences:
        write = _vm_commands if setting.is_in("vms") else _cluster_commands
        commands = [] if is_2008r2(plan) else list(write(plan, setting))
        lines += commands
        if not commands:
            manual.append(setting)
    scripted = [setting for setting in work.differences if setting not in manual]
    yield on(
        change.peer,
        "Change the settings",
        settings_table(scripted),
        *_compatibility_advice(plan, scripted),
        as_unit(*lines, lead="Note the real values first, and then run the commands.")
        if lines
        else "",
        *_by_hand(manual),
        key="change-settings",
        expected="The settings have their new values, and all nodes are Up.",
    )
    if any(_enables_certificates(plan, setting) for setting in work.differences):
        others = [node.name for node in plan.nodes if node.name != change.peer.name]
        yield on(
            change.peer,
            "Test live migration",
            "Check that every node has a local administrator with the same name and password.",
            *migration_test(plan, others[0], change.peer.name),
            "Repeat the test with each of the other nodes." if others[1:] else "",
            key="test-live-migration",
            expected="The test VM keeps responding. Until it does, use quick migration.",
        )


def _enables_certificates(plan: Plan, setting: Difference) -> bool:
    is_set = setting.field == "live_migration/authentication" and setting.new == "certificate"
    return is_set and plan.directory.mode == "workgroup" and can_live_migrate(plan)


def _cluster_commands(plan: Plan, setting: Difference) -> Iterator[str]:
    field = setting.field
    properties = {f"cluster/properties/{name}": key for key, name in HEARTBEAT.items()}
    properties["quorum/dynamic_quorum"] = "DynamicQuorum"
    if at_least(plan.oldest_version, "2012r2"):
        properties["cluster/properties/csv_cache_mib"] = "BlockCacheSize"
    if field in properties:
        yield f"(Get-Cluster).{properties[field]} = {int(setting.new)}"
    elif _enables_certificates(plan, setting):  # Hyper-V has no setting for the certificates.
        yield "Enable-VMMigration -ComputerName (Get-ClusterNode).Name"
    elif field in HOST_PARAMETERS:
        parameter, key = HOST_PARAMETERS[field]
        if value := hyper_v_data(plan).get(key):
            yield command(SET_HOSTS, **{parameter: value})
        if key == "Simultaneous" and at_least(plan.oldest_version, "2022"):
            yield f"(Get-Cluster).MaximumParallelMigrations = {setting.new}"
    elif field == COMPATIBILITY_MODE:
        yield from _compatibility_commands(plan, is_enabled=bool(setting.new))
    elif field == "networks/*/cluster_use":
        yield from network_role_commands(plan, [find_item(plan.networks, setting.names[1])])
    elif field == "host/vm_path":
        yield from default_folder_commands(plan)


def _compatibility_commands(plan: Plan, *, is_enabled: bool) -> Iterator[str]:
    if not is_enabled:
        lines = ["$vm | Set-VMProcessor -CompatibilityForMigrationEnabled $false"]
    elif has_dynamic_mode(plan):
        lines = [*processor_mode.UPDATE_VERSION, processor_mode.enable_mode(is_dynamic=True)]
    else:
        yield processor_mode.SELECT_EXEMPT
        lines = list(processor_mode.enable_safe_mode(plan))
    # The test VM already has compatibility mode, and keeps running.
    yield f"$vms = {ALL_VMS} | Where-Object {{ $_.State -eq 'Off' }}"
    yield from for_each("vm", Code("$vms"), *lines)
    yield f"{ALL_VMS} | Get-VMProcessor | Format-Table VMName, CompatibilityForMigration*"


def _compatibility_advice(plan: Plan, scripted: Sequence[Difference]) -> Iterator[Instruction]:
    if not any(setting.field == COMPATIBILITY_MODE and setting.new for setting in scripted):
        return
    if has_dynamic_mode(plan):
        yield Caution(
            f"The dynamic mode needs configuration version {MIN_DYNAMIC_MODE_VERSION}, so the "
            "commands update any older VM. That cannot be undone, so check that every VM has a "
            "current backup, and that any replica servers run Windows Server 2025."
        )
    else:
        yield processor_mode.EXEMPT_ADVICE


def default_folder_commands(plan: Plan) -> Iterator[str]:
    folder = plan.host.vm_path
    yield command("New-Item", ItemType="Directory", Force=ON, Path=folder)
    yield command(SET_HOSTS, VirtualMachinePath=folder, VirtualHardDiskPath=folder)


def _vm_commands(plan: Plan, setting: Difference) -> Iterator[str]:
    vm = find_item(plan.vms, setting.names[1])
    names = vm_list([derived(name, vm.name) for name in vm_names(vm)], f"VMs of {vm.name}")
    find_vm = f"{ALL_VMS} | Where-Object {{ $_.Name -eq $name }}"
    match setting.field:
        case "vms/*/vcpus":
            line = command(f"{find_vm} | Set-VMProcessor", Count=vm.vcpus)
        case "vms/*/memory_gib" if not vm.dynamic_memory:
            line = command(f"{find_vm} | Set-VMMemory", StartupBytes=gigabytes(vm.memory_gib))
        case "vms/*/priority":
            group = "Get-ClusterGroup | Where-Object { $_.Name -eq $name }"
            line = f"({group}).Priority = {PRIORITIES[vm.priority]}"
        case _:
            return
    yield from for_each("name", names, line)
