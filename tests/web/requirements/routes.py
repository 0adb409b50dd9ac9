"""Permissions for the requirements routes; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, plan

ROUTES = {
    "plan-requirements": plan(READ, EDIT),
    "plan-requirements-tab": plan(READ, EDIT),
    "plan-requirements-existing": plan(READ, EDIT),
    "plan-requirements-totals": plan(None, EDIT, posted=200),
    "plan-requirements-physical": plan(None, EDIT, posted=200),
    "plan-requirements-import": plan(EDIT, EDIT, posted=200),
    "plan-requirements-reading": plan(EDIT, mine=True),
    "plan-requirements-import-review": plan(EDIT, EDIT, mine=True),
    "plan-requirements-import-discard": plan(None, EDIT, mine=True),
}
