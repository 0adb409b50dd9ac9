"""Access rules for the routes of Handover; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, plan

ROUTES = {
    "plan-handover": plan(READ, EDIT, guests_post=False),
}
