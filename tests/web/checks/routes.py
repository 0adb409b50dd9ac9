"""Access rules for the Analysis routes; see ``support.policy_row``."""

from tests.support.policy_row import ACCEPTED, EDIT, READ, plan

ROUTES = {
    "plan-findings": plan(READ, EDIT),
    "plan-findings-fix": plan(READ, shown=302),  # no fix is selected
    "plan-findings-accept": plan(None, EDIT, posted=200),
    "plan-findings-withdraw": plan(None, EDIT, sends=ACCEPTED),
    "plan-capacity": plan(READ),
    "plan-failures": plan(READ),
}
