"""The form that settles what a distributor's quote says: its columns, its currency and its sum."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.forms import BoundField
from django.http import QueryDict

from planner.engine.core.text.formatting import and_list, join_names, number
from planner.engine.importers.quote_columns import find_columns
from planner.engine.importers.quote_currency import QuoteCurrency, find_currency
from planner.engine.importers.quote_discounts import unused_columns
from planner.engine.importers.quote_sums import Doubt, read_rows, unexplained_total
from planner.engine.importers.quotes import Columns, Quote, QuoteRow

COLUMN_LABELS = {
    "column-name": "Description",
    "column-quantity": "Quantity",
    "column-unit": "Unit cost",
    "column-total": "Line total",
}
ANSWERS = {"yes": True, "no": False}
CONVERT = "Convert the quote, or change the currency under Prices."
MAX_QUOTED_CHARACTERS = 120


class QuoteReadingForm(forms.Form):
    """Its errors are the questions that remain. It has no ``rows`` until the columns are known."""

    use_required_attribute = False

    def __init__(self, data: QueryDict, quote: Quote, currency: str) -> None:
        data = data.copy()
        if not COLUMN_LABELS.keys() & data.keys():
            for name, index in zip(COLUMN_LABELS, find_columns(quote), strict=True):
                data[name] = "" if index is None else str(index)
        super().__init__(data)
        self.quote = quote
        self.proposal_currency = currency
        self.rows: list[QuoteRow] = []
        self.named: QuoteCurrency | None = None
        self.unused_headers: list[str] = []
        self.question_fields: list[BoundField] = []
        self.has_open_doubt = False  # so that the sum is not known yet
        choices = [("", "Not selected"), *enumerate(_column_titles(quote))]
        for name, label in COLUMN_LABELS.items():
            self.fields[name] = forms.TypedChoiceField(
                label=label, choices=choices, coerce=int, empty_value=None, required=False
            )

    def read_quote(self) -> bool:
        """Read the rows and ask about any doubt. Return False if the columns are not known."""
        columns = Columns(*(self.cleaned_data.get(name) for name in COLUMN_LABELS))
        if columns.quantity is None:
            self.add_error("column-quantity", "Select the column with the quantity.")
        if columns.unit is None and columns.total is None:
            text = "Select the unit cost or else the line total, after any discount and before tax."
            self.add_error("column-unit", text)
        if self.errors:
            return False
        answers = {key: ANSWERS[text] for key, text in self.data.items() if text in ANSWERS}
        self.rows, doubts = read_rows(self.quote, columns, answers)
        self._check_currency(columns)
        for doubt in doubts:
            if self._ask(doubt.key, *_question_about(doubt)) is None:
                self.has_open_doubt = True
        for column in unused_columns(self.quote, columns):
            self.unused_headers.append(self.quote.headers[column] or f"Column {column + 1}")
        return True

    def read_field(self, name: str, field: forms.Field) -> Any:
        """Add a field, and return its cleaned value, or None if it has an error."""
        self.fields[name] = field
        try:
            return field.clean(self.data.get(name))
        except forms.ValidationError as error:
            self.add_error(name, error)
            return None

    def _ask(self, name: str, subject: str, reason: str, question: str) -> bool | None:
        field = forms.ChoiceField(
            label=question,
            help_text=reason,
            choices=[(answer, answer.capitalize()) for answer in ANSWERS],
            widget=forms.RadioSelect,
            error_messages={"required": f"Answer the question about {subject}."},
        )
        answer = self.read_field(name, field)
        self.question_fields.append(self[name])
        return ANSWERS.get(answer)

    def _check_currency(self, columns: Columns) -> None:
        currency = self.proposal_currency
        self.named = named = find_currency(self.quote, columns, self.rows, currency)
        if named.others or (named.hinted and not currency):
            conflict = f"is in {currency}" if currency else "has no currency"
            codes = and_list(sorted(named.others or named.hinted))
            self.add_error(None, f"The quote is in {codes}, but the proposal {conflict}. {CONVERT}")
        elif named.hinted:
            question, reason = f"Are the amounts in {currency}?", " ".join(_currency_hints(named))
            if self._ask("currency", "the currency", reason, question) is False:
                self.add_error("currency", f"The proposal is in {currency}. {CONVERT}")

    @property
    def column_fields(self) -> list[BoundField]:
        return [self[name] for name in COLUMN_LABELS]

    @property
    def is_in_currency(self) -> bool:
        """Return whether nothing speaks against reading the amounts in the proposal's currency."""
        return bool(self.named and not self.named.others and "currency" not in self.errors)

    @property
    def items(self) -> list[QuoteRow]:
        return [row for row in self.rows if row.is_item]

    @property
    def item_cents(self) -> int:
        return sum(row.cents for row in self.items)

    @property
    def own_total(self) -> QuoteRow | None:
        """Return the total to check the items' sum against: the nearest, or a later one.

        A tax is too small to be taken for it.
        """
        cents = self.item_cents
        footers = (row for row in self.rows if not (row.quantity or row.is_hidden))
        totals = [row for row in footers if row.cents * 3 > cents]
        nearest = min(totals, key=lambda row: abs(row.cents - cents), default=None)
        return nearest and (unexplained_total(self.rows, nearest) or nearest)


def _currency_hints(named: QuoteCurrency) -> Iterator[str]:
    if named.formatted_as:
        yield f"The cells with the amounts are formatted as {and_list(sorted(named.formatted_as))}."
    for text in sorted(set(named.noted.values())):
        yield f"The quote says “{text[:MAX_QUOTED_CHARACTERS].removesuffix('.')}”."


def _question_about(doubt: Doubt) -> tuple[str, str, str]:
    """Return what a doubt is about, its reason and its question."""
    names = join_names([f"“{row.name}”" for row in doubt.rows])
    first, is_one = f"“{doubt.rows[0].name}”", len(doubt.rows) == 1
    if doubt.bundle:
        reason = "Their amounts add up to that item's, and no total shows whether they are extra."
        return first, reason, f"Are {names} included in “{doubt.bundle.name}”?"
    if doubt.kind == "total":
        return (
            first,
            "Its label or amount looks like a total. If it is not one, it counts as an item.",
            f"Is {first} a total?",
        )
    if doubt.kind == "discount":
        reason = "Select No to ignore the discount, or to assign it to a single line below."
        return first, reason, f"Should {first} be spread across the items above it?"
    if doubt.kind == "remark":
        reason = f"Its line total reads “{doubt.rows[0].remark[:MAX_QUOTED_CHARACTERS]}”."
        return first, reason, f"Do you pay the price of {first} in addition to the other rows?"
    if doubt.kind == "hidden":
        reason = "The quote has no total that shows what the sender meant."
        rows = f"Is the hidden row {names}" if is_one else f"Are the hidden rows {names}"
        return first, reason, f"{rows} part of the quote?"
    reason = "Your answer applies to every row that names a number of units beside its price."
    return first, reason, f"Is the price of {first} for {number(doubt.pieces)} units?"


def _column_titles(quote: Quote) -> Iterator[str]:
    """Name each column by its header and a value, which helps to tell the prices apart."""
    rows = (quote.cells[index] for index in quote.body)
    example = max(rows, key=lambda row: sum(map(bool, row)), default=quote.headers)
    for index, header in enumerate(quote.headers):
        title = header or f"Column {index + 1}"
        yield f"{title} ({example[index][:30]})" if example[index] else title
