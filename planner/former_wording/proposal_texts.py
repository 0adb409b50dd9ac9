"""The former wording of the proposal's standard texts."""

import json
from pathlib import Path

# Maps wording from earlier versions, which teams and offers may have stored, to its replacement.
FORMER_TEXTS: dict[str, str] = json.loads(Path(__file__).with_suffix(".json").read_bytes())
