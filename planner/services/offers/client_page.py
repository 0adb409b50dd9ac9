"""The part of a client's page that repeats the proposal, which a version stores like its PDF."""

from dataclasses import asdict, dataclass
from typing import Any

from django.template.loader import render_to_string
from django.utils.safestring import SafeString

from planner.engine.documents.proposal.proposal import Proposal
from planner.models import Release
from planner.services.offers.page_content import Assumption, ProposalContent


@dataclass(frozen=True, slots=True)
class ClientPage:
    """``summary`` and ``details`` are HTML. The order form asks about the ``assumptions``."""

    title: str
    summary: SafeString
    details: SafeString
    assumptions: tuple[Assumption, ...]

    def as_json(self) -> dict[str, Any]:
        return asdict(self)


def render_page(release: Release, proposal: Proposal) -> ClientPage:
    content = ProposalContent(proposal, release.frozen.get("left_out", ()))
    context = {"release": release, "content": content}
    return ClientPage(
        title=content.title,
        summary=render_to_string("links/_proposal_summary.html", context),
        details=render_to_string("links/_proposal_details.html", context),
        assumptions=content.assumptions,
    )


def client_page(release: Release, proposal: Proposal) -> ClientPage:
    """Return the stored page. Versions from 1.9.0 and earlier have none, and get a current one."""
    stored = release.page
    if stored is None:
        return render_page(release, proposal)
    return ClientPage(
        title=stored["title"],
        summary=SafeString(stored["summary"]),
        details=SafeString(stored["details"]),
        assumptions=tuple(Assumption(**assumption) for assumption in stored["assumptions"]),
    )
