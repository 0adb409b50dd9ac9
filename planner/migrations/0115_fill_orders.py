"""Records the orders that versions up to 1.9.0 derived from replies, marks and timestamps."""

import datetime
from operator import attrgetter, itemgetter

from django.db import migrations
from django.db.models import Count, Max
from django.utils import timezone

EARLIEST = datetime.datetime(2000, 1, 1, tzinfo=datetime.UTC)


def acceptance_of(apps, project, release, until):
    """Return the fields of a release's acceptance, or None. A reply outranks the other signs."""
    marked_at = project.accepted_at
    if marked_at and (marked_at < release.issued_at or (until and marked_at >= until)):
        marked_at = None
    names = ("name", "role", "purchase_order", "optional_items")
    replies = apps.get_model("planner", "ClientReply").objects.filter(release=release)
    if reply := replies.filter(kind="accepted").values("at", "option", *names).first():
        return {"source": "online", "option_key": reply.pop("option").partition(":")[0], **reply}
    papers = apps.get_model("planner", "PaperOrder").objects.filter(release=release)
    if paper := papers.values("signed_on", "option_key", *names).first():
        day = paper.pop("signed_on")
        midnight = timezone.make_aware(datetime.datetime.combine(day, datetime.time()))
        at = marked_at or max(midnight, release.issued_at)
        return {"source": "signed", "at": at, "day": day, **paper}
    if marked_at and release.status == "approval":
        key = project.accepted.letter if project.accepted else ""
        return {"source": "by_hand", "at": marked_at, "option_key": key}
    return None


def assessment_ended_at(release, releases, options):
    """Return when a change was planned or offered after a running cluster's own version."""
    times = [option.created_at for option in options]
    codes = {str(option.code) for option in options}
    for other in releases:
        if any(reference["code"] in codes for reference in other.plans.values()):
            times.append(other.issued_at)
    return min((time for time in times if time > release.issued_at), default=None)


def accepted_versions(apps, project, plans):
    """Yield the fields of an order for each version that the client accepted."""
    releases = apps.get_model("planner", "Release").objects.filter(plan=project.first_plan_id)
    releases = list(releases.defer("pdf", "frozen", "document").order_by("issued_at"))
    options = [plan for plan in plans if not plan.is_today]
    proposed_at = next((release.issued_at for release in releases if release.offer_id), None)
    changes = project.first_plan.revisions.filter(starts_client=True)
    client_changes = [
        *changes.values_list("made_at", flat=True),
        project.first_plan.client_since_at,
    ]
    for release in releases:
        ends = [release.superseded_at]
        ends += [time for time in client_changes if time and time > release.issued_at]
        if not release.offer_id:  # The client decides on the proposal instead.
            ends.append(proposed_at)
        until = min(filter(None, ends), default=None)
        fields = acceptance_of(apps, project, release, until)
        if fields is None:
            continue
        if len(release.plans) == 1:
            (fields["option_key"],) = release.plans
        elif fields["option_key"] not in release.plans:
            fields["option_key"] = ""
        key = fields["option_key"]
        code = release.plans.get(key, {}).get("code")
        matches = [plan for plan in plans if str(plan.code) == code]
        # A plan that was split off for a former client has a new code.
        matches += [plan for plan in options if key and (plan.letter or "A") == key]
        option = matches[0] if matches and not matches[0].is_today else None
        if fields["source"] == "by_hand" and not release.offer_id:
            option = project.accepted
        ended_at = release.withdrawn_at
        if project.first_plan.is_today and option is None and (key or not release.offer_id):
            ended_at = ended_at or assessment_ended_at(release, releases, options)
        if not (release.offer_id or ended_at):  # A build plan is accepted one version at a time.
            later = (other for other in releases if other.issued_at > release.issued_at)
            times = (
                other.issued_at for other in later if other.status in ("approval", "discussion")
            )
            ended_at = next(times, None)
        yield {**fields, "release": release, "option": option, "ended_at": ended_at}


def marked_option(apps, project, plans):
    """Return the option that was marked. Earlier versions stored none, so the work decides."""
    options = [plan for plan in plans if not (plan.is_today or plan.cluster)]
    options = [plan for plan in options if plan.deleted_at in (None, project.first_plan.deleted_at)]
    completed = [plan for plan in options if plan.completed_in]
    if completed and project.chosen:  # Completing a change did not update the mark.
        return max(completed, key=attrgetter("completed_in"))
    if project.chosen or not options:
        return project.chosen
    if project.accepted or len(options) == 1:
        return (project.accepted or options[0]) if project.ordered_at else None
    steps = apps.get_model("planner", "StepRecord").objects.filter(plan__in=options, result="done")
    done = dict(steps.order_by().values_list("plan").annotate(Count("pk")))
    ranks = {plan: (bool(plan.completed_in), done.get(plan.pk, 0)) for plan in options}
    best = [plan for plan in options if ranks[plan] == max(ranks.values())]
    return best[0] if len(best) == 1 else None


def was_reopened(apps, project):
    first = project.first_plan_id
    sources = (
        ("Release", {"plan": first, "status": "approval", "withdrawn_at": None}, "issued_at"),
        ("ClientReply", {"link__plan": first}, "at"),
        ("Question", {"link__plan": project.accepted_id or first}, "answered_at"),
    )
    for model, conditions, column in sources:
        records = apps.get_model("planner", model).objects.filter(**conditions)
        if (newest := records.aggregate(at=Max(column))["at"]) and newest > project.closed_at:
            return True
    return False


def mark_times(project):
    """Return the times of the marks. A later proposal has ended a running cluster's own."""
    times = [project.ordered_at]
    running_since = project.in_operation_at
    if running_since and not project.offers.filter(made_at__gt=running_since).exists():
        times.append(running_since)
    return [time for time in times if time]


def fill_project(apps, project):
    plans = list(project.plans.all())
    since = project.first_plan.client_since_at or EARLIEST
    orders = sorted(accepted_versions(apps, project, plans), key=itemgetter("at"))
    current = [
        order for order in reversed(orders) if order["at"] >= since and not order["ended_at"]
    ]
    accepted = next((order["option"] for order in current if order["option"]), None)

    marked = marked_option(apps, project, plans) if mark_times(project) else None
    is_present = any(time >= since for time in mark_times(project))
    if is_present and marked and accepted not in (None, marked):
        project.ordered_at = None  # Version 1.9.0 ignored this mark, and History keeps it.
        marked = accepted
    times = [time for time in mark_times(project) if time >= since or not is_present]
    if marked and times:
        orders.append({"source": "marked", "at": min(times), "option": marked})
    for fields in sorted(orders, key=itemgetter("at")):
        project.orders.create(**{"day": timezone.localdate(fields["at"]), **fields})

    project.accepted = accepted
    project.chosen = marked if is_present and marked else accepted
    recorded = [order for order in current if order["source"] != "online"]
    times = [
        order["at"] for order in recorded if order["source"] == "by_hand" or order["option_key"]
    ]
    project.accepted_at = times[0] if times else None
    if project.closed_at and was_reopened(apps, project):
        project.closed_at = None
    project.save(update_fields=["chosen", "accepted", "accepted_at", "ordered_at", "closed_at"])


def fill(apps, schema_editor):
    projects = apps.get_model("planner", "Project").objects
    for project in projects.exclude(first_plan=None).select_related("first_plan"):
        fill_project(apps, project)
    projects.update(waiting_on=None, status=None, offer_value=None)


class Migration(migrations.Migration):
    dependencies = [("planner", "0114_orders")]

    operations = [migrations.RunPython(fill, migrations.RunPython.noop)]
