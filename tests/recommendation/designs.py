"""A weak design to recommend changes for, and the faults by which plans are compared."""

import json
from pathlib import Path

from planner.rules import check
from planner.rules.report import FAULTS
from planner.sizing import quick_start

DRAWN = Path(__file__).parents[1] / "designer" / "designs" / "1-unlike-servers.json"


def drawn_design(**changed):
    """Return two unlike servers with one switch, and with both storage ports on one card."""
    return quick_start(json.loads(DRAWN.read_text()) | changed)


def faults(plan):
    return {(e.rule.id, e.subject, e.level) for e in check(plan).findings if e.level in FAULTS}
