"""Reads the physical NICs of each node from a cluster report into the plan."""

import re
from collections.abc import Iterable, Iterator

from planner.core.paths import path
from planner.importers.cluster_report.model_names import plain_model, same_nic
from planner.importers.cluster_report.networks import uplinks
from planner.importers.cluster_report.platform import network_of
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    free_name,
    identifier,
)
from planner.importers.cluster_report.report import Answers, Values

ETHERNET_HEADER = 14
DOWN = ("disconnected", "disabled", "not present", "down", "lower layer down", "dormant")
# The values of SriovSupport that name an obstacle in the hardware, firmware or driver.
SR_IOV_OBSTACLES = (
    "missingacs",
    "missingpfdriver",
    "nobusresources",
    "noiommusupport",
    "nooscsupport",
    "novfbarspace",
)
RDMA = {"1": "iwarp", "2": "infiniband", "3": "roce", "4": "roce_v2"}


def read_nics(reading: Reading) -> None:
    """Read each node's physical NICs, matching them to the plan by name, IP address or slot."""
    reading.section = "adapters"
    for node, answers in reading.nodes:
        adapters = answers.rows("Get-NetAdapter")
        if adapters is None:
            continue
        ports = [adapter for adapter in adapters if is_port(adapter)]
        nic_by_port, present_names = _pair_nics(node, answers, ports), set()
        for port in ports:
            name, nic = port.text("Name") or "NIC", nic_by_port.get(id(port))
            if nic is None and not reading.is_new and not _is_used(answers, port):
                continue  # servers often have spare ports that are not in the plan
            if nic is None:
                nic = {"name": free_name(name, node["nics"])}
                node["nics"].append(nic)
            present_names.add(nic["name"])
            reading.nics[node["name"].casefold(), name.casefold()] = nic["name"]
            _read_nic(reading, node, nic, port, answers)
        node["nics"][:] = [nic for nic in node["nics"] if nic["name"] in present_names]


def is_port(adapter: Values) -> bool:
    """Return whether an adapter is a physical port other than the BMC's USB adapter."""
    is_usb = (adapter.text("PnPDeviceID") or "").upper().startswith("USB\\")
    return adapter.flag("HardwareInterface") is True and not is_usb


def _is_used(answers: Answers, port: Values) -> bool:
    """Return whether a NIC port has an IP address or belongs to a team or virtual switch.

    ``answers`` is the command output that the report holds for the port's node.
    """
    name = (port.text("Name") or "").casefold()
    addresses = answers.rows("Get-NetIPAddress") or ()
    teams = answers.rows("Get-NetLbfoTeam") or ()
    bindings = answers.rows("Get-NetAdapterBinding") or ()
    return (
        any((row.text("InterfaceAlias") or "").casefold() == name for row in addresses)
        or any(name in map(str.casefold, team.texts("Members")) for team in teams)
        or any(
            (binding.text("Name") or "").casefold() == name
            and binding.text("ComponentID") == "vms_pp"
            and binding.flag("Enabled")
            for binding in bindings
        )
    )


def _pair_nics(node: Part, answers: Answers, ports: Iterable[Values]) -> dict[int, Part]:
    """Match a node's reported network ports to its planned NICs by name, IP address or slot.

    Return a dict that maps ``id(port)`` to the planned NIC. Ports without a match are omitted.
    """
    unmatched_nics = {(nic["name"].casefold()): nic for nic in node["nics"]}
    nic_by_port: dict[int, Part] = {}
    for port in ports:
        nic = unmatched_nics.pop((port.text("Name") or "").casefold(), None)
        if nic is not None:
            nic_by_port[id(port)] = nic
    hardware = {
        (row.text("Name") or "").casefold(): row
        for row in answers.rows("Get-NetAdapterHardwareInfo") or ()
    }
    addresses = {
        row.text("IPAddress"): row.text("InterfaceAlias")
        for row in answers.rows("Get-NetIPAddress") or ()
    }
    via_by_alias = {
        (addresses.get(interface.get("address")) or "").casefold(): interface["via"].casefold()
        for interface in node["interfaces"]
        if interface.get("address") in addresses
    }
    for port in ports:
        if id(port) in nic_by_port:
            continue
        name = (port.text("Name") or "").casefold()
        nic = unmatched_nics.pop(via_by_alias.get(name, ""), None) or _find_nic_by_slot(
            unmatched_nics, hardware.get(name)
        )
        if nic is not None:
            unmatched_nics.pop(nic["name"].casefold(), None)
            nic_by_port[id(port)] = nic
    return nic_by_port


