"""The warning that every step which erases a server prints."""

from planner.engine.documents.content.steps import Caution

REACHES_LUNS = "Erasing a server or running Setup on it can wipe any LUN that it can still reach."


def erasure_caution(precaution: str = "") -> Caution:
    return Caution(f"{REACHES_LUNS} {precaution}".rstrip())
