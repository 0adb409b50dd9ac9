"""The classes and fields of ``cluster-plan/1``, which ``planner.engine.core.plan.Plan`` combines.

Names, units and field order follow the file format. ``None`` means *not set*, and lists are tuples.
Objects refer to each other by name, and ``planner.engine.core.references`` checks these references.
"""

from planner.engine.schema.cluster import (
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
from planner.engine.schema.hardware import Cable, CableColor, Certification
from planner.engine.schema.health import Observation
from planner.engine.schema.licenses import OwnedLicenses
from planner.engine.schema.migration import (
    Application,
    MigrationChoices,
    OldHost,
    RetiredVm,
    VmSource,
)
from planner.engine.schema.networks import (
    Network,
    NicTeam,
    Site,
    SiteLink,
    Switch,
    VirtualSan,
    VirtualSwitch,
)
from planner.engine.schema.nodes import Drive, Hba, Interface, Nic, Node, Processor
from planner.engine.schema.project import AcceptedFinding, Assumption, Client, Requirement
from planner.engine.schema.purchases import OtherServer, Software
from planner.engine.schema.storage import ArrayPort, Mpio, Storage, StorageArray, Volume
from planner.engine.schema.vms import (
    CapacityPolicy,
    DynamicMemory,
    Growth,
    RecoveryGroup,
    Vm,
    VmDisk,
    VmHba,
    VmNic,
)
from planner.engine.schema.work import (
    ClosedDates,
    FixedWave,
    MaintenanceWindow,
    OwnStep,
    OwnTask,
    OwnWork,
    StartedTurn,
    StepNote,
    TaskEdit,
)

__all__ = [
    "AcceptedFinding",
    "Application",
    "ArrayPort",
    "Assumption",
    "Cable",
    "CableColor",
    "CapacityPolicy",
    "Certification",
    "Client",
    "ClosedDates",
    "Cluster",
    "ClusterAddress",
    "ClusterProperties",
    "Directory",
    "DomainController",
    "Drive",
    "DynamicMemory",
    "FixedWave",
    "Growth",
    "Hba",
    "Host",
    "Interface",
    "LiveMigration",
    "MaintenanceWindow",
    "MigrationChoices",
    "Mpio",
    "Network",
    "Nic",
    "NicTeam",
    "Node",
    "Observation",
    "OldHost",
    "Operations",
    "OtherServer",
    "OwnStep",
    "OwnTask",
    "OwnWork",
    "OwnedLicenses",
    "Processor",
    "Quorum",
    "RecoveryGroup",
    "Requirement",
    "RetiredVm",
    "Site",
    "SiteLink",
    "Software",
    "StartedTurn",
    "StepNote",
    "Storage",
    "StorageArray",
    "Switch",
    "TaskEdit",
    "VirtualSan",
    "VirtualSwitch",
    "Vm",
    "VmDisk",
    "VmHba",
    "VmNic",
    "VmSource",
    "Volume",
    "Witness",
]
