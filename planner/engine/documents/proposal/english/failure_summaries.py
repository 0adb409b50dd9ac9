"""Short statements about failures for the proposal's summary.

``facts.one_down`` is the outcome of the worst single-server failure. An outcome is open if it
depends on values that the plan lacks.
"""

from planner.engine.analysis.failures.effects import FAILOVER, OUTAGE, UNNOTICED
from planner.engine.analysis.failures.room_conditions import needs_mediator
from planner.engine.core.hardware.rooms import rooms_of, site_noun
from planner.engine.core.workload.vms import manually_started_vms
from planner.engine.documents.proposal.english.failures import (
    MOVES,
    OUTGROWN,
    SOON,
    describe_line,
    describe_recovery,
    describe_user_impact,
)
from planner.engine.documents.proposal.english.site_conditions import site_proviso
from planner.engine.documents.proposal.english.words import sentence
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failure_lines import FailureLine
from planner.engine.documents.proposal.failures import site_failure


def describe_with_recovery(line: FailureLine, facts: Facts) -> str:
    """Describe the impact of a failure and, if lost storage stops VMs, when service resumes."""
    impact = describe_line(line, facts)
    if "storage" in line.subjects and line.outcome.stops_vms and not line.outcome.is_open:
        return f"{impact}. Service resumes {describe_recovery(line, facts)}"
    return impact


def if_one_fails(facts: Facts) -> str:
    """Return one sentence for the proposal's first page on what happens if a server fails."""
    outcome = facts.one_down
    if outcome.is_open:
        return "The impact of a server failure is still to be confirmed."
    if outcome.effect == OUTAGE:
        article, will = ("the", "will") if facts.servers == 1 else ("a", "may")
        return f"If {article} server fails, your VMs {will} be unavailable until it is repaired."
    if outcome.effect not in (FAILOVER, UNNOTICED) and not outcome.stopped:
        return f"If a server fails, {describe_user_impact(outcome, facts)}."
    others = "the remaining server" if facts.servers == 2 else "the remaining servers"
    if outcome.stopped:
        return "If a server fails, some VMs may stay offline until it is repaired."
    if facts.needs_moves:
        return f"If a server fails, its VMs restart on {others}, but {MOVES}."
    if manually_started_vms(facts.plan):
        return (
            f"If a server fails, its VMs restart on {others}, except for those that are set to be "
            "started manually."
        )
    return f"If a server fails, its VMs restart automatically on {others}."


def if_site_fails(facts: Facts) -> str:
    """Return a sentence to follow ``if_one_fails``, or "" unless one cluster spans sites."""
    outcome = site_failure(facts.plan) if len(facts.clusters) == 1 else None
    if outcome is None:
        return ""
    place = site_noun(facts.plan)
    if outcome.is_open:
        return f" Automatic recovery from a {place} failure is still to be confirmed."
    if not outcome.is_survived or outcome.stopped or outcome.cut_off:
        return f" A {place} failure can leave VMs unavailable."
    survives = f"also survives the loss of an entire {place}{site_proviso(facts.plan)}"
    if any(line.is_outgrown and "site" in line.subjects for line in facts.failures):
        return f" At today's load, the cluster {survives}."
    return f" The cluster {survives}."


def survives_either_room(facts: Facts) -> bool:
    """Return whether both rooms hold the data, and all VMs restart unaided, even after growth."""
    plan = facts.plan
    if len(facts.clusters) > 1 or not rooms_of(plan) or not facts.is_highly_available:
        return False
    if not (needs_mediator(plan) or plan.has_storage("storage_spaces_direct")):
        return False
    outcome = site_failure(plan)
    if outcome is None or not outcome.is_survived or outcome.effect != FAILOVER:
        return False
    needs_help = facts.needs_moves or manually_started_vms(plan)
    is_outgrown = any(line.is_outgrown and "site" in line.subjects for line in facts.failures)
    return not (outcome.stopped or outcome.cut_off or needs_help or is_outgrown)


def main_failure(facts: Facts) -> tuple[str, str]:
    """Return a heading and a text for the failure that the platform is bought to survive."""
    if not survives_either_room(facts):
        return "If a server fails", when_one_fails(facts)
    return "If a room is lost", (
        f"After a fire or power outage, the room's VMs restart in the other room, {SOON}. "
        "Data is written to both rooms synchronously, so only unsaved work is lost."
    )


def when_one_fails(facts: Facts) -> str:
    """Describe the impact of the worst server failure on users in a few sentences."""
    outcome = facts.one_down
    line = facts.failure("server")
    at_worst = bool(line and line.is_worst) or len(facts.clusters) > 1
    impact = sentence(describe_user_impact(outcome, facts, at_worst=at_worst))
    if outcome.effect != FAILOVER or outcome.is_open or not outcome.restarted:
        return f"{impact}."
    when = f"but {MOVES}" if facts.needs_moves else SOON
    if facts.vm_count == 1:
        return f"{impact}, {when}. Any unsaved work is lost."
    other_vms = OUTGROWN if line and line.is_outgrown else "All other VMs keep running"
    return f"{impact}, {when}. Any unsaved work in those VMs is lost. {other_vms}."
