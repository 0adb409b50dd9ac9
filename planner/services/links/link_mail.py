"""Sends public links by email."""

from django.db import transaction

from planner.models import PublicLink, ShareLink, User
from planner.services.background import mail
from planner.services.links.proposal_links import proposal_for_link
from planner.services.links.sharing import record_link_event
from planner.services.teams.company import company_name


@transaction.atomic
def mail_link(*, link: PublicLink, to: str, address: str, by: User) -> None:
    """Email a public link to somebody outside the team, without the link's password.

    ``to`` is the recipient's email address, and ``address`` is the link's URL.
    """
    release = None
    if isinstance(link, ShareLink) and link.shows == ShareLink.Shows.PROPOSAL:
        release = proposal_for_link(link)
    company = company_name(link.plan.team, release)
    mail.send(
        to=to,
        subject=f"{by} has shared “{link.plan.title}” with you",
        template="share_link.txt",
        context={"link": link, "address": address, "by": by, "company": company},
    )
    record_link_event(link, "sent", f"sent the link \u201c{link}\u201d to {to}", by=by)
