"""Builds the sentences that describe how a running cluster deviates from its plan."""

from typing import Any

from planner.core.formatting import join_names, value_text
from planner.core.labels import label, lower_first

# Sentence templates for the value found on the cluster, by field. The keys ``on`` and ``off`` are
# for booleans, and ``none`` is for a missing value. Fields that are not listed get a generic
# sentence built from their label.
SENTENCES: dict[str, dict[str, str]] = {
    "Plan.windows_server": {"": "The cluster runs {value}."},
    "Node.windows_server": {"": "{where} {run} {value}."},
    "Cluster.name": {"": "The cluster is called {value}."},
    "Cluster.upgrade_from": {"": "The upgrade from {value} is not finished."},
    "Network.mtu": {"": "{where} {have} an MTU of {value}."},
    "Network.vlan": {"": "{where} {use} VLAN {value}."},
    "Network.dhcp": {
        "on": "{where} {have} addresses from DHCP.",
        "off": "{where} {have} static addresses.",
    },
    "Network.dns_registration": {
        "on": "{where} {be} registered in DNS.",
        "off": "{where} {be} not registered in DNS.",
    },
    "Network.gateway": {"none": "{where} {have} no default gateway."},
    "Network.metric": {"none": "{where} {have} an automatic interface metric."},
    "VirtualSwitch.allow_management_os": {
        "on": "{where} {be} shared with the management OS.",
        "off": "{where} {be} not shared with the management OS.",
    },
    "Node.memory_gib": {"": "{where} {have} {value} of memory."},
    "Node.serial": {"": "{where} {be} another server: serial number {value}."},
    "Node.tpm": {"": "{where} {have} TPM {value}."},
    "Node.ecc_memory": {"off": "{where} {have} memory without ECC."},
    "Processor.sockets": {"": "{where} {have} {value} processors."},
    "Processor.cores_per_socket": {"": "{where} {have} {value} cores per socket."},
    "Nic.speed_gbps": {"": "{where} {be} connected at {value}."},
    "Nic.team": {"": "{where} {be} in the team {value}.", "none": "{where} {be} in no team."},
    "Hba.wwpn": {"": "{where} {have} the WWPN {value}."},
    "Interface.address": {"": "{where} {have} the address {value}."},
    "Drive.count": {"": "{owner} {owner_have} {value} {drives} drives."},
    "Storage.type": {"": "The cluster uses {value} storage."},
    "Mpio.enabled": {
        "on": "MPIO is installed.",
        "off": "MPIO is not installed.",
    },
    "Witness.type": {
        "disk": "The quorum witness is a disk.",
        "disk_only": "Only the witness disk has a vote.",
        "file_share": "The quorum witness is a file share.",
        "cloud": "The quorum witness is a cloud witness.",
        "usb": "The quorum witness is a share on a router or NAS.",
        "none": "The cluster has no quorum witness.",
    },
    "Quorum.no_vote": {"": "{value} {value_have} no vote.", "none": "Every node has a vote."},
    "Quorum.dynamic_quorum": {"on": "Dynamic quorum is on.", "off": "Dynamic quorum is off."},
    "LiveMigration.networks": {"": "Live migration uses {value}."},
    "LiveMigration.simultaneous": {"": "A node runs {value} live migrations at a time."},
    "LiveMigration.processor_compatibility": {
        "on": "VMs run in processor compatibility mode.",
        "off": "VMs do not run in processor compatibility mode.",
    },
    "Vm.count": {"": "The cluster has {value} VMs of {where}."},
    "Vm.vcpus": {"": "{where} {have} {value} vCPUs."},
    "Vm.memory_gib": {"": "{where} {have} {value} of memory."},
    "Vm.dynamic_memory": {
        "": "{where} {have} Dynamic Memory.",
        "none": "{where} {have} fixed memory.",
    },
    "Vm.highly_available": {
        "on": "{where} {be} highly available.",
        "off": "{where} {be} not highly available.",
    },
    "Vm.owners": {"": "{where} may run only on {value}.", "none": "{where} may run on every node."},
    "Vm.depends_on": {
        "": "{where} {start} after {value}.",
        "none": "{where} {start} without waiting.",
    },
    "Vm.anti_affinity": {
        "": "{where} {be} kept apart from others ({value}).",
        "none": "{where} may run on the same node.",
    },
    "Vm.priority": {"": "{where} {have} startup priority {value}."},
    "Vm.guest_os": {"": "{where} {run} {value}."},
    "Vm.virtual_tpm": {
        "on": "{where} {have} a virtual TPM.",
        "off": "{where} {have} no virtual TPM.",
    },
    "VmDisk.size_gib": {"": "{where} {have} {value}."},
    "VmDisk.volume": {"": "{where} {be} on {value}."},
    "VmNic.vlan": {"": "{where} {use} VLAN {value}."},
    "VmNic.virtual_switch": {
        "": "{where} {be} connected to {value}.",
        "none": "{where} {be} not connected.",
    },
    "Volume.size_gib": {"": "{where} {have} {value}."},
    "Volume.bitlocker": {
        "on": "{where} {be} encrypted with BitLocker.",
        "off": "{where} {be} not encrypted with BitLocker.",
    },
    "Host.domain_controller_role": {
        "on": "The nodes are domain controllers.",
        "off": "The nodes are no domain controllers.",
    },
    "Host.other_roles": {
        "": "The nodes have other roles: {value}.",
        "none": "The nodes have no other roles.",
    },
    "Host.remote_registry": {
        "on": "The Remote Registry service can start.",
        "off": "The Remote Registry service is disabled.",
    },
    "Host.ntlm_blocked": {"on": "NTLM is blocked.", "off": "NTLM is not blocked."},
    "Host.automount": {"on": "Automount is on.", "off": "Automount is off."},
    "Host.smb_bindings": {
        "on": "Cluster networks have client and server of SMB.",
        "off": "Cluster networks lack client or server of SMB.",
    },
}
# Texts for a planned value of true and of false, where "on" and "off" would not fit the sentence.
PLANNED = {
    "Host.domain_controller_role": ("domain controllers", "no domain controllers"),
    "Host.ntlm_blocked": ("blocked", "not blocked"),
    "Host.remote_registry": ("it can start", "disabled"),
    "Host.smb_bindings": ("client and server of SMB", "without client or server of SMB"),
    "Mpio.enabled": ("installed", "not installed"),
    "Network.dhcp": ("addresses from DHCP", "static addresses"),
    "Network.dns_registration": ("registered", "not registered"),
    "Node.ecc_memory": ("ECC memory", "memory without ECC"),
    "VirtualSwitch.allow_management_os": ("shared", "not shared"),
    "Vm.highly_available": ("highly available", "not highly available"),
    "Vm.virtual_tpm": ("with a virtual TPM", "without a virtual TPM"),
    "Volume.bitlocker": ("encrypted", "not encrypted"),
}
# Singular and plural forms: {have} is "has" after "HV01" and "have" after "HV01 and HV02".
VERBS = {
    "have": ("has", "have"),
    "be": ("is", "are"),
    "run": ("runs", "run"),
    "use": ("uses", "use"),
    "start": ("starts", "start"),
}
NAMES = 4


