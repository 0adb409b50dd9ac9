"""What the last step shows of a new cluster beside the old one, and the form for the copy rate."""

from dataclasses import replace
from typing import Any, NamedTuple

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.states import clusters_after
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.quantities import COPY_RATE
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.schema import OwnWork
from planner.web.design.tasks.task_forms import TaskForm
from planner.web.parts.forms.fields import ParsedField, read_count


class DrawnCluster(NamedTuple):
    name: str
    status: str
    plan: Plan


def new_cluster_headline(change: ChangePlan) -> str:
    if change.shortfalls:
        return "A new cluster, whose volumes do not fit"
    stops_only_in_waves = all(
        task.downtime == "none" or task.kind == "move_vms" for task in change.tasks
    )
    once = " once" if stops_only_in_waves else ""
    vms_stop = in_words(len(change.stopped_vms), "VM stops", "VMs stop")
    downtimes = {
        "none": "VMs may need a restart" if change.processor_caveat else "no VM has to stop",
        "some": "some VMs stop" if change.stops_unnamed_vms else f"{vms_stop}{once}",
        "all": f"every VM stops{once}",
        "unknown": "the downtime is unknown",
    }
    condition = " after the repairs" if change.preparation.repairs else ""
    return f"A new cluster, and {downtimes[change.downtime]}{condition}"


def board_context(change: ChangePlan, task: Task) -> dict[str, Any]:
    old, new = clusters_after(change, task)
    drawn = []
    for cluster, fallback in ((old, "The old cluster"), (new, "The new cluster")):
        if cluster:
            count = total_load(cluster).vms
            vms = pluralize(count, "VM") if count else "no VMs"
            is_count_known = change.tasks[0].before.vms and not task.has_guessed_vms
            status = f"runs {vms}" if is_count_known else ""
            drawn.append(DrawnCluster(cluster.cluster.name or fallback, status, cluster))
    if task.kind == "install_array":  # The old cluster's drawing would not show it.
        planned = replace(change.tasks[-1].after, vms=())
        drawn.append(
            DrawnCluster(planned.cluster.name or "The new cluster", "is not built yet", planned)
        )
    moves_only_vms = isinstance(task.work, MoveVms) and not task.work.volumes
    return {"clusters": drawn, "focus": "nodes" if moves_only_vms else None}


class CopyRateForm(TaskForm):
    heading = "The measured copy rate"
    introduction = (
        "The rate determines how long each copy takes, and how many VMs can stop and move in one "
        "maintenance window. Waves with progress or edits keep their VMs."
    )
    save_label = "Save rate"
    saved_message = "Copy rate saved."
    deleted_message = "The estimated copy rate is back."

    rate = ParsedField(
        read=read_count(COPY_RATE),
        label="Copy rate in GB per hour",
        help_text="Divide the data that a pilot or a test copied by the hours that it took. "
        "Examples: 400 GB/h or 110 MB/s.",
    )

    def set_up(self) -> None:
        if self.work.copy_gb_per_hour:
            self.initial["rate"] = self.work.copy_gb_per_hour
            self.delete_label = "Use the estimate"

    def save_in(self, work: OwnWork) -> OwnWork:
        return replace(work, copy_gb_per_hour=self.cleaned_data["rate"])

    def delete_from(self, work: OwnWork) -> OwnWork:
        return replace(work, copy_gb_per_hour=None)
