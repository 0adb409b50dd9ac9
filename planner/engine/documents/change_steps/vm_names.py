"""Tells the real names of an old cluster's VMs from those that the plan has made up."""

from collections.abc import Iterable

from planner.engine.change_plan.operations.repairs import prepared_cluster
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.change_steps.blanks import individual_vms, with_guesses
from planner.engine.documents.change_steps.transition import Transition


def mark_guessed_names(change: Transition, names: Iterable[str]) -> list[str]:
    # Later states have a row for each remaining VM, which no longer shows that its name is a guess.
    rows = individual_vms(with_guesses(prepared_cluster(change.overview.tasks), change.after))
    return [derived(name, rows[name].name) if name in rows else name for name in names]
