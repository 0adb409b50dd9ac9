"""The fields for a tax's name and scope, which offers and company details share."""

from django import forms

from planner.offers.schema import MAX_TAX_NAME


def tax_name_field(initial: str = "", help_text: str = "") -> forms.CharField:
    return forms.CharField(
        label="Tax name",
        max_length=MAX_TAX_NAME,
        required=False,
        initial=initial,
        help_text=help_text,
        widget=forms.TextInput({"inputmode": "text"}),
        error_messages={"max_length": "Shorten the tax name to %(limit_value)d characters."},
    )


def tax_on_field(initial: str | None = None) -> forms.ChoiceField:
    return forms.ChoiceField(
        label="Tax applies to",
        choices={"everything": "everything", "goods": "hardware and licenses"},
        required=False,
        initial=initial or "everything",
        widget=forms.Select({"class": "form-select"}),
    )
