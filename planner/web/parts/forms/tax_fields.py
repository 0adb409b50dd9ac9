"""The fields for a tax's name and scope, which offers and company details share."""

from django import forms

from planner.engine.core.countries import has_two_taxes
from planner.engine.offers.schema import MAX_TAX_NAME


def tax_name_field(
    initial: str = "", help_text: str = "", label: str = "Tax name"
) -> forms.CharField:
    return forms.CharField(
        label=label,
        max_length=MAX_TAX_NAME,
        required=False,
        initial=initial,
        help_text=help_text,
        widget=forms.TextInput({"inputmode": "text"}),
        error_messages={"max_length": "Shorten the tax name to %(limit_value)d characters."},
    )


def tax_on_field(initial: str | None = None, label: str = "Tax applies to") -> forms.ChoiceField:
    return forms.ChoiceField(
        label=label,
        choices={"everything": "everything", "goods": "hardware and licenses"},
        required=False,
        initial=initial or "everything",
        widget=forms.Select({"class": "form-select"}),
    )


def check_second_tax(form: forms.BaseForm) -> None:
    """Require a name that tells a second tax from the first."""
    values = form.cleaned_data
    name = values.get("second_tax_name")
    if name == "" and values.get("second_tax_percent"):
        form.add_error("second_tax_name", "Enter the name of the second tax, such as PST.")
    elif name and name.casefold() == (values.get("tax_name") or "VAT").casefold():
        form.add_error("second_tax_name", "Give the second tax a name of its own.")


def shows_second_tax(form: forms.BaseForm, country: str) -> bool:
    """Return whether the fields of a second tax are shown without being asked for."""
    is_entered = form["second_tax_name"].value() or form["second_tax_percent"].value()
    return bool(is_entered) or has_two_taxes(country)
