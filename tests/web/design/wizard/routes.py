"""Permissions for the wizard's routes; see ``support.policy_row``."""

from dataclasses import replace

from tests.support.policy_row import EDIT, READ, plan, signed_in

ROUTES = {
    "wizard": signed_in(302, 302),
    "wizard-all": replace(signed_in(200, 302), read_only=302),
    "plan-wizard": plan(READ, EDIT, read_only=302),
    "plan-wizard-all": plan(READ, EDIT, read_only=302),
    "plan-wizard-result": plan(READ),
    "plan-wizard-migration": plan(READ, shown=302),
    "plan-tasks-order": plan(None, EDIT),
    "plan-tasks-edit": plan(EDIT, EDIT, shown=302),
    "plan-tasks-own": plan(EDIT, EDIT, shown=302),
    "plan-tasks-omit": plan(EDIT, EDIT, shown=302),
    "plan-tasks-window": plan(READ, EDIT),
    "plan-tasks-rate": plan(EDIT, EDIT, shown=302),
    "plan-tasks-migration": plan(READ, EDIT, shown=302),
    "plan-tasks-wave": plan(EDIT, EDIT, shown=302),
    "plan-upgrade-method": plan(READ, EDIT, shown=302),
    "plan-vm-volumes": plan(EDIT, EDIT, shown=302),
    "plan-health": plan(READ, EDIT, shown=302),
    "plan-changes": plan(READ, EDIT, shown=302),
}
