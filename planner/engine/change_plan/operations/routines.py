"""Work that is done by hand, but whose course and downtime are well known.

Each class claims its differences from those that would otherwise have no procedure. The steps are
in ``documents/change_steps/routines.py``.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import ClassVar

from planner.engine.change_plan.operations.differences import Difference
from planner.engine.change_plan.work import Manual
from planner.engine.core.paths import find_item
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names, pluralize, storage_size

Changes = Sequence[Difference]
LIVE_SETTINGS = (
    "networks/*/dns_registration", "operations/backup_interval_days", "operations/updating",
)  # fmt: skip
BACKUP_SETUP = (  # The backlog lists the backup software's VM with the operations.
    "operations/backup_days", "operations/backup_copy_site", "operations/backup_immutable_days",
    "vms",
)  # fmt: skip
DOMAIN_FIELDS = (
    "cluster/organizational_unit", "directory", "networks/*/dns_servers", "nodes/*/domain",
    "nodes/*/iscsi_initiator",
)  # fmt: skip


@dataclass(frozen=True)
class Routine(Manual):
    """``cluster`` is the state before the work.

    The texts are those of ``Task``, and can name the ``{subject}``. The stated downtime depends on
    the ``assumption``, and ``activity`` is an entry of the table of durations.
    """

    subject: str
    cluster: Plan = field(repr=False)

    title: ClassVar[str]
    outcome: ClassVar[str]
    way_back: ClassVar[str]
    activity: ClassVar[str]
    risk: ClassVar[str] = ""
    assumption: ClassVar[str] = ""
    how_to_confirm: ClassVar[str] = "Ask the vendor before you order."
    stops_vms: ClassVar[bool] = False
    is_reversible: ClassVar[bool] = True

    @staticmethod
    def claim(cluster: Plan, changes: Changes, /) -> Changes:
        """Return those of one device's or section's differences that this work covers."""
        raise NotImplementedError

    @property
    def summary(self) -> str:
        raise NotImplementedError

    @property
    def repetitions(self) -> int:
        return 1

    def worded(self, text: str) -> str:
        return text.format(subject=self.subject)


def _grows(change: Difference, pattern: str) -> bool:
    return change.field == pattern and 0 < (change.old or 0) < change.new


def _added_items(changes: Changes, pattern: str) -> list[Difference]:
    return [change for change in changes if change.field == pattern and change.new]


class ExpandArray(Routine):
    kind = "expand_array"
    title = "Expand {subject}"
    outcome = "An array normally takes more drives while it serves its volumes."
    risk = "Until {subject} has spread its data over the new drives, the VMs can be slower."
    way_back = "This is final, because an array's pool cannot safely shrink."
    is_reversible = False
    activity = "Expand an array"
    assumption = "{subject} has the bays and licenses for more drives, and can grow while it runs."

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        return [change for change in changes if _grows(change, "storage/arrays/*/usable_gib")]

    @property
    def summary(self) -> str:
        (size,) = self.differences
        return (
            f"Add drives for another {storage_size(size.new - size.old)} of usable capacity. The "
            "array can take days to make it available."
        )


class MirrorArray(Routine):
    kind = "mirror_array"
    title = "Mirror {subject}"
    outcome = "The arrays copy the volumes while the VMs run."
    risk = "The first copy slows the storage down, and a failed switchover can stop VMs."
    way_back = "Remove the paths to the copies, and end the mirroring."
    activity = "Mirror an array"
    assumption = "{subject} can start mirroring volumes that are in use, without remapping them."

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        fields = ("replicates_to", "replicated_by", "automatic_failover")
        settings = [change for change in changes if change.names[-1] in fields and not change.old]
        values = {change.names[-1]: change.new for change in settings}
        is_new_mirror = "replicates_to" in values and values.get("replicated_by") == "array"
        return settings if is_new_mirror else ()

    @property
    def partner(self) -> str:
        return next(
            str(change.new) for change in self.differences if change.names[-1] == "replicates_to"
        )

    @property
    def summary(self) -> str:
        return f"Pair it with {self.partner}, and copy its volumes, which can take days."


class ReplaceDrives(Routine):
    kind = "replace_drives"
    title = "Replace the drives of {subject}"
    outcome = "The pool empties each drive before it is pulled."
    risk = "The repairs slow the VMs down, and pulling the wrong drive costs a copy of the data."
    way_back = "Swap the drives back, if the data still fits."
    activity = "Replace a drive"
    assumption = "The drives are hot-pluggable, and each node has a drive's worth of free space."
    how_to_confirm = "See the server's manual, and compare Size and AllocatedSize of each drive."

    @staticmethod
    def claim(cluster: Plan, changes: Changes, /) -> Changes:
        drives = [change for change in changes if change.is_in("nodes/*/drives")]
        if not cluster.has_storage("storage_spaces_direct"):
            return ()
        for change in drives:
            name = change.names[-1]
            shrinks = name in ("count", "size_gib") and not _grows(change, change.field)
            if shrinks or name in ("bus", "media", "role"):
                return ()
        return drives if any(change.names[-1] == "size_gib" for change in drives) else ()

    @property
    def summary(self) -> str:
        return "Swap one drive at a time for a larger one, and wait for the repair after each."

    @property
    def repetitions(self) -> int:
        rows = self.cluster.node_by_name[self.subject.casefold()].drives
        count = 0
        for change in self.differences:
            if change.new is None or change.names[-1] == "size_gib":
                count += find_item(rows, change.names[3]).count or 1
        return count


class SplitStack(Routine):
    kind = "split_stack"
    title = "Take {subject} out of its stack"
    outcome = "The switches restart when their stack is split."
    way_back = "Restore the stack and its configuration, in another outage."
    stops_vms = True
    activity = "Split a switch stack"
    assumption = "Every other device on the stack of {subject} can be offline too."
    how_to_confirm = "Ask the network team."

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        return [
            change
            for change in changes
            if change.field == "switches/*/stacked_with" and change.new is None
        ]

    @property
    def summary(self) -> str:
        return "Stop the cluster, give each switch its own configuration, and start it again."


class AddRoute(Routine):
    kind = "add_route"
    title = "Add a cable route"
    outcome = "The links move one at a time, while their partners carry the traffic."
    risk = "While a link is unplugged, a failure of its partner separates the sites."
    way_back = "Move the links back."
    activity = "Move links to another route"
    assumption = "The new fiber is laid and tested before the work starts."
    how_to_confirm = "Ask the cabling contractor for the test report."

    @staticmethod
    def claim(cluster: Plan, changes: Changes, /) -> Changes:
        linked = [{link.a, link.b} for link in cluster.site_links]
        added = _added_items(changes, "site_links/*")
        if len(added) < len(changes):  # An existing route changes too.
            return ()
        return [change for change in added if {change.new.a, change.new.b} in linked]

    @property
    def summary(self) -> str:
        routes = join_names(change.new.name for change in self.differences)
        return f"Move one link of each redundant pair to {routes}."


class AddWitnessSite(Routine):
    kind = "add_witness_site"
    title = "Prepare the witness site"
    outcome = "Nothing changes on the nodes."
    way_back = ""
    activity = "Do a manual task"

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        return [change for change in _added_items(changes, "sites/*") if change.new.witness_only]

    @property
    def summary(self) -> str:
        return "Provide a file server that each site reaches without the other."


class AdjustSettings(Routine):
    kind = "adjust_settings"
    title = "Adjust management settings"
    outcome = "Running VMs do not depend on these settings."
    way_back = "Restore the old values."
    activity = "Change settings"

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        return [change for change in changes if change.is_in(*LIVE_SETTINGS)]

    @property
    def summary(self) -> str:
        return " ".join(
            f"Set “{change.label}” to {change.new_text}." for change in self.differences
        )


class SetUpBackup(Routine):
    kind = "set_up_backup"
    title = "Set up backups"
    outcome = "The VMs are backed up while they run."
    way_back = "Keep using the existing backup."
    activity = "Set up backups and test a restore"

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        added = _added_items(changes, "operations/backup_days")
        if all(change.old for change in added):
            return ()
        return [change for change in changes if change.is_in(*BACKUP_SETUP)]

    @property
    def summary(self) -> str:
        summary = "Install the backup software and storage, back up every VM, and test a restore."
        values = {change.names[-1]: change.new for change in self.differences}
        if site := values.get("backup_copy_site"):
            summary += f" Keep a second copy at {site}."
        if days := values.get("backup_immutable_days"):
            summary += f" Make the backups immutable for {pluralize(days, 'day')}."
        return summary


class MoveDomain(Routine):
    kind = "move_domain"
    title = "Move the cluster to another domain"
    outcome = "The cluster cannot run while its nodes change domains."
    way_back = "Move the cluster back, in another outage."
    stops_vms = True
    activity = "Move a node to another domain"
    assumption = "Both domains have a domain controller that runs outside this cluster."
    how_to_confirm = "Ask the directory team."

    @staticmethod
    def claim(_cluster: Plan, changes: Changes, /) -> Changes:
        replaced = {change.field for change in changes if change.old}
        if "directory/domain" not in replaced or "directory/mode" in replaced:
            return ()
        return [change for change in changes if change.is_in(*DOMAIN_FIELDS)]

    @property
    def recreates_cluster(self) -> bool:
        return not at_least(self.cluster.oldest_version, "2019")

    @property
    def summary(self) -> str:
        if self.recreates_cluster:
            return (
                "Destroy the cluster, move the nodes, and create it again, because Microsoft's "
                "cluster domain migration needs Windows Server 2019 or later."
            )
        return "Follow Microsoft's cluster domain migration, which keeps the cluster and its roles."

    @property
    def repetitions(self) -> int:
        return len(self.cluster.nodes)


# A move to another domain spans several sections, and so has its own place in the order.
ROUTINES = (
    ExpandArray,
    MirrorArray,
    ReplaceDrives,
    SplitStack,
    AddRoute,
    AddWitnessSite,
    SetUpBackup,
    AdjustSettings,
)