def place_text(tops: list[str], inner: list[str]) -> str:
    """Format object names for a sentence, such as ``HV01 and HV02`` or ``SET-1 of HV01``.

    ``tops`` names top-level objects, such as nodes. ``inner`` is the path to an object inside them,
    and may be empty.
    """
    owners = join_names(tops, NAMES)
    return f"{inner[-1]} of {owners}" if inner else owners


def value_sentence(
    part: type, field: str, value: Any, tops: list[str], inner: list[str] | None = None
) -> str:
    """Return a sentence that states which value a setting has on the running cluster.

    The setting is ``field`` of the plan class ``part``. ``tops`` and ``inner`` name the affected
    objects, as in ``place_text``.
    """
    inner = inner or []
    where, text = place_text(tops, inner), value_text(part, field, value)
    if field == "name" and tops:
        return f"{where} is now called {value}."
    forms = SENTENCES.get(f"{part.__name__}.{field}", {})
    if isinstance(value, bool):
        key = "on" if value else "off"
    elif value in (None, (), "none"):
        key = "none"
    else:
        key = value if isinstance(value, str) and value in forms else ""
    form = forms.get(key)
    if form is None:
        return _by_label(part, field, value, text, where)
    several = len(tops) > 1 and not inner
    verbs = {name: verb[several] for name, verb in VERBS.items()}
    return form.format(
        where=where,
        value=text,
        owner=join_names(tops, NAMES),
        owner_have=VERBS["have"][len(tops) > 1],
        value_have=VERBS["have"][isinstance(value, tuple) and len(value) > 1],
        drives=lower_first(inner[-1]) if inner else "",
        **verbs,
    )


def _by_label(part: type, field: str, value: Any, text: str, where: str) -> str:
    name = label(part.__name__, field)
    if isinstance(value, bool):
        state = "on" if value else "off"
        return f"{name} is {state}{f' for {where}' if where else ''}."
    of = f" of {where}" if where else ""
    return f"{name}{of} is not set." if value in (None, ()) else f"{name}{of} is {text}."


def planned_text(part: type, field: str, value: Any) -> str:
    """Return a short description of a planned value, such as ``file share witness``.

    ``value`` belongs to ``field`` of the plan class ``part``.
    """
    if isinstance(value, bool):
        on, off = PLANNED.get(f"{part.__name__}.{field}", ("on", "off"))
        return on if value else off
    text = value_text(part, field, value)
    if part.__name__ == "Witness" and field == "type":
        return {
            "cloud": "cloud witness",
            "disk": "disk witness",
            "file_share": "file share witness",
        }.get(value, text)
    if (part.__name__, field) == ("Quorum", "no_vote"):
        return f"no vote for {text}" if value else "a vote for every node"
    if (part.__name__, field) == ("Vm", "anti_affinity"):
        return "kept apart" if value else "may run together"
    return text
