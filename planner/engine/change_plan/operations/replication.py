"""Work that sets up Hyper-V Replica, or carries it over to a new cluster."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.new_replicas import newly_replicated
from planner.engine.analysis.recovery import HOUR, YEAR, duration, first_copy_hours, replicated_vms
from planner.engine.change_plan.effects.states import edited, edits_of
from planner.engine.change_plan.model import Confirmation
from planner.engine.change_plan.operations.routines import Changes, Routine
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize

REPLICA_KINDS = ("set_up_replica", "add_replica_broker")
ASK_RECOVERY_SITE = (
    "Ask the recovery site's administrator, and run Get-VMHostSupportedVersion there."
)


class SetUpReplica(Routine):
    kind = "set_up_replica"
    title = "Set up Hyper-V Replica"
    outcome = "The VMs are copied while they run, and the test uses isolated copies."
    way_back = "Remove the new replicas."
    activity = "Set up and test Hyper-V Replica"
    assumption = "The recovery site is connected, and can store and run the replicas."
    how_to_confirm = ASK_RECOVERY_SITE

    @staticmethod
    def claim(cluster: Plan, changes: Changes, /) -> Changes:
        # The groups change together, because a VM that joins one may be leaving another.
        groups = [change for change in changes if change.is_in("recovery")]
        if groups and newly_replicated(cluster, edited(cluster, edits_of(groups))).recovery:
            return groups
        return ()

    @property
    def added(self) -> Plan:
        return newly_replicated(self.cluster, edited(self.cluster, edits_of(self.differences)))

    @property
    def copy_minutes(self) -> float:
        """Return the time to schedule for the first copy, which is 0 if it is unknown."""
        return min((first_copy_hours(self.added) or 0) * HOUR, YEAR)

    @property
    def summary(self) -> str:
        added = self.added
        vms = pluralize(sum(vm.count for vm in replicated_vms(added)), "VM")
        verb = "Check" if replicated_vms(self.cluster) else "Add"
        hours = first_copy_hours(added)
        length = f"takes about {duration(hours * 60)}" if hours else "can add days"
        return (
            f"{verb} the Replica Broker, copy {vms} to the recovery site, and test a failover. "
            f"The test must wait for the first copy, which runs unattended and {length}."
        )


@dataclass(frozen=True)
class AddReplicaBroker(Routine):
    """Prepare a new cluster. The duration includes the checks and the test after the waves."""

    recreates_vms: bool

    kind = "add_replica_broker"
    title = "Set up Hyper-V Replica on the new cluster"
    outcome = "Nothing changes on the old cluster."
    way_back = "Remove the new broker, and its authorization at the recovery site."
    activity = SetUpReplica.activity
    assumption = "The recovery site's hosts can store and run the VMs of the new cluster."
    how_to_confirm = ASK_RECOVERY_SITE

    @property
    def summary(self) -> str:
        summary = "Add a Replica Broker, and have the recovery site accept it before any VM moves."
        if self.recreates_vms and replicated_vms(self.cluster):
            summary += " The VMs are created again, so each replica needs a new first copy."
        return summary


def ended_replication(old: Plan, new: Plan) -> Iterator[Confirmation]:
    """Ask about the VMs that move to a new cluster without the replicas that they have today."""
    unprotected = {vm.name for vm in new.vms} - {vm.name for vm in replicated_vms(new)}
    if names := join_names(vm.name for vm in replicated_vms(old) if vm.name in unprotected):
        yield Confirmation(
            "replication-ends",
            f"Hyper-V Replica is no longer needed for {names}.",
            "Ask the client, and remove the replication first. Otherwise, plan a recovery group.",
        )
