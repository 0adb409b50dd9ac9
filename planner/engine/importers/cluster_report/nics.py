"""Reads the physical NICs of each node from a cluster report into the plan."""

import re
from collections.abc import Iterable, Iterator

from planner.engine.core.paths import path
from planner.engine.importers.cluster_report.health.states import has_lost_its_peers
from planner.engine.importers.cluster_report.model_names import plain_model, same_nic
from planner.engine.importers.cluster_report.platform import network_of
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    identifier,
)
from planner.engine.importers.cluster_report.report import Answers, Values
from planner.engine.importers.cluster_report.switches import uplinks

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
            reading.health.is_partial = True
            continue
        ports = [adapter for adapter in adapters if is_port(adapter)]
        nic_by_port = _pair_nics(node, answers, ports)
        present_names = set()
        for port in ports:
            name = port.text("Name") or "NIC"
            nic = nic_by_port.get(port)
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


def _carries_traffic(reading: Reading, answers: Answers, port: Values) -> bool:
    """Return whether a port is in use, unlike a spare one that has kept an old IP address."""
    name = port.folded("Name")
    for address in answers.rows("Get-NetIPAddress") or ():
        is_own = address.folded("InterfaceAlias") == name
        if is_own and network_of(reading, address.text("IPAddress") or ""):
            return True
    return _is_uplink(answers, name) or any(_switches_on(answers, name))


def _is_used(answers: Answers, port: Values) -> bool:
    """Return whether a NIC port has an IP address or belongs to a team or virtual switch."""
    name = port.folded("Name")
    for address in answers.rows("Get-NetIPAddress") or ():
        if address.folded("InterfaceAlias") == name:
            return True
    return _is_uplink(answers, name)


def _is_uplink(answers: Answers, name: str) -> bool:
    for team in answers.rows("Get-NetLbfoTeam") or ():
        if name in map(str.casefold, team.texts("Members")):
            return True
    for binding in answers.rows("Get-NetAdapterBinding") or ():
        is_switch_binding = binding.text("ComponentID") == "vms_pp"
        if is_switch_binding and binding.folded("Name") == name and binding.flag("Enabled"):
            return True
    return False


def _pair_nics(node: Part, answers: Answers, ports: list[Values]) -> dict[Values, Part]:
    """Map a node's reported ports to its planned NICs by name, or else by IP address or slot."""
    unmatched_nics = {nic["name"].casefold(): nic for nic in node["nics"]}
    nic_by_port = {}
    for port in ports:
        name = port.folded("Name")
        if name in unmatched_nics:
            nic_by_port[port] = unmatched_nics.pop(name)

    hardware = {row.folded("Name"): row for row in answers.rows("Get-NetAdapterHardwareInfo") or ()}
    planned_names = _match_names_by_address(node, answers)
    for port in ports:
        if port in nic_by_port:
            continue
        name = port.folded("Name")
        nic = unmatched_nics.get(planned_names.get(name, ""))
        if nic is None and name in hardware:
            nic = _find_nic_by_slot(unmatched_nics.values(), hardware[name])
        if nic is not None:
            nic_by_port[port] = unmatched_nics.pop(nic["name"].casefold())
    return nic_by_port


def _match_names_by_address(node: Part, answers: Answers) -> dict[str, str]:
    """Map adapter names in Windows to the planned adapters with their addresses, all casefolded."""
    alias_by_address = {
        row.text("IPAddress"): row.folded("InterfaceAlias")
        for row in answers.rows("Get-NetIPAddress") or ()
    }
    return {
        alias_by_address[interface.get("address")]: interface["via"].casefold()
        for interface in node["interfaces"]
        if interface.get("address") in alias_by_address
    }


