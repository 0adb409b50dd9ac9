"""Reads the host baseline, the Windows settings common to all nodes, from a cluster report."""

from collections.abc import Callable
from typing import Any

from planner.engine.core.hardware.traffic_classes import (
    HEARTBEAT_PERCENTS,
    HEARTBEAT_PRIORITY,
    ROCE,
    SMB_PERCENT,
    SMB_PRIORITY,
)
from planner.engine.importers.cluster_report.reading import Part, Reading
from planner.engine.importers.cluster_report.report import Answers, Values

POWER_PLANS = {
    "8c5e7fda-e8bf-4a96-9a85-a6e23a8c635c": "high_performance",
    "381b4222-f694-41f0-9685-ff5bb260df2e": "balanced",
}
DUMPS = {1: "complete", 2: "kernel", 3: "small", 7: "automatic"}
CREDENTIAL_GUARD = "1"  # in SecurityServicesRunning
BLOCKED = 2  # in RestrictSendingNTLMTraffic
MEMBER_SERVER = 3  # in DomainRole, where higher values are domain controllers
SMB_PORT = 445
DCB_DEFAULTS = {  # the defaults that apply if the plan sets no value
    "smb_priority": (SMB_PRIORITY,),
    "smb_bandwidth_percent": (SMB_PERCENT,),
    "heartbeat_priority": (HEARTBEAT_PRIORITY,),
    "heartbeat_bandwidth_percent": HEARTBEAT_PERCENTS,
}
# Roles that do not belong on a Hyper-V host. Roles that Windows installs by default are omitted.
OTHER_ROLES = {
    "AD-Certificate": "Active Directory Certificate Services",
    "AD-Domain-Services": "Active Directory Domain Services",
    "ADLDS": "Active Directory Lightweight Directory Services",
    "ADRMS": "Active Directory Rights Management Services",
    "AD-Federation-Services": "Active Directory Federation Services",
    "DHCP": "DHCP Server",
    "DNS": "DNS Server",
    "Fax": "Fax Server",
    "NPAS": "Network Policy and Access Services",
    "Print-Services": "Print and Document Services",
    "RemoteAccess": "Remote Access",
    "Remote-Desktop-Services": "Remote Desktop Services",
    "UpdateServices": "Windows Server Update Services",
    "VolumeActivation": "Volume Activation Services",
    "WDS": "Windows Deployment Services",
    "Web-Server": "Web Server (IIS)",
}


def read_host(reading: Reading) -> None:
    reading.section = "platform"
    host = reading.plan["host"]

    def put(field: str, read: Callable[[Answers], Any]) -> None:
        reading.put_from_nodes(host, field, read, subject="host", kind="Host")

    def put_text(field: str, command: str, name: str) -> None:
        put(field, _from_command(command, lambda values: values.text(name)))

    put_text("system_drive", "Win32_OperatingSystem", "SystemDrive")
    put_text("vm_path", "Get-VMHost", "VirtualMachinePath")
    put_text("time_zone", "TimeZoneInformation", "TimeZoneKeyName")
    put("locale", lambda answers: answers.text("Get-WinSystemLocale"))
    put("memory_dump", _from_command("CrashControl", _memory_dump))
    put("power_plan", _power_plan)
    put("automount", _from_command("MountMgr", lambda values: not values.flag("NoAutoMount")))
    put("ntlm_blocked", _from_command("NTLM", _blocks_ntlm))
    put("credential_guard", _from_command("Win32_DeviceGuard", _has_credential_guard))
    put("domain_controller_role", _from_command("Win32_ComputerSystem", _is_domain_controller))
    put("remote_registry", _runs_remote_registry)
    addresses = _addresses_for_cluster_traffic(reading)
    put("smb_bindings", lambda answers: _has_smb_bindings(answers, addresses))
    put("antivirus", _has_antivirus)
    if host.get("firewall") != "third_party":  # a third-party firewall turns Windows Firewall off
        put("firewall", _firewall)
    if not host.get("other_roles"):
        put("other_roles", _other_roles)
    if not _is_planned_time_source(reading, host.get("time_source")):
        put("time_source", _from_command("W32Time", _time_source))
    _read_traffic_classes(reading, host)


def _read_traffic_classes(reading: Reading, host: Part) -> None:
    """Read the DCB priorities and bandwidth percentages of nodes that use RoCE.

    A field that the plan leaves unset stays unset if the nodes use the default value, unless the
    plan is being created from the report.
    """
    settings_by_node = [
        (answers.name, _traffic_classes(answers))
        for node, answers in reading.nodes
        if any(nic.get("rdma") in ROCE for nic in node["nics"])
    ]
    for field, defaults in DCB_DEFAULTS.items():
        values = [(name, settings.get(field)) for name, settings in settings_by_node]
        uses_defaults = all(value is None or value in defaults for _, value in values)
        if reading.is_new or host.get(field) is not None or not uses_defaults:
            reading.put_common(host, field, values, subject="host", kind="Host")


