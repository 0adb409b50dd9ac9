"""Loads text as version 1.0.0 worded it."""

import json
from pathlib import Path

FOLDER = Path(__file__).parents[1] / "data" / "former-wording"


def former(name):
    return json.loads((FOLDER / f"{name}.json").read_bytes())
