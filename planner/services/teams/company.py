"""A team's company details, which appear in its proposals."""

import hashlib
import json
from dataclasses import replace
from typing import Any

from django.db import transaction

from planner.engine.core.countries import country_of
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.schema import Payment
from planner.models import CompanyDetails, Offer, Release, Team, TeamBranding, User
from planner.services.offers.storing import read_offer, save_offer
from planner.services.teams.audit import record
from planner.services.teams.locks import lock_team


class StaleCompanyError(Exception):
    """Raised when a colleague changed the company details after the form was loaded.

    The message is shown to the user.
    """


def company_of(team: Team) -> CompanyDetails:
    """Return a team's company details, or an empty unsaved record if there are none."""
    return CompanyDetails.objects.filter(team=team).first() or CompanyDetails(team=team)


def company_name(team: Team, release: Release | None = None) -> str:
    """Return the name by which clients know a team, or the one printed in a published proposal."""
    if release and release.has_prices:
        provider = json.loads(release.document).get("provider", {})
        printed_name = provider.get("name") or release.frozen.get("team")
        if printed_name:
            return str(printed_name)
    return company_of(team).name or team.name


def payments_of(company: CompanyDetails, language: str = "en") -> tuple[Payment, ...]:
    """Return the payment schedule with which a team's new offers start.

    This is the schedule in the team's company details, or else the built-in one for ``language``.
    """
    team_payments = tuple(Payment(**payment) for payment in company.payments)
    return team_payments or LANGUAGES[language].texts.payments


def company_digest(company: CompanyDetails) -> str:
    content = [getattr(company, field.attname) for field in company._meta.concrete_fields]
    return hashlib.sha256(repr(content).encode()).hexdigest()[:16]


@transaction.atomic
def save_company(*, team: Team, seen: str, by: User, **details: Any) -> None:
    """Save a team's company details, or raise ``StaleCompanyError`` after a concurrent edit.

    ``seen`` is the ``company_digest`` from when the form was loaded.
    """
    team = lock_team(team)
    stored = company_of(team)
    if company_digest(stored) != seen:
        raise StaleCompanyError(
            "Your changes were not saved because a colleague has changed the company details. "
            "Your entries are still in the form. Save again to overwrite your colleague's "
            "changes."
        )
    former = company_name(team)
    company, _ = CompanyDetails.objects.update_or_create(team=team, defaults=details)
    if company.country != stored.country:
        _follow_country(company)
    record(team=team, kind="company.saved", text="changed the company details", by=by)
    if (name := company_name(team)) != former:
        _rename_in_drafts(team, former, name, by)


def _follow_country(company: CompanyDetails) -> None:
    """Set the paper size, and fill in the details that are still empty."""
    country = country_of(company.country)
    if country is None:
        return
    company.currency = company.currency or country.currency
    if not company.tax_name:
        company.tax_name = country.tax_name
        company.second_tax_name = company.second_tax_name or country.second_tax_name
    company.holidays = company.holidays or company.country
    company.save()
    TeamBranding.objects.update_or_create(team=company.team, defaults={"paper": country.paper})


@transaction.atomic
def adopt_company_name(*, team: Team, name: str | None, by: User) -> bool:
    """Give a team without a company name the one from a proposal, and return whether it did."""
    limit = CompanyDetails._meta.get_field("name").max_length or 0
    if company_of(team).name or not name or name == team.name or len(name) > limit:
        return False
    company = company_of(lock_team(team))
    if company.name:
        return False
    save_company(team=team, seen=company_digest(company), by=by, name=name)
    return True


def _rename_in_drafts(team: Team, former: str, name: str, by: User) -> None:
    """Put a new company name in each unpublished proposal that has the former name or none."""
    plans = team.plans.filter(deleted_at=None)
    for stored in Offer.objects.filter(project__first_plan__in=plans, releases=None):
        offer = read_offer(stored)
        if offer.provider.name in (None, former):
            offer = replace(offer, provider=replace(offer.provider, name=name))
            save_offer(stored=stored, offer=offer, version=stored.version, by=by)
