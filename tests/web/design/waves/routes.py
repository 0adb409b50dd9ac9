"""Access rules for the routes of Waves; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, plan

ROUTES = {
    "plan-waves": plan(READ, EDIT, posted=200),
    "plan-waves-workbook": plan(READ),
    "plan-waves-calendar": plan(READ),
}
