"""The parts of the build plan, and the chapters that a team may omit from them."""

from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.migration.beside_cluster import has_only_tasks


class Part(NamedTuple):
    title: str
    reader: str
    contents: str


SUMMARY = "summary"  # a page of its own; the design opens with a variant of it
PARTS = {
    SUMMARY: Part("Summary", "Everyone", "The design, its risks and the recommended changes"),
    "design": Part("Design", "The approver", "Summary, decisions, sizing and bill of materials"),
    "preparation": Part("Preparation", "The client's teams", "What each team must prepare"),
    "build": Part("Build", "The engineer", "Values, cabling, steps and tests"),
    "handover": Part("Handover", "The operations team", "Operating procedures"),
}
LAB_PARTS = PARTS | {"design": Part("Design", "The approver", "Summary, sizing and open questions")}
AS_BUILT_PARTS = {
    SUMMARY: Part("Assessment", "The client", "The risks and recommended changes on one page"),
    "design": Part("Findings", "The cluster's owner", "Summary, findings and capacity"),
    "build": Part("Configuration", "The engineer", "Nodes, networks, storage and VMs"),
    "handover": PARTS["handover"]._replace(title="Operations"),
}
CHANGE_PARTS = {
    SUMMARY: Part("Summary", "The approver", "The tasks, their downtime and the rollback"),
    "preparation": Part("Preparation", "The client's teams", "Old, temporary and new values"),
    "build": Part("Tasks", "The engineer", "Steps, checks and rollback steps"),
}
# These describe the cluster after a change. They are printed only on request.
PLANNED_PARTS = {"design": "Design", "handover": "Operations"}

# No signature or release depends on these chapters.
CHAPTERS = {
    "nodes": "Nodes and networks",
    "wiring": "Cabling and host networking",
    "storage": "Storage",
    "settings": "Cluster and host settings",
    "vms": "Virtual machines",
    "steps": "Build steps",
}


def parts_of(plan: Plan) -> dict[str, Part]:
    if plan.is_change:
        return CHANGE_PARTS
    if plan.is_existing:
        return AS_BUILT_PARTS
    return LAB_PARTS if plan.environment == "lab" else PARTS


def chapters_of(plan: Plan) -> dict[str, str]:
    return {"steps": CHAPTERS["steps"]} if has_only_tasks(plan) else CHAPTERS
