"""Lists what the simulation takes for granted where a value is not set."""

from collections.abc import Iterator, Sequence

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.change_plan.effects.live_paths import inferences
from planner.engine.change_plan.model import Confirmation, Task, task_numbers
from planner.engine.change_plan.work import VisitNode
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib


def drain_assumptions(today: Plan) -> Iterator[Confirmation]:
    if len(today.nodes) > 1 and not all(node.processor.model for node in today.nodes):
        yield Confirmation(
            "same-processors",
            "Today's nodes have processors of the same vendor and generation.",
            "Get-CimInstance Win32_Processor",
            is_command=True,
        )
    if not all(vm.local_device for vm in today.vms):
        other = "other " if any(vm.local_device for vm in today.vms) else ""
        yield Confirmation(
            "local-devices",
            f"No {other}VM uses a device or a file on its host.",
            "Look for GPUs and mounted ISO files.",
        )
    reserves = [node_memory(today, node).host_gib for node in today.nodes]
    if today.capacity.host_reserve_gib is None and any(reserves):
        yield Confirmation(
            "host-reserve",
            f"Each host needs at most {gib(int(min(filter(None, reserves))))} for itself.",
            "Compare its memory in use with that of its VMs.",
        )


def size_assumptions(tasks: Sequence[Task]) -> Iterator[Confirmation]:
    if any(task.kind == "move_storage" and not task.is_duration_known for task in tasks):
        yield Confirmation(
            "volume-sizes",
            "The planned volumes can hold the VMs, whose disk sizes are not all known.",
            "Compare each with the used space of the old volume, and enlarge it if needed.",
        )


def cabling_assumptions(today: Plan, target: Plan, tasks: Sequence[Task]) -> Iterator[Confirmation]:
    recabling = [task for task in tasks if _recables(task) and task.downtime in ("none", "some")]
    if recabling and not (_is_described(today) and _is_described(target)):
        yield Confirmation(
            "cabling",
            "The connections that the plan does not describe keep each node on its storage and "
            f"networks during {task_numbers(recabling)}.",
            "Trace the cables, and enter both ends of each.",
        )


def _recables(task: Task) -> bool:
    work = task.work
    if isinstance(work, VisitNode):
        return bool(work.recabled_ports) or work.old.interfaces != work.new.interfaces
    return task.kind == "cable_array"


def _is_described(plan: Plan) -> bool:
    nics = [nic for connection in plan.connections for nic in connection.nics]
    are_cabled = bool(nics) and all(nic.switch or nic.direct_cable for nic in nics)
    return are_cabled and plan.storage.type is not None and not inferences(plan)
