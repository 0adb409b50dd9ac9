"""Builds the hardware inventory from a cluster report.

It lists the details that vendor support asks for, which are unknown until the servers arrive.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.importers.cluster_report.hbas import PORTS
from planner.engine.importers.cluster_report.model_names import plain_model
from planner.engine.importers.cluster_report.nics import is_port
from planner.engine.importers.cluster_report.report import Answers, ClusterReport, Values
from planner.engine.schema.fields import normalize_wwn


@dataclass(frozen=True, slots=True)
class HardwareItem:
    """A server or one of its components.

    ``identifier`` is a serial number, MAC address or WWPN.
    """

    node: str
    component: str
    model: str
    identifier: str
    version: str


def hardware_register(report: ClusterReport) -> tuple[HardwareItem, ...]:
    return tuple(item for answers in report.nodes for item in _items(answers))


def _items(answers: Answers) -> Iterator[HardwareItem]:
    yield _server(answers)
    for adapter in answers.rows("Get-NetAdapter") or ():
        if is_port(adapter):
            yield _nic(answers.name, adapter)
    for port in answers.rows("Get-InitiatorPort") or ():
        if port.choice("ConnectionType", PORTS) == "fibre_channel":
            wwpn = normalize_wwn(port.text("PortAddress") or "")
            yield HardwareItem(answers.name, "HBA port", port.text("InstanceName") or "", wwpn, "")
    for disk in answers.rows("Get-PhysicalDisk") or ():
        yield _drive(answers.name, disk)


def _server(answers: Answers) -> HardwareItem:
    computer = answers.one("Win32_ComputerSystem") or Values({})
    bios = answers.one("Win32_BIOS") or Values({})
    system = answers.one("CurrentVersion") or Values({})
    vendor = plain_model(computer.text("Manufacturer")) or ""
    model = computer.text("Model") or ""
    build = ".".join(filter(None, (system.text("CurrentBuild"), system.text("UBR"))))
    versions = []
    if firmware := bios.text("SMBIOSBIOSVersion"):
        versions.append(f"firmware {firmware}")
    if build:
        versions.append(f"Windows {build}")
    return HardwareItem(
        node=answers.name,
        component="Server",
        model=f"{vendor} {model}".strip(),
        identifier=bios.text("SerialNumber") or "",
        version=", ".join(versions),
    )


def _nic(node: str, adapter: Values) -> HardwareItem:
    driver = adapter.text("DriverVersionString")
    return HardwareItem(
        node=node,
        component=f"NIC {adapter.text('Name') or ''}".strip(),
        model=plain_model(adapter.text("InterfaceDescription")) or "",
        identifier=adapter.text("MacAddress") or "",
        version=f"driver {driver}" if driver else "",
    )


def _drive(node: str, disk: Values) -> HardwareItem:
    firmware = disk.text("FirmwareVersion")
    return HardwareItem(
        node=node,
        component="Drive",
        model=disk.text("Model") or disk.text("FriendlyName") or "",
        identifier=disk.text("SerialNumber") or "",
        version=f"firmware {firmware}" if firmware else "",
    )
