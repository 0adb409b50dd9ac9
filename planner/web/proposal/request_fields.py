"""The editor's fields for what the client asked for."""

from django import forms

from planner.engine.core.text.amounts import AmountReader
from planner.engine.core.text.quantities import Period, Quantity
from planner.engine.documents.proposal.english.concerns import CONCERNS
from planner.engine.documents.proposal.english.words import sentence
from planner.engine.offers.client_request import LEASE_BASIS, MAX_TERM_MONTHS, ClientRequest
from planner.engine.offers.schema import Offer
from planner.web.parts.forms.fields import read_count, show_number
from planner.web.proposal.fields import MONEY, Kind

TERM = Period(
    AmountReader(integer=True, words="months?"),
    (1, MAX_TERM_MONTHS),
    36,
    meaning="the number of months",
    unit="months",
    other_unit="years?",
    factor=12,
)
MONTHS = Kind(read_count(TERM), str, "numeric")
LEASE_RATE = Quantity(AmountReader(maximum=LEASE_BASIS), (0.01, LEASE_BASIS), 30.9)
RACK_UNITS = Quantity(AmountReader(words="(?:rack )?units?|r?u"), (0, 10_000), 12)
WATTS = Quantity(AmountReader(integer=True, words="w|watts?"), (0, 1_000_000), 3000)
NAMES = (
    "concern", "budget", "states_budget", "term_months", "lease_rate", "rack_units", "power_watts",
)  # fmt: skip


class RequestFields:
    """Adds the fields to ``form``."""

    def __init__(self, form: forms.Form, offer: Offer) -> None:
        self.form = form
        self.stored = offer.request
        request = offer.request or ClientRequest()
        fields = form.fields
        fields["concern"] = forms.TypedChoiceField(
            label="Main concern",
            choices=[("", "None"), *((key, sentence(name)) for key, name in CONCERNS.items())],
            initial=request.concern,
            empty_value=None,
            required=False,
        )
        fields["budget"] = MONEY.field("Budget excluding tax", request.budget_cents)
        fields["states_budget"] = forms.BooleanField(
            label="State the budget in the proposal", initial=request.states_budget, required=False
        )
        fields["term_months"] = MONTHS.field("Term (months)", request.term_months)
        for name, label, quantity in (
            ("lease_rate", "Monthly lease payment per 1,000", LEASE_RATE),
            ("rack_units", "Free rack units", RACK_UNITS),
            ("power_watts", "Available power (W)", WATTS),
        ):
            kind = Kind(quantity.read, show_number, "decimal")
            fields[name] = kind.field(label, getattr(request, name))
        fields["lease_rate"].help_text = "Enter the lessor's rate, such as 30.90."

    @property
    def fields(self) -> list[forms.BoundField]:
        return [self.form[name] for name in NAMES]

    @property
    def is_open(self) -> bool:
        return self.stored is not None or any(field.errors for field in self.fields)

    def cleaned(self) -> ClientRequest | None:
        values = {name: self.form.cleaned_data[name] for name in NAMES}
        request = ClientRequest(budget_cents=values.pop("budget"), **values)
        return None if request == ClientRequest() else request
