"""The public holidays of a country, such as ``DE``, or of a part of it, such as ``DE-BY``.

The ``holidays`` package is imported only when a plan names a region, because that takes time.
"""

from datetime import date
from functools import lru_cache


@lru_cache(maxsize=512)
def public_holidays(region: str, year: int) -> frozenset[date]:
    """Return the holidays of a region that has no ``region_fault``."""
    import holidays

    country, _, part = region.upper().partition("-")
    subdivision = (_subdivisions(country) or {})[part] if part else None
    return frozenset(holidays.country_holidays(country, subdiv=subdivision, years=year))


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
