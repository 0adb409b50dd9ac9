"""Seeded projects that move VMs from VMware, from standalone hosts or from an old cluster."""

import datetime
import random
from dataclasses import replace
from functools import cache, partial
from itertools import product

from django.utils import timezone

import clusterwright
from planner.engine.core.paths import with_value
from planner.engine.importers.vms.files import read_inventory
from planner.engine.schema import MaintenanceWindow, OldHost, Processor, TaskEdit
from planner.engine.vm_moves.choices import choices_of, offered_methods
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan
from tests.change_plan.migrations import XEON, with_work
from tests.documents.replacements import SOUND
from tests.support.exports import NEW, rvtools, vm_row
from tests.support.kept_hosts import HOST, one_kept_host, three_esxi_hosts
from tests.support.offers import offer_for
from tests.support.projects import a_running_project, reloaded, save
from tests.support.running import running_cluster
from tests.support.vm_imports import add_export

KINDS = tuple(product(("imported", "typed"), ("vmware", "hyper_v", "replacement")))
KEPT_SITES = {
    "one-host": one_kept_host,
    "esxi": three_esxi_hosts,
    "full-esxi": partial(three_esxi_hosts, vms="12 x 2/48/100"),
    "no-new-server": partial(one_kept_host, server=None, hosts=[HOST, HOST | {"name": "HOST2"}]),
    "one-retired": partial(
        one_kept_host, hosts=[HOST, HOST | {"name": "HOST2", "becomes_node": False}]
    ),
}
GUESTS = (NEW, NEW, "Ubuntu Linux (64-bit)", "Microsoft Windows Server 2012 (64-bit)", "FreeBSD 13")
WINDOWS = (
    None,
    MaintenanceWindow(days=("saturday",), starts="22:00", hours=4),
    MaintenanceWindow(days=("wednesday", "sunday"), starts="06:00", hours=8),
)


def kind_of(seed):
    return KINDS[seed % len(KINDS)]


def a_job(seed, team, by):
    """Store a plan with a priced offer, and return its row."""
    chance = random.Random(seed)  # noqa: S311 -- jobs to try, not a secret
    origin, platform = kind_of(seed)
    plan = _designed(platform)
    (typed,) = plan.vms
    vms = (replace(typed, count=chance.randint(3, 6)),) if origin == "typed" else ()
    row = create_plan(team=team, plan=replace(plan, vms=vms), by=by)
    if origin == "imported":
        row = add_export(row=row, by=by, inventory=_inventory(chance), file_name="vms.xlsx")
    if platform == "replacement":
        today = reloaded(row).document
        change = _with_calendar(_replacement(today, chance), chance)
        _, row = a_running_project(team, by, lambda _: change, today=today)
    else:
        row = save(row, by, lambda plan: _with_calendar(_with_choices(plan, chance), chance))
    _add_offer(reloaded(row), by, chance)
    return reloaded(row)


def a_job_with_kept_hosts(site, seed, team, by):
    chance = random.Random(f"{site} {seed}")  # noqa: S311 -- jobs to try, not a secret
    row = create_plan(team=team, plan=_with_calendar(KEPT_SITES[site](), chance), by=by)
    _add_offer(row, by, chance)
    return reloaded(row)


@cache
def _designed(platform):
    if platform == "replacement":
        return running_cluster(**SOUND | {"vms": "6 x 2/8/200"})
    answers = {"vms": "6 x 2/8/200", "nodes": 2, "server": f"2 x {XEON}, 256 GB"}
    return clusterwright.quick_start({"scenario": f"{platform}_migration", **answers})


def _inventory(chance):
    names = chance.sample(("web1", "web2", "web3", "erp", "mail", "files", "print"), 6)
    return read_inventory(rvtools([vm_row(name, guest=chance.choice(GUESTS)) for name in names]))


def _replacement(today, chance):
    plan = clusterwright.changes(today, replace="servers,array", windows_server=2025).plan
    return with_value(plan, "nodes/*/processor/vendor", chance.choice(("intel", "amd")))


def _with_choices(plan, chance):
    methods = list(offered_methods(plan))
    choices = choices_of(plan)
    if plan.is_hyper_v_migration:
        methods += ["hyper_v"] * len(methods)
        host = OldHost(name="HOST1", windows_server="2022", processor=Processor(model=XEON))
        choices = replace(
            choices, hosts=(replace(host, in_domain=chance.choice((True, False, None))),)
        )
    choices = replace(
        choices, method=chance.choice(methods), max_vms_per_wave=chance.choice((None, 3))
    )
    return replace(plan, migration=choices)


def _with_calendar(plan, chance):
    return with_work(
        plan,
        window=chance.choice(WINDOWS),
        copy_gb_per_hour=chance.choice((None, 150, 900)),
        holidays=chance.choice((None, "DE-BY")),
        edits=chance.choice(((), (TaskEdit(name="move_vms.pilot", minutes=165),))),
    )


def _add_offer(row, by, chance):
    start = timezone.localdate() + datetime.timedelta(days=chance.randint(30, 400))
    offer = offer_for(
        {"A": row.document},
        options=options_of(row.proposal_plan),
        start_on=start.isoformat(),
        after_hours_rate_cents=chance.choice((None, 186_000)),
    )
    phases = tuple(replace(phase, days={}) for phase in offer.phases)
    create_offer(row=row.proposal_plan, offer=replace(offer, phases=phases), by=by)
