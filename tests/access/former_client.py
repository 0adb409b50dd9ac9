"""A plan full of one client's data, and the ways in which another client could read it."""

import io
from dataclasses import replace
from zipfile import ZipFile

from django.test import Client as Web
from django.urls import reverse

from planner.engine.documents.build_progress import ONCE, Task
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.offers.schema import Offer
from planner.engine.schema import AcceptedFinding, Client, Cluster, Directory, Requirement
from planner.engine.validation.report import ValidationReport
from planner.models import ClientQuestion, Guest, Plan as PlanRow, User
from planner.services import approval, comments
from planner.services.background import jobs
from planner.services.build import build_records, cluster_reports
from planner.services.build.validation import store_validation_report
from planner.services.clients import clients
from planner.services.documents import exports
from planner.services.documents.exports import ExportOptions
from planner.services.documents.metadata import document_info
from planner.services.links import client_questions, sharing
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import release_plan
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.conftest import PASSWORD
from tests.documents.conftest import html_of
from tests.support.api_doors import api_answers
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm
from tests.support.cluster_reports import report_bytes
from tests.support.marks import text_of
from tests.support.policy import ROUTES
from tests.support.world import address, wanted
from tests.web.design.details.routes import ROUTES as DETAILS
from tests.web.design.waves.routes import ROUTES as WAVES
from tests.web.design.wizard.routes import ROUTES as WIZARD
from tests.web.design.workload.routes import ROUTES as WORKLOAD

WORDS = {
    "name": "zebrafinch",
    "contact": "ottilie quast",
    "reference": "zf-4711",
    "notes": "schachtelhalm",
    "accepted": "waldkauz",
    "comment": "kaulquappe",
    "old name": "uraltwirt",
    "old client": "vorfahr",
    "review": "hornisse",
    "issue": "distelfalter",
    "link": "rohrdommel",
    "question": "moorfrosch",
    "report": "eisvogel",
    "cluster": "nebelparder",
    "offer": "wiesenknopf",
    "record": "tannenmeise",
}
DESIGN_PAGES = {
    *DETAILS,
    *WAVES,
    *WIZARD,
    *WORKLOAD,
    *("plan-capacity", "plan-failures", "plan-diagram-svg", "plan-diagrams-drawio"),
} - {"plan-workload"}  # It is always read, to cover the header and notices that they share.
LAN = a_network("LAN", "management", vlan=10, subnet="10.0.0.0/24")
ACCEPTED = AcceptedFinding(rule="host.antivirus", subject="host", reason="As Waldkauz said", by="J")
GLOBEX = Client(name="Globex", contact="Hank", reference="G-1")


FIRST = a_plan(
    a_node("UraltWirt", nics=(a_nic(),)),
    title="Zebrafinch cluster",
    client=Client(name="Zebrafinch Ltd", contact="Ottilie Quast", reference="ZF-4711"),
    notes="Mind the Schachtelhalm",
    networks=(LAN,),
    vms=(a_vm("ZEBRAFINCH-SQL"),),
    directory=Directory(mode="domain", domain="ad.zebrafinch.example"),
    cluster=Cluster(name="ZEBRAFINCH-CL1"),
    accepted=(ACCEPTED,),
    requirements=(Requirement(name="It runs at night", said_by="Ottilie Quast"),),
)


def first_clients_plan(team, alice, bob):
    """Return a plan for the first client, with comments, a release, reports and other data.

    Each kind of data contains a unique word that the tests search for to detect leaks.
    """
    old = replace(FIRST, client=Client(name="Vorfahr"), notes="Vorfahr")
    row = create_plan(team=team, plan=replace(old, client=FIRST.client), by=alice)
    node = replace(FIRST.nodes[0], name="HV01")
    row = save_plan(row=row, plan=replace(FIRST, nodes=(node,)), version=1, by=bob)
    comments.start_thread(row=row, text="What of the Kaulquappe?", by=bob, for_guests=True)
    (review,) = approval.request_review(row=row, by=alice, reviewers=[bob], note="Hornisse?")
    approval.answer_review(review=review, answer="approved", comment="Hornisse", version=2)
    release_plan(row=row, by=alice, status="construction", note="For the Distelfalter")
    sharing.create_link(row=row, by=alice, label="Rohrdommel", days=9)
    question = ClientQuestion(words="Where is the Moorfrosch?")
    client_questions.create_question_link(
        row=row, by=alice, owner="other", label="Moorfrosch", days=9, questions=[question]
    )
    report = ValidationReport((), "", "", ())
    store_validation_report(
        row=row, data=b"<p>Eisvogel", file_name="Eisvogel.htm", report=report, by=bob
    )
    data = report_bytes(row.document)
    cluster_reports.store_cluster_report(row=row, data=data, file_name="Nebelparder.json", by=bob)
    create_offer(row=row, offer=Offer(title="For the Wiesenknopf"), by=bob)
    build_records.mark_tasks_complete(
        row=row, done=[(Task("1.1", "ask", "Ask Tannenmeise", "", ()), ONCE)], by=bob
    )
    export = exports.request_document(row=row, by=alice, options=ExportOptions(revision=2, since=1))
    exports.store_document(jobs.claim_job(export), b"%PDF- Zebrafinch")
    return row


