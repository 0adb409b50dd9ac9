"""Forms with which a client accepts, declines or asks a question on a shared page."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django import forms
from django.conf import settings

from planner.engine.documents.proposal.english.order import optional_price
from planner.engine.documents.proposal.english.words import has_cents
from planner.engine.offers.prices import optional_lines
from planner.engine.offers.schema import Offer, ReplacedOrder
from planner.models import ClientReply
from planner.services.links.acceptance_answers import (
    NO,
    ORDERED,
    PURCHASE_ORDER,
    UNSURE,
    YES,
    AssumptionAnswer,
)
from planner.services.links.client_confirmations import ConfirmedValues
from planner.services.links.client_replies import NewReply
from planner.services.offers.page_content import Assumption

Kind = ClientReply.Kind
LONGEST = 4000


@dataclass(frozen=True, slots=True)
class OptionalItem:
    """An item that the client can add, at ``index`` in the offer's price lines.

    ``prices`` has its price for each option that offers it.
    """

    index: int
    name: str
    prices: Mapping[str, str]

    def label(self, option_count: int) -> str:
        """Return the name and price, naming the options unless all of them have the same price."""
        distinct_prices = set(self.prices.values())
        if len(distinct_prices) == 1 and len(self.prices) == option_count:
            return f"{self.name}: {distinct_prices.pop()}"
        prices = ", ".join(f"{price} with option {key}" for key, price in self.prices.items())
        return f"{self.name}: {prices}"


def optional_items(offer: Offer) -> tuple[OptionalItem, ...]:
    exact = has_cents(offer)
    items = []
    for line in optional_lines(offer):
        if line.index is not None:
            keys = (key for key in offer.keys if line.quantity(key))
            prices = {key: optional_price(offer, line, key, exact=exact) for key in keys}
            items.append(OptionalItem(line.index, line.name, prices))
    return tuple(items)


class Radios(forms.RadioSelect):
    def id_for_label(self, id_: str, index: str | None = None) -> str:
        """Return the first radio button's ID by default, so that errors can link to the group."""
        return super().id_for_label(id_, index or "0")


RADIOS = Radios({"class": "form-check-input"})


class EmailField(forms.EmailField):
    """The client's optional email address. Forms drop it if this installation sends no email."""

    def __init__(self, help_text: str) -> None:
        super().__init__(
            label="Email (optional)",
            required=False,
            max_length=254,
            help_text=help_text,
            widget=forms.EmailInput({"autocomplete": "email"}),
        )


class ReplyForm(forms.Form):
    """Base form for a client's reply, which asks for their name and role."""

    kind = ""

    name = forms.CharField(
        label="Your name",
        max_length=100,
        widget=forms.TextInput({"autocomplete": "name"}),
        error_messages={"required": "Enter your name."},
    )
    role = forms.CharField(
        label="Your role",
        max_length=100,
        widget=forms.TextInput({"autocomplete": "organization-title"}),
        error_messages={"required": "Enter your role, such as IT manager."},
    )

    def __init__(self, data: Any = None) -> None:
        super().__init__(data, auto_id=f"{self.kind}_%s")
        if not settings.MAIL_LEAVES:
            self.fields.pop("email", None)

    @property
    def reply(self) -> NewReply:
        """Return the entered reply. Call ``is_valid()`` first."""
        return NewReply(kind=self.kind, **self.cleaned_data)


class AcceptForm(ReplyForm):
    kind = Kind.ACCEPTED

    email = EmailField(
        "We will email you a confirmation of your acceptance, along with the next steps."
    )


