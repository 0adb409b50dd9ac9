"""Chooses the taxes of a new offer, from the company details and the team's last proposal."""

from collections.abc import Iterable
from typing import Any

from planner.models import CompanyDetails
from planner.offers.schema import Offer

SECOND_TAX = ("second_tax_name", "second_tax_percent", "second_tax_on")


def taxes_of(offer: Offer) -> dict[str, Any]:
    names = ("tax_name", "vat_percent", "tax_on", *SECOND_TAX)
    return {name: getattr(offer, name) for name in names}


def suggested_taxes(
    company: CompanyDetails, currency: str, earlier_offers: Iterable[Offer]
) -> dict[str, Any]:
    """Return the offer's tax fields. ``earlier_offers`` are the team's, with the newest first."""
    last = _last_taxed(earlier_offers, currency)
    has_own_rate = company.vat_percent is not None
    has_two_names = last.second_tax_name or company.second_tax_name
    if has_two_names and last.charged_taxes and not has_own_rate:  # Rates keep their names.
        return taxes_of(last)
    is_decided = company.tax_on and has_own_rate
    is_on_goods = company.tax_on == "goods" or (last.taxes_only_goods and not is_decided)
    taxes = {
        "tax_name": suggested_tax_name(company, currency, last),
        "vat_percent": company.vat_percent if has_own_rate else last.vat_percent,
        "tax_on": "goods" if is_on_goods else None,
    }
    has_same_first = (last.tax_name, last.vat_percent) == (taxes["tax_name"], taxes["vat_percent"])
    if last.second_tax_name and has_same_first and company.second_tax_percent is None:
        return taxes | {name: getattr(last, name) for name in SECOND_TAX}
    return taxes | {
        "second_tax_name": company.second_tax_name or None,
        "second_tax_percent": company.second_tax_percent,
        "second_tax_on": "goods" if company.second_tax_on == "goods" else None,
    }


def _last_taxed(earlier_offers: Iterable[Offer], currency: str) -> Offer:
    """Skip any exemption. A proposal in another currency was for a country with its own tax."""
    for offer in earlier_offers:
        if offer.currency and all(tax.percent != 0 for tax in offer.taxes):
            return offer if offer.currency == currency else Offer()
    return Offer()


def suggested_tax_name(
    company: CompanyDetails, currency: str | None, last_offer: Offer | None = None
) -> str | None:
    last_name = last_offer.tax_name if last_offer else None
    return company.tax_name or last_name or ("sales tax" if currency == "USD" else None)
