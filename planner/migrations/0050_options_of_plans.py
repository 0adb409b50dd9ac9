"""The options of a proposal, which were plans of their own, become options of one deal.

Nothing that people see changes: every plan keeps its address, history, guests and links. An option
that belongs elsewhere, too, stays as it is, and the deal gets a copy.
"""

import json
import uuid
from collections import Counter
from itertools import chain

import django.db.models.deletion
from django.db import migrations, models

from planner.migrations._client_names import same_client

HARDWARE = {"Node": ("Nic", "Hba"), "StorageArray": ()}  # with what is inside


def fill(apps, schema_editor):
    Offer = apps.get_model("planner", "Offer")
    current = {}
    for offer in Offer.objects.select_related("plan").order_by("pk"):
        since = offer.plan.client_since_at
        if since is None or offer.made_at >= since:
            current[offer.plan_id] = offer
    documents = {pk: json.loads(offer.document) for pk, offer in current.items()}
    codes = {pk: [each.get("plan") for each in e["options"]] for pk, e in documents.items()}
    named = Counter(chain(*codes.values()))
    for pk, offer in current.items():
        copies = link(apps, offer, documents[pk]["options"], named)
        if copies:
            Offer.objects.filter(pk=offer.pk).update(document=text(documents[pk]))
            last = offer.revisions.filter(number=offer.version)
            last.update(document=text(documents[pk]))
        accept(apps, offer, copies)
    schema_editor.connection.check_constraints()  # PostgreSQL changes no table before


def link(apps, offer, options, named):
    """Link the plans of the options to the first one; return copies by letter and former code."""
    Plan = apps.get_model("planner", "Plan")
    first, copies, own = Plan.objects.get(pk=offer.plan_id), {}, False
    for option in options:
        code = option.get("plan")
        if code == str(first.code) and not own:
            own = Plan.objects.filter(pk=first.pk).update(letter=option["key"])
            continue
        row = Plan.objects.filter(team=first.team_id, code=as_uuid(code)).first()
        if row is None or not same_client(row.client_name, first.client_name):
            continue  # the proposal has lost it already
        in_bin_alone = first.deleted_at and not row.deleted_at
        if row == first or named[code] > 1 or row.offers.exists() or in_bin_alone:
            row = copies[option["key"], code] = copy(apps, row, first)
            option["plan"] = str(row.code)
        Plan.objects.filter(pk=row.pk).update(option_of=first, letter=option["key"])
    return copies


def as_uuid(code):
    try:
        return uuid.UUID(code or "")
    except ValueError:
        return None


def text(document):
    """The canonical form of an offer."""
    return json.dumps(document, ensure_ascii=False, indent=2) + "\n"


def copy(apps, row, first):
    """Copy a plan with its history and hardware, but not who has access or what was released."""
    Plan = apps.get_model("planner", "Plan")
    new = again(row, code=uuid.uuid4(), comment_counts=None, has_search_terms=False)
    if first.deleted_at:
        new.deleted_at, new.deleted_by_id = first.deleted_at, first.deleted_by_id
    if new.stage != "proposal":  # that of a release
        new.stage, new.rule_pack = "proposal", ""
    new.save()
    Plan.objects.filter(pk=new.pk).update(created_at=row.created_at, changed_at=row.changed_at)
    revisions = apps.get_model("planner", "Revision")
    revisions.objects.bulk_create(again(each, plan=new) for each in row.revisions.order_by("pk"))
    for name, parts in HARDWARE.items():
        for old in apps.get_model("planner", name).objects.filter(plan=row).order_by("pk"):
            owner = again(old, plan=new)
            owner.save()
            for part in parts:
                inside = apps.get_model("planner", part).objects
                found = inside.filter(node=old).order_by("pk")
                inside.bulk_create(again(each, node=owner) for each in found)
    return new


def again(row, **changes):
    """The same values as a new row."""
    columns = [each.attname for each in row._meta.concrete_fields if not each.primary_key]
    new = type(row)(**{each: getattr(row, each) for each in columns})
    for name, value in changes.items():
        setattr(new, name, value)
    return new


def accept(apps, offer, copies):
    """Note which option the client accepted: by its letter in the release that they read."""
    Plan, ClientReply = apps.get_model("planner", "Plan"), apps.get_model("planner", "ClientReply")
    replies = ClientReply.objects.filter(kind="accepted", proposal__offer=offer)
    replies = replies.filter(proposal__withdrawn_at=None).select_related("proposal")
    reply = replies.order_by("-at", "-pk").first()
    if reply is None:
        return
    plans, letter = reply.proposal.plans, reply.option.partition(":")[0]
    accepted = next(iter(plans.values())) if len(plans) == 1 else plans.get(letter)
    if accepted:
        deal = Plan.objects.filter(models.Q(pk=offer.plan_id) | models.Q(option_of=offer.plan_id))
        copied = [row for (_, code), row in copies.items() if code == accepted["code"]]
        row = copies.get((letter, accepted["code"])) or next(iter(copied), None)
        row = row or deal.filter(code=accepted["code"]).first()
        Plan.objects.filter(pk=offer.plan_id).update(accepted=row)


class Migration(migrations.Migration):

    dependencies = [("planner", "0049_indexes_for_many_plans")]

    operations = [
        migrations.AddField(
            model_name="plan",
            name="accepted",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="+",
                to="planner.plan",
            ),
        ),
        migrations.AddField(
            model_name="plan",
            name="letter",
            field=models.CharField(blank=True, db_default="", default="", max_length=3),
        ),
        migrations.AddField(
            model_name="plan",
            name="option_of",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="options",
                to="planner.plan",
            ),
        ),
        migrations.AddConstraint(
            model_name="plan",
            constraint=models.UniqueConstraint(
                condition=models.Q(("letter", ""), _negated=True),
                fields=("option_of", "letter"),
                name="option_once",
            ),
        ),
        migrations.RunPython(fill, migrations.RunPython.noop, elidable=True),
    ]
