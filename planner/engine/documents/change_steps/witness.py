"""Steps that add or replace the quorum witness."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan.work import SetWitness
from planner.engine.documents.build_steps.data_file import quorum_data
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.nodes.cluster_quorum import (
    configure_quorum,
    create_witness_share,
)
from planner.engine.documents.change_steps.transition import Transition, placed
from planner.engine.documents.change_steps.volumes import create_volumes, retire_volumes


def set_witness(change: Transition, work: SetWitness) -> Iterator[Step]:
    if work.new_volume:
        yield from create_volumes(change, (work.new_volume,))
        # The disk has just been given its name, so that is no guess.
        storage = replace(change.after.storage, volumes=(work.new_volume,))
        yield configure_witness(replace(change, after=replace(change.after, storage=storage)))
    else:
        if work.new.type == "file_share":
            yield create_witness_share(change.after)
        yield configure_witness(change)
    if work.retired_volume:
        yield from retire_volumes(change, [work.retired_volume])


def configure_witness(change: Transition) -> Step:
    plan = replace(
        change.after, quorum=replace(change.after.quorum, no_vote=(), dynamic_quorum=None)
    )
    step = configure_quorum(plan, quorum_data(plan))
    return placed(replace(step, body=("Start only if all nodes are Up.", *step.body)), change.peer)
