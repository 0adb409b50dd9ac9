"""Every wording in which offers and teams may have stored the proposal's standard texts."""

import json
from pathlib import Path

_WORDINGS: dict[str, list[str]] = json.loads(Path(__file__).with_suffix(".json").read_bytes())
CLAUSE_KEYS = {text: key for key, texts in _WORDINGS.items() for text in texts}

# Earlier versions stored only the title of the migration method.
METHOD_KEYS = {
    "Restore from backup": "backup",
    "System Center VMM 2025": "scvmm",
    "StarWind V2V Converter": "starwind",
    "Windows Admin Center (VM Conversion)": "wac",
    "In-guest migration": "guest",
}
