"""Writes this folder's data. It runs with the code of version 1.0.0; see README.md."""

import gzip
import hashlib
import json
import os
from dataclasses import replace
from pathlib import Path

from django.conf import settings
from django.db import connection
from django.test import Client

from planner import __version__
from planner.engine import plan_json
from planner.models import Issue, User
from planner.services.accounts import api_tokens
from planner.services.background import worker
from planner.services.links import client_replies, sharing
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.teams.teams import create_team
from tests.support.offers import offer_for

assert __version__ == "1.0.0"
OUTPUT = Path(os.environ["OUTPUT"])

ann = User.objects.create_user("ann@example.org", None, name="Ann Müller")
team = create_team(name="Fabrikam IT", by=ann)
_, token = api_tokens.create_token(user=ann, name="Tests", scope="write", days=36500)
client = Client(headers={"Authorization": f"Bearer {token}", "Host": "localhost"})


def call(method, path, body="", **headers):
    response = getattr(client, method)(path, body, content_type="application/json", headers=headers)
    assert response.status_code < 300, (path, response.content)
    return response


# Three plans, each with two revisions and a comment
for example in ("fc-8node-2025", "s2d-4node-2022", "iscsi-2node-2025"):
    plan = plan_json.loads(Path(f"planner/examples/{example}.json").read_text("utf-8"))
    row = create_plan(team=team, plan=plan, by=ann)
    plan = replace(plan, notes="Delivery to the Zürich office")
    row = save_plan(row=row, plan=plan, version=1, by=ann)
    url = f"/api/plans/{row.code}/"
    call("post", f"{url}comments/", {"text": "Is there enough rack space?"})

# The last plan gets a second option and a published proposal, which the client accepts.
call("post", f"{url}options/")
row.refresh_from_db()
offer = replace(offer_for({"A": plan, "B": plan}), options=options_of(row), recommended="B")
create_offer(row=row, offer=replace(offer, valid_until="2099-12-31"), by=ann)
call("post", f"{url}offer/release/", {}, If_Match=call("get", f"{url}offer/")["ETag"])
while worker.work_once():
    pass
release = Issue.objects.get()
link, link_token = sharing.create_link(
    row=row, by=ann, label="Client", days=36500, shows="proposal", follows_releases=True
)
acceptance = client_replies.NewReply(kind="accepted", name="Jane Doe", role="CFO", option="B")
client_replies.save_reply(link=link, release=release, new=acceptance, page="")

paths = [f"{url}{name}/" for name in ("offer", "options", "releases", "replies", "share-links")]
for stored in team.plans.order_by("pk"):
    base = f"/api/plans/{stored.code}/"
    paths += [base, f"{base}comments/", f"{base}revisions/"]
    paths += [f"{base}revisions/{revision.number}/" for revision in stored.revisions.all()]
pdf_path = f"{url}releases/{release.code}/file"
recorded = {
    "secret_key": settings.SECRET_KEY,
    "api_token": token,
    "link_token": link_token,
    "responses": {path: call("get", path).json() for path in paths},
    "pdf_path": pdf_path,
    "pdf_sha256": hashlib.sha256(call("get", pdf_path).getvalue()).hexdigest(),
}
connection.close()
database = Path(connection.settings_dict["NAME"]).read_bytes()
(OUTPUT / "clusterwright.sqlite3.gz").write_bytes(gzip.compress(database))
(OUTPUT / "recorded.json.gz").write_bytes(gzip.compress(json.dumps(recorded, indent=1).encode()))
