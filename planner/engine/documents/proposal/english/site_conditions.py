"""What a cluster needs, beyond the hardware that is sold, to survive the loss of a site."""

from planner.engine.analysis.failures.room_conditions import survival_conditions
from planner.engine.core.plan import Plan


def site_proviso(*plans: Plan) -> str:
    """Return the conditions as a clause that starts with a comma, or "" if there are none."""
    clauses = [clause for plan in plans for clause in survival_conditions(plan)]
    return f", provided that {join_conditions(clauses)}" if clauses else ""


def join_conditions(clauses: list[str]) -> str:
    """Join the distinct clauses, with a comma before the last because it contains a list itself."""
    *others, last = dict.fromkeys(clauses)
    return f"{', '.join(others)}, and {last}" if others else last
