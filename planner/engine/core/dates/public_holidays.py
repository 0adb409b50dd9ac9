"""The public holidays of a country, such as ``DE``, or of a part of it, such as ``DE-BY``.

The ``holidays`` package is imported only when a plan names a region, because that takes time.
"""

from collections.abc import Mapping
from datetime import date
from functools import cache, lru_cache

SMALL_WORDS = ("and", "da", "of", "the")
SPELLINGS = {
    "CD": "DR Congo",
    "GW": "Guinea-Bissau",
    "HK": "Hong Kong",
    "HM": "Heard Island and McDonald Islands",
    "TL": "Timor-Leste",
}


@lru_cache(maxsize=512)
def public_holidays(region: str, year: int) -> Mapping[date, str]:
    """Return the name of each holiday of a region that has no ``region_fault``."""
    import holidays

    country, _, part = region.upper().partition("-")
    subdivision = (_subdivisions(country) or {})[part] if part else None
    return dict(
        holidays.country_holidays(country, subdiv=subdivision, years=year, language="en_US")
    )


@cache
def country_names() -> Mapping[str, str]:
    """Return the countries whose holidays are known, by their two-letter code."""
    from holidays.registry import COUNTRIES

    names = {}
    for key, (_, code, *_) in sorted(COUNTRIES.items()):
        words = [word if word in SMALL_WORDS else word.capitalize() for word in key.split("_")]
        names[code] = SPELLINGS.get(code, " ".join(words))
    return names


@lru_cache(maxsize=64)
def region_names(country: str) -> Mapping[str, str]:
    """Return a country's parts by codes such as ``DE-BY``. An unknown country has none."""
    import holidays

    if country not in country_names():
        return {}
    names = {}
    for part, aliases in holidays.country_holidays(country).get_subdivision_aliases().items():
        spelled_out = [alias for alias in aliases if not alias.isupper()]
        names[f"{country}-{part.upper()}"] = spelled_out[0] if spelled_out else part
    return dict(sorted(names.items(), key=lambda item: item[1]))


def split_region(region: str) -> tuple[str, str]:
    """Return the usual codes of a known region's country and part: ``uk`` gives ("GB", "")."""
    import holidays

    alias, _, part = region.upper().partition("-")
    country = holidays.country_holidays(alias).country
    return country, f"{country}-{part}" if part else ""


def region_name(region: str) -> str:
    """Return a name such as "England, United Kingdom", or the code of an unknown region."""
    if region_fault(region):
        return region
    country, part = split_region(region)
    name = country_names()[country]
    return f"{region_names(country)[part]}, {name}" if part else name


def region_fault(region: str) -> str:
    """Return what an unknown region must be, or "" if its holidays are known."""
    country, _, part = region.upper().partition("-")
    subdivisions = _subdivisions(country)
    if subdivisions is None:
        return "must be the ISO code of a country or region, such as NL, US-TX or DE-BY"
    if not part or part in subdivisions:
        return ""
    if not subdivisions:
        return f"must be {country} alone, because no regional holidays are known for that country"
    return f"must be {country}, or {country}- followed by one of {', '.join(subdivisions.values())}"


@lru_cache(maxsize=64)
def _subdivisions(country: str) -> dict[str, str] | None:
    """Map a country's parts in upper case to their own spelling. An unknown country gives None."""
    import holidays
    from holidays.registry import EntityLoader

    if country not in EntityLoader.get_country_codes():
        return None
    return {code.upper(): code for code in holidays.country_holidays(country).subdivisions}
