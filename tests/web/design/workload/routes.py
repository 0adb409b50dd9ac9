"""Access rules for the routes of Workload; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, plan

ROUTES = {
    "plan-workload": plan(READ, EDIT),
    "plan-workload-tab": plan(READ, EDIT),
    "plan-workload-existing": plan(READ, EDIT),
    "plan-workload-totals": plan(None, EDIT, posted=200),
    "plan-workload-physical": plan(None, EDIT, posted=200),
    "plan-workload-import": plan(EDIT, EDIT, posted=200),
    "plan-workload-reading": plan(EDIT, mine=True),
    "plan-workload-import-review": plan(EDIT, EDIT, mine=True),
    "plan-workload-import-discard": plan(None, EDIT, mine=True),
}