def _find_nic_by_slot(unmatched_nics: dict[str, Part], seen: Values | None) -> Part | None:
    """Return the planned NIC whose slot and port number match a reported adapter.

    ``unmatched_nics`` holds the planned NICs that are still unmatched, and ``seen`` is the
    adapter's Get-NetAdapterHardwareInfo output. Return None unless exactly one NIC matches.
    """
    slot, port = (seen.integer("Slot"), seen.integer("Function")) if seen else (None, None)
    if slot is None or port is None:
        return None
    slot_numbers = [str(slot), str(port + 1)]
    matches = [
        nic
        for nic in unmatched_nics.values()
        if re.findall(r"\d+", nic.get("slot") or "") == slot_numbers
    ]
    return matches[0] if len(matches) == 1 else None


def _read_nic(reading: Reading, node: Part, nic: Part, port: Values, answers: Answers) -> None:
    name, node_name = port.text("Name") or "", node["name"]
    subject = path("nodes", node_name, "nics", nic["name"])
    if name.casefold() != nic["name"].casefold():
        text = f"The NIC planned as {nic['name']} is named “{name}” on {node_name}."
        reading.remark(RemarkKind.RENAMED, subject, "name", text)
    status = (port.text("Status") or "").casefold()
    speed = port.number("Speed")
    if status == "up":
        reading.put(nic, "speed_gbps", speed / 10**9 if speed else None)
    elif status and status not in DOWN:
        text = f"The NIC status “{port.text('Status')}” on {node_name} is not known."
        reading.remark(RemarkKind.UNREAD, path("nodes", node_name), f"NIC status {status}", text)
    elif status and not reading.is_new:
        state = "is disabled" if status == "disabled" else "is disconnected"
        text = f"{nic['name']} on {node_name} {state}."
        reading.remark(
            RemarkKind.FAULT,
            subject,
            "link",
            text,
            "",
            "Check the cable, the switch port and the transceiver.",
        )
    reading.put(nic, "driver", port.text("DriverVersionString"))
    if reading.is_new:  # a comparison checks the MTU of each network instead
        reading.put(nic, "mtu", _mtu(driver_property(answers, name, "*JumboPacket")))
    if not same_nic(nic.get("model"), port.text("InterfaceDescription")):
        reading.put(nic, "model", plain_model(port.text("InterfaceDescription")))
    hardware = adapter_row(answers, "Get-NetAdapterHardwareInfo", name)
    if hardware is not None and not nic.get("card"):
        slot, bus = hardware.integer("Slot"), hardware.integer("Bus")
        place = f"Slot {slot}" if slot else f"PCI bus {bus}" if bus is not None else None
        reading.put(nic, "card", place)
    _read_sr_iov(reading, nic, name, answers, subject)
    _read_rdma(reading, nic, name, answers)


def _read_sr_iov(reading: Reading, nic: Part, name: str, answers: Answers, subject: str) -> None:
    """Read SR-IOV for the adapter called ``name``.

    Drivers enable it by default, so it contradicts the plan only where a virtual switch uses it.
    """
    sr_iov = adapter_row(answers, "Get-NetAdapterSriov", name)
    is_used = any(switch.flag("IovEnabled") for switch in _switches_on(answers, name))
    if sr_iov is None:  # Windows lists only the adapters that are capable of SR-IOV
        is_listed = answers.rows("Get-NetAdapterSriov") is not None
        if is_used and is_listed and answers.has_read("Get-NetAdapterSriov"):
            reading.put(nic, "sr_iov", False)
        return
    if is_used or nic.get("sr_iov") is None:
        reading.put(nic, "sr_iov", sr_iov.flag("Enabled"))
    support = sr_iov.text("SriovSupport") or ""
    if is_used and nic.get("sr_iov") and support.casefold() in SR_IOV_OBSTACLES:
        text = f"{nic['name']} on {answers.name} cannot use SR-IOV (status: {support})."
        advice = "Check the server's firmware settings, the PCIe slot and the driver."
        reading.remark(RemarkKind.FAULT, subject, "SR-IOV support", text, "", advice)


