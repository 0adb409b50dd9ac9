"""Django's number fields, extended to read a number with its unit."""

from typing import Any

from django import forms
from django.core.exceptions import ValidationError

from planner.engine.core.text.quantities import Quantity
from planner.web.parts.forms.fields import sentence


class _WithUnit(forms.Field):
    def __init__(self, *, quantity: Quantity, **options: Any) -> None:
        self.quantity = quantity
        mode = "numeric" if quantity.amounts.integer else "decimal"
        widget = forms.TextInput(attrs={"inputmode": mode, "autocomplete": "off"})
        super().__init__(widget=widget, **options)

    def to_python(self, value: Any) -> Any:
        try:
            return super().to_python(value)
        except ValidationError:
            return self._read(str(value))

    def _read(self, text: str) -> float:
        try:
            return self.quantity.read(text)
        except ValueError as error:
            raise ValidationError(sentence(f"{self.label} {error}"), code="invalid") from None


class WholeQuantityField(_WithUnit, forms.IntegerField):
    """Reads "14" and "14 days"."""


class QuantityField(_WithUnit, forms.FloatField):
    """Reads "2.5" and "2.5 GbE"."""
