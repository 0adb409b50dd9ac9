"""The plans of the answer files in ``tests/designer/designs``, which describe real clusters."""

import json
from pathlib import Path

from planner.engine.designer.quick_start import quick_start

FOLDER = Path(__file__).parents[1] / "designer" / "designs"
ANSWERED = sorted(file.stem for file in FOLDER.glob("*.json"))


def answered(name, **changes):
    """Return the plan of an answer file, with some of its answers replaced."""
    return quick_start(json.loads((FOLDER / f"{name}.json").read_text("utf-8")) | changes)
