"""Says which choices cannot span two server rooms, for both the wizard and answer files."""

from __future__ import annotations

from typing import TYPE_CHECKING

from planner.engine.core.hardware.rooms import has_like_rooms
from planner.engine.core.plan import Plan, at_least
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.storage import POOL, has_simple_storage

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

NO_DIRECT_CABLES = "Direct cables cannot span two rooms, so the storage needs switches."
NO_HARD_DISKS = "Storage Spaces Direct in two rooms requires SSD or NVMe drives."
NEEDS_TWO_ROOMS = "This answer applies only to two server rooms. Set “rooms” to 2, or remove it."


def storage_obstacle(storage_type: str | None, version: str) -> str:
    """Return why a storage type cannot be used in two rooms, or "" if it can."""
    if storage_type == "sas":
        return "Shared SAS cables are too short to span two rooms."
    if storage_type == "smb":
        return "An SMB file server needs its own design to span two rooms."
    if storage_type == POOL and not at_least(version, "2025"):
        return "Storage Spaces Direct in two rooms requires Windows Server 2025."
    return ""


def obstacles(answers: Answers) -> dict[str, str]:
    """Return the reason for each answer that rules out a second room."""
    reasons = {}
    if reason := storage_obstacle(answers.storage, answers.windows_server):
        reasons["storage"] = reason
    if answers.storage_cabling == "direct":
        reasons["storage_cabling"] = NO_DIRECT_CABLES
    if answers.storage == POOL and answers.drive_media == "hdd":
        reasons["drive_media"] = NO_HARD_DISKS
    return reasons


def refuse_new_obstacles(before: Answers, answers: Answers) -> None:
    """Raise ``AnswersError``, unless the plan already had the obstacle, which the rules report."""
    known_reasons = obstacles(before).values() if before.rooms else ()
    for name, reason in obstacles(answers).items():
        if reason not in known_reasons:
            raise AnswersError(name, reason)


def why_rooms_are_fixed(plan: Plan) -> str:
    """Return why the wizard cannot change a plan's rooms, or "" if it can."""
    if plan.is_change:
        return "An option keeps the rooms of the running cluster. Correct them in Today."
    is_in_one_room = (
        sum(not site.witness_only for site in plan.sites) <= 1
        and len(plan.nodes) != 1
        and has_simple_storage(plan)
        and all(switch.kind for switch in plan.switches)
        and not any(network.site for network in plan.networks)
        and not any(array.runs_on_nodes for array in plan.storage.arrays)
    )
    if is_in_one_room or has_like_rooms(plan):
        return ""
    return "The wizard cannot divide this design into two like rooms. Edit its sites instead."
