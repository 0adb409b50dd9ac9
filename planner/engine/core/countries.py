"""What a team's country implies for its proposals. Tax rates vary too much to be listed."""

from typing import NamedTuple

from planner.engine.core.dates.public_holidays import region_names


class Country(NamedTuple):
    name: str
    currency: str
    tax_name: str = "VAT"
    paper: str = "a4"
    writes_month_first: bool = False
    second_tax_name: str = ""


COUNTRIES = {
    "AU": Country("Australia", "AUD", "GST"),
    "AT": Country("Austria", "EUR"),
    "BE": Country("Belgium", "EUR"),
    "BG": Country("Bulgaria", "EUR"),
    "CA": Country("Canada", "CAD", "GST", "letter", writes_month_first=True),
    "HR": Country("Croatia", "EUR"),
    "CY": Country("Cyprus", "EUR"),
    "CZ": Country("Czechia", "CZK"),
    "DK": Country("Denmark", "DKK"),
    "EE": Country("Estonia", "EUR"),
    "FI": Country("Finland", "EUR"),
    "FR": Country("France", "EUR"),
    "DE": Country("Germany", "EUR"),
    "GR": Country("Greece", "EUR"),
    "HU": Country("Hungary", "HUF"),
    "IN": Country("India", "INR", "GST"),
    "IE": Country("Ireland", "EUR"),
    "IL": Country("Israel", "ILS"),
    "IT": Country("Italy", "EUR"),
    "KE": Country("Kenya", "KES"),
    "LV": Country("Latvia", "EUR"),
    "LT": Country("Lithuania", "EUR"),
    "LU": Country("Luxembourg", "EUR"),
    "MY": Country("Malaysia", "MYR", "SST"),
    "MT": Country("Malta", "EUR"),
    "MX": Country("Mexico", "MXN", "VAT", "letter"),
    "NL": Country("Netherlands", "EUR"),
    "NZ": Country("New Zealand", "NZD", "GST"),
    "NG": Country("Nigeria", "NGN"),
    "NO": Country("Norway", "NOK"),
    "PH": Country("Philippines", "PHP", "VAT", "letter"),
    "PL": Country("Poland", "PLN"),
    "PT": Country("Portugal", "EUR"),
    "RO": Country("Romania", "RON"),
    "SA": Country("Saudi Arabia", "SAR"),
    "SG": Country("Singapore", "SGD", "GST"),
    "SK": Country("Slovakia", "EUR"),
    "SI": Country("Slovenia", "EUR"),
    "ZA": Country("South Africa", "ZAR"),
    "ES": Country("Spain", "EUR"),
    "SE": Country("Sweden", "SEK"),
    "CH": Country("Switzerland", "CHF"),
    "AE": Country("United Arab Emirates", "AED"),
    "GB": Country("United Kingdom", "GBP"),
    "US": Country("United States", "USD", "sales tax", "letter", writes_month_first=True),
}
NEED_A_REGION = ("AU", "CA", "CH", "ES", "GB", "MY")  # whose national lists lack common holidays
REGIONAL_TAX_NAMES = {
    **dict.fromkeys(("CA-NB", "CA-NL", "CA-NS", "CA-ON", "CA-PE"), ("HST", "")),
    **dict.fromkeys(("CA-BC", "CA-SK"), ("GST", "PST")),
    "CA-MB": ("GST", "RST"),
    "CA-QC": ("GST", "QST"),
}


def country_of(code: str) -> Country | None:
    """Return the conventions of a country or region, such as ``NL`` or ``CA-ON``."""
    country = COUNTRIES.get(code.partition("-")[0])
    if country and code in REGIONAL_TAX_NAMES:
        first, second = REGIONAL_TAX_NAMES[code]
        return country._replace(tax_name=first, second_tax_name=second)
    return country


def has_two_taxes(code: str) -> bool:
    country = country_of(code)
    return bool(country and country.second_tax_name)


def country_choices() -> list[tuple[str, str]]:
    """Return each country, or each of its regions if its holidays depend on them."""
    choices = []
    for code, country in COUNTRIES.items():
        if code not in NEED_A_REGION:
            choices.append((code, country.name))
            continue
        for region, name in region_names(code).items():
            choices.append((region, f"{country.name}: {name}"))
    return choices
