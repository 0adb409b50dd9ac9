"""Build steps for installing Windows and drivers, the host baseline and updates."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.baseline import is_in_place
from planner.engine.core.running.kept_hosts import kept_hosts, kept_node_names
from planner.engine.core.running.ownership import (
    added_capacity_gib,
    added_cards,
    added_controllers,
    added_memory_gib,
    added_processors,
)
from planner.engine.core.text.formatting import and_list, gib, pluralize, storage_size
from planner.engine.core.text.labels import system_name
from planner.engine.documents.build_steps.command_line import ON, argument, command, literal, netsh
from planner.engine.documents.build_steps.data_file import host_settings
from planner.engine.documents.build_steps.data_values import texts
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.build_steps.model import ARRAY, Step, each_node, once
from planner.engine.documents.build_steps.name_lists import all_names, awaits_nodes
from planner.engine.documents.build_steps.nodes.erasure import erasure_caution
from planner.engine.documents.build_steps.nodes.tpm_certificates import STORE_NAME
from planner.engine.documents.build_steps.plan_terms import (
    has_server_core,
    is_2008r2,
    uses_s2d,
)
from planner.engine.documents.content.steps import Caution, Commands, Instruction
from planner.engine.rules.queries.installation_media import MANY_CORES
from planner.engine.schema import Node

# The update level of the installation media, which means that there is nothing to install.
RTM = "RTM"
CRASH_CONTROL = r"HKLM:\SYSTEM\CurrentControlSet\Control\CrashControl"
POWERSHELL_FEATURES = (
    "NetFx2-ServerCore",
    "MicrosoftWindowsPowerShell",
    "ServerManager-PSH-Cmdlets",
)
WSUS = " The nodes need a Group Policy setting that points them to the WSUS server."
FIRST_ON_2008R2 = (
    " Start with Service Pack 1, the servicing stack update KB4490628 and the SHA-2 update "
    "KB4474419, because later updates require them."
)
SIGNATURES_ON_2008R2 = (
    " If Windows rejects a driver's signature, first install Service Pack 1, KB4490628 and "
    "KB4474419 from local media."
)
NVME_DRIVER = " Keep the Microsoft driver (stornvme.sys) for the NVMe drives in the storage pool."
OPTIONAL_ON_2012R2 = " Include the optional updates, because the monthly rollups lack some fixes."
WINRE_UPDATE = (
    "Apply the cumulative update to the Windows Recovery Environment (WinRE), because the "
    "original version does not start on processors with more than 64 cores."
)
EXPORT_CERTIFICATES = (
    f"If any VM has a virtual TPM, export the {STORE_NAME} store with its private keys."
)
QUORUM_BUG = Caution(
    "Without the latest cumulative update, Windows Server 2025 can lose quorum when a node shuts "
    "down."
)


def protect_existing_data(plan: Plan) -> Iterator[Step]:
    """Yield the step that comes before any change to servers that may still be in use."""
    servers = [node.name for node in plan.nodes if node.owned]
    drives = "boot disks and pool drives" if uses_s2d(plan) else "boot disks"
    if not servers:
        return
    yield each_node(
        plan,
        "Back up and vacate the client's servers",
        key="vacate-servers",
        nodes=servers,
        how=(
            Caution(
                f"This plan builds a new cluster, and erases the servers' {drives}. Do not reuse "
                "a LUN that still holds data."
            ),
            *_erasing_guard(plan, servers),
            "Back up the server's VMs and data, and test a restore.",
            EXPORT_CERTIFICATES if at_least(plan.windows_server, "2016") else "",
            "Move whatever must keep running to other hardware, including a domain controller.",
        ),
        expected="The server holds no VM, and the client has confirmed that it can be erased."
        if plan.moves_from_hosts
        else "The client has confirmed that the server can be erased.",
    )


def _erasing_guard(plan: Plan, servers: Sequence[str]) -> Iterator[Caution]:
    """Yield the warnings for those of the client's servers that have run the VMs, or may have."""
    if kept := [host.name for host, node in kept_hosts(plan) if node.name in servers]:
        yield Caution(
            f"This erases {all_names(kept)}. Check the serial number in the remote console, and "
            "start only if the host has been approved for erasure, emptied and masked."
        )
    servers = [name for name in servers if name not in kept_node_names(plan)]
    if servers and plan.moves_from_hosts:
        yield Caution(
            f"It is not confirmed that no VM runs on {all_names(servers)}. List "
            "the server's VMs, including those that are off. If it has any, stop here and have the "
            "plan changed, because the waves start only after the server has been erased."
        )


