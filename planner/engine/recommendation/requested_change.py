"""Plans a client's request together with the recommended changes, as one change."""

from collections.abc import Callable, Collection, Sequence
from typing import NamedTuple

from planner.engine.core.plan import Plan
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.designer.changes.planned_changes import begin_change
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.completion import design_request, with_upgrade_planned
from planner.engine.recommendation.result import Recommendation

Advisor = Callable[[Plan], Recommendation]


class RequestedChange(NamedTuple):
    """A planned change, with the whole ``request`` and the ``repairs`` that remained after it."""

    plan: Plan
    request: ChangeRequest
    repairs: tuple[RecommendedChange, ...] = ()
    advice: Recommendation | None = None  # from which the repairs were selected

    @property
    def warnings(self) -> tuple[str, ...]:
        """Name the changes that are left out because they have no procedure."""
        if self.advice is None:
            return ()
        reasons = self.advice.missing_procedures
        left_out = reasons.keys() - {repair.key for repair in self.repairs}
        return tuple(
            f"The recommended change “{change.title}” is left out. {reasons[change.key]}"
            for change in self.advice.changes
            if change.key in left_out
        )

    def includes(self, change: RecommendedChange) -> bool:
        """Return False for a selected change whose place the request has taken."""
        if change.key == "windows-version":
            keeps_servers = "servers" not in self.request.replace
            return keeps_servers and change.request.version == self.request.version
        return bool(change.request) or any(repair.key == change.key for repair in self.repairs)


def plan_request(
    plan: Plan,
    request: ChangeRequest,
    advise: Advisor,
    keys: Collection[str] | None = None,
    others: Sequence[Plan] = (),
) -> RequestedChange:
    """Plan a request with the recommended changes that have these ``keys``, or the default ones.

    The request goes first, and the advice is computed again for what remains, so that nothing is
    both repaired and replaced. Raise ``ChangeError`` if the request does not suit the cluster.
    """
    is_version_chosen = request.windows_server is not None

    def design(whole_request: ChangeRequest) -> Plan:
        designed = design_request(plan, whole_request, others)
        return with_upgrade_planned(designed) if is_version_chosen else designed

    if keys is not None and not keys:
        return RequestedChange(design(request), request)
    advice = advise(plan)
    unwanted = [change for change in advice.changes if keys and change.key not in keys]
    if keys is None:
        keys = advice.default_keys
    selected = [change for change in advice.changes if change.key in keys]
    if not request:
        selection = advice.select([change.key for change in selected])
        return RequestedChange(begin_change(selection.plan), request, selection.changes, advice)

    for change in selected:
        request = request.including(change.request)
    remaining = advise(design(request))
    wanted = []
    for change in remaining.changes:
        if not _is_wanted(change, request, unwanted):
            continue
        if change.key in keys or change.key in remaining.default_keys:
            wanted.append(change.key)
    selection = remaining.select(wanted)
    return RequestedChange(selection.plan, request, selection.changes, remaining)


def _is_wanted(
    change: RecommendedChange, request: ChangeRequest, unwanted: Sequence[RecommendedChange]
) -> bool:
    """Return False for a change that undoes the request, or only replaces an unselected one."""
    if request.version and change.request.version not in (None, request.version):
        return False
    if request.add_nodes and change.key == "remove-nodes":
        return False
    left_alone = {finding.rule.id for other in unwanted for finding in other.resolves}
    has_other_purpose = any(finding.rule.id not in left_alone for finding in change.resolves)
    return has_other_purpose and all(change.key != other.key for other in unwanted)
