"""Finds the cheapest whole solution.

The first solution takes each remedy's first sufficient option. Each competing option is then
completed to a whole solution too, because one purchase can save another: a node brings memory and
drives. Such an option may cause a fault, provided that the rest of its solution resolves it.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import islice, tee

from planner.engine.change_plan import change_plan
from planner.engine.recommendation.change import Option, Remedy, Step
from planner.engine.recommendation.completion import is_safe_to_save
from planner.engine.recommendation.costs import cost
from planner.engine.recommendation.trial import Trial, fault_key
from planner.engine.rules import Finding, Level

MAX_OPTIONS = 9  # for one remedy
ROUNDS = 2
TIE = 0.05  # The costs are rough, so those that differ by less than this share count as equal.
DOWNTIMES = ("none", "unknown", "some", "all")  # from best to worst


@dataclass(frozen=True)
class Solution:
    """A trial, with the choices that led to it."""

    trial: Trial
    used_remedies: frozenset[Remedy] = frozenset()
    purposes: Mapping[Step, list[Finding]] = field(default_factory=dict)  # the faults it addresses
    forks: Mapping[Remedy, Solution] = field(default_factory=dict)  # the state before a remedy


class Search:
    def __init__(self, start: Trial, remedies: Sequence[Remedy], check_limit: int) -> None:
        self.start = start
        self.remedies = remedies
        self.check_limit = check_limit
        self.stopped_early = False
        self._checked: set[Trial] = set()
        self._known_options: dict[tuple[Trial, Remedy], Iterator[Option]] = {}

    def best_solution(self) -> Solution:
        best = self._without_needless_changes(self._complete(Solution(self.start)))
        self.stopped_early = self._is_exhausted and bool(best.trial.faults)
        for remedy in self.remedies:
            if remedy.has_competing_options and remedy in best.forks:
                best = self._best_alternative(best, remedy)
        return best

    @property
    def _is_exhausted(self) -> bool:
        return len(self._checked) >= self.check_limit

    def _complete(self, solution: Solution) -> Solution:
        """Use each remedy at most once. One that failed gets another try after other changes."""
        for remedy in list(self.remedies) * ROUNDS:
            if remedy in solution.used_remedies or not _faults_for(solution.trial, remedy):
                continue
            solution = replace(solution, forks={remedy: solution, **solution.forks})
            improved = self._first_sufficient(solution.trial, remedy)
            if improved is not solution.trial:
                solution = self._extend(solution, remedy, improved)
        return solution

    def _first_sufficient(self, trial: Trial, remedy: Remedy) -> Trial:
        """Apply the first option that resolves all of the remedy's faults, or else the best one."""
        best = trial
        for candidate in self._candidates(trial, remedy):
            self._checked.add(candidate)
            if _is_acceptable(trial, candidate) and _is_progress(best, candidate, remedy):
                best = candidate
                if not _faults_for(best, remedy):
                    break
        return best

    def _candidates(self, trial: Trial, remedy: Remedy) -> Iterator[Trial]:
        """Yield the trial after each option. Options are kept, so that none is checked twice."""
        options = self._known_options.get((trial, remedy)) or islice(
            remedy.options(trial.report.judged, _faults_for(trial, remedy)), MAX_OPTIONS
        )
        options, self._known_options[trial, remedy] = tee(options)
        for option in options:
            if self._is_exhausted:
                return
            candidate = trial.after(option)
            if trial.plan.environment == "lab":
                candidate = _with_essential_purchases(trial, candidate)
            if candidate is not trial:
                yield candidate

    def _extend(self, solution: Solution, remedy: Remedy, trial: Trial) -> Solution:
        """Record an option. One that only repairs a side effect serves the earlier purposes."""
        resolved = self.start.faults_not_in(trial)
        newly_resolved = [fault for fault in resolved if fault_key(fault) in solution.trial.faults]
        own = [fault for fault in newly_resolved if fault.rule.id.startswith(remedy.rules)]
        purposes = dict.fromkeys(trial.steps, own or newly_resolved or resolved)
        return replace(
            solution,
            trial=trial,
            used_remedies=solution.used_remedies | {remedy},
            purposes={**purposes, **solution.purposes},
        )

    def _best_alternative(self, best: Solution, remedy: Remedy) -> Solution:
        """Complete each of a remedy's options that may still beat the best solution."""
        fork = best.forks[remedy]
        for candidate in self._candidates(fork.trial, remedy):
            is_dearer = self._cost(candidate) > self._cost(best.trial) + self._margin(best.trial)
            if is_dearer and not _faults_for(best.trial, remedy):
                continue
            self._checked.add(candidate)
            if not _resolves_any(fork.trial, candidate, remedy):
                continue
            if candidate.plan.environment == "lab" and candidate.faults_not_in(fork.trial):
                continue
            rival = self._complete(self._extend(fork, remedy, candidate))
            if _is_acceptable(self.start, rival.trial):
                rival = self._without_needless_changes(rival)
                if self._beats(rival.trial, best.trial, remedy):
                    best = rival
        return best

    def _beats(self, rival: Trial, best: Trial, remedy: Remedy) -> bool:
        if rival is best or rival.severity > best.severity:
            return False
        if _is_progress(best, rival, remedy):
            return True
        saving = self._cost(best) - self._cost(rival)
        if best.plan.is_change and abs(saving) <= self._margin(best):
            return (_downtime(rival), -saving) < (_downtime(best), 0)
        return saving > 0

    def _cost(self, trial: Trial) -> float:
        return cost(trial.plan) - cost(self.start.plan)

    def _margin(self, trial: Trial) -> float:
        """Return the largest tie. The licenses for an upgrade would dwarf any difference."""
        upgrades = [step for step, change in trial.steps.items() if change.key == "windows-version"]
        return TIE * abs(cost(trial.plan) - cost(self.start.after(upgrades).plan))

    def _without_needless_changes(self, solution: Solution) -> Solution:
        """Drop one change at a time, for as long as that brings no fault back."""
        trial = solution.trial
        steps = [step for step in trial.changes if step not in self.start.steps]
        for step in sorted(steps, key=lambda step: not trial.buys_hardware(step)):
            shorter = self.start.after(trial.steps_except(step))
            if not shorter.faults_not_in(trial) and _is_acceptable(self.start, shorter):
                return self._without_needless_changes(replace(solution, trial=shorter))
        return solution