def install_server_parts(plan: Plan) -> Iterator[Step]:
    """Yield the step that fits the purchased parts into the client's servers."""
    upgrades = by_key(
        (and_list(_added_parts(node)), node.name) for node in plan.nodes if node.owned
    )
    upgrades.pop("", None)
    if upgrades:
        yield each_node(
            plan,
            "Install the new parts",
            key="install-parts",
            nodes=(name for names in upgrades.values() for name in names),
            how=(
                "Shut down the server, and look up the vendor's rules for which slots to use.",
                "Remove any card that a new one replaces."
                if any(map(added_cards, plan.nodes))
                else "",
                *(f"In {and_list(names)}, install {parts}." for parts, names in upgrades.items()),
            ),
            expected="The BMC lists every new part, and shows no faults.",
        )


def expand_arrays(plan: Plan) -> Iterator[Step]:
    for array in physical_arrays(plan):
        additions = [f"controller {name}" for name in added_controllers(array)]
        if capacity := added_capacity_gib(array):
            additions.append(f"drives for {storage_size(capacity)} of usable capacity")
        if additions:
            yield once(
                f"Expand {array.name}",
                ARRAY,
                key=f"expand-array:{array.name}",
                how=f"Back up its data. Follow the vendor's guide to add {and_list(additions)}.",
                expected="The array lists the new parts, and shows no faults.",
            )


def _added_parts(node: Node) -> Iterator[str]:
    if processors := added_processors(node):
        yield pluralize(processors, "processor")
    if memory := added_memory_gib(node):
        yield f"{gib(memory)} of additional memory"
    for card in added_cards(node):
        yield f"the card for {and_list(port.name for port in card)}"
    if any(drive.owned is False for drive in node.drives):
        yield "the new drives"


def install_windows(plan: Plan) -> Iterator[Step]:
    nodes_by_installation = by_key((_installation(plan, node), node) for node in plan.nodes)
    for installation, nodes in nodes_by_installation.items():
        # The title uses Setup's name for the option. The key identifies recorded progress, so it
        # keeps the general one.
        gui_name = (
            "Full Installation" if plan.version_of(nodes[0]) == "2008r2" else "Server with a GUI"
        )
        yield each_node(
            plan,
            f"Install {_installation(plan, nodes[0], gui_name)}",
            key=f"install:{installation}",
            nodes=(node.name for node in nodes),
            how=(
                *_erasing_guard(plan, [node.name for node in nodes if node.owned]),
                *_setup_actions(plan, nodes),
            ),
            expected="You can sign in as Administrator.",
        )
    yield _install_drivers(plan)
    if is_2008r2(plan):
        yield from _enable_powershell(plan)
    else:
        yield each_node(
            plan,
            "Check Hyper-V support",
            key="check-processors",
            verify="systeminfo",
            expected="shows Yes for every Hyper-V requirement, or detects a hypervisor.",
        )
    yield _rename_computers(plan)
    if host_settings(plan):
        yield _configure_hosts(plan)


def setup_sees_luns(plan: Plan) -> bool:
    # iSCSI over ordinary NICs does not count, because Windows connects to it only when told to.
    return plan.has_storage("fibre_channel", "sas") or any(node.hbas for node in plan.nodes)


