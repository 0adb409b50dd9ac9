"""The question about a team's country, on Prices and in the company details."""

from django import forms

from planner.core.countries import country_choices


def country_field(initial: str = "") -> forms.ChoiceField:
    return forms.ChoiceField(
        label="Your country",
        choices=[("", "Not set"), *country_choices()],
        initial=initial,
        required=False,
        widget=forms.Select({"class": "form-select"}),
        help_text=(
            "Saving sets your team's paper size and date style, and fills in a missing currency, "
            "tax name and public holidays."
        ),
        error_messages={"invalid_choice": "“%(value)s” is not listed. Select a country."},
    )
