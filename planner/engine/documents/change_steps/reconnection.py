"""The outline of an outage in which all connections change. It has no commands."""

from collections.abc import Iterator

from planner.engine.change_plan.work import Reconnect
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.model import DESK, Step, once
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.change_steps.settings import settings_table
from planner.engine.documents.change_steps.transition import RACK, Transition
from planner.engine.documents.content.steps import Caution


def plan_outage(work: Reconnect) -> Step:
    conversion = Caution(
        f"Another host interface may need other controllers in {and_list(work.converted_arrays)}. "
        "Unless the vendor confirms that the data survives this, plan a new array instead."
    )
    return once(
        "Plan the outage",
        DESK,
        key="plan-outage",
        how=(
            "This plan has no procedure for the changes below. Agree on one with the storage "
            "vendor, including its duration and the rollback.",
            conversion if work.converted_arrays else "",
        ),
        expected="The client has approved the procedure, and every VM has a fresh backup.",
    )


def reconnect(change: Transition, work: Reconnect) -> Iterator[Step]:
    yield once(
        "Change the connections",
        RACK,
        key="reconnect",
        how=(
            "Take the volumes offline, stop the cluster, and follow the agreed procedure.",
            Caution("The disks hold the VMs. Never initialize or format one that reappears."),
            settings_table(work.differences),
            "Start the cluster once every node has its storage connections back.",
        ),
        expected=f"Continue only when {health_check(change.after)}.",
    )
