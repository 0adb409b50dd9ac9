"""Stores which links are suspended, and ends the access that has outlasted a removal."""

import logging

from django.db import migrations
from django.db.models import Exists, Max, OuterRef, Q
from django.utils import timezone

logger = logging.getLogger(__name__)

WRITERS = ("owner", "editor")
LINK_SUBJECTS = {"ShareLink": "link", "QuestionLink": "questions"}


def rows(apps, model):
    return apps.get_model("planner", model).objects


def store_suspensions(apps):
    """A link worked only while its owner could share the plan as a member or as a guest."""
    may_share = {"user": OuterRef("made_by"), "role__in": WRITERS}
    member = rows(apps, "Membership").filter(team=OuterRef("plan__team"), **may_share)
    # A guest of a former client gets their role back together with that client's links.
    guest = rows(apps, "Guest").filter(
        Q(former_client="") | Q(former_client=OuterRef("former_client")),
        plan=OuterRef("plan"),
        **may_share,
    )
    for model in LINK_SUBJECTS:
        owned = rows(apps, model).filter(Exists(member) | Exists(guest), made_by__is_active=True)
        rows(apps, model).exclude(pk__in=owned.values("pk")).update(suspended_at=timezone.now())


def end_guest_roles_of_members(apps):
    for membership in rows(apps, "Membership").select_related("user"):
        guests = rows(apps, "Guest").filter(plan__team=membership.team_id, user=membership.user)
        if membership.role not in WRITERS:
            for guest in guests.filter(role="editor", former_client=""):
                logger.warning(
                    "%s can no longer edit “%s”, because their team role is %s.",
                    membership.user.email,
                    guest.plan.title,
                    membership.role,
                )
        guests.delete()
        invitations = rows(apps, "Invitation").filter(team=membership.team_id, used_at=None)
        invitations.filter(email__iexact=membership.user.email).delete()


def former_members(apps):
    """Yield the team's ID, the user and the time of their last joining."""
    membership = rows(apps, "Membership").filter(team=OuterRef("team"), user=OuterRef("by"))
    joinings = rows(apps, "Event").filter(~Exists(membership), kind="member.joined").order_by()
    for team_id, user_id, joined_at in joinings.values_list("team", "by").annotate(Max("at")):
        if user := rows(apps, "User").filter(pk=user_id).first():
            yield team_id, user, joined_at


def end_earlier_access(apps, team_id, user, joined_at):
    invitations = rows(apps, "Invitation").filter(team=team_id, email__iexact=user.email)
    for guest in rows(apps, "Guest").filter(plan__team=team_id, user=user):
        used = invitations.filter(plan=guest.plan_id).exclude(used_at=None)
        invited_at = used.aggregate(at=Max("created_at"))["at"] or guest.since
        if min(invited_at, guest.since) < joined_at:
            logger.warning(
                "The former member %s is no longer a guest of “%s”.", user.email, guest.plan.title
            )
            guest.delete()
    unused = invitations.filter(used_at=None, created_at__lt=joined_at)
    for invitation in unused.filter(expires_at__gt=timezone.now()):
        place = invitation.plan.title if invitation.plan else invitation.team.name
        logger.warning(
            "The invitation of the former member %s to “%s” was withdrawn.", user.email, place
        )
    unused.delete()


def list_working_links(apps, team_id, user):
    for model, subject in LINK_SUBJECTS.items():
        events = rows(apps, "Event").filter(team=team_id, by=user.pk, kind=f"{subject}.made")
        created_ids = [detail.get("link") for detail in events.values_list("detail", flat=True)]
        links = rows(apps, model).filter(
            Q(pk__in=created_ids) | Q(made_by=user),
            plan__team=team_id,
            suspended_at=None,
            ended_at=None,
            expires_at__gt=timezone.now(),
        )
        for link in links:
            logger.warning(
                "The link “%s” to “%s” still works, and the former member %s knows its URL. "
                "Revoke it unless a client needs it.",
                link.label,
                link.plan.title,
                user.email,
            )


def suspend_webhooks(apps):
    membership = rows(apps, "Membership").filter(
        team=OuterRef("team"), user=OuterRef("created_by"), user__is_active=True
    )
    for webhook in rows(apps, "Webhook").filter(~Exists(membership)):
        webhook.suspended_at = timezone.now()
        webhook.save(update_fields=["suspended_at"])
        logger.warning(
            "A webhook of the team “%s” was suspended, because its owner has left. A team owner "
            "can take ownership of it under Webhooks.",
            webhook.team.name,
        )


def end_leftover_access(apps, schema_editor):
    store_suspensions(apps)
    end_guest_roles_of_members(apps)
    for team_id, user, joined_at in list(former_members(apps)):
        end_earlier_access(apps, team_id, user, joined_at)
        list_working_links(apps, team_id, user)
    suspend_webhooks(apps)
    rows(apps, "Project").update(waiting_on=None, status=None)


class Migration(migrations.Migration):
    dependencies = [("planner", "0117_suspended_links")]

    operations = [migrations.RunPython(end_leftover_access, migrations.RunPython.noop)]
