"""The work that only a migration with kept hosts has."""

from dataclasses import dataclass

from planner.engine.change_plan.kept_hosts.sides import Sides
from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.change_plan.work import AddNode, ChangeSettings, Validate, Work
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.schema import Node, OldHost


@dataclass(frozen=True, slots=True)
class HostMove:
    """A VM that moves to another existing host, while it runs unless a ``cause`` stops it."""

    vm: str
    target: str
    data_gib: float = 0  # Nothing is copied between hosts that share their datastores.
    is_size_known: bool = True
    cause: StopCause | None = None


@dataclass(frozen=True, kw_only=True)
class EmptyHost(Work):
    """Move a host's VMs to the other existing hosts, so that the build can make it ``node``."""

    kind = "empty_host"
    host: OldHost
    node: Node
    moves: tuple[HostMove, ...] = ()


@dataclass(frozen=True, kw_only=True)
class ReuseHost(AddNode):
    """Empty an existing host with the ``moves``, reinstall it as ``node``, and add it.

    ``setup`` is the cluster afterward. ``ends_rollback_of`` has the keys of the waves that cannot
    be rolled back after the erasure, which waits for ``rollback_days`` after the last of them.
    ``retired_vms``, such as vCenter, are erased with the host.
    """

    host: OldHost
    cluster_before: Plan
    sides_after: Sides
    moves: tuple[HostMove, ...] = ()
    sets_witness: bool = False
    is_last_host: bool = False  # No existing host is left afterward.
    ends_full_rollback: bool = False  # From now on, the VMs can no longer all return.
    ends_rollback_of: tuple[str, ...] = ()
    rollback_days: int = 0
    business_days: int = 0  # the shorter wait after live waves, instead of ``rollback_days``
    retired_vms: tuple[str, ...] = ()

    @property
    def wait(self) -> str:
        """Return the length of the rollback period, such as "7 days", or "" without one."""
        if self.business_days:
            return pluralize(self.business_days, "whole business day")
        return pluralize(self.rollback_days, "day") if self.rollback_days else ""

    @property
    def cluster_after(self) -> Plan:
        return self.setup

    @property
    def has_test_task(self) -> bool:
        """Return whether its failure tests are the first ones, or need a window of their own."""
        return len(self.cluster_before.nodes) == 1 or bool(self.sides_after.cluster.vms)


@dataclass(frozen=True, kw_only=True)
class EnableCompatibility(ChangeSettings):
    """Restart ``vms`` one at a time, to turn on processor compatibility.

    On the cluster, they get the dynamic mode. A VM whose version is updated for that cannot return
    to its host, so the work then waits for ``rollback_days``.
    """

    vms: tuple[str, ...]
    is_on_cluster: bool = False
    updates_versions: bool = False
    rollback_days: int = 0


@dataclass(frozen=True, kw_only=True)
class FailoverTests(Validate):
    """Run the live migration and failure tests, once ``node`` has joined the ``cluster``."""

    cluster: Plan
    node: Node

    @property
    def is_for_second_node(self) -> bool:
        return len(self.cluster.nodes) == 2
