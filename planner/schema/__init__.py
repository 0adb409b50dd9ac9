"""The objects and fields of ``cluster-plan/1``; ``planner.core.plan.Plan`` combines them.

Names, units and the order of fields are those of the format. ``None`` means *not set*, and lists
are tuples. References are names, which ``planner.core.references`` checks.
"""

from planner.schema.cluster import (
    Cluster,
    ClusterAddress,
    ClusterProperties,
    Directory,
    DomainController,
    Host,
    LiveMigration,
    Operations,
    Quorum,
    Witness,
)
from planner.schema.hardware import Cable, CableColour, Certification
from planner.schema.networks import (
    Network,
    NicTeam,
    Site,
    SiteLink,
    Switch,
    VirtualSan,
    VirtualSwitch,
)
from planner.schema.nodes import Drive, Hba, Interface, Nic, Node, Processor
from planner.schema.project import AcceptedFinding, Assumption, Client, Requirement
from planner.schema.storage import ArrayPort, Mpio, Storage, StorageArray, Volume
from planner.schema.vms import (
    CapacityPolicy,
    DynamicMemory,
    Growth,
    RecoveryGroup,
    Vm,
    VmDisk,
    VmHba,
    VmNic,
)

__all__ = [
    "AcceptedFinding",
    "ArrayPort",
    "Assumption",
    "Cable",
    "CableColour",
    "CapacityPolicy",
    "Certification",
    "Client",
    "Cluster",
    "ClusterAddress",
    "ClusterProperties",
    "Directory",
    "DomainController",
    "Drive",
    "DynamicMemory",
    "Growth",
    "Hba",
    "Host",
    "Interface",
    "LiveMigration",
    "Mpio",
    "Network",
    "Nic",
    "NicTeam",
    "Node",
    "Operations",
    "Processor",
    "Quorum",
    "RecoveryGroup",
    "Requirement",
    "Site",
    "SiteLink",
    "Storage",
    "StorageArray",
    "Switch",
    "VirtualSan",
    "VirtualSwitch",
    "Vm",
    "VmDisk",
    "VmHba",
    "VmNic",
    "Volume",
    "Witness",
]
