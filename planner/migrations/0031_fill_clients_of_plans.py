import json
import zlib

from django.db import migrations

from planner.migrations._client_names import same_client

WORDS = ("name", "contact", "reference", "title", "notes")


def words_of(text):
    """What a plan says of whom it is for."""
    client = text.get("client") or {}
    return {**{each: client.get(each) for each in WORDS[:3]}, **{e: text.get(e) for e in WORDS[3:]}}


def fill(apps, schema_editor):
    """Find where plans changed to another client, and mark what guests wrote for guests."""
    Plan = apps.get_model("planner", "Plan")
    Revision = apps.get_model("planner", "Revision")
    SectionDocument = apps.get_model("planner", "SectionDocument")
    Comment = apps.get_model("planner", "Comment")
    Guest = apps.get_model("planner", "Guest")
    Membership = apps.get_model("planner", "Membership")
    known = {}

    def said(digest):
        if digest not in known:
            data = SectionDocument.objects.get(digest=digest).data
            known[digest] = words_of(json.loads(zlib.decompress(data)))
        return known[digest]

    for plan in Plan.objects.filter(version__gt=1).only("pk").iterator():
        named = former = before = None
        since, at = 1, None
        revisions = Revision.objects.filter(plan=plan).order_by("number")
        for number, made_at, digests in revisions.values_list("number", "made_at", "digests"):
            now = said(digests["engagement"])
            name = now["name"]
            if name and named and not same_client(name, named):
                since, at, former = number, made_at, set(filter(None, before.values()))
            elif former and any(before[e] in former and before[e] != now[e] for e in WORDS):
                since = number  # words of the former client were replaced only now
            named, before = name or named, now
        if at is not None:
            Plan.objects.filter(pk=plan.pk).update(client_since=since, client_since_at=at)
    for comment in Comment.objects.exclude(by=None).select_related("plan").iterator():
        member = Membership.objects.filter(team=comment.plan.team_id, user=comment.by_id)
        if Guest.objects.filter(plan=comment.plan_id, user=comment.by_id).exists():
            if not member.exists():
                Comment.objects.filter(pk=comment.pk).update(for_guests=True)


class Migration(migrations.Migration):

    dependencies = [("planner", "0030_clients_of_plans_and_comments_for_guests")]

    operations = [migrations.RunPython(fill, migrations.RunPython.noop, elidable=True)]
