"""Fixes for values that contradict a known hardware model."""

from planner.engine.core.hardware.known_hardware.nodes import known_cores
from planner.engine.core.paths import change_part, find_part
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.base import fix


@fix(title="Use the cores of the processor model", resolves=("models.other-cores",))
def cores_of_model(plan: Plan, subject: str) -> Plan | None:
    node = find_part(plan, subject)
    cores = known_cores(node) if node else None
    return change_part(plan, f"{subject}/processor", cores_per_socket=cores) if cores else None
