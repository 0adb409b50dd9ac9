"""Describes each quorum simulator step: the event, the running nodes and the votes that count."""

from collections.abc import Collection, Iterator

from planner.engine.analysis.quorum.dynamic_quorum import Partition, Votes
from planner.engine.analysis.quorum.timeline import Event, QuorumComponent, Timeline, TimelineStep
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.core.text.name_ranges import name_ranges

MAX_LISTED_NODES = 3  # nodes that are listed by name; more become ranges
MAX_NAMES = 4  # with more names and ranges, only the count is shown


def step_text(timeline: Timeline, index: int) -> str:
    """Describe one event of a quorum simulation and its effect on the cluster and the votes.

    ``index`` is the number of the event in ``timeline``, starting at 1.
    """
    before = timeline.moments[index - 1]
    step = timeline.moments[index]
    sentences = [*_describe_event(timeline, before, step.event), _verdict(timeline, before, step)]
    if step.running:
        sentences += _describe_recount(timeline, step)
    return " ".join(sentences)


def votes_text(votes: Votes) -> str:
    """Format the total and required votes, such as ``5 votes, 3 required``."""
    return f"{pluralize(votes.total, 'vote')}, {votes.needed} required"


def names_text(timeline: Timeline, nodes: Collection[str]) -> str:
    """Format casefolded node names as a list, as ranges if there are many, or as a count."""
    names = [node.name for node in timeline.plan.nodes if node.name.casefold() in nodes]
    ranges = name_ranges(names) if len(names) > MAX_LISTED_NODES else names
    return and_list(ranges) if len(ranges) <= MAX_NAMES else f"{len(names)} nodes"


def _describe_event(timeline: Timeline, before: TimelineStep, event: Event) -> Iterator[str]:
    failed = [part for part in event if part not in before.off]
    back = [part for part in event if part in before.off]
    moment = " at the same time" if len(event) > 1 else ""
    if failed:
        yield f"{_name_parts(timeline, failed)} {'fails' if len(failed) == 1 else 'fail'}{moment}."
    if back:
        yield f"{_name_parts(timeline, back)} {'is' if len(back) == 1 else 'are'} back online."


def _name_parts(timeline: Timeline, parts: Collection[QuorumComponent]) -> str:
    nodes = {
        timeline.plan.nodes[part.index].name.casefold() for part in parts if part.kind == "node"
    }
    names = [names_text(timeline, nodes)] if nodes else []
    names += [
        f"site link {timeline.ground.lines[part.index].name}"
        for part in parts
        if part.kind == "line"
    ]
    names += ["the witness" for part in parts if part.kind == "witness"]
    text = and_list(names)
    return text[0].upper() + text[1:]


def _verdict(timeline: Timeline, before: TimelineStep, step: TimelineStep) -> str:
    """Return a sentence about whether the cluster keeps running, and with how many votes."""
    if not step.running:
        return _explain_outage(timeline, step, was_running=bool(before.running))
    location = f" on {names_text(timeline, step.running)}" if len(step.sides) > 1 else ""
    if len(step.answers) > 1:
        return (
            "Either partition could survive. This simulation assumes that the cluster keeps "
            f"running{location}."
        )
    outcome = "keeps running" if before.running else "restarts"
    return f"{_describe_votes_present(step)}, so the cluster {outcome}{location}."


def _explain_outage(timeline: Timeline, step: TimelineStep, *, was_running: bool) -> str:
    if not step.sides:
        return "All nodes are down, so the cluster stops." if was_running else "All nodes are down."
    if not step.able and was_running:
        return "The cluster stops because none of the remaining nodes was an active cluster member."
    if not step.able:
        return _explain_wait_for_last_nodes(timeline, step.last)
    if len(step.answers) > 1:
        return (
            "Dynamic quorum had already removed one node's vote. If that node is one of the "
            "remaining nodes, they do not have a majority. In the worst case, the cluster stops."
        )
    outcome = "stops" if was_running else "remains offline"
    return f"{_describe_votes_present(step)}, so the cluster {outcome}."


def _explain_wait_for_last_nodes(timeline: Timeline, nodes: Collection[str]) -> str:
    names = names_text(timeline, nodes)
    if len(nodes) == 1:
        return (
            f"{names} was the last node running and has the latest copy of the cluster database. "
            "The cluster is assumed to remain offline until that node is back online."
        )
    return (
        f"{names} were the last nodes running and have the latest copy of the cluster database. "
        "The cluster is assumed to remain offline until those nodes are back online."
    )


def _describe_votes_present(step: TimelineStep) -> str:
    """Describe the votes present in the running partition, or in the largest if none runs."""
    votes = step.judged
    sides = [side for side in step.able if not step.running or side.nodes == step.running]
    minimum, maximum = max(_vote_range(votes, side) for side in sides)
    if votes.counting.disk_only:
        return "The witness disk is available" if maximum else "The witness disk is not available"
    count = minimum if step.running else maximum
    bound = ""
    if minimum != maximum:
        bound = "At least " if step.running else "At most "
    noun = "vote" if votes.total == 1 else "votes"
    verb = "is" if count == 1 else "are"
    return f"{bound}{count} of {votes.total} {noun} {verb} available ({votes.needed} required)"


def _vote_range(votes: Votes, side: Partition) -> tuple[int, int]:
    """Return the minimum and maximum number of votes that a partition may have.

    The two can differ if it is unknown which node's vote the cluster removed to keep the total odd.
    """
    witness = int(votes.witness and side.witness)
    count = len(votes.voters & side.nodes) + witness
    if votes.one_without.isdisjoint(side.nodes):
        return count, count
    if votes.one_without <= side.nodes:
        return count - 1, count - 1
    return count - 1, count


def _describe_recount(timeline: Timeline, step: TimelineStep) -> Iterator[str]:
    """Yield a sentence about how the cluster adjusts the votes after an event."""
    old = step.judged
    new = step.votes
    if new.counting.disk_only:
        return
    if not new.counting.recounts:
        if new.voters - step.running:
            yield (
                "Votes are not recalculated, so quorum still requires "
                f"{pluralize(new.needed, 'vote')}."
            )
        return
    if new.of_absent:
        yield (
            f"With a witness, the total never drops below {new.total} votes. Quorum still "
            f"requires {new.needed} votes, so the last node stops if the witness fails."
        )
        return
    changes = list(_vote_changes(timeline, old, new))
    if changes:
        yield (
            f"The cluster {and_list(changes)}. Quorum now requires {new.needed} of "
            f"{pluralize(new.total, 'vote')}."
        )


def _vote_changes(timeline: Timeline, old: Votes, new: Votes) -> Iterator[str]:
    removed = old.voters - new.voters
    back = new.voters - old.voters
    if removed:
        yield f"removes the {_vote_of(timeline, removed)}"
    if back:
        yield f"restores the {_vote_of(timeline, back)}"
    if new.witness != old.witness:
        yield "gives the witness a vote" if new.witness else "removes the witness vote"
    if new.one_without and (new.one_without != old.one_without):
        whose = names_text(timeline, new.one_without) if len(new.one_without) == 1 else "one node"
        yield f"removes the vote from {whose} to keep the total odd"


def _vote_of(timeline: Timeline, nodes: Collection[str]) -> str:
    return f"{'vote' if len(nodes) == 1 else 'votes'} of {names_text(timeline, nodes)}"
