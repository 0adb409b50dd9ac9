"""Form fields and parsers that normalize user input to the plan format."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from django import forms
from django.core.exceptions import ValidationError

from planner.engine.core.text.amounts import LARGEST, AmountReader, possible_values
from planner.engine.core.text.quantities import VM_DISK, Quantity
from planner.engine.schema.fields import normalize_line, one_line

UNDECIDED = "Not set"
Choices = Sequence[tuple[str, Any]]


class UnknownNameError(ValueError):
    """Raised when input refers to an object name that is not in the plan."""

    def __init__(self, message: str, name: str) -> None:
        super().__init__(message)
        self.name = name


class MissingNameError(ValidationError):
    """A field error for a name that is not in the plan, so the page can offer to create it."""

    def __init__(self, message: str, name: str) -> None:
        super().__init__(message)
        self.name = name


class ParsedField(forms.CharField):
    """A text field that parses input with ``read`` and formats the plan's value with ``show``.

    Unchanged input keeps its exact original value, including spaces. For numeric fields,
    ``amounts`` parses a whole column of them.
    """

    def __init__(
        self,
        *,
        read: Callable[[str], Any],
        show: Callable[[Any], str] = str,
        original: Any = None,
        empty: Any = None,
        amounts: AmountReader | None = None,
        **options: Any,
    ) -> None:
        self.read = read
        self.amounts = amounts
        self.original = original
        self.original_text = "" if original is None else show(original)
        self.empty = empty
        super().__init__(strip=False, initial=self.original_text, **options)

    def clean(self, value: Any) -> Any:
        """Parse the text into the plan's value, or raise ``ValidationError``."""
        text = str(value or "").replace("\r\n", "\n")
        if self.original is not None and text == self.original_text:
            return self.original
        text = super().clean(text.strip())
        if not text:
            return self.empty
        try:
            value = self.read(text)
        except UnknownNameError as error:
            raise MissingNameError(sentence(f"{self.label} {error}"), error.name) from None
        except ValueError as error:
            raise ValidationError(sentence(f"{self.label} {error}")) from None
        if value == "":  # the text had only invisible characters
            super().clean(value)  # raises an error if the field is required
            return self.empty
        return value


class DayField(forms.DateField):
    widget: Any = forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"})


class PlanChoiceField(forms.TypedChoiceField):
    """A drop-down field for a plan field that has a fixed set of values.

    ``values`` maps each string that the browser can post to the value stored in the plan.
    """

    def __init__(
        self, *, values: Mapping[str, Any], original: Any, choices: Choices, **options: Any
    ) -> None:
        texts = {value: text for text, value in values.items()}
        super().__init__(
            choices=choices,
            coerce=values.__getitem__,
            empty_value=None,
            initial=texts.get(original, ""),
            **options,
        )

    def has_changed(self, initial: Any, data: Any) -> bool:
        """Return whether the selection changed, counting an invalid value as a change."""
        return not self.disabled and str(data or "") != str(initial or "")


class NameList(forms.MultipleChoiceField):
    """Checkboxes for selecting several names or values. Existing ones keep their order."""

    widget = forms.CheckboxSelectMultiple

    def __init__(
        self, *, original: tuple[str, ...] | None, empty: Any = (), **options: Any
    ) -> None:
        self.original = original
        self.empty = empty
        super().__init__(initial=list(original or ()), required=False, **options)

    def clean(self, value: Any) -> Any:
        """Return the selection as a tuple in the plan's order, with new entries last."""
        selected_names = super().clean(value)
        before = [name for name in self.original or () if name in selected_names]
        names = (*before, *(name for name in selected_names if name not in before))
        if not names and self.original == ():
            return ()  # A list that is known to be empty must not turn into "not set".
        return names or self.empty


class OrderWidget(forms.MultiWidget):
    """A widget for ranking names, with one select for each rank."""

    def __init__(self, choices: Choices, count: int) -> None:
        ranks = [
            forms.Select({"class": "form-select", "aria-label": f"Choice {rank}"}, choices)
            for rank in range(1, count + 1)
        ]
        super().__init__(ranks)

    def decompress(self, value: Any) -> list[str]:
        """Split the list into one value for each select."""
        return list(value or ())


class OrderField(forms.Field):
    """A field for choosing several names in order of preference."""

    widget: Any

    def __init__(
        self, *, names: Sequence[str], original: tuple[str, ...], new: int = 0, **options: Any
    ) -> None:
        """Build the field for ranking ``names``, starting from the current order ``original``.

        ``new`` is the number of names that the user has just added, each of which gets an extra
        drop-down.
        """
        self.names = set(names)
        # Offer at least four ranks, including a spare one, but no more than there are names.
        ranks = min(max(len(original) + 1, 4), len(names))
        count = max(ranks, 1) + new
        choices = [("", "None"), *((name, name) for name in names)]
        super().__init__(
            required=False,
            initial=list(original),
            widget=OrderWidget(choices, count),
            **options,
        )

    def clean(self, value: Any) -> tuple[str, ...]:
        """Return the chosen names in order, without duplicates."""
        picked = [name for name in value or () if name]
        unknown_names = [name for name in picked if name not in self.names]
        if unknown_names:
            raise ValidationError(f"“{unknown_names[0]}” does not exist in this plan.")
        return tuple(dict.fromkeys(picked))


