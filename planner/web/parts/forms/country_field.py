"""The question about a team's country, on Prices and in the company details."""

from django import forms

from planner.engine.core.countries import COUNTRIES, NEED_A_REGION, country_choices


def country_field(initial: str = "") -> forms.ChoiceField:
    choices = [("", "Not set"), *country_choices()]
    if initial in NEED_A_REGION:  # It was stored before the country had a list of regions.
        choices.insert(1, (initial, COUNTRIES[initial].name))
    return forms.ChoiceField(
        label="Your country",
        choices=choices,
        initial=initial,
        required=False,
        widget=forms.Select({"class": "form-select"}),
        help_text=(
            "Saving sets your team's paper size and date style, and fills in a missing currency, "
            "tax name and public holidays."
        ),
        error_messages={"invalid_choice": "“%(value)s” is not listed. Select a country."},
    )
