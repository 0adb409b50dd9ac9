"""The state and summary of a stage, or of one of its pages."""

import datetime
from dataclasses import dataclass
from typing import Literal

from planner.engine.rules import Level

# "passed" means that the job went on without finishing it. "neutral" makes no statement.
State = Literal["ahead", "current", "attention", "done", "passed", "neutral"]
LABELS: dict[State, str] = {
    "ahead": "not started",
    "current": "in progress",
    "attention": "needs attention",
    "done": "done",
    "passed": "not completed",
}


@dataclass(frozen=True, slots=True)
class Mark:
    """``level`` colors a mark that needs attention. Only the home page shows the ``remark``."""

    state: State
    summary: str = ""
    level: Level | None = None
    remark: str = ""
    at: datetime.datetime | None = None  # the time that the summary gives

    @property
    def label(self) -> str:
        """Return the state in words, for those who cannot see the mark."""
        return "needs answers" if self.level is Level.UNKNOWN else LABELS.get(self.state, "")

    @property
    def is_done(self) -> bool:
        return self.state == "done"


def attention(summary: str, level: Level = Level.RISK) -> Mark:
    return Mark("attention", summary, level)