def _find_nic_by_slot(nics: Iterable[Part], hardware: Values) -> Part | None:
    """Return the planned NIC with an adapter's slot and port number, if there is exactly one."""
    slot = hardware.integer("Slot")
    port_index = hardware.integer("Function")
    if slot is None or port_index is None:
        return None
    slot_numbers = [str(slot), str(port_index + 1)]
    matches = [nic for nic in nics if re.findall(r"\d+", nic.get("slot") or "") == slot_numbers]
    return matches[0] if len(matches) == 1 else None


def _read_nic(reading: Reading, node: Part, nic: Part, port: Values, answers: Answers) -> None:
    name = port.text("Name") or ""
    subject = path("nodes", node["name"], "nics", nic["name"])
    if name.casefold() != nic["name"].casefold():
        text = f"The NIC planned as {nic['name']} is named “{name}” on {node['name']}."
        reading.remark(RemarkKind.RENAMED, subject, "name", text)
    if (
        port.folded("Status") not in DOWN
        or _needs_link(node, nic)
        or _carries_traffic(reading, answers, port)
    ):
        _read_link(reading, node["name"], nic, port, subject)
    else:
        reading.health.record("link_down", subject, False)
    reading.put(nic, "driver", port.text("DriverVersionString"))
    if reading.is_new:  # a comparison checks the MTU of each network instead
        reading.put(nic, "mtu", _mtu(driver_property(answers, name, "*JumboPacket")))
    if not same_nic(nic.get("model"), port.text("InterfaceDescription")):
        reading.put(nic, "model", plain_model(port.text("InterfaceDescription")))
    hardware = answers.find_row("Get-NetAdapterHardwareInfo", name)
    if hardware is not None and not nic.get("card"):
        reading.put(nic, "card", _card_location(hardware))
    _read_sr_iov(reading, nic, name, answers, subject)
    _read_rdma(reading, nic, name, answers)


def _needs_link(node: Part, nic: Part) -> bool:
    """Return whether the plan gives a NIC a cable, a team or an address."""
    if any(nic.get(field) for field in ("switch", "switch_port", "direct_cable", "team")):
        return True
    name = nic["name"].casefold()
    return any(interface["via"].casefold() == name for interface in node["interfaces"])


def _read_link(reading: Reading, node_name: str, nic: Part, port: Values, subject: str) -> None:
    """Read the speed of a port that is up, or remark on its status."""
    status = port.folded("Status")
    if not status or (status in DOWN and _may_lead_to_down_node(reading, nic, port)):
        reading.health.record("link_down", subject, None)
    elif status == "up":
        reading.health.record("link_down", subject, False)
        speed = port.number("Speed")
        speed_gbps = speed / 10**9 if speed else None
        switch = find_by_name(reading.plan.get("switches", []), nic.get("switch")) or {}
        if speed_gbps and speed_gbps == switch.get("port_speed_gbps"):
            speed_gbps = max(speed_gbps, nic.get("speed_gbps") or 0)  # The switch is the limit.
        reading.put(nic, "speed_gbps", speed_gbps)
    elif status not in DOWN:
        reading.health.record("link_down", subject, None)
        text = f"The NIC status “{port.text('Status')}” on {node_name} is not known."
        reading.remark(RemarkKind.UNREAD, path("nodes", node_name), f"NIC status {status}", text)
    else:
        detail = "It was disabled in Windows." if status == "disabled" else None
        reading.health.record("link_down", subject, True, detail)
        state = "disabled" if status == "disabled" else "disconnected"
        text = f"{nic['name']} on {node_name} is {state}."
        advice = "Check the cable, the switch port and the transceiver."
        reading.remark(RemarkKind.FAULT, subject, "link", text, advice=advice)


def _may_lead_to_down_node(reading: Reading, nic: Part, port: Values) -> bool:
    """Return whether a port may have lost its link because it is cabled to a node that is down."""
    guid = identifier(port.text("InterfaceGuid"))
    if not guid or nic.get("switch"):
        return False
    for interface in reading.cluster.rows("Get-ClusterNetworkInterface") or ():
        if identifier(interface.text("AdapterId")) == guid:
            return has_lost_its_peers(reading, interface.folded("Network"))
    return False


