"""A task checks all of its values, and those of its rollback, before its first step."""

import re
import subprocess
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.build_steps.model import once
from planner.engine.documents.change_chapters.folding.procedures import fold, fold_tasks
from planner.engine.documents.change_chapters.folding.turns import Turn
from planner.engine.documents.change_chapters.folding.values_file import LOAD
from planner.engine.documents.change_steps.blank_scopes import BlankScopes
from tests.build.simulated_cluster import PWSH
from tests.documents.chapters.work.repeated_tasks import blocks_of, more_memory, planned

pytestmark = pytest.mark.slow


def test_task_requires_the_values_of_its_rollback_but_not_of_optional_or_other_steps():
    def step(network):
        commands = [f"Set-{network} -VlanId <VLAN of {network}>"] * 2
        return once(network, key=network, how=list("ABCDE"), commands=commands, expected="")

    change = change_plan(more_memory())
    steps = (step("Lan"), replace(step("Lab"), optional=True))
    first = Turn(change.tasks[1], steps, (step("Old"),))
    second = Turn(change.tasks[2], (*steps, step("Backup")))

    (procedure,) = fold([first, second], BlankScopes(change)).procedures

    assert procedure.required_values(first) == ("$vlanOfLan", "$vlanOfOld")
    assert procedure.required_values(second) == ("$vlanOfLan", "$vlanOfBackup")


@pytest.mark.skipif(not PWSH, reason="there is no PowerShell (pwsh)")
def test_printed_check_names_the_missing_values_before_the_drain(tmp_path):
    plan = planned("three_nodes")
    blocks = blocks_of(plan)
    titles = [block.title for block in blocks]
    position = titles.index("Check the values")
    check = "\n".join(blocks[position].body[-1].lines)
    folded = fold_tasks(plan)
    upgrade = folded.procedures[1]
    values = re.sub("<[^<>]*>", "0", "\n".join(folded.values))
    script = tmp_path / "Check.ps1"
    lines = (
        upgrade.lines[upgrade.turns[0]].replace(LOAD, values),
        check,
        "$vlanOfHeartbeat = $null; $thisNode.Remove('iqn')",
        f"try {{ {check} }} catch {{ $_.Exception.Message }}",
    )
    script.write_text("\n".join(lines))

    output = subprocess.check_output([PWSH, "-NoProfile", script], text=True)

    assert position < titles.index("Drain the node")
    assert re.findall(r"\$[\w.]+", output) == ["$vlanOfHeartbeat", "$thisNode.iqn"]