def _traffic_classes(answers: Answers) -> dict[str, int | None]:
    """Return a node's DCB priorities and bandwidth percentages for SMB and heartbeat traffic.

    The SMB policy is identified by its port, because scripts and Network ATC name it differently.
    """
    percent_by_priority = {
        priority: traffic_class.integer("BandwidthPercentage")
        for traffic_class in answers.rows("Get-NetQosTrafficClass") or ()
        for priority in traffic_class.texts("Priority")
    }
    settings: dict[str, int | None] = {}
    for policy in answers.rows("Get-NetQosPolicy") or ():
        priority = policy.integer("PriorityValue8021Action")
        is_cluster = "cluster" in policy.folded("Name")
        if is_cluster or policy.integer("NetDirectPortMatchCondition") == SMB_PORT:
            kind = "heartbeat" if is_cluster else "smb"
            settings[f"{kind}_priority"] = priority
            settings[f"{kind}_bandwidth_percent"] = percent_by_priority.get(str(priority))
    return settings


def _from_command(command: str, read: Callable[[Values], Any]) -> Callable[[Answers], Any]:
    """Return a function that applies ``read`` to a node's output of a command, if it has any."""

    def value(answers: Answers) -> Any:
        values = answers.one(command)
        return None if values is None else read(values)

    return value


def _memory_dump(values: Values) -> str | None:
    if values.flag("FilterPages"):
        return "active"
    return DUMPS.get(values.integer("CrashDumpEnabled") or 0)


def _power_plan(answers: Answers) -> str | None:
    """Return the node's power plan, identified by GUID because the names are localized."""
    text = answers.text("Win32_PowerPlan") or ""
    return POWER_PLANS.get(text.rpartition("{")[2].strip("}").casefold())


def _blocks_ntlm(values: Values) -> bool:
    return values.integer("RestrictSendingNTLMTraffic") == BLOCKED


def _has_credential_guard(values: Values) -> bool:
    return CREDENTIAL_GUARD in values.texts("SecurityServicesRunning")


def _is_domain_controller(values: Values) -> bool | None:
    role = values.integer("DomainRole")
    return None if role is None else role > MEMBER_SERVER


def _service_has(answers: Answers, name: str, field: str, wanted: str) -> bool | None:
    """Return whether the property ``field`` of a Windows service has the value ``wanted``.

    Return None if the node does not report the service.
    """
    for service in answers.rows("Win32_Service") or ():
        if service.text("Name") == name:
            return (service.text(field) or "").casefold() == wanted
    return None


def _has_antivirus(answers: Answers) -> bool | None:
    """Return True if Defender is running, or else None, because other products are not checked."""
    return True if _service_has(answers, "WinDefend", "State", "running") else None


def _runs_remote_registry(answers: Answers) -> bool | None:
    """Return whether the Remote Registry service is enabled, or None if it is not reported.

    The service starts on demand and is often stopped, so its start mode is checked instead of its
    state.
    """
    disabled = _service_has(answers, "RemoteRegistry", "StartMode", "disabled")
    return None if disabled is None else not disabled


def _firewall(answers: Answers) -> str | None:
    profiles = [profile.flag("Enabled") for profile in answers.rows("Get-NetFirewallProfile") or ()]
    if not profiles or None in profiles:
        return None
    return "windows" if all(profiles) else "off"


def _other_roles(answers: Answers) -> list[str] | None:
    features = answers.all_texts("Get-WindowsFeature")
    if features is None:
        return None
    return [OTHER_ROLES[feature] for feature in features if feature in OTHER_ROLES]


def _addresses_for_cluster_traffic(reading: Reading) -> set[str]:
    """Return the nodes' IP addresses in the networks that the cluster uses."""
    networks = {
        network["name"]
        for network in reading.plan["networks"]
        if network.get("cluster_use") in ("cluster_only", "cluster_and_client")
    }
    # A network that the plan excludes from cluster use lacks the SMB bindings on purpose.
    networks -= {
        network.name for network in reading.planned.networks if network.cluster_use == "none"
    }
    return {
        interface["address"]
        for node in reading.plan["nodes"]
        for interface in node["interfaces"]
        if interface["network"] in networks and interface.get("address")
    }


def _has_smb_bindings(answers: Answers, addresses: set[str]) -> bool | None:
    """Return whether the SMB client and server are bound to the adapters with these addresses."""
    aliases = {
        row.text("InterfaceAlias")
        for row in answers.rows("Get-NetIPAddress") or ()
        if row.text("IPAddress") in addresses
    }
    enabled_flags = []
    for binding in answers.rows("Get-NetAdapterBinding") or ():
        is_smb = binding.text("ComponentID") in ("ms_msclient", "ms_server")
        if is_smb and binding.text("Name") in aliases:
            enabled_flags.append(binding.flag("Enabled"))
    return all(enabled_flags) if enabled_flags else None


def _time_source(values: Values) -> str | None:
    if values.text("Type") == "NTP":
        servers = (values.text("NtpServer") or "").split()
        return ", ".join(server.partition(",")[0] for server in servers) or None
    return "domain hierarchy" if values.text("Type") == "NT5DS" else None


def _is_planned_time_source(reading: Reading, planned: str | None) -> bool:
    """Return whether all nodes use the planned time source.

    The planned source is free text that names either the domain hierarchy or a server.
    """
    if not planned:
        return False
    read_source = _from_command("W32Time", _time_source)
    for answers in reading.report.nodes:
        source = read_source(answers)
        if source is None:
            continue
        if source == "domain hierarchy":
            keywords = ["domain", "hierarchy", "pdc"]
        else:
            keywords = source.casefold().split(", ")
        if not any(keyword in planned.casefold() for keyword in keywords):
            return False
    return True