def _read_rdma(reading: Reading, nic: Part, name: str, answers: Answers) -> None:
    """Read RDMA for the adapter called ``name``.

    Drivers enable it by default, so it contradicts the plan only where SMB can use it.
    """
    if answers.rows("Get-NetAdapterRdma") is None:
        return
    rdma = adapter_row(answers, "Get-NetAdapterRdma", name)
    if rdma is None or not rdma.flag("Enabled"):
        reading.put(nic, "rdma", "none")
    elif nic.get("rdma") != "none" or _uses_rdma(reading, answers, name):
        technology = driver_property(answers, name, "*NetworkDirectTechnology")
        reading.put(nic, "rdma", RDMA.get(technology or ""))


def _switches_on(answers: Answers, adapter: str) -> Iterator[Values]:
    for switch in answers.rows("Get-VMSwitch") or ():
        if adapter.casefold() in map(str.casefold, uplinks(answers, switch) or ()):
            yield switch


def _uses_rdma(reading: Reading, answers: Answers, adapter: str) -> bool:
    """Return whether cluster SMB traffic can use a NIC's RDMA, directly or from a virtual NIC."""
    switches = {switch.text("Name") for switch in _switches_on(answers, adapter)}
    aliases = {adapter}
    for rdma in answers.rows("Get-NetAdapterRdma") or ():
        virtual = virtual_adapter(answers, alias := rdma.text("Name") or "")
        if rdma.flag("Enabled") and virtual and virtual.text("SwitchName") in switches:
            aliases.add(alias)
    networks = (
        network_of(reading, row.text("IPAddress") or "")
        for row in answers.rows("Get-NetIPAddress") or ()
        if row.text("InterfaceAlias") in aliases
    )
    return any(network and network.get("cluster_use") != "none" for network in networks)


def _mtu(jumbo_packet: str | None) -> int | None:
    """Return the MTU for a jumbo packet setting, in which most drivers count the frame header."""
    if not re.fullmatch(r"[1-9][0-9]{3,4}", jumbo_packet or ""):
        return None
    size = int(jumbo_packet or 0)
    return size - ETHERNET_HEADER if size % 100 == ETHERNET_HEADER else size


def adapter_row(answers: Answers, command: str, adapter: str) -> Values | None:
    rows = answers.rows(command) or ()
    return next(
        (row for row in rows if (row.text("Name") or "").casefold() == adapter.casefold()), None
    )


def driver_property(answers: Answers, adapter: str, keyword: str) -> str | None:
    """Return an adapter's advanced driver property, looked up by its registry keyword."""
    for row in answers.rows("Get-NetAdapterAdvancedProperty") or ():
        if (
            row.text("RegistryKeyword") == keyword
            and (row.text("Name") or "").casefold() == adapter.casefold()
        ):
            return next(iter(row.texts("RegistryValue")), None)
    return None


def virtual_adapter(answers: Answers, alias: str) -> Values | None:
    adapter = adapter_row(answers, "Get-NetAdapter", alias)
    guid = identifier(adapter and adapter.text("InterfaceGuid"))
    rows = answers.rows("Get-VMNetworkAdapter -ManagementOS") or ()
    by_id = (row for row in rows if guid and identifier(row.text("DeviceId")) == guid)
    by_name = (
        row for row in rows if f"vethernet ({row.text('Name')})".casefold() == alias.casefold()
    )
    return next(by_id, None) or next(by_name, None)
