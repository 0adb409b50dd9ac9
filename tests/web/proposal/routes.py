"""Permissions for the proposal routes; see ``support.policy_row``."""

from tests.support.policy_row import APPROVE, EDIT, READ, RELEASE, plan

ROUTES = {
    "plan-proposal": plan(READ, EDIT, guests=False),
    **{
        f"plan-proposal-edit-{tab}": plan(READ, EDIT, guests=False)
        for tab in ("prices", "dates", "text")
    },
    "plan-proposal-create": plan(None, EDIT, guests=False),
    "plan-proposal-revision-restore": plan(None, EDIT, guests=False),
    "plan-proposal-costs": plan(READ, EDIT, posted=200, guests=False),
    "plan-proposal-quote": plan(EDIT, EDIT, posted=200, guests=False),
    "plan-proposal-passages": plan(EDIT, EDIT, guests=False),
    "plan-proposal-preview": plan(None, EDIT, posted=200, guests=False),
    "plan-proposal-prepare": plan(None, READ, posted=204, guests=False),
    "plan-proposal-files": plan(READ, READ, shown=302, guests=False),
    "plan-proposal-pdf": plan(READ, shown=302, guests=False),  # prices are missing
    "plan-proposal-word": plan(READ, shown=302, guests=False),
    "plan-proposal-prices": plan(READ, shown=302, guests=False),
    "plan-proposal-paper-order": plan(EDIT, EDIT, guests=False, posted=200),
    "plan-proposal-send": plan(READ, EDIT, posted=200),
    "plan-proposal-send-answer": plan(None, APPROVE, posted=200, mine=True),
    "plan-proposal-send-waves": plan(None, EDIT, guests=False),
    "plan-proposal-send-release": plan(None, RELEASE, guests=False),
    "plan-proposal-send-pdf": plan(READ, guests=False),
    "plan-proposal-send-withdraw": plan(RELEASE, RELEASE, posted=200, guests=False),
    "plan-proposal-send-withdraw-plan": plan(RELEASE, RELEASE, posted=200),
}
