"""For any mix of answers, all documents list the same purchases, and exclude none that is sold."""

import random
from collections import Counter
from dataclasses import replace
from typing import NamedTuple

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.designer.questions.backup import SuppliedBackup
from planner.engine.documents.printing import build_plan_document
from planner.engine.offers.client_request import ClientRequest
from planner.engine.offers.sold_materials import NOT_ORDERED, NOT_SOLD
from planner.engine.schema import Software
from planner.services.documents.production import revision_content
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option
from planner.services.offers.sold_list import sold_with
from tests.agreement.documents import rows
from tests.agreement.extras import Job, design, stored
from tests.agreement.phrases import number
from tests.support.details import second_cluster
from tests.support.generated import count_cases
from tests.support.projects import reloaded, save
from tests.support.purchases import answered
from tests.support.requests import SECOND_SITE
from tests.web.design.pages import Page
from tests.web.plans.copying import copy_of

pytestmark = [
    pytest.mark.django_db,
    pytest.mark.usefixtures("stub_proposal_pdf"),
    pytest.mark.everyday,
]

NAMES = {  # The first match tells what a line is.
    "recovery_license": "for the recovery host",
    None: "setup of the recovery host",
    "recovery_host": "recovery host",
    "backup_copy": "second backup server",
    "backup_server": "backup server",
    "backup_licenses": "backup software",
    "rds_cals": "remote desktop",
    "sql_server": "sql server standard",
    "sql_cals": "sql server",
    "windows_cals": " cal",
}
EXCLUSIONS = {
    "recovery_license": "recovery host's licenses",
    "backup_copy": "second backup server",
    "backup_licenses": "backup software",
    "rds_cals": "remote desktop",
    "sql_server": "sql server licenses",
    "sql_cals": "sql server cals",
    "windows_cals": "windows server c",
}
JOBS = ("new_cluster", "hyper_v_migration", "replacement", "in_place")
SEED_COUNT = count_cases(4, sample=1)  # for the tests that alternate between the first two jobs


def mixed(plan, chance):
    """Return the plan with a random mix of a backup, a second site and licenses."""
    backup = SuppliedBackup(
        copy_site=chance.choice((None, "Annex")), immutable_days=chance.choice((None, 14))
    )
    per_server = chance.random() < 0.5
    software = Software(
        cals=chance.choice((None, chance.randint(1, 300))),
        rds_cals=chance.choice((None, chance.randint(1, 50))),
        cal_type=chance.choice((None, "device")),
        sql_license="standard_server" if per_server else "standard_core",
        sql_vms=tuple(chance.sample(("DB", "Files"), chance.randint(1, 2))),
        sql_cals=chance.randint(1, 40) if per_server else None,
    )
    plan = answered(
        plan,
        backup=chance.choice((None, backup, backup)),
        software=chance.choice((None, software, software)),
    )
    some_vms = replace(SECOND_SITE, vms=("Web",), vm_count=chance.randint(1, 7))
    return replace(plan, recovery=chance.choice(((), (SECOND_SITE,), (some_vms,))))


def counted(lines):
    counts = Counter()
    for name, quantity in lines:
        kind = next((kind for kind, words in NAMES.items() if words in name.casefold()), None)
        if kind and quantity:
            counts[kind] += quantity
    return counts


def in_tables(document, heading="Quantity"):
    cells = (cells for _, cells in rows(document, "Item", heading))
    return [(row["Item"].text, number(row[heading].text)) for row in cells]


def on_prices(job, option=0):
    groups = job.get("plan-proposal-edit-prices").context["table"].groups
    lines = (line for group in groups for line in group.rows)
    return counted((line.name, number(line.cells[option].quantity)) for line in lines)


class Purchases(NamedTuple):
    """What Order lists, the part that it does not leave to the client, and its differences."""

    listed: Counter
    agreed: Counter
    differences: list


