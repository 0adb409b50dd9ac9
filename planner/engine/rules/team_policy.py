"""Team policy: a team's requirements beyond vendor support, and the recommendations it ignores."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from planner.engine.core.plan import Plan
from planner.engine.rules.base import RULES, Level
from planner.engine.schema import CapacityPolicy


@dataclass(frozen=True, slots=True)
class TeamPolicy:
    """A team's overrides of rule levels, and its minimum capacity requirements.

    The three sets hold rule IDs. Findings of ``raised`` rules count as at least a risk, and
    findings of ``refused`` rules must be fixed. Recommendations of ``silenced`` rules are ignored,
    but more severe findings never are. A plan's own capacity policy applies where it is stricter
    than the numbers here.
    """

    raised: frozenset[str] = frozenset()
    refused: frozenset[str] = frozenset()
    silenced: frozenset[str] = frozenset()
    node_failures_to_tolerate: int | None = None
    vcpus_per_core_limit: float | None = None
    volume_free_percent: float | None = None

    @classmethod
    def from_json(cls, stored: dict[str, Any]) -> TeamPolicy:
        """Build a policy from the output of ``as_json``, dropping IDs of unknown rules."""
        values: dict[str, Any] = {key: stored.get(key) for key in _CAPACITY_FIELDS}
        values |= {key: frozenset(stored.get(key, ())).intersection(RULES) for key in _RULE_FIELDS}
        return cls(**values)

    def as_json(self) -> dict[str, Any]:
        """Return the policy as a JSON object, omitting values that are not set."""
        values = {key: sorted(getattr(self, key)) for key in _RULE_FIELDS}
        values |= {key: getattr(self, key) for key in _CAPACITY_FIELDS}
        return {key: value for key, value in values.items() if value not in (None, [])}

    def apply_to(self, plan: Plan) -> Plan:
        """Return the plan with its capacity policy tightened wherever the team's is stricter."""
        stricter = self.tighten(plan.capacity)
        return plan if stricter == plan.capacity else replace(plan, capacity=stricter)

    def tighten(self, policy: CapacityPolicy) -> CapacityPolicy:
        """Return a plan's capacity policy with the team's values, wherever those are stricter."""
        failures = max(policy.node_failures_to_tolerate, self.node_failures_to_tolerate or 0)
        return replace(
            policy,
            node_failures_to_tolerate=failures,
            vcpus_per_core_limit=_min_or_none(
                policy.vcpus_per_core_limit, self.vcpus_per_core_limit
            ),
            volume_free_percent=max(policy.volume_free_percent, self.volume_free_percent or 0),
        )

    def silences(self, rule_id: str, level: Level) -> bool:
        """Return whether the policy suppresses a finding of this rule and level.

        Only recommendations are suppressed, along with open questions of rules that can report
        nothing worse than a recommendation.
        """
        if rule_id not in self.silenced:
            return False
        return level is Level.ADVICE or (
            level is Level.UNKNOWN and RULES[rule_id].worst is Level.ADVICE
        )


_RULE_FIELDS = ("raised", "refused", "silenced")
_CAPACITY_FIELDS = ("node_failures_to_tolerate", "vcpus_per_core_limit", "volume_free_percent")
NO_POLICY = TeamPolicy()


def _min_or_none(*values: float | None) -> float | None:
    return min((value for value in values if value is not None), default=None)
