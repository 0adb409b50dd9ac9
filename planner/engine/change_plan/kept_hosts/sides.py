"""Where the servers and the VMs are during a task: on the existing hosts or in the new cluster."""

from dataclasses import dataclass
from typing import Any, Literal

SideName = Literal["existing", "cluster"]


@dataclass(frozen=True, slots=True)
class Server:
    """An existing host with today's memory, or a node with its planned memory."""

    name: str
    memory_gib: float | None
    vms: tuple[str, ...] = ()

    def as_json(self) -> dict[str, Any]:
        return {"name": self.name, "memory_gib": self.memory_gib, "vms": list(self.vms)}


@dataclass(frozen=True, slots=True)
class Side:
    """With ``has_failover``, all of the VMs can restart after any one server has failed."""

    servers: tuple[Server, ...] = ()
    has_failover: bool = False

    @property
    def names(self) -> tuple[str, ...]:
        return tuple(server.name for server in self.servers)

    @property
    def vms(self) -> tuple[str, ...]:
        return tuple(vm for server in self.servers for vm in server.vms)

    @property
    def most_on_one_server(self) -> int:
        return max((len(server.vms) for server in self.servers), default=0)

    @property
    def is_unprotected(self) -> bool:
        return not self.has_failover and any(server.vms for server in self.servers)

    def as_json(self) -> dict[str, Any]:
        return {
            "servers": [server.as_json() for server in self.servers],
            "failover": self.has_failover,
        }


@dataclass(frozen=True, slots=True)
class Sides:
    """The state once a task's VMs have moved. The ``rebuilt`` host is on neither side."""

    existing: Side
    cluster: Side
    rebuilt: Server | None = None

    def named(self, name: SideName) -> Side:
        return self.existing if name == "existing" else self.cluster

    def as_json(self) -> dict[str, Any]:
        return {
            "existing": self.existing.as_json(),
            "cluster": self.cluster.as_json(),
            "rebuilt": self.rebuilt.name if self.rebuilt else None,
        }
