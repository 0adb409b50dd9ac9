"""Access rules for the routes of Checks; see ``support.policy_row``."""

from tests.support.policy_row import ACCEPTED, EDIT, READ, SHARE, plan

ROUTES = {
    "plan-findings": plan(READ, EDIT),
    "plan-findings-fix": plan(READ, shown=302),  # no fix is selected
    "plan-findings-accept": plan(None, EDIT, posted=200),
    "plan-findings-withdraw": plan(None, EDIT, sends=ACCEPTED),
    "plan-capacity": plan(READ),
    "plan-failures": plan(READ),
    "plan-questions": plan(READ, EDIT),
    "plan-questions-hardware": plan(READ, EDIT),
    "plan-questions-send": plan(SHARE, SHARE, posted=200),
    "plan-questions-link": plan(SHARE, SHARE, posted=200),
    "plan-questions-assumptions": plan(None, EDIT),
}
