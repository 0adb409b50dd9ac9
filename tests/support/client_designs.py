"""The plans that the answer files of eight ordinary clusters give."""

import json
from functools import cache
from pathlib import Path

from planner.engine.core.plan import Plan
from planner.engine.designer.quick_start import quick_start

FOLDER = Path(__file__).parents[1] / "designer" / "designs"


@cache
def client_design(number: int) -> Plan:
    (file,) = FOLDER.glob(f"{number}-*.json")
    return quick_start(json.loads(file.read_text()))
