"""Plan classes for what was found to be broken in a running cluster."""

from typing import Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import Date, Text

# The kinds of fault from most to least urgent, each with the path of its subject.
FaultKind = Literal[
    "volume_offline",  # storage/volumes/NAME
    "node_down",  # nodes/NAME
    "storage_disconnected",  # nodes/NAME, which has no path to an array or a volume
    "witness_offline",  # quorum/witness
    "pool_unhealthy",  # storage, or storage/volumes/NAME for a virtual disk
    "vm_failed",  # vms/NAME
    "network_down",  # networks/NAME, or nodes/NAME/interfaces/NETWORK for one node
    "path_lost",  # nodes/NAME, which still has another path
    "link_down",  # nodes/NAME/nics/NAME or nodes/NAME/hbas/NAME
    "drive_unhealthy",  # nodes/NAME
    "cluster_name_offline",  # cluster
    "volume_redirected",  # storage/volumes/NAME
    "session_not_persistent",  # nodes/NAME
    "other",  # cluster, with the consultant's description as its detail
    "system_drive_full",  # nodes/NAME
    "replica_unhealthy",  # vms/NAME
    "evaluation_edition",  # nodes/NAME
    "old_checkpoints",  # vms/NAME
    "node_paused",  # nodes/NAME, always a recommendation
    "updates_overdue",  # nodes/NAME, always a recommendation
]

# A report is partial if a node was not read, or if a state was missing or malformed.
HealthSource = Literal["report", "partial_report", "manual"]


@plan_model
class Observation:
    """A fault that a running cluster had on a given day. A subject has at most one of each kind.

    Findings name the part, the fault and the date. ``detail`` adds whole sentences to that, such as
    "It had 12 checkpoints." It avoids the names of the plan's parts, which may be renamed.
    ``minor`` lowers the finding from a risk to a recommendation.
    """

    kind: FaultKind = required("Fault", added=True)
    subject: Text = required("Component", added=True)
    on: Date = required("Seen on", added=True)
    detail: Text | None = optional("Details", added=True)
    minor: bool | None = optional("Minor fault", added=True)
