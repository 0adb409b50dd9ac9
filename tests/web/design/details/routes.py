"""Access rules for the routes of the details; see ``support.policy_row``."""

from tests.support.policy_row import EDIT, READ, plan

ROUTES = {
    "plan-servers": plan(READ, EDIT),
    "plan-servers-tab": plan(READ, EDIT),
    "plan-networks": plan(READ, EDIT),
    "plan-networks-tab": plan(READ, EDIT),
    "plan-storage": plan(READ, EDIT),
    "plan-storage-tab": plan(READ, EDIT),
    "plan-cluster": plan(READ, EDIT),
    "plan-cluster-tab": plan(READ, EDIT),
    "plan-servers-library": plan(EDIT, EDIT, guests=False),
    "plan-servers-library-add": plan(None, EDIT, posted=200, guests=False),
    "plan-servers-choice": plan(READ, EDIT, posted=200),
    "plan-servers-create": plan(None, EDIT),
    "plan-servers-clusters": plan(READ, EDIT, posted=200),
    "plan-servers-clusters-create": plan(None, EDIT, guests=False),
    "plan-networks-layout": plan(EDIT, EDIT, shown=302),
}
