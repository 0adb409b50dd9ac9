"""Writes this folder's database. It runs with the code of version 1.9.0; see README.md."""

import gzip
import os
from dataclasses import replace
from pathlib import Path

from django.conf import settings
from django.db import connection

from clusterwright import quick_start
from planner import __version__
from planner.engine.change_plan import change_plan
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.documents.build_progress import step_progress
from planner.engine.schema import MigrationChoices
from planner.models import Guest, ShareLink, User
from planner.services.background.webhooks import create_webhook
from planner.services.build.build_records import mark_tasks_complete
from planner.services.links.sharing import create_link
from planner.services.plans.saving import create_plan, save_plan
from planner.services.projects.guests import remove_guest
from planner.services.teams import members, teams
from tests.support.builders import a_plan

assert __version__ == "1.9.0"
settings.WEBHOOK_HOSTS = {"hooks.invalid"}

NAMES = ("ann", "stale", "invited", "returned", "demoted", "gone", "visitor")
users = {name: User.objects.create_user(f"{name}@example.org", None, name=name) for name in NAMES}
ann = users["ann"]
team = teams.create_team(name="Fabrikam IT", by=ann)
row = create_plan(team=team, plan=replace(a_plan(), title="Shared"), by=ann)


def invite(name, role, plan=None):
    return teams.invite(team=team, email=users[name].email, role=role, by=ann, plan=plan)


def join(name, role, plan=None):
    teams.accept_invitation(token=invite(name, role, plan), user=users[name])


def remove(name, heir=None):
    members.remove_member(membership=team.memberships.get(user=users[name]), by=ann, heir=heir)


def link(name):
    create_link(row=row, by=users[name], label=name, days=30)


join("stale", "editor", row)  # a guest role from before the membership
join("stale", "editor")
link("stale")
remove("stale")

invite("invited", "editor", row)  # an invitation from before the membership
join("invited", "editor")
link("invited")
remove("invited", heir=ann)

join("returned", "editor")  # invited as a guest on purpose, after the removal
remove("returned")
join("returned", "viewer", row)

join("demoted", "editor", row)  # still a member, with two roles
join("demoted", "viewer")

join("gone", "owner")
link("gone")
for name in ("gone", "ann"):
    create_webhook(team=team, url=f"https://hooks.invalid/{name}", by=users[name])
remove("gone")

join("visitor", "editor", row)
link("visitor")
remove_guest(guest=Guest.objects.get(user=users["visitor"]), by=ann)
link("ann")

# The test must not depend on the day on which it runs.
for rows in (ShareLink.objects, team.invitations):
    rows.update(expires_at="2100-01-01T00:00:00Z")


def migration_with_pilot(title):
    """Return a migration whose first wave has been recorded, and that wave's VMs."""
    plan = quick_start({"scenario": "vmware_migration", "nodes": 2, "vms": "App: 9 x 2/4/80"})
    vms = tuple(replace(plan.vms[0], name=f"App{letter}", count=1) for letter in "ABCDEFGHI")
    plan = replace(plan, title=title, vms=vms, migration=MigrationChoices(max_vms_per_wave=4))
    row = create_plan(team=team, plan=without_broken_references(plan, plan), by=ann)
    steps = [step for group in step_progress(row.document, []) for step in group.tasks]
    done = [(step, "") for step in steps if step.key == "migrate:the pilot"]
    mark_tasks_complete(row=row, done=done, by=ann)
    return row, change_plan(row.document).vm_moves[0].vms


migration_with_pilot("Unchanged")
row, pilot = migration_with_pilot("Imported again")
remaining = replace(row.document, vms=tuple(vm for vm in row.document.vms if vm.name not in pilot))
save_plan(row=row, plan=without_broken_references(remaining, row.document), version=1, by=ann)


with connection.cursor() as cursor:
    cursor.execute("VACUUM")
connection.close()
data = Path(connection.settings_dict["NAME"]).read_bytes()
(Path(os.environ["OUTPUT"]) / "clusterwright.sqlite3.gz").write_bytes(gzip.compress(data, mtime=0))
