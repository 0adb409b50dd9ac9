"""The base form for a row in a grid whose data is not part of a plan."""

from collections.abc import Mapping
from typing import ClassVar

from django import forms


class RowForm(forms.Form):
    """Base form for one row of a ``RowGrid``.

    ``widths`` maps each field to a column width: xs, s, m, l or text. ``names`` maps a field to the
    ``<datalist>`` with its suggestions. The field called "name", or else the first field, gives the
    row its title. ``part`` is the class name to look up in ``known_headers``, and ``dates`` lists
    the date fields. A pasted row replaces the existing row with the same values in the ``keys``
    fields. If a field's label includes a unit, ``labels_and_units`` gives the two separately.
    ``amounts`` lists the fields with money. A form with a ``paste_refusal`` takes no pasted rows.
    """

    widths: ClassVar[Mapping[str, str]] = {}
    part: ClassVar[str] = ""
    dates: ClassVar[tuple[str, ...]] = ()
    keys: ClassVar[tuple[str, ...]] = ()
    amounts: ClassVar[tuple[str, ...]] = ()
    paste_refusal: ClassVar[str] = ""
    names: ClassVar[Mapping[str, str]] = {}
    labels_and_units: ClassVar[Mapping[str, tuple[str, str]]] = {}
    use_required_attribute = False


def is_empty(form: RowForm) -> bool:
    """Return whether all of a row's fields are blank, ignoring choices and checkboxes."""
    for bound_field in form:
        is_text = not isinstance(bound_field.field, forms.ChoiceField | forms.BooleanField)
        if is_text and str(bound_field.value() or "").strip():
            return False
    return True
