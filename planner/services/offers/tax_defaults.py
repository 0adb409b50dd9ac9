"""Chooses an offer's default taxes, from the company details and the team's earlier proposals."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Any

from planner.engine.core.countries import country_of
from planner.engine.offers.schema import Offer, Tax
from planner.models import CompanyDetails

SECOND_TAX = ("second_tax_name", "second_tax_percent", "second_tax_on")


def _taxes_of(offer: Offer) -> dict[str, Any]:
    names = ("tax_name", "vat_percent", "tax_on", *SECOND_TAX)
    return {name: getattr(offer, name) for name in names}


def suggested_taxes(
    company: CompanyDetails,
    currency: str,
    earlier_offers: Iterable[Offer],
    clients_last: Offer | None = None,
) -> dict[str, Any]:
    """Return the offer's tax fields. ``earlier_offers`` are the team's, with the newest first.

    A returning client keeps the taxes of ``clients_last``, because another rate may be that of
    their own state or country. ``other_rates`` points out where it is not the company's.
    """
    if clients_last and clients_last.currency:
        return _taxes_of(clients_last)
    last = _last_taxed(earlier_offers, currency)
    has_own_rate = company.vat_percent is not None
    has_two_names = last.second_tax_name or company.second_tax_name
    if has_two_names and last.charged_taxes and not has_own_rate:  # Rates keep their names.
        return _taxes_of(last)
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


def with_tax_names(offer: Offer, company: CompanyDetails, country_code: str = "") -> Offer:
    """Give an offer without a tax name the team's, or those of a country that was just selected."""
    if offer.tax_name:
        return offer
    if country := country_of(country_code):
        second_name = offer.second_tax_name or country.second_tax_name or None
        return replace(offer, tax_name=country.tax_name, second_tax_name=second_name)
    return replace(offer, tax_name=suggested_tax_name(company, offer.currency))


def other_rates(offer: Offer, company: CompanyDetails) -> Iterator[tuple[Tax, float]]:
    """Yield each tax that the offer charges at another rate than the company, with that rate."""
    if company.currency not in ("", offer.currency):
        return
    own = Offer(**suggested_taxes(company, offer.currency or "", ()))
    own_rates = {tax.name.casefold(): tax.percent for tax in own.charged_taxes}
    for tax in offer.charged_taxes:
        if (rate := own_rates.get(tax.name.casefold())) and rate != tax.percent:
            yield tax, rate
