"""Clients who ask for more than a cluster, and readers for the documents that answer them."""

import json
from dataclasses import replace
from functools import cache

from planner.engine import plan_json
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.deal.price_lines import suggested_lines
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.schema import Price
from planner.engine.rules import check
from planner.engine.schema import RecoveryGroup
from tests.documents.proposal.texts import INFO, sections, text_of
from tests.support.offers import offer_for

ANSWERS = {"client": "Hillside School", "nodes": 2, "vms": "Web: 7 x 2/8/120; DB: 2 x 4/24/300"}
JOBS = ("new_cluster", "hyper_v_migration", "vmware_migration")
SECOND_SITE = RecoveryGroup(
    name="Databases",
    vms=("DB",),
    method="hyper_v_replica",
    lost_minutes=15,
    down_hours=4,
    target="Annex",
    line_mbps=200,
)


@cache
def request_for(scenario="hyper_v_migration", **answers):
    return quick_start(ANSWERS | {"scenario": scenario} | answers)


def with_backup(plan, days=30, months=12, change_percent=None):
    values = {"backup_days": days, "backup_months": months, "backup_change_percent": change_percent}
    return replace(plan, operations=replace(plan.operations, **values))


def with_second_site(plan):
    return replace(plan, recovery=(SECOND_SITE,))


def with_origins(plan, **origins):
    vms = tuple(replace(vm, origin=origins.get(vm.name, vm.origin)) for vm in plan.vms)
    return replace(plan, vms=vms)


def by_option(plans):
    return plans if isinstance(plans, dict) else {"A": plans}


def purchase_lines(plans):
    """Return what Prices lists under Other purchases, by what each line supplies."""
    plans = by_option(plans)
    return {line.supplies: line for line in suggested_lines(offer_for(plans), plans)}


def prices_with(plans, *sold):
    """Return the design's priced lines, followed by these kinds of purchases or own lines."""
    lines = purchase_lines(plans)
    added = [
        line if isinstance(line, Price) else replace(lines[line], unit_price_cents=50_000)
        for line in sold
    ]
    return (*offer_for(by_option(plans)).prices, *added)


def own_line(group, name, **values):
    return Price(group=group, name=name, unit_price_cents=90_000, **{"quantity": {"A": 1}} | values)


def prepared(plans, *sold, **changes):
    plans = by_option(plans)
    return prepare(
        replace(offer_for(plans), prices=prices_with(plans, *sold), **changes), plans, INFO
    )


def chapters(plans, *sold, **changes):
    """Return the text of each chapter of the proposal. The first page has the title ""."""
    blocks = sections(plans, prices=prices_with(plans, *sold), **changes)
    return {title: text_of(*body) for title, body in blocks.items()}


def proposal_text(plans, *sold, **changes):
    return " ".join(chapters(plans, *sold, **changes).values())


def plan_text(plan, info=INFO):
    return text_of(*build_plan(plan, check(plan), info).sections)


def with_json(plan, **values):
    """Return the plan as it loads from a file with these top-level values."""
    return plan_json.loads(json.dumps(json.loads(plan_json.dumps(plan)) | values))
