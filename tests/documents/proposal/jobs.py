"""Designs, repairs, replacements and migrations to write proposals for."""

from dataclasses import replace
from functools import cache

import clusterwright
from planner.engine.designer.assumptions import with_entered
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.schema import MigrationChoices, Requirement
from tests.documents.proposal.owned_clusters import prepared, today
from tests.documents.proposal.scheduled_work import SATURDAYS, SUNDAYS, moving, own_task, with_work
from tests.support.faults import WITNESS
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts
from tests.support.requests import request_for

standalone, esxi = cache(one_kept_host), cache(three_esxi_hosts)
ANSWERS = {
    "client": "Contoso",
    "windows_server": "2025",
    "nodes": 3,
    "nics": "4 x 25",
    "storage": "iSCSI, Dell PowerStore 500T, 40 TB",
    "vms": "20 x 2/8/80; 2 x 8/64/500",
    "domain": "corp.contoso.com",
    "lan": "10.20.10.0/24",
    "growth": "10%",
}
REDUNDANCY = Requirement(name="No single point of failure", measure="redundancy")
WITH_NEW_VM = "Web: 7 x 2/8/120; DB: 2 x 4/24/300; SQL01: 1 x 8/48/800"


@cache
def repair():
    outage = own_task(downtime="all", minutes=150, done_by="Litware")
    plan = with_work(window=SUNDAYS, additions=outage)
    return replace(plan, baseline=replace(plan.baseline, observed=(WITNESS,)))


@cache
def replacement():
    server = "Dell PowerEdge R630, 2 x Intel Xeon E5-2697 v3, 384 GB"
    old = today(windows_server="2016 datacenter", servers=None, nodes=2, server=server)
    return clusterwright.changes(old, replace=["servers", "array"], windows_server="2025").plan


@cache
def migration(ends_on="2027-02-28", largest_gib=3000):
    plan = moving(vms=f"20 x 2/8/200, 1 x 4/16/{largest_gib}")
    return replace(plan, work=SATURDAYS, migration=MigrationChoices(vmware_ends_on=ends_on))


def with_named_vms(count):
    names = (f"app-{letter}x" for letter in "abcdefghijklmnopqrstu"[:count])
    plan = moving()
    return replace(
        plan, assumed=(), vms=tuple(replace(plan.vms[0], name=name, count=1) for name in names)
    )


def work_of(plan):
    return offered_work(prepared(plan).proposal, "A")


@cache
def on_client_switches():
    plan = request_for("new_cluster", owned="switches", switches=2)
    return replace(plan, requirements=(REDUNDANCY,))


def with_feeds(plan, **feeds_by_switch):
    values = {("switches", name, "power_feeds"): feeds for name, feeds in feeds_by_switch.items()}
    return with_entered(plan, values)


def with_memory(plan, gib):
    return replace(plan, nodes=tuple(replace(node, memory_gib=gib) for node in plan.nodes))
