"""The wizard's form fields. Each error says what to enter instead."""

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from ipaddress import IPv4Interface, IPv6Interface, ip_interface
from typing import Any, Literal, NamedTuple

from django import forms
from django.core.exceptions import ValidationError
from django.utils.html import format_html
from django.utils.safestring import SafeString

from planner.engine.core.text import typed_addresses
from planner.engine.core.text.amounts import AmbiguousError
from planner.engine.core.text.formatting import plain_text
from planner.engine.core.text.quantities import VLAN, Quantity, SeveralValuesError, UnreadWordsError
from planner.engine.designer.questions.answer_checks import DOMAIN
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema.fields import normalize_line

UNTAGGED = "None"
WRONG_SUBNET = "Enter a subnet with a prefix length from /8 to /30, such as 10.20.10.0/24"
WRONG_DOMAIN = "Enter the full DNS name, such as corp.contoso.com"


class Option(NamedTuple):
    """One answer to a choice. A card also shows the ``detail`` and the ``warning``."""

    value: str
    label: str
    detail: str = ""
    warning: str = ""
    unavailable: str = ""  # a sentence on why the option is disabled


class Choice(forms.ChoiceField):
    """Radio buttons, shown as joined segments, as a row of cards or as a list of cards."""

    def __init__(
        self,
        label: str,
        options: Iterable[Option],
        style: Literal["segments", "row", "list"] = "segments",
        help_text: str = "",
    ) -> None:
        self.options = list(options)
        self.style = style
        super().__init__(
            label=label,
            help_text=help_text,
            choices=[(option.value, option.label) for option in self.options],
            required=False,
            widget=forms.RadioSelect,
            error_messages={"invalid_choice": "Select one of the options"},
        )

    @property
    def reasons(self) -> list[str]:
        """Return why options are disabled."""
        return list(
            dict.fromkeys(option.unavailable for option in self.options if option.unavailable)
        )

    def validate(self, value: str) -> None:
        super().validate(value)
        for option in self.options:
            if option.value == value and option.unavailable:
                raise ValidationError(option.unavailable)


class ClearableCheckboxInput(forms.CheckboxInput):
    """Sends an empty value when it is cleared, because an absent field counts as unchanged."""

    def render(self, name: str, *args: Any, **options: Any) -> SafeString:
        box = super().render(name, *args, **options)
        return format_html('<input type="hidden" name="{}" value="">{}', name, box)


class Checkbox(forms.BooleanField):
    choices = (("on", "selected"), ("", "cleared"))  # for describing a change

    def __init__(self, label: str, css_class: str = "form-check-input") -> None:
        widget = ClearableCheckboxInput(attrs={"class": css_class})
        super().__init__(label=label, required=False, widget=widget)


def number_options(
    usual: Iterable[float], current: float | None, label: str = "{}"
) -> list[Option]:
    """Return an option for each usual number, and for the plan's own if it is not among them."""
    numbers = set(usual)
    if current is not None:
        numbers.add(current)
    texts = [plain_text(number) for number in sorted(numbers)]
    return [Option(text, label.format(text)) for text in texts]


def select(label: str, choices: Iterable[tuple[str, str]]) -> forms.ChoiceField:
    return forms.ChoiceField(
        label=label,
        choices=list(choices),
        required=False,
        error_messages={"invalid_choice": "Select one of the options"},
    )


class TextField(forms.CharField):
    """A single-line text field whose value is parsed by the function ``read``.

    If ``needed`` is given, it is the error for an empty field. ``suggests`` names one of the
    form's ``ModelLists``.
    """

    def __init__(
        self,
        label: str,
        help_text: str = "",
        *,
        read: Callable[[str], Any] = str,
        needed: str = "",
        placeholder: str = "",
        max_length: int = 200,
        suggests: str = "",
    ) -> None:
        self.read = read
        self.needed = needed
        attrs = {"autocomplete": "off"}
        if placeholder:
            attrs["placeholder"] = placeholder
        if suggests:
            attrs["list"] = f"known-{suggests}"
        super().__init__(
            label=label,
            help_text=help_text,
            max_length=max_length,
            required=False,
            widget=forms.TextInput(attrs=attrs),
        )

    def clean(self, value: Any) -> Any:
        """Return the parsed value, or None if the field is empty."""
        if self.read is str and str(value).strip().count("\t") > 1:
            raise ValidationError("The text holds several spreadsheet cells. Paste one at a time")
        try:
            text = normalize_line(super().clean(value))
        except ValueError as error:
            raise ValidationError(f"The text {error}") from None
        if not text and self.needed:
            raise ValidationError(self.needed)
        return self.read(text) if text else None


class AmountField(forms.CharField):
    """A field for a quantity within its limits. A ``needed`` field cannot be left empty."""

    def __init__(
        self, label: str, quantity: Quantity, help_text: str = "", *, needed: bool = False
    ) -> None:
        self.quantity = quantity
        self.needed = needed
        mode = "numeric" if quantity.amounts.integer else "decimal"
        attrs = {"class": "form-control", "inputmode": mode, "autocomplete": "off"}
        super().__init__(
            label=label,
            help_text=help_text,
            widget=forms.TextInput(attrs=attrs),
            required=False,
        )

    def clean(self, value: Any) -> float | int | None:
        """Return the validated number, or None if the field is empty."""
        text = super().clean(value)
        if not text and not self.needed:
            return None
        with _explained(self.quantity, text):
            amount = self.quantity.read(text)
        if not self.quantity.allows(amount):
            raise ValidationError(self.quantity.advice)
        return amount


@contextmanager
def _explained(quantity: Quantity, text: str) -> Iterator[None]:
    try:
        yield
    except (AmbiguousError, SeveralValuesError, UnreadWordsError) as error:
        raise ValidationError(f"{text} {error}") from None
    except ValueError:
        unread = f"“{text}” was not recognized. " if text else ""
        raise ValidationError(unread + quantity.advice) from None


@contextmanager
def strict_reader(answer: str) -> Iterator[ValueReader]:
    """Provide the reader of answer files, and raise its first warning as an ``AnswersError``."""
    reader = ValueReader(answer)
    yield reader
    if reader.warnings:
        raise AnswersError(answer, reader.warnings[0].message)


def read_vlans(text: str) -> tuple[int, ...]:
    with _explained(VLAN, text):
        vlans = VLAN.read_all(text)
    if not all(map(VLAN.allows, vlans)):
        raise ValidationError(VLAN.advice)
    return vlans


def read_interface(text: str) -> IPv4Interface | IPv6Interface:
    """Parse a subnet, which may be given by one of its addresses."""
    text = _parse(typed_addresses.with_prefix_length, text)
    try:
        interface = ip_interface(text)
    except ValueError:
        raise ValidationError(WRONG_SUBNET) from None
    if interface.network.prefixlen < 8 or interface.network.num_addresses < 4:
        raise ValidationError(WRONG_SUBNET)
    return interface


def read_full_domain(text: str) -> str:
    name = _parse(typed_addresses.read_domain, text).lower().removesuffix(".")
    if not DOMAIN.fullmatch(name):
        raise ValidationError(WRONG_DOMAIN)
    return name


def read_dns_servers(text: str) -> tuple[str, ...]:
    """Parse a list of IP addresses and drop duplicates."""
    entries = typed_addresses.split_addresses(text)
    return tuple(dict.fromkeys(_parse(typed_addresses.read_dns_server, entry) for entry in entries))


def _parse(read: Callable[[str], str], text: str) -> str:
    try:
        return read(text)
    except ValueError as error:
        raise ValidationError(f"{text} {error}") from None
