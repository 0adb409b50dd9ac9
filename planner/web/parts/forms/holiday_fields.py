"""The two lists from which a country and its region are picked for the public holidays."""

from django import forms
from django.http import HttpResponse
from django.urls import reverse
from django.utils.html import format_html_join
from django.views.decorators.http import require_safe

from planner.engine.core.countries import NEED_A_REGION
from planner.engine.core.dates.public_holidays import (
    country_names,
    region_fault,
    region_names,
    split_region,
)
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import plan_page

COUNTRY = "holidays"
REGION = "holiday_region"


def ask_for_holidays(form: forms.BaseForm, stored: str | None, help_text: str = "") -> None:
    """Add both lists. A region of another country than the selected one is ignored."""
    country, region = _split(stored or "")
    form.initial.update({COUNTRY: country, REGION: region})
    if form.is_bound:
        country = form.data.get(COUNTRY, "")
        region = form.data.get(REGION, "")
        if region and not region.startswith(f"{country}-"):
            data = form.data.copy()  # type: ignore[attr-defined]
            data[REGION] = ""
            form.data = data
    updates_regions = {
        "hx-get": reverse("holiday-regions"),
        "hx-target": f"#id_{REGION}",
        "hx-sync": "this:replace",
    }
    form.fields[COUNTRY] = forms.ChoiceField(
        label="Public holidays",
        required=False,
        choices=[("", "None"), *country_names().items()],
        widget=forms.Select(updates_regions),
        help_text=help_text,
        error_messages={"invalid_choice": "“%(value)s” is not known. Select a country."},
    )
    form.fields[REGION] = forms.ChoiceField(
        label="Region", required=False, choices=_region_choices(country)
    )


def clean_holidays(form: forms.BaseForm) -> None:
    """Combine both answers into one code under ``holidays``."""
    country = form.cleaned_data.get(COUNTRY, "")
    region = form.cleaned_data.pop(REGION, "")
    is_edited = COUNTRY in form.changed_data or REGION in form.changed_data
    if is_edited and country in NEED_A_REGION and form.data.get(REGION) == "":
        form.add_error(REGION, "Select a region, because this country's holidays differ by region.")
    form.cleaned_data[COUNTRY] = region or country


def _split(code: str) -> tuple[str, str]:
    return split_region(code) if code and not region_fault(code) else (code, "")


def _region_choices(country: str) -> list[tuple[str, str]]:
    no_region = "Select a region" if country in NEED_A_REGION else "National holidays only"
    return [("", no_region), *region_names(country).items()]


@plan_page
@require_safe
def region_options(request: PageRequest) -> HttpResponse:
    """Return the regions of the country that has just been selected."""
    choices = _region_choices(request.GET.get(COUNTRY, ""))
    return HttpResponse(format_html_join("", '<option value="{}">{}</option>', choices))
