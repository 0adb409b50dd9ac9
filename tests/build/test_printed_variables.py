"""No box of a change plan does anything while one of its variables is not set."""

import re

import pytest

from planner.engine.documents.content.steps import Commands
from tests.build.engineer_on_site import CommandError, EngineerOnSite
from tests.documents.change_steps.changes import change
from tests.documents.chapters.work.repeated_tasks import blocks_of


def test_no_box_starts_without_its_values(delivered):
    engineer = EngineerOnSite(delivered, change("drawn"))
    cluster, node = engineer.cluster, engineer.plan.nodes[0].name
    lines = [line for each in engineer.folded.procedures for line in each.lines.values()]
    names = set(re.findall(r"(\$\w+) = ", " ".join((*engineer.folded.values, *lines))))
    parts = [part for block in blocks_of(engineer.plan) if block.number for part in block.body]
    boxes = [
        "\n".join(part.lines) for part in parts if isinstance(part, Commands) and not part.label
    ]
    with_variables = [code for code in boxes if names & set(re.findall(r"\$\w+", code))]

    assert len(with_variables) > 10
    for code in with_variables:
        (cluster.folder / "Typed.ps1").write_text(re.sub("<[^<>]*>", "1", code), "utf-8")
        answer = cluster.start("Typed.ps1", node)
        assert (answer["errors"], answer["changes"]) == (["Load the values first."], 0), code

    visit = engineer.task("visit_node")
    before = cluster.built()
    with (cluster.folder / "Values.ps1").open("a") as file:
        file.write("$nameOfVmSwitch = $null")
    with pytest.raises(CommandError, match="Load the values first"):
        engineer.do(visit, "configure-network")
    assert cluster.built() == before
