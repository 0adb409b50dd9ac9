"""Tries each remedy in turn, and then drops the changes that others have made unnecessary."""

from collections import Counter
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from itertools import islice

from planner.core.plan import Plan
from planner.core.renaming import respell_references
from planner.recommendation.change import RecommendedChange, Remedy, Step
from planner.recommendation.completion import completed, is_storable, keeps_identity
from planner.recommendation.remedies import all_remedies
from planner.recommendation.result import Recommendation
from planner.recommendation.trial import Trial, fault_key
from planner.rules import Finding, Level, Report, check
from planner.rules.problems import as_problems, problems
from planner.rules.stages import Stage
from planner.rules.team_policy import NO_POLICY, TeamPolicy

# The limits count checks instead of seconds, so that a plan always gets the same advice.
MAX_CHECKS, MIN_CHECKS = 40, 16
MAX_CHECKED_VMS = 40_000  # VM rows, summed over all checks
MAX_OPTIONS = 9  # for one remedy


def recommend(
    plan: Plan,
    policy: TeamPolicy = NO_POLICY,
    today: str = "",
    stage: Stage | None = None,
    others: Sequence[Plan] = (),
) -> Recommendation:
    """Return the changes that resolve the plan's blockers, unsupported findings and risks.

    The arguments are those of ``check``, and the project's other clusters, whose node names and
    addresses are not reused.
    """
    search = _Search(plan, partial(check, policy=policy, today=today, stage=stage), others)
    best = search.without_needless_changes(search.run())
    return Recommendation(search.start.alone(), best, search.explained(best), search.stopped_early)


class _Search:
    def __init__(
        self, plan: Plan, checked: Callable[[Plan], Report], others: Sequence[Plan]
    ) -> None:
        today = respell_references(plan)
        self.start = Trial(today, checked, partial(completed, today=today, others=others))
        self.remedies = all_remedies(others)
        self.checks_left = max(MIN_CHECKS, min(MAX_CHECKS, MAX_CHECKED_VMS // (len(plan.vms) or 1)))
        self.stopped_early = False
        self.resolved: dict[Step, list[Finding]] = {}  # by the option that the step belongs to

    def run(self) -> Trial:
        """Use each remedy at most once. One that failed gets another try after other changes."""
        trial, tried_on = self.start, dict[Remedy, Trial | None].fromkeys(self.remedies)
        for remedy in (
            remedy for remedy in self.remedies * 2 if tried_on.get(remedy, trial) is not trial
        ):
            tried_on[remedy] = trial
            if (better := self._best_option(trial, remedy)) is not trial:
                resolved_faults = [
                    finding for key, finding in trial.faults.items() if key not in better.faults
                ]
                self.resolved = dict.fromkeys(better.changes, resolved_faults) | self.resolved
                trial = better
                del tried_on[remedy]
        return trial

    def _best_option(self, trial: Trial, remedy: Remedy) -> Trial:
        """Return the first option that resolves all of the remedy's faults, or else the best."""
        best, faults = trial, _faults_for(trial, remedy)
        options = remedy.options(trial.report.judged, faults) if faults else ()
        for option in islice(options, MAX_OPTIONS):
            if self.checks_left <= 0:
                self.stopped_early = True
                break
            new = trial.after(option)
            self.checks_left -= new is not trial
            if trial.plan.environment == "lab":
                new = _with_essential_purchases(trial, new)
            if _is_acceptable(trial, new) and new.severity < best.severity:
                best = new
                if not _faults_for(best, remedy):
                    break
        return best

    def without_needless_changes(self, trial: Trial) -> Trial:
        for step in sorted(trial.changes, key=lambda step: not trial.changes[step].purchases):
            without_step = self._without(trial, step)
            if without_step.faults.keys() <= trial.faults.keys() and _is_acceptable(
                self.start, without_step
            ):
                return self.without_needless_changes(without_step)
        return trial

    def _without(self, trial: Trial, step: Step) -> Trial:
        return self.start.after(other for other in trial.changes if other is not step)

    def explained(self, trial: Trial) -> dict[Step, RecommendedChange]:
        """Return the changes with what they resolve, starting with the worst problem."""
        ranked = problems(self.start.plan, self.start.report) if trial.changes else ()
        ranks = {
            fault_key(finding): index
            for index, problem in enumerate(ranked)
            for finding in problem.findings
        }
        resolves = {step: self._resolved_by(trial, step) for step in trial.changes}
        served = {
            step: {ranks[fault_key(finding)] for finding in findings}
            for step, findings in resolves.items()
        }
        sharers = Counter(rank for step_ranks in served.values() for rank in step_ranks)

        def explain(step: Step) -> RecommendedChange:
            reason = ranked[min(served[step], key=lambda rank: (sharers[rank], rank))]
            without_step = self._without(trial, step)
            if without_step.faults.keys().isdisjoint(map(fault_key, resolves[step])):
                # The change prevents a problem that the other changes would bring.
                back = (
                    finding
                    for key, finding in without_step.faults.items()
                    if key not in trial.faults
                )
                reason = next(iter(as_problems(without_step.plan, back)), reason)
                reason = next((problem for problem in ranked if problem.key == reason.key), reason)
            return replace(
                trial.changes[step],
                resolves=resolves[step],
                reason=reason.title,
                evidence=reason.findings[0].message,
            )

        ordered: dict[Step, RecommendedChange] = {}

        def add(step: Step) -> None:
            if step not in ordered:
                for earlier in self._prerequisites(trial, step):
                    add(earlier)
                ordered[step] = explain(step)

        for step in sorted(served, key=lambda step: min(served[step])):
            add(step)
        return ordered

    def _prerequisites(self, trial: Trial, step: Step) -> list[Step]:
        """Return the steps without which this one would do something else."""

        def work(variant: Trial) -> object:
            return (change := variant.changes.get(step)) and (change.title, change.actions)

        others = (other for other in trial.changes if other is not step)
        return [other for other in others if work(self._without(trial, other)) != work(trial)]

    def _resolved_by(self, trial: Trial, step: Step) -> tuple[Finding, ...]:
        back = self._without(trial, step).faults.keys() - trial.faults.keys()
        return tuple(
            [finding for key, finding in self.start.faults.items() if key in back]
            or self.resolved[step]
        )


def _faults_for(trial: Trial, remedy: Remedy) -> list[Finding]:
    return [
        finding for finding in trial.faults.values() if finding.rule.id.startswith(remedy.rules)
    ]


def _is_acceptable(before: Trial, after: Trial) -> bool:
    keys = [change.key for change in after.changes.values()]
    is_repeated = len(set(keys)) < len(keys)
    return (
        not is_repeated
        and keeps_identity(before.plan, after.plan)
        and is_storable(before.plan, after.plan)
        and after.improves(before)
    )


def _with_essential_purchases(before: Trial, after: Trial) -> Trial:
    """Leave out the purchases that remove no blocker, since a lab only has to work."""
    steps = [step for step in after.changes if step not in before.changes]
    for step in [step for step in steps if after.changes[step].purchases]:
        other_steps = [other for other in steps if other is not step]
        without = before.after(other_steps)
        if _blockers(without) <= _blockers(after):
            steps, after = other_steps, without
    return after


def _blockers(trial: Trial) -> int:
    return sum(level is Level.BLOCKER for _, _, level in trial.faults)
