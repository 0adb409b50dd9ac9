"""Writes this folder's data. It runs with the code of version 1.4.0; see README.md."""

import gzip
import json
import os
from dataclasses import replace
from datetime import date
from pathlib import Path

from django.core import serializers
from django.test import Client
from django.test.utils import setup_test_environment
from django.utils import timezone
from planner.engine.vmware.move_groups import Application

from clusterwright import quick_start
from planner import __version__, models
from planner.engine.analysis.waves import MoveRules
from planner.engine.importers.vms.inventory import Inventory, SourceDisk, SourceHost, SourceVm
from planner.engine.offers.prices import total
from planner.services.accounts import api_tokens
from planner.services.background import worker
from planner.services.build.build_records import mark_tasks_complete
from planner.services.offers.drafts import draft
from planner.services.offers.options import add_option, options_of
from planner.services.offers.released import released_calendar
from planner.services.offers.storing import create_offer, current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.teams.teams import create_team
from planner.services.workload.move_overview import move_overview
from planner.services.workload.moves import change_waves
from tests.support.offers import offer_for
from tests.support.vm_imports import add_export

assert __version__ == "1.4.0"
OUTPUT = Path(os.environ["OUTPUT"])
TABLES = (
    *("User", "Team", "Membership", "Project", "Plan", "Revision", "SectionDocument", "Move"),
    *("ImportedVmValues", "Offer", "OfferRevision", "Release", "StepRecord"),
)
NAMES = ("DC01", "DC02", "ERP1", "ERP2", "SQL1", "SQL2", "WEB1", "WEB2", "Files", "Print", "Veeam")

setup_test_environment()  # so that a response has its context
ann = models.User.objects.create_user("ann@example.org", None, name="Ann Müller")
team = create_team(name="Fabrikam IT", by=ann)
_, token = api_tokens.create_token(user=ann, name="Tests", scope="write", days=1)
api = Client(headers={"Authorization": f"Bearer {token}", "Host": "localhost"})
web = Client(headers={"Host": "localhost"})
web.force_login(ann)


def exported_vm(number, name):
    disks = [SourceDisk("Hard disk 1", 100.0 * number)]
    if name.startswith("SQL"):
        disks.append(SourceDisk("Hard disk 2", 10.0, shared="quorum"))
    return SourceVm(
        row=number,
        name=name,
        power="on",
        vcpus=2,
        memory_gib=8.0,
        guest_os="Windows Server 2022",
        disks=tuple(disks),
        used_gib=60.0 * number,
        group="Sales/EU: v1.2" if name.startswith("WEB") else "",
    )


def project(title, scenario, tool=None, **settings):
    answers = {"client": title, "scenario": scenario, "nodes": 2}
    if not tool:
        answers["vms"] = "9 x 2/8/400; 2 x 4/16/600"
    row = create_plan(team=team, plan=replace(quick_start(answers), title=title), by=ann)
    if tool:
        vms = tuple(exported_vm(number, name) for number, name in enumerate(NAMES, 2))
        hosts = tuple(SourceHost(name, sockets=2, cores=32) for name in ("old1", "old2"))
        inventory = Inventory(tool, vms, hosts=hosts)
        row = add_export(row=row, by=ann, inventory=inventory, file_name="vms.xlsx")
    if settings:
        change_waves(row, lambda waves: replace(waves, **settings), in_all_options=True)
    return row


def propose(row, *, confirm=False, publish=False):
    row.refresh_from_db()
    options = options_of(row)
    offer = offer_for({option.key: row.document for option in options}, options=options)
    offer = replace(offer, offered_on=None, valid_until="2027-02-26", start_on="2027-03-01")
    stored = create_offer(row=row, offer=offer, by=ann)
    if confirm:
        offer = replace(offer, confirmed_waves=draft(row, offer, ann).offer.migration.waves_digest)
        save_offer(stored=stored, offer=offer, version=stored.version, by=ann)
        assert not draft(row, offer, ann).offer.migration.tentative
    if publish:
        url = f"/api/plans/{row.code}/offer/"
        headers = {"If-Match": api.get(url)["ETag"]}
        response = api.post(f"{url}release/", {}, "application/json", headers=headers)
        assert response.status_code == 202, response.content
        while worker.work_once():
            pass


def steps_of(row):
    stages = web.get(f"/plans/{row.code}/documents/progress/").context["stages"]
    return [shown.task for stage in stages for shown in stage.tasks]


def finish_two_waves(row):
    waves = [task for task in steps_of(row) if task.step.key.startswith("migrate:")]
    mark_tasks_complete(row=row, done=[(task, task.places[0]) for task in waves[:2]], by=ann)


def describe(row):
    overview, _ = move_overview(row, row.document)
    offer, dates = current_offer(row), released_calendar(row)
    current = offer and draft(row.proposal_plan, read_offer(offer), ann)
    waves = []
    for scheduled in overview.waves:
        names = sorted({name for group in scheduled.wave.groups for name in group.names})
        waves.append([scheduled.name, str(scheduled.day), scheduled.wave.vms, names])
    return {
        "waves": waves,
        "done": sorted(task.step.key for task in steps_of(row) if task.is_done),
        "total": current and total(current.prepared.proposal.offer, row.letter or "A"),
        "phases": dates and [[str(phase.start), str(phase.end)] for phase in dates.phases],
    }


published = project("Published", "vmware_migration", "RVTools")
add_option(row=published, by=ann)
propose(published, confirm=True, publish=True)
finish_two_waves(published)
propose(project("Confirmed", "vmware_migration", "RVTools"), confirm=True)
propose(project("Draft", "vmware_migration", "RVTools"))
propose(project("Hyper-V", "hyper_v_migration", "HyperVToolsX"), publish=True)
propose(project("Typed", "vmware_migration", first_day=date(2027, 6, 5)), publish=True)
finish_two_waves(project("List", "new_cluster", "A list"))
project(
    "Settings",
    "vmware_migration",
    "RVTools",
    first_day=date(2027, 2, 6),
    vmware_ends=date(2027, 9, 30),
    start_hour=7,
    days_between=3,
    days_to_return=21,
    method="wac",
    rules=MoveRules(mib_per_second=200, window_hours=12, most_vms=4),
    applications=(Application(name="Office", vms=("Files", "Pr*"), is_pilot=True),),
)

plans = {f"{row.title} {row.letter or 'A'}": describe(row) for row in team.plans.order_by("pk")}
rows = [row for table in TABLES for row in getattr(models, table)._base_manager.order_by("pk")]
for row in rows:
    if isinstance(row, models.Release):
        row.pdf = b"%PDF-1.7"
recorded = {
    "time": timezone.now().isoformat(),
    "plans": plans,
    "rows": serializers.serialize("json", rows),
}
(OUTPUT / "recorded.json.gz").write_bytes(gzip.compress(json.dumps(recorded).encode()))