class OrderForm(AcceptForm):
    """Form with which a client accepts a proposal, choosing one design if it offers several.

    Confirming the proposal's assumptions is optional.
    """

    purchase_order = forms.CharField(
        label=f"{PURCHASE_ORDER} (optional)", required=False, max_length=60
    )
    is_order = forms.BooleanField(
        label="I am placing this order as described on this page and in the PDF",
        error_messages={
            "required": "Select the checkbox to confirm your order as described in the proposal."
        },
    )

    def __init__(
        self,
        data: Any,
        options: Sequence[tuple[str, str]],
        assumptions: Sequence[Assumption],
        items: Sequence[OptionalItem],
        tax: str,
    ) -> None:
        super().__init__(data)
        self.tax = tax
        self.items = items
        option_keys = [key for key, _ in options]
        self.only_option = option_keys[0] if len(option_keys) == 1 else ""
        if items:
            self.fields["optional_items"] = forms.TypedMultipleChoiceField(
                label=f"Optional items (prices exclude {tax})" if tax else "Optional items",
                choices=[(index, item.label(len(options))) for index, item in enumerate(items)],
                coerce=int,
                required=False,
                widget=forms.CheckboxSelectMultiple({"class": "form-check-input"}),
            )
        if len(options) > 1:
            self.fields["option"] = forms.ChoiceField(
                label="Option",
                choices=options,
                widget=RADIOS,
                error_messages={"required": "Select an option."},
            )
        self.order_fields(["option"])
        self.assumptions = {
            f"assumption{index}": assumption for index, assumption in enumerate(assumptions)
        }
        for name, assumption in self.assumptions.items():
            self.fields[name] = forms.ChoiceField(
                label=assumption.text,
                help_text=assumption.effect,
                required=False,
                choices=[(answer, answer) for answer in (YES, NO, UNSURE)],
                widget=RADIOS,
            )

    def start_from(self, earlier: ReplacedOrder | None) -> None:
        """Fill in the choices of the order that a revision replaces."""
        if earlier:
            self.initial["purchase_order"] = earlier.purchase_order
            self.initial["optional_items"] = [
                index
                for index, item in enumerate(self.items)
                if item.name in earlier.optional_items
            ]

    def clean(self) -> dict[str, Any]:
        """Add an error for each selected item that is not offered with the selected option."""
        key = self.cleaned_data.get("option")
        if not key:
            return self.cleaned_data
        for optional_item in self._selected_items():
            if key not in optional_item.prices:
                self.add_error(
                    "optional_items",
                    f"{optional_item.name} is not available with option {key}. Clear its checkbox "
                    "or select another option.",
                )
        return self.cleaned_data

    def clean_purchase_order(self) -> str:
        return " ".join(self.cleaned_data["purchase_order"].split())

    def _selected_items(self) -> list[OptionalItem]:
        return [
            self.items[index] for index in sorted({*self.cleaned_data.get("optional_items", ())})
        ]

    def _answers(self) -> Iterator[str]:
        values = self.cleaned_data
        if number := values["purchase_order"]:
            yield f"{PURCHASE_ORDER}: {number}"
        for item in self._selected_items():
            price = item.prices[values.get("option", self.only_option)]
            tax_note = f", excluding {self.tax}" if self.tax else ""
            yield f"{ORDERED}: {item.name} ({price}{tax_note})"
        for name, assumption in self.assumptions.items():
            if values[name]:
                yield str(AssumptionAnswer(assumption.text.removesuffix("."), values[name]))

    def _confirmed_values(self) -> ConfirmedValues:
        confirmed: ConfirmedValues = {}
        for name, assumption in self.assumptions.items():
            if self.cleaned_data[name] == YES:
                confirmed |= assumption.values
        return confirmed

    @property
    def to_confirm(self) -> list[forms.BoundField]:
        return [self[name] for name in self.assumptions]

    @property
    def reply(self) -> NewReply:
        """Return the client's acceptance, whose text records their answers, one per line.

        Call ``is_valid()`` first.
        """
        values = self.cleaned_data
        return NewReply(
            kind=self.kind,
            name=values["name"],
            role=values["role"],
            email=values.get("email", ""),
            option=values.get("option", ""),
            optional_items=tuple(item.index for item in self._selected_items()),
            purchase_order=values["purchase_order"],
            text="\n".join(self._answers()),
            confirmed_values=self._confirmed_values(),
        )


class DeclineForm(ReplyForm):
    kind = Kind.DECLINED

    text = forms.CharField(
        label="Reason (optional)",
        required=False,
        max_length=LONGEST,
        widget=forms.Textarea({"rows": 3}),
    )


class QuestionForm(ReplyForm):
    kind = Kind.QUESTION

    text = forms.CharField(
        label="Your question",
        max_length=LONGEST,
        widget=forms.Textarea({"rows": 4}),
        error_messages={"required": "Enter your question."},
    )
    email = EmailField(
        "Enter your email address to receive our answer by email. The answer will also appear on "
        "this page."
    )
    field_order = ("text", "name", "role", "email")

    def __init__(self, data: Any = None) -> None:
        super().__init__(data)
        self.fields["role"].required = False
        self.fields["role"].label = "Your role (optional)"
