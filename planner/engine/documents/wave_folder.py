"""The build kit's ``waves`` folder, with the scripts that the steps of the waves call."""

from collections.abc import Iterator

from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.migration.kept_hosts.states import (
    first_cluster,
    remaining_hosts,
    with_hosts,
)
from planner.engine.documents.build_steps.migration.waves import attached_disks
from planner.engine.documents.build_steps.migration.waves.route import Route
from planner.engine.documents.build_steps.migration.waves.scripts import ScriptCall, script_text
from planner.engine.documents.build_steps.migration.waves.standalone import route_from_hosts
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.script_files import as_file
from planner.engine.documents.build_steps.script_folder import UNTESTED
from planner.engine.documents.change_steps import way_back_steps
from planner.engine.documents.change_steps.new_cluster import wave_route
from planner.engine.documents.change_steps.procedures import transition
from planner.engine.documents.work import work_stages

README = """\
HOW TO USE THESE SCRIPTS

1. Copy this folder to each existing host and each new node.
2. Start Windows PowerShell as an administrator, and change to this folder.
3. Run this command in each new window: Set-ExecutionPolicy -Scope Process Bypass
4. Follow the steps of each wave in the plan, which say where to run each script and with which
   values. Put text in single quotes, and type a single quote inside it twice.

A script asks for any value that is missing, and changes nothing until it has them all. When it
asks, type one value per line, without quotes.

If scripts are not allowed, type & { in the console, paste the script's text, and type } to run it.
"""


def wave_folder(plan: Plan) -> dict[str, bytes]:
    """Return the files by name, or none if no wave uses Hyper-V's own tools."""
    waves = change_plan(plan).waves if plan.has_tasks else ()
    if not waves:
        return {}
    steps = [step for stage in work_stages(plan) for step in stage.steps]
    if plan.is_change:
        steps += [step for wave in waves for step in way_back_steps(plan, wave)]
    texts = {}
    for step, call in _calls(steps):
        texts[call.name] = script_text(step, call, is_printed=True)
    if not texts:
        return {}
    # A plan may not know of the VMs' shared disks.
    for route in _copying_routes(plan):
        for step, call in _calls([attached_disks.detach(route), attached_disks.attach(route)]):
            texts.setdefault(call.name, script_text(step, call, is_printed=False))
    return {
        name: as_file(text) for name, text in {"README.txt": UNTESTED + README, **texts}.items()
    }


def _calls(steps: list[Step]) -> Iterator[tuple[Step, ScriptCall]]:
    for step in steps:
        for part in step.body:
            if isinstance(part, ScriptCall):
                yield step, part


def _copying_routes(plan: Plan) -> Iterator[Route]:
    change = change_plan(plan)
    if not plan.is_change:
        if change.keeps_hosts:
            plan = with_hosts(plan, first_cluster(change), remaining_hosts(change.waves[0]))
        yield route_from_hosts(plan)
        return
    for task, wave in zip(change.waves, change.vm_moves, strict=True):
        if not wave.volumes:
            yield wave_route(transition(plan, task), wave)