def sentence(text: str) -> str:
    """Format ``text`` as a sentence, with an initial capital and a final period."""
    text = text.strip()
    if not text[1:2].isupper():  # Terms such as "vCPUs" and "iSCSI" keep their spelling.
        text = text[:1].upper() + text[1:]
    return text + ("" if text.endswith((".", "?")) else ".")


def labeled_errors(field: forms.BoundField) -> list[str]:
    """Return a field's errors for an error summary, where each must name the field once."""
    label = str(field.label)
    return [
        error if error.casefold().startswith(f"{label.casefold()} ") else f"{label}: {error}"
        for error in map(str, field.errors)
    ]


def show_number(value: float) -> str:
    """Format a number for an input field, without an exponent or ambiguous separators."""
    if float(value).is_integer():
        return str(int(value))
    text = format(value, ".12f").rstrip("0") if "e" in repr(value) else repr(value)
    # "1.024" could be read back as 1024, whereas "1.0240" cannot.
    return text if len(possible_values(text)) == 1 else f"{text}0"


def show_percent(value: float) -> str:
    """Format a percentage for an input field. Below 1, it needs its sign to be read back."""
    return show_number(value) + ("%" if 0 < value < 1 else "")


def read_whole(reader: AmountReader, minimum: int) -> Callable[[str], int]:
    """Return a parser for integers from ``minimum`` up to the maximum of ``reader``."""
    return read_count(
        Quantity(replace(reader, maximum=LARGEST, integer=True), (minimum, reader.maximum))
    )


def read_count(quantity: Quantity) -> Callable[[str], int]:
    """Return a parser for integers within the limits of ``quantity``."""
    minimum, maximum = quantity.limits

    def read(text: str) -> int:
        number = quantity.read(text)
        if number < minimum:
            raise ValueError(f"must be at least {minimum}")
        if number > maximum:
            raise ValueError(f"must not exceed {maximum:.0f}")
        return int(number)

    return read


def amount_field(
    label: str, original: float | None, *, maximum: float, **options: Any
) -> ParsedField:
    read = AmountReader(maximum=maximum).one
    return ParsedField(label=label, read=read, show=show_number, original=original, **options)


def integer_field(
    label: str, original: int | None, minimum: int = 0, maximum: int = 1_000_000, **options: Any
) -> ParsedField:
    read = read_whole(AmountReader(integer=True, maximum=maximum), minimum)
    return ParsedField(label=label, read=read, original=original, **options)


class SeveralAmounts(tuple[float, ...]):
    """Several amounts entered in one grid cell, one for each list item, such as a VM's disks."""

    __slots__ = ()


def read_disks(text: str) -> float | SeveralAmounts:
    values = VM_DISK.read_all(text)
    return values[0] if len(values) == 1 else SeveralAmounts(values)


def read_list(spell: Callable[[str], str] | None, *, commas: bool) -> Callable[[str], Any]:
    """Return a parser that splits text into a tuple with one entry per line.

    If ``commas`` is true, commas and semicolons also separate entries. ``spell``, if given,
    validates and normalizes each entry.
    """

    def read(text: str) -> tuple[str, ...]:
        entries = re.split(r"[\n,;]" if commas else r"\n", text)
        values = []
        for entry in filter(None, map(str.strip, entries)):
            try:
                values.append((spell or normalize_line)(entry))
            except ValueError as error:
                raise ValueError(f"contains “{entry}”, which {error}") from None
        return tuple(values)

    return read


def read_names(names: Sequence[str]) -> Callable[[str], tuple[str, ...]]:
    """Return a case-insensitive parser for a list of known names, one per line."""
    name_by_folded = {one_line(name).casefold(): name for name in names}

    def read(text: str) -> tuple[str, ...]:
        entries = list(filter(None, map(normalize_line, text.split("\n"))))
        for entry in entries:
            if entry.casefold() not in name_by_folded:
                raise UnknownNameError(f"“{entry}” does not exist in this plan", entry)
        return tuple(dict.fromkeys(name_by_folded[entry.casefold()] for entry in entries))

    return read


def read_name(names: Sequence[str]) -> Callable[[str], str]:
    """Return a case-insensitive parser for one of the known names."""
    name_by_folded = {one_line(name).casefold(): name for name in names}

    def read(text: str) -> str:
        text = normalize_line(text)
        if text.casefold() not in name_by_folded:
            raise UnknownNameError(f"“{text}” does not exist in this plan", text)
        return name_by_folded[text.casefold()]

    return read