def for_globex(row, by, *, only_name=False):
    """Change the client of the plan ``row`` to Globex, and save the plan as the user ``by``.

    Unless ``only_name`` is set, also replace the values that mention the previous client.
    """
    plan = row.document
    client = replace(plan.client, name="Globex") if only_name else GLOBEX
    plan = replace(plan, client=client)
    if not only_name:
        plan = replace(
            plan,
            title="Globex cluster",
            notes=None,
            accepted=(),
            requirements=(),
            directory=Directory(mode="domain", domain="globex.example"),
            cluster=Cluster(name="GLOBEX-CL1"),
            vms=(a_vm("SQL"),),
        )
    return save_plan(row=row, plan=plan, version=row.version, by=by)


def plan_url(name, row, *more, **query):
    return reverse(name, args=[row.code, *more], query=query)


def all_that_a_guest_reads(row, *, with_design=True):
    """Yield the URL and the lowercase text of every page and API response that a guest can read.

    The guest is a new user who is given editor access to the plan ``row``. ``with_design`` says
    whether to read the pages that only present the current design, which the plan's JSON holds too.
    """
    guest = User.objects.create_user("hank@example.org", PASSWORD, name="Hank")
    Guest.objects.create(plan=row, user=guest, role="editor")
    web = Web()
    web.force_login(guest)
    for place in dict.fromkeys(addresses(row, with_design=with_design)):
        answer = web.get(place)
        assert answer.status_code < 500
        if answer.status_code == 200:
            yield place, text_of(answer)
    queries = [word[:4] for word in WORDS.values()]
    for place, answer in api_answers(guest, [row], queries=queries):
        assert answer.status_code < 500
        yield place, text_of(answer)


def addresses(row, *, with_design):
    """Yield the URLs of all pages of the plan ``row``, including the pages of each revision.

    If a URL also holds the ID of an object within the plan, it is yielded with the object IDs of
    every other plan as well.
    """
    for name, route in ROUTES.items():
        if route.below == "plan" and route.get and (with_design or name not in DESIGN_PAGES):
            yield address(name, row)
            if len(wanted(name)) > 1:
                yield from (address(name, row, parts_of=each) for each in PlanRow.objects.all())
    for section in PLAN_SECTIONS if with_design else ():
        yield from (section.url(row.code, tab) for tab in section.tabs)
    for number in range(1, row.version + 1):
        yield plan_url("plan-history-restore", row, number)
        yield plan_url("plan-documents-release", row, number)
        yield plan_url("plan-history-comparison", row, **{"from": number, "to": row.version})


def by_link(row, by):
    """Return all the text that a visitor can read through share links to the plan ``row``.

    The user ``by`` creates one link to the current plan and one to each revision that may be
    shared.
    """
    told = ""
    for number in (None, *range(1, row.version + 1)):
        try:
            _, token = sharing.create_link(row=row, by=by, label="Hank", days=3, revision=number)
        except sharing.NotOfThisClientError:
            continue
        told += Web().get(f"/s/{token}/").text
    assert "Globex" in told
    return told


def as_document(row):
    """Return the HTML of the current revision's build plan, as the worker renders it."""
    info = DocumentInfo(**document_info(row, row.revisions.get(number=row.version)))
    plan = row.document
    return html_of(plan, info)


def as_archive(row, web, client="Globex"):
    """Download a client's "Download everything" ZIP archive, and return it as one string.

    The string holds the name and content of each file. ``client`` is the client's name, and ``web``
    is the Django test client that sends the request.
    """
    where = reverse("team-client-archive", args=[row.team_id, clients.client_key(client)])
    packed = ZipFile(io.BytesIO(b"".join(web.get(where).streaming_content)))
    assert any(name.endswith(".json") and name.count("/") for name in packed.namelist())
    return "".join(f"{name}\n{packed.read(name).decode()}" for name in packed.namelist())
