"""Names the worst of today's outages that a change ends."""

from planner.engine.core.hardware.rooms import site_noun
from planner.engine.documents.proposal.change_effects import (
    FailureChange,
    Impact,
    failure_changes,
)
from planner.engine.documents.proposal.english.change_effects import EVENTS
from planner.engine.documents.proposal.facts import Facts

CONSEQUENCES = {  # the strongest reason to act comes first
    Impact.ALL_STOP: "{vms} can stop",
    Impact.SOME_STOP: "some of your virtual machines stay down",
    Impact.LOSES_ACCESS: "users can lose access to your virtual machines",
}


def worst_weakness(facts: Facts) -> FailureChange | None:
    """Return the worst of today's outages that the change ends."""
    weaknesses = [failure for failure in failure_changes(facts) if failure.ends_weakness]
    return min(weaknesses, key=lambda failure: [*CONSEQUENCES].index(failure.today), default=None)


def describe_weakness(weakness: FailureChange, facts: Facts, vms: str) -> str:
    event = EVENTS[weakness.subject].format(site=site_noun(facts.plan)).lower()
    return f"Today, {CONSEQUENCES[weakness.today].format(vms=vms)} if {event}."