def _setup_actions(plan: Plan, nodes: Sequence[Node]) -> Iterator[Instruction]:
    if setup_sees_luns(plan):
        yield erasure_caution(
            "Disconnect or mask the storage paths first, and reconnect them afterward."
        )
    elif any(is_in_place(plan, node) for node in nodes):
        yield erasure_caution("Continue only if Setup lists no shared LUN.")
    host = plan.host
    drive = f" as drive {host.system_drive}" if host.system_drive else ""
    locale = f", and select the {host.locale} locale" if host.locale else ""
    yield (
        f"Install Windows on the boot disk{drive.removesuffix(':')}{locale}. Use an image "
        "without Failover Clustering."
    )
    if host.time_zone is None:
        yield "Set the client's time zone (tzutil /s)."


def _install_drivers(plan: Plan) -> Step:
    """Return the step that installs the drivers, which the NICs need before they are configured."""
    how = "Install the same vendor drivers on all nodes."
    if awaits_nodes(plan):
        how = "Install the vendor's drivers, and keep them for the nodes that join later."
    if versions := and_list(_driver_versions(plan)):
        how += f" Use driver version {versions}."
    has_nvme = any(drive.media == "nvme" for node in plan.nodes for drive in pool_drives(node))
    if has_nvme and uses_s2d(plan):
        how += NVME_DRIVER
    if is_2008r2(plan):
        how += SIGNATURES_ON_2008R2
    return each_node(
        plan,
        "Install the drivers",
        key="install-drivers",
        how=how,
        expected="Windows detects every adapter without errors.",
    )


def _driver_versions(plan: Plan) -> Iterator[str]:
    """Yield "VERSION for MODEL" for each adapter model that has a single planned driver version."""
    versions_by_model: dict[str, set[str]] = {}
    for node in plan.nodes:
        for port in ports(node):
            if port.driver:
                versions_by_model.setdefault(port.model or port.name, set()).add(port.driver)
    for model, versions in versions_by_model.items():
        if len(versions) == 1:
            yield f"{versions.pop()} for {model}"


def _rename_computers(plan: Plan) -> Step:
    def rename(node: Node) -> Commands:
        # On Windows Server 2019, live migration over SMB fails if a name has lowercase letters.
        name = derived(node.name.upper(), node.name)
        if is_2008r2(plan):
            call = f"(Get-WmiObject -Class Win32_ComputerSystem).Rename({literal(name, 'NewName')})"
            return Commands((call, "Restart-Computer"), node.name)
        return Commands((command("Rename-Computer", NewName=name, Restart=ON),), node.name)

    lead = "Run this node's line, which restarts it."
    if len(plan.nodes) == 1:
        lead = "Rename the node, which restarts it."
    return each_node(
        plan,
        "Rename the computers",
        key="rename-computers",
        script="Rename-computer.ps1",
        how=(lead, *map(rename, plan.nodes)),
        verify="hostname",
        expected="returns the new name.",
        automatic=True,
    )


def _configure_hosts(plan: Plan) -> Step:
    return each_node(
        plan,
        "Configure the host settings",
        key="configure-hosts",
        script="Set-host-settings.ps1",
        expected="No command reports an error.",
        commands=host_commands(plan),
        automatic=True,
    )


def host_commands(plan: Plan) -> Iterator[str]:
    settings = host_settings(plan)
    if "TimeZone" in settings:
        yield f"tzutil /s {argument(settings['TimeZone'], 'TimeZone')}"
    if "PowerPlan" in settings:
        yield f"powercfg /setactive {settings['PowerPlan']}"
    if "MemoryDump" in settings:
        yield f"$dump = '{CRASH_CONTROL}'"
        yield f"Set-ItemProperty -Path $dump -Name CrashDumpEnabled -Value {settings['MemoryDump']}"
    if "ActiveDump" in settings:
        yield "Set-ItemProperty -Path $dump -Name FilterPages -Value 1"
    if startup_type := settings.get("RemoteRegistry"):
        yield command("Set-Service", Name="RemoteRegistry", StartupType=startup_type)
    if "AutoMount" in settings:
        yield f"mountvol {'/E' if settings['AutoMount'] else '/N'}"
    for rule in texts(settings.get("PingRules")):
        if is_2008r2(plan):
            yield netsh(
                "advfirewall firewall add rule name=Ping dir=in action=allow", protocol=rule
            )
        else:
            yield command("Enable-NetFirewallRule", Name=rule)