def _downtime(trial: Trial) -> tuple[bool, int, int]:
    work = change_plan(trial.plan)
    change = work.without_full_validation
    return work.is_blocked, DOWNTIMES.index(change.downtime), len(work.stopped_vms)


def _faults_for(trial: Trial, remedy: Remedy) -> list[Finding]:
    return [fault for fault in trial.faults.values() if fault.rule.id.startswith(remedy.rules)]


def _resolves_any(before: Trial, after: Trial, remedy: Remedy) -> bool:
    return any(fault_key(fault) not in after.faults for fault in _faults_for(before, remedy))


def _is_progress(before: Trial, after: Trial, remedy: Remedy) -> bool:
    """Return whether ``after`` is better, and not merely in what other remedies are for."""
    return after.severity < before.severity and _resolves_any(before, after, remedy)


def _is_acceptable(before: Trial, after: Trial) -> bool:
    keys = {change.key for change in after.changes.values()}
    if len(keys) < len(after.changes):  # Changes are selected by key, so none may repeat.
        return False
    if {"remove-nodes", "nodes"} <= keys:  # That is a replacement, which is one change.
        return False
    return is_safe_to_save(before.plan, after.plan) and after.improves(before)


def _with_essential_purchases(before: Trial, after: Trial) -> Trial:
    """Leave out the purchases that remove no blocker, since a lab only has to work."""
    steps = [step for step in after.steps if step not in before.steps]
    purchases = [step for step in steps if after.purchases.get(step)]
    for purchase in purchases:
        other_steps = [step for step in after.steps_except(purchase) if step in steps]
        without_purchase = before.after(other_steps)
        if _count_blockers(without_purchase) <= _count_blockers(after):
            after = without_purchase
    return after


def _count_blockers(trial: Trial) -> int:
    return sum(key.level is Level.BLOCKER for key in trial.faults)
