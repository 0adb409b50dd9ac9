"""Infers what a phase or price line is from its name, for offers that do not say.

These keywords are part of the ``cluster-offer/1`` format. Changing them changes the dates and the
scope of stored offers.
"""

import re
from typing import Literal

PhaseKind = Literal["delivery", "testing", "migration"]

PHASE_KEYWORDS: dict[PhaseKind, str] = {
    "delivery": "deliver",
    "testing": "test",
    "migration": r"\bmov(e|ing)|migrat",
}
BUNDLED = re.compile(r"includ|\bfree\b|no (extra )?(charge|cost)|bundle|part of", re.IGNORECASE)


def infer_phase_kinds(name: str) -> tuple[PhaseKind, ...]:
    return tuple(
        kind for kind, words in PHASE_KEYWORDS.items() if re.search(words, name, re.IGNORECASE)
    )


def implies_bundled(name: str) -> bool:
    return BUNDLED.search(name) is not None