def _installation(plan: Plan, node: Node, gui_name: str = "with a GUI") -> str:
    """Name a node's system and installation option. ``gui_name`` is for versions before 2016."""
    system = system_name(plan.version_of(node), plan.edition_of(node))
    option = plan.installation_of(node)
    if option == "server_core":
        return f"{system}, Server Core"
    if option != "desktop_experience":
        return system
    if at_least(plan.version_of(node), "2016"):
        return f"{system}, Desktop Experience"
    return f"{system}, {gui_name}"


def _enable_powershell(plan: Plan) -> Iterator[Step]:
    """Yield a step that enables PowerShell on Windows Server 2008 R2 Server Core nodes.

    That installation option does not enable PowerShell, which all later steps use.
    """
    names = [node.name for node in plan.nodes if plan.installation_of(node) == "server_core"]
    if names:
        yield each_node(
            plan,
            "Enable PowerShell",
            key="enable-powershell",
            nodes=names,
            script="Enable-PowerShell.cmd",
            how="Run these commands at the command prompt, and then restart the node.",
            expected="After the restart, running powershell.exe opens a PowerShell prompt.",
            commands=(
                f"dism /online /enable-feature /featurename:{name} /norestart"
                for name in POWERSHELL_FEATURES
            ),
        )


def _needs_winre_update(plan: Plan) -> bool:
    """Return whether a node has too many cores for Windows Server 2019's unpatched WinRE.

    WinRE is the Windows Recovery Environment. Only nodes that run Windows Server 2019 are checked.
    """
    return any(
        plan.version_of(node) == "2019" and (node.processor.cores_per_socket or 0) > MANY_CORES
        for node in plan.nodes
    )


def updates_and_activation(plan: Plan) -> Iterator[Step]:
    """Yield the update and activation steps, which need the network and the domain."""
    # Hyper-V Server is free and has no product key.
    licensed_nodes = [node.name for node in plan.nodes if plan.edition_of(node) != "hyper_v_server"]
    yield _install_updates(plan)
    if licensed_nodes or not plan.nodes:
        yield _activate(plan, licensed_nodes)


def _install_updates(plan: Plan) -> Step:
    has_peers = len(plan.nodes) > 1 or awaits_nodes(plan)
    return each_node(
        plan,
        "Install updates",
        key="install-updates",
        how=(
            QUORUM_BUG if "2025" in plan.node_versions and has_peers else "",
            _update_instruction(plan),
            WINRE_UPDATE if _needs_winre_update(plan) else "",
        ),
        expected="No update or restart is pending.",
    )


def _update_instruction(plan: Plan) -> str:
    source = plan.operations.update_source or ""
    action = "Use SConfig to install" if has_server_core(plan) else "Install"
    text = f"{action} all updates from {source}." if source else f"{action} all updates."
    if "wsus" in source.casefold():
        text += WSUS
    levels = [str(node.update_level) for node in plan.nodes if node.update_level not in (None, RTM)]
    if levels:
        text += f" The minimum update level is {and_list(dict.fromkeys(levels))}."
    if "2008r2" in plan.node_versions:
        text += FIRST_ON_2008R2
    if "2012r2" in plan.node_versions:
        text += OPTIONAL_ON_2012R2
    return text


def _activate(plan: Plan, nodes: list[str]) -> Step:
    return each_node(
        plan,
        "Activate Windows",
        key="activate-windows",
        nodes=nodes,
        verify="slmgr /dli",
        expected="shows Licensed.",
        commands=("slmgr /ipk <product or KMS client key>", "slmgr /ato"),
    )
