"""Maps each open question to the team that can answer it."""

from dataclasses import dataclass
from typing import Literal

Who = Literal["network", "storage", "directory", "facilities", "client", "vendor", "consultant"]


@dataclass(frozen=True, slots=True)
class Subject:
    """A topic under which questions about missing plan values are grouped.

    ``who`` is the team that can answer the questions.
    """

    name: str
    who: Who


PLATFORM = Subject("Platform", "client")
SERVERS = Subject("Servers", "vendor")
RACKS = Subject("Racks and power", "facilities")
ADAPTERS = Subject("NICs and HBAs", "vendor")
WWNS = Subject("World Wide Names", "consultant")
NETWORKS = Subject("Networks", "network")
ADDRESSES = Subject("IP addresses", "network")
SWITCHES = Subject("Switches and cables", "network")
VIRTUAL_SWITCHES = Subject("Teams and virtual switches", "consultant")
ACTIVE_DIRECTORY = Subject("Active Directory and DNS", "directory")
CLUSTER = Subject("Cluster", "consultant")
QUORUM = Subject("Quorum", "consultant")
HOSTS = Subject("Host settings", "consultant")
MIGRATION = Subject("Live migration", "consultant")
ARRAYS = Subject("Storage", "storage")
VMS = Subject("VMs", "client")
OPERATIONS = Subject("Operations", "client")
CAPACITY = Subject("Capacity", "client")
CATALOG = Subject("Windows Server Catalog certification", "consultant")

# Keyed by schema class name, or by "Class.field" for exceptions.
SUBJECTS = {
    "Node": SERVERS,
    "Node.interfaces": ADDRESSES,
    "Node.iscsi_initiator": ARRAYS,
    "Node.management_address": ADDRESSES,
    "Node.update_level": HOSTS,
    "Node.rack": RACKS,
    "Node.rack_unit": RACKS,
    "Node.height_units": RACKS,
    "Node.power_watts": RACKS,
    "Node.power_feeds": RACKS,
    "Processor": SERVERS,
    "Nic": ADAPTERS,
    "Nic.switch": SWITCHES,
    "Nic.switch_port": SWITCHES,
    "Hba": ADAPTERS,
    "Hba.wwpn": WWNS,
    "Hba.wwnn": WWNS,
    "Hba.switch": SWITCHES,
    "Hba.switch_port": SWITCHES,
    "Switch": SWITCHES,
    "Switch.rack": RACKS,
    "Switch.power_feeds": RACKS,
    "Network": NETWORKS,
    "Interface": ADDRESSES,
    "ClusterAddress": ADDRESSES,
    "Site": NETWORKS,
    "SiteLink": NETWORKS,
    "NicTeam": VIRTUAL_SWITCHES,
    "VirtualSwitch": VIRTUAL_SWITCHES,
    "VirtualSan": VIRTUAL_SWITCHES,
    "Directory": ACTIVE_DIRECTORY,
    "DomainController": ACTIVE_DIRECTORY,
    "Cluster": CLUSTER,
    "Cluster.organizational_unit": ACTIVE_DIRECTORY,
    "Cluster.prestaged": ACTIVE_DIRECTORY,
    "ClusterProperties": CLUSTER,
    "Quorum": QUORUM,
    "Witness": QUORUM,
    "Host": HOSTS,
    "LiveMigration": MIGRATION,
    "Storage": ARRAYS,
    "StorageArray": ARRAYS,
    "StorageArray.rack": RACKS,
    "StorageArray.power_feeds": RACKS,
    "ArrayPort": ARRAYS,
    "Mpio": ARRAYS,
    "Volume": ARRAYS,
    "Drive": ARRAYS,
    "Vm": VMS,
    "VmDisk": VMS,
    "VmNic": VMS,
    "VmHba": VMS,
    "DynamicMemory": VMS,
    "Operations": OPERATIONS,
    "CapacityPolicy": CAPACITY,
}


def subject_of_field(part: str, name: str) -> Subject:
    """Return the topic under which a question about the missing plan field ``name`` is listed.

    ``part`` is the name of the schema class that has the field, such as ``Node``.
    """
    if name == "certification" or part == "Certification":
        return CATALOG
    return SUBJECTS.get(f"{part}.{name}", SUBJECTS.get(part, PLATFORM))
