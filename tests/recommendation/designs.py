"""A weak design to recommend changes for, and the faults by which plans are compared."""

import json
from pathlib import Path

from planner.engine.recommendation.goals import Goals
from planner.engine.rules import check
from tests.support.designed_plans import design_once

USUAL_GOALS = Goals()
DRAWN = Path(__file__).parents[1] / "designer" / "designs" / "1-unlike-servers.json"


def drawn_design(**changed):
    """Return two unlike servers with one switch, and with both storage ports on one card."""
    return design_once(json.loads(DRAWN.read_text()) | changed)


def faults(plan, goals=USUAL_GOALS):
    return faults_among(check(plan).findings, plan, goals)


def faults_among(findings, plan, goals=USUAL_GOALS):
    return {(e.rule.id, e.subject, e.level) for e in findings if goals.include(plan, e)}


ENTERED = {"growth": 10, "vcpus_per_core": 4}  # As guesses, these would cause no shortage.


def client_cluster(**changed):
    """Return a sound running cluster with some answers replaced. None removes an answer."""
    answers = {
        "scenario": "existing_cluster",
        "nodes": 3,
        "server": "Intel, 2 x 8 cores, 256 GB",
        "vms": "16 x 2/8/80",
        "storage": "iSCSI, 30 TB, 2 controllers",
        "cards": {"Slot 1": "2 x 25", "Slot 2": "2 x 25"},
    }
    return design_once({name: value for name, value in (answers | changed).items() if value})


def keys(advice):
    return [change.key for change in advice.changes]
