"""Test helpers that create a project with options, release its proposal and accept an option."""

from datetime import timedelta
from functools import cache

from django.utils import timezone

from planner.engine.core.paths import change_part
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.plan_json import fingerprint_of
from planner.models import Plan as PlanRow, Project, Release
from planner.services.links import sharing
from planner.services.links.client_replies import NewReply, save_reply
from planner.services.offers.offer_defaults import new_offer
from planner.services.offers.options import add_option, options_of, save_as_option
from planner.services.offers.storing import create_offer, current_offer, read_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.today import create_project, plan_change
from planner.services.projects.status_cache import status_of
from tests.support.builders import a_node, a_plan
from tests.support.running import running_cluster


def a_bare_project(team, by, *, options=2, **values):
    """Create a project with a proposal and ``options`` alternative plans.

    Return a dict that maps each option letter ("A", "B" and so on) to its plan row.
    """
    plan = a_plan(a_node("HV01", serial="CZ1"), **{"title": "Harbour", **values})
    first = create_plan(team=team, plan=plan, by=by)
    for _ in range(options - 1):
        add_option(row=first, by=by)
    first.refresh_from_db()
    plans = {key: each.document for key, each in plans_of(first).items()}
    create_offer(
        row=first, offer=new_offer(team=team, plans=plans, options=options_of(first)), by=by
    )
    return plans_of(first)


@cache
def _designs():
    first = quick_start({"client": "Nordsee Logistics"})
    first = change_answers(first, answers_of(first).given(title="Harbour"))
    return first, change_answers(first, answers_of(first).given(storage="storage_spaces_direct"))


def a_project(team, by):
    """Create a proposal for 38 VMs, with option A on iSCSI and B on Storage Spaces Direct."""
    iscsi, pool = _designs()
    first = create_plan(team=team, plan=iscsi, by=by)
    save_as_option(row=first, plan=pool, version=1, by=by, summary="")
    first.refresh_from_db()
    offer = new_offer(team=team, plans={"A": iscsi, "B": pool}, options=options_of(first))
    create_offer(row=first, offer=offer, by=by)
    return dict(sorted(plans_of(first).items()))


def plans_of(row):
    """Return the project's plans, reloaded from the database, by option letter."""
    rows = PlanRow.objects.filter(project__plans=row).select_related("team")
    return {each.letter: each for each in rows}


def current_status(row):
    """Return the status of the plan's project, as the next request would see it."""
    return status_of(Project.objects.get(plans=row))


def release(row, by, **references):
    """Release the plan's current proposal with a placeholder instead of a rendered PDF.

    ``references`` are stored with each option's plan reference, such as its other ``clusters``.
    """
    stored, now = current_offer(row), timezone.now()
    plans = {str(each.code): each for each in row.team.plans.all()}
    return Release.objects.create(
        plan=row,
        status=Release.Status.APPROVAL,
        offer=stored,
        offer_revision=stored.revisions.get(number=stored.version),
        number=stored.releases.count() + 1,
        released_at=now,
        released_by=by,
        sent_at=now,
        valid_until=timezone.localdate() + timedelta(days=30),
        document=stored.document,
        frozen={"made_on": now.date().isoformat()},
        plans={
            option.key: {
                "code": option.plan,
                "revision": plans[option.plan].version,
                "fingerprint": fingerprint_of(plans[option.plan].digests),
                **references,
            }
            for option in read_offer(stored).options
        },
        pdf=b"%PDF-1.7",
        sha256="",
    )


def accept(released, by, option):
    """Record that the client accepted an option of the released proposal."""
    row = released.plan
    shown = {"shows": "proposal", "follows_releases": True}
    link, _ = sharing.create_link(row=row, by=by, label="Client", days=30, **shown)
    new = NewReply(kind="accepted", name="Jane Doe", role="CFO", option=option)
    save_reply(link=link, release=released, new=new, page="")


def a_running_project(team, by, *edits, today=None):
    """Create Today and one option for each edit, a function that takes and returns a plan."""
    row = create_project(team=team, plan=today or _running_cluster(), by=by)
    options = [plan_change(row=row, plan=edit(start_change(row.document)), by=by) for edit in edits]
    return [reloaded(each) for each in (row, *options)]


def with_node(name, **values):
    """Return an edit that changes the values of one node."""
    return lambda plan: change_part(plan, f"nodes/{name}", **values)


def reloaded(row):
    return PlanRow.objects.get(pk=row.pk)


def save(row, by, edit, **options):
    """Apply an edit to the latest revision of a plan, and return the saved row."""
    row = reloaded(row)
    return save_plan(row=row, plan=edit(row.document), version=row.version, by=by, **options)


_running_cluster = cache(running_cluster)
