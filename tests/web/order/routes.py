"""Access rules for the routes of Order; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, RELEASE, plan

ROUTES = {
    "plan-order": plan(READ),
    "plan-order-workbook": plan(READ),
    "plan-order-delivery": plan(None, EDIT, guests=False),
    "plan-order-dates": plan(None, RELEASE, guests=False),
    "plan-order-dates-pdf": plan(None, READ, guests=False),
}
