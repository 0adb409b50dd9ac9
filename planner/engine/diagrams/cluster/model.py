"""The parts of a cluster as the drawing shows them, without any coordinates.

An ``id`` is the part's path in the plan, such as ``nodes/HV01/nics/NIC2``. A ``component`` is what
fails when the part is selected.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Literal, NamedTuple

from planner.engine.analysis.failures import Component

Role = Literal["lan", "cluster", "storage", "spare"]
State = Literal["", "failed", "stopped", "drained"]
Change = Literal["", "new", "upgraded"]
Mark = Literal["certified", "unknown", "not-certified"]
VmState = Literal["running", "cut-off", "moved", "restarted", "down", "gone"]

CLIENT_NETWORK = "client-network"  # the far end of an uplink


class Vm(NamedTuple):
    """A VM on a node. A ``gone`` VM ran there before the failure, and now runs elsewhere."""

    name: str
    memory_gib: float
    state: VmState


@dataclass(frozen=True, slots=True)
class Port:
    """A physical port. ``traffic`` holds the purposes and storage protocols that it carries."""

    id: str
    title: str
    role: Role
    traffic: frozenset[str]
    failed: bool = False
    component: Component | None = None


@dataclass(frozen=True, slots=True)
class Cable:
    """A cable between two ports or switches, or from a switch to the client's network.

    ``b`` is None if the far end is not set, or is on a node inside a stack.
    """

    a: str
    b: str | None
    role: Role
    down: bool = False


@dataclass(frozen=True, slots=True)
class Server:
    """A node, or a stack of ``count`` nodes with the ports and VMs of the one in front.

    ``arrivals`` counts the VMs that restart on, or live migrate to, any of its nodes. ``vm_total``
    counts the VMs on all of its nodes, and is None if no stack has nodes with different loads.
    """

    id: str
    title: str
    facts: tuple[str, ...]  # shown below the title, such as the cores and the memory
    count: int
    state: State
    component: Component
    ports: tuple[Port, ...]
    usable_gib: float
    vms: tuple[Vm, ...]
    pooled: bool
    behind: tuple[str, ...] = ()  # the IDs of the other nodes in the stack
    pool_drives: int = 0
    cache_drives: int = 0  # among the ``pool_drives``
    failed_drives: int = 0
    is_unread: bool = False
    arrivals: int = 0
    vm_total: int | None = None
    mark: Mark | None = None
    nic_mark: Mark | None = None
    hba_mark: Mark | None = None
    change: Change = ""


@dataclass(frozen=True, slots=True)
class Part:
    """A part that is drawn as one labeled box, such as a switch, a volume or the witness.

    ``is_local`` marks a part that is drawn below the sites, but involves only one of them.
    """

    id: str
    title: str
    note: str = ""
    state: State = ""
    component: Component | None = None
    is_local: bool = False
    is_new: bool = False


@dataclass(frozen=True, slots=True)
class Controller:
    """A storage controller. ``part`` is None for the ports whose controller is not set."""

    part: Part | None
    ports: tuple[Port, ...]


@dataclass(frozen=True, slots=True)
class Store:
    """An array or file server, the storage pool, or a placeholder for storage that is not set.

    ``summary`` counts the ``volumes`` by purpose, for when there is no room to show each one.
    """

    kind: Literal["array", "pool", "missing"]
    part: Part
    facts: tuple[str, ...] = ()  # shown with the title, such as the protocol and the size
    controllers: tuple[Controller, ...] = ()
    volumes: tuple[Part, ...] = ()
    summary: tuple[Part, ...] = ()
    mark: Mark | None = None

    @property
    def ports(self) -> tuple[Port, ...]:
        return tuple(port for controller in self.controllers for port in controller.ports)


def ports_of(servers: Sequence[Server], stores: Sequence[Store]) -> tuple[Port, ...]:
    on_nodes = (port for server in servers for port in server.ports)
    return (*on_nodes, *(port for store in stores for port in store.ports))


@dataclass(frozen=True, slots=True)
class Site:
    """The hardware in one place. ``part`` is None if the cluster has only one site."""

    part: Part | None
    servers: tuple[Server, ...]
    switches: tuple[Part, ...]
    client_network: Part | None
    stores: tuple[Store, ...]

    @property
    def ports(self) -> tuple[Port, ...]:
        return ports_of(self.servers, self.stores)


@dataclass(frozen=True, slots=True)
class Cluster:
    """Everything in the drawing.

    ``shared`` holds what belongs to no single site. ``notice`` is about the VMs that have no node.
    ``is_placed`` is false if the placement analysis lacks values, so that no VM can be shown.
    """

    sites: tuple[Site, ...]
    cables: tuple[Cable, ...]
    shared: tuple[Store | Part, ...]
    notice: str
    is_placed: bool
    is_existing: bool = False  # its VMs are placed by the analysis, not where they really run
    remote_witness: Part | None = None  # the shared part that is joined to the client's network

    @property
    def servers(self) -> tuple[Server, ...]:
        return tuple(server for site in self.sites for server in site.servers)

    @property
    def stores(self) -> tuple[Store, ...]:
        shared = (box for box in self.shared if isinstance(box, Store))
        return (*(store for site in self.sites for store in site.stores), *shared)
