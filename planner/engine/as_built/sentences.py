"""Builds the sentences that describe how a running cluster deviates from its plan."""

from typing import Any

from planner.engine.comparison.change_lines import item_name
from planner.engine.core.text.formatting import join_names, value_text
from planner.engine.core.text.labels import label, lower_first
from planner.engine.schema import Interface

# Sentence templates for the value found on the cluster, by field. The keys ``on`` and ``off`` are
# for booleans, and ``none`` is for a missing value. A choice can have its own key, and "" is for
# any other value. Fields that are not listed get a generic sentence built from their label.
SENTENCES: dict[str, dict[str, str]] = {
    "Plan.windows_server": {"": "The cluster runs {value}."},
    "Node.windows_server": {"": "{where} {run} {value}."},
    "Cluster.name": {"": "The cluster is named {value}."},
    "Cluster.upgrade_from": {"": "The upgrade from {value} has not been completed."},
    "ClusterProperties.enforced_anti_affinity": {
        "on": "Anti-affinity is enforced.",
        "off": "Anti-affinity is not enforced for all groups.",
    },
    "Network.mtu": {"": "{where} {have} an MTU of {value}."},
    "Network.vlan": {"": "{where} {use} VLAN {value}."},
    "Network.dhcp": {
        "on": "{where} {use} DHCP addresses.",
        "off": "{where} {use} static IP addresses.",
    },
    "Network.dns_registration": {
        "on": "{where} {be} registered in DNS.",
        "off": "{where} {be} not registered in DNS.",
    },
    "Network.gateway": {"none": "{where} {have} no default gateway."},
    "Network.metric": {"none": "{where} {use} an automatic interface metric."},
    "VirtualSwitch.allow_management_os": {
        "on": "{where} {be} shared with the management OS.",
        "off": "{where} {be} not shared with the management OS.",
    },
    "Node.memory_gib": {"": "{where} {have} {value} of memory."},
    "Node.serial": {"": "{where} {be} a different server than planned (serial number {value})."},
    "Node.tpm": {"": "{where} {have} TPM {value}."},
    "Node.ecc_memory": {"off": "{where} {have} non-ECC memory."},
    "Processor.sockets": {"": "{where} {have} {value} processor{s}."},
    "Processor.cores_per_socket": {"": "{where} {have} {value} core{s} per socket."},
    "Nic.speed_gbps": {"": "{where} {be} connected at {value}."},
    "Nic.team": {
        "": "{where} {be} a member of the {value} team.",
        "none": "{where} {be} not a member of any team.",
    },
    "Hba.wwpn": {"": "{where} {have} the WWPN {value}."},
    "Interface.address": {"": "{where} {have} the IP address {value}."},
    "Drive.count": {"": "{owner} {owner_have} {value} {drives} drive{s}."},
    "Storage.type": {"": "The cluster uses {value} storage."},
    "Mpio.enabled": {
        "on": "MPIO is installed.",
        "off": "MPIO is not installed.",
    },
    "Witness.type": {
        "disk": "The cluster uses a disk witness.",
        "disk_only": "Only the witness disk has a quorum vote.",
        "file_share": "The cluster uses a file share witness.",
        "cloud": "The cluster uses a cloud witness.",
        "usb": "The cluster uses a file share witness on a router or NAS device.",
        "none": "The cluster has no quorum witness.",
    },
    "Quorum.no_vote": {
        "": "{value} {value_have} no quorum vote.",
        "none": "Every node has a quorum vote.",
    },
    "Quorum.dynamic_quorum": {
        "on": "Dynamic quorum is enabled.",
        "off": "Dynamic quorum is disabled.",
    },
    "LiveMigration.networks": {"": "Live migration uses {value}."},
    "LiveMigration.simultaneous": {"": "Hyper-V allows {value} live migration{s} at a time."},
    "LiveMigration.processor_compatibility": {
        "on": "VMs run in processor compatibility mode.",
        "off": "VMs do not run in processor compatibility mode.",
    },
    "Vm.count": {"": "The cluster has {value} instance{s} of {where}."},
    "Vm.vcpus": {"": "{where} {have} {value} vCPU{s}."},
    "Vm.memory_gib": {"": "{where} {have} {value} of memory."},
    "Vm.dynamic_memory": {
        "": "{where} {use} Dynamic Memory.",
        "none": "{where} {use} static memory.",
    },
    "Vm.highly_available": {
        "on": "{where} {be} highly available.",
        "off": "{where} {be} not highly available.",
    },
    "Vm.more_volumes": {
        "": "The instances of {where} are also stored on {value}.",
        "none": "The instances of {where} are not spread across volumes.",
    },
    "Vm.owners": {"": "{where} can run only on {value}.", "none": "{where} can run on any node."},
    "Vm.depends_on": {
        "": "{where} {start} after {value}.",
        "none": "{where} {start} without waiting for other VMs.",
    },
    "Vm.anti_affinity": {
        "": "{where} {be} in the anti-affinity group “{value}”.",
        "none": "{where} {be} not in an anti-affinity group.",
    },
    "Vm.priority": {"": "The startup priority of {where} is set to “{value}”."},
    "Vm.guest_os": {"": "{where} {run} {value}."},
    "Vm.virtual_tpm": {
        "on": "{where} {have} a virtual TPM.",
        "off": "{where} {have} no virtual TPM.",
    },
    "VmDisk.size_gib": {"": "{where} {be} {value} in size."},
    "VmDisk.volume": {"": "{where} {be} stored on {value}."},
    "VmNic.vlan": {"": "{where} {use} VLAN {value}."},
    "VmNic.virtual_switch": {
        "": "{where} {be} connected to {value}.",
        "none": "{where} {be} not connected to a virtual switch.",
    },
    "Volume.size_gib": {"": "{where} {be} {value} in size."},
    "Volume.bitlocker": {
        "on": "{where} {be} encrypted with BitLocker.",
        "off": "{where} {be} not encrypted with BitLocker.",
    },
    "Host.domain_controller_role": {
        "on": "The domain controller role is installed.",
        "off": "The domain controller role is not installed.",
    },
    "Host.other_roles": {
        "": "Additional server roles ({value}) are installed.",
        "none": "No additional server roles are installed.",
    },
    "Host.remote_registry": {
        "on": "The Remote Registry service is enabled.",
        "off": "The Remote Registry service is disabled.",
    },
    "Host.ntlm_blocked": {"on": "NTLM is blocked.", "off": "NTLM is not blocked."},
    "Host.automount": {"on": "Automount is enabled.", "off": "Automount is disabled."},
    "Host.smb_bindings": {
        "on": "The SMB client and server are enabled for all cluster networks.",
        "off": "The SMB client or server is disabled for at least one cluster network.",
    },
}
# Texts for a planned value of true and of false, where "on" and "off" would not fit the sentence.
PLANNED = {
    "ClusterProperties.enforced_anti_affinity": ("enforced", "not enforced"),
    "Host.domain_controller_role": (
        "domain controller role installed",
        "no domain controller role",
    ),
    "Host.ntlm_blocked": ("blocked", "not blocked"),
    "Host.remote_registry": ("enabled", "disabled"),
    "Host.smb_bindings": ("SMB client and server enabled", "SMB client or server disabled"),
    "Mpio.enabled": ("installed", "not installed"),
    "Network.dhcp": ("DHCP addresses", "static IP addresses"),
    "Network.dns_registration": ("registered", "not registered"),
    "Node.ecc_memory": ("ECC memory", "non-ECC memory"),
    "VirtualSwitch.allow_management_os": ("shared", "not shared"),
    "Vm.highly_available": ("highly available", "not highly available"),
    "Vm.virtual_tpm": ("virtual TPM enabled", "no virtual TPM"),
    "Volume.bitlocker": ("encrypted", "not encrypted"),
}
# Singular and plural forms: {have} is "has" after "HV01" and "have" after "HV01 and HV02".
SINGULAR_VERBS = {"have": "has", "be": "is", "run": "runs", "use": "uses", "start": "starts"}
PLURAL_VERBS = {"have": "have", "be": "are", "run": "run", "use": "use", "start": "start"}
MAX_NAMES = 4