def _card_location(hardware: Values) -> str | None:
    if slot := hardware.integer("Slot"):
        return f"Slot {slot}"
    bus = hardware.integer("Bus")
    return None if bus is None else f"PCI bus {bus}"


def _read_sr_iov(reading: Reading, nic: Part, name: str, answers: Answers, subject: str) -> None:
    """Read SR-IOV for the adapter called ``name``.

    Drivers enable it by default, so it contradicts the plan only where a virtual switch uses it.
    """
    sr_iov = answers.find_row("Get-NetAdapterSriov", name)
    is_used = any(switch.flag("IovEnabled") for switch in _switches_on(answers, name))
    if sr_iov is None:  # Windows lists only the adapters that are capable of SR-IOV
        has_output = answers.rows("Get-NetAdapterSriov") is not None
        is_known_incapable = has_output and answers.has_read("Get-NetAdapterSriov")
        if is_used and is_known_incapable:
            reading.put(nic, "sr_iov", False)
        return
    if is_used or nic.get("sr_iov") is None:
        reading.put(nic, "sr_iov", sr_iov.flag("Enabled"))
    support = sr_iov.text("SriovSupport") or ""
    if is_used and nic.get("sr_iov") and support.casefold() in SR_IOV_OBSTACLES:
        text = f"{nic['name']} on {answers.name} cannot use SR-IOV (status: {support})."
        advice = "Check the server's firmware settings, the PCIe slot and the driver."
        reading.remark(RemarkKind.MISCONFIGURED, subject, "SR-IOV support", text, advice=advice)


def _read_rdma(reading: Reading, nic: Part, name: str, answers: Answers) -> None:
    """Read RDMA for the adapter called ``name``.

    Drivers enable it by default, so it contradicts the plan only where SMB can use it.
    """
    if answers.rows("Get-NetAdapterRdma") is None:
        return
    rdma = answers.find_row("Get-NetAdapterRdma", name)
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
        alias = rdma.text("Name") or ""
        virtual = virtual_adapter(answers, alias)
        if rdma.flag("Enabled") and virtual and virtual.text("SwitchName") in switches:
            aliases.add(alias)
    networks = (
        network_of(reading, row.text("IPAddress") or "")
        for row in answers.rows("Get-NetIPAddress") or ()
        if row.text("InterfaceAlias") in aliases
    )
    return any(network and network.get("cluster_use") != "none" for network in networks)


def _mtu(jumbo_packet: str | None) -> int | None:
    """Return the MTU for a jumbo packet setting, in which most drivers count the frame header.

    Both 9014 and 9000 mean an MTU of 9000.
    """
    if not re.fullmatch(r"[1-9][0-9]{3,4}", jumbo_packet or ""):
        return None
    size = int(jumbo_packet or 0)
    return size - ETHERNET_HEADER if size % 100 == ETHERNET_HEADER else size


def driver_property(answers: Answers, adapter: str, keyword: str) -> str | None:
    """Return an adapter's advanced driver property, looked up by its registry keyword."""
    for row in answers.rows("Get-NetAdapterAdvancedProperty") or ():
        if row.text("RegistryKeyword") == keyword and row.folded("Name") == adapter.casefold():
            return next(iter(row.texts("RegistryValue")), None)
    return None


def virtual_adapter(answers: Answers, alias: str) -> Values | None:
    """Return the host's virtual NIC behind an interface, matched by GUID or else by name."""
    adapter = answers.find_row("Get-NetAdapter", alias)
    guid = identifier(adapter and adapter.text("InterfaceGuid"))
    virtual_nics = answers.rows("Get-VMNetworkAdapter -ManagementOS") or ()
    for nic in virtual_nics:
        if guid and identifier(nic.text("DeviceId")) == guid:
            return nic
    for nic in virtual_nics:
        if f"vEthernet ({nic.text('Name')})".casefold() == alias.casefold():
            return nic
    return None