def on_order(jobs):
    """Read Order, and check that its Excel file and the plan list the same."""
    lines, differences, workbook, plan = [], [], Counter(), Counter()
    for job in jobs:
        row, page = reloaded(job.row), job.order_page
        text, info = revision_content(row, row.version)
        document = build_plan_document(plan_json.loads(text), replace(info, sold=sold_with(row)))
        lines += page.lines
        differences += page.differences
        workbook += counted((line["Item"], line["Quantity"]) for line in job.workbook)
        plan += counted(dict.fromkeys(in_tables(document, "Qty")))
    listed = counted((line.item, line.quantity) for line in lines)
    assert listed == workbook == plan
    sold = (line for line in lines if line.remark not in (NOT_ORDERED, NOT_SOLD))
    return Purchases(listed, counted((line.item, line.quantity) for line in sold), differences)


def excluded(job):
    offer = draft(job.first, job.offer, job.user).prepared.proposal.offer
    texts = (
        *offer.exclusions,
        *(offer.price_notes or ()),
        *sold_with(reloaded(job.row)).exclusions,
    )
    text = " ".join(texts).casefold()
    return {kind for kind, words in EXCLUSIONS.items() if words in text}


def sell_some(job, needs, chance):
    sold = Counter({kind: count for kind, count in needs.items() if chance.random() < 0.7})
    job.price(*sold)
    return sold


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(count_cases(12, sample=len(JOBS))))
def test_one_design_agrees_before_and_after_the_order(team, alice, seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    job = Job(stored(mixed(design(JOBS[seed % len(JOBS)]), chance), team, alice), alice)
    needs = on_prices(job)

    sold = sell_some(job, needs, chance)

    assert needs
    assert on_order([job]).listed == on_prices(job) == needs
    assert counted(in_tables(job.proposal)) == sold
    assert excluded(job) & needs.keys() == (needs.keys() - sold.keys()) & EXCLUSIONS.keys()
    job.accept()
    assert on_order([job]) == (needs, sold, [])
    assert excluded(job).isdisjoint(sold)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(21, 21 + SEED_COUNT))
def test_options_share_the_answers_and_order_their_own_purchases(team, alice, seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    first = stored(design(JOBS[seed % 2]), team, alice)
    second = add_option(row=first, by=alice)
    save(reloaded(first), alice, lambda plan: mixed(plan, chance))
    other, job = Job(reloaded(first), alice), Job(reloaded(second), alice)
    needs = on_prices(job, 1)

    sold = sell_some(job, needs, chance)

    other_needs = on_prices(job, 0)
    assert on_order([job]).listed == needs
    assert on_order([other]).listed == other_needs
    assert needs.keys() >= other_needs.keys() - {"recovery_host", "recovery_license"}
    job.accept()
    assert on_order([job]) == (needs, sold, [])
    assert excluded(job).isdisjoint(sold)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(30, 30 + SEED_COUNT))
def test_orders_of_several_clusters_add_up_to_the_proposal(team, alice, seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    other = second_cluster(team, alice, mixed(design(JOBS[seed % 2]), chance))
    jobs = [Job(row, alice) for row in (other.proposal_plan, other)]
    needs = on_prices(jobs[0])

    sold = sell_some(jobs[0], needs, chance)

    assert on_order(jobs).listed == needs
    assert counted(in_tables(jobs[0].proposal)) == sold
    jobs[0].accept()
    assert on_order(jobs) == (needs, sold, [])
    assert excluded(jobs[0]).isdisjoint(sold)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(41, 41 + SEED_COUNT))
def test_later_change_and_another_client_buy_none_of_it(web, team, alice, seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    built = Job(stored(mixed(design(JOBS[seed % 2]), chance), team, alice), alice)
    built.revise(request=ClientRequest(concern="capacity", budget_cents=9_000_000))
    needs = on_prices(built)
    copy = copy_of(web, reloaded(built.row), with_vms="on").row

    running = built.price(*needs).accept().go_live()
    wish = {"version": running.version, "add_nodes": "1"}
    change = Page(web, web.post(reverse("plan-change", args=[running.code]), wish, follow=True)).row

    assert needs
    for row in (copy, change):
        url = reverse("plan-proposal-edit-prices", args=[row.code])
        assert web.get(url).context["form"]["budget"].value() == ""
        job = Job(row, alice)
        assert (on_prices(job), on_order([job]).listed) == ({}, {})