def place_text(owners: list[str], component: object | None) -> str:
    """Format object names for a sentence, such as ``HV01 and HV02`` or ``SET-1 on HV01``.

    ``owners`` names top-level objects, such as nodes. ``component`` is the affected object inside
    them, such as a NIC, if there is one.
    """
    owner_names = join_names(owners, MAX_NAMES)
    if component is None:
        return owner_names
    if isinstance(component, Interface):  # avoids "Management on SET-1 on HV01"
        return f"{item_name(component)} ({owner_names})"
    return f"{item_name(component)} on {owner_names}"


def value_sentence(
    part: type, field: str, value: Any, owners: list[str], component: object | None = None
) -> str:
    """Return a sentence that states which value a setting has on the running cluster.

    The setting is ``field`` of the plan class ``part``. ``owners`` and ``component`` are the
    affected objects, as in ``place_text``.
    """
    place = place_text(owners, component)
    if field == "name" and owners:
        return f"{place} has been renamed to {value}."
    template = _template(part, field, value)
    if template is None:
        return _generic_sentence(part, field, value, place)
    has_several_owners = len(owners) > 1
    has_several_values = isinstance(value, tuple) and len(value) > 1
    verbs = PLURAL_VERBS if has_several_owners and not component else SINGULAR_VERBS
    return template.format(
        where=place,
        value=value_text(part, field, value),
        s="" if value == 1 else "s",
        owner=join_names(owners, MAX_NAMES),
        owner_have="have" if has_several_owners else "has",
        value_have="have" if has_several_values else "has",
        drives=lower_first(item_name(component)) if component else "",
        **verbs,
    )


def _template(part: type, field: str, value: Any) -> str | None:
    templates = SENTENCES.get(f"{part.__name__}.{field}", {})
    if isinstance(value, bool):
        return templates.get("on" if value else "off")
    if value in (None, (), "none"):
        return templates.get("none")
    if isinstance(value, str) and value in templates:
        return templates[value]
    return templates.get("")


def _generic_sentence(part: type, field: str, value: Any, place: str) -> str:
    if isinstance(value, bool):
        state = "turned on" if value else "turned off"
    elif value in (None, ()):
        state = "not set"
    else:
        state = f"set to {value_text(part, field, value)}"
    suffix = f" for {place}" if place else ""
    return f"“{label(part.__name__, field)}” is {state}{suffix}."


def planned_text(part: type, field: str, value: Any) -> str:
    """Return a short description of a planned value, such as ``file share witness``.

    ``value`` belongs to ``field`` of the plan class ``part``.
    """
    if isinstance(value, bool):
        true_text, false_text = PLANNED.get(f"{part.__name__}.{field}", ("on", "off"))
        return true_text if value else false_text
    text = value_text(part, field, value)
    if part.__name__ == "Witness" and field == "type":
        return {
            "cloud": "cloud witness",
            "disk": "disk witness",
            "file_share": "file share witness",
        }.get(value, text)
    if (part.__name__, field) == ("Quorum", "no_vote"):
        return f"no quorum vote for {text}" if value else "a quorum vote for every node"
    if (part.__name__, field) == ("Vm", "anti_affinity"):
        return "kept on separate nodes" if value else "no anti-affinity group"
    return text
