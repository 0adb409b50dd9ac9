"""Rules about a new cluster that is built beside the one that it replaces."""

from collections.abc import Iterator

from planner.engine.analysis.new_cluster import clashes, is_new_cluster
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import Level, Problem, rule
from planner.engine.rules.facts import source


@rule(
    Level.RISK,
    title="Name, address, port or LUN in use",
    why="Both clusters run until the last VM has moved, so the new one would disrupt the old one.",
    remedy="Give the new cluster a name, address, port or volume that the old one does not use.",
    source=source("DERIVED"),
    facts=("NET-28", "STO-04"),
    applies=is_new_cluster,
)
def in_use_today(plan: Plan) -> Iterator[Problem]:
    for clash in clashes(plan):
        yield Problem(path(*clash.names[:-1]), clash.message)
