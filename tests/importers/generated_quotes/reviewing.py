"""Reviews a generated quote as a user who answers every question truthfully, and does no more."""

from typing import NamedTuple

from django.http import QueryDict

from planner.engine.offers.margin import cost_key, markup_key
from planner.engine.offers.schema import Offer, Option, Piece, Price
from planner.web.proposal.quote_review import QuoteReviewForm, QuoteTarget
from tests.importers.generated_quotes.contents import (
    ARRAY,
    NEW_LINE,
    SERVER,
    SERVERS_BY_OPTION,
    SWITCH,
    SWITCHES,
    Cost,
)

COLUMN_KEYS = ("name", "quantity", "unit", "total")


class Outcome(NamedTuple):
    """The ``form`` after the last answer, and the ``questions`` that led to it."""

    form: QuoteReviewForm
    questions: list[str]
    costs: dict[str, Cost]

    @property
    def is_refused(self):
        """Return whether nothing can be saved because of the quote's currency."""
        return any("Convert the quote" in str(errors) for errors in self.form.errors.values())


def proposal_for(generated):
    """Return a proposal for servers, an array and switches, in one option or in two."""
    keys = generated.contents.option_keys
    quantities = {
        SERVER: {key: SERVERS_BY_OPTION[key] for key in keys},
        ARRAY: dict.fromkeys(keys, 1),
        SWITCH: dict.fromkeys(keys, SWITCHES),
    }
    lines = []
    for kind, quantity in quantities.items():
        lines.append(Price(group="hardware", name=kind, quantity=quantity, piece=Piece(kind=kind)))
    options = tuple(Option(key=key) for key in keys)
    offer = Offer(currency=generated.proposal_currency, options=options, prices=tuple(lines))
    line_by_key = {cost_key(line): line for line in lines}
    return QuoteTarget(offer, line_by_key, {markup_key("hardware"): 10}, is_accepted=False)


class User:
    """Knows what the sender meant, but checks nothing that the page does not ask about."""

    def __init__(self, generated):
        self.generated = generated
        self.rows = [row for row in generated.rows if any(row.cells)]
        self.target = proposal_for(generated)
        self.choice_by_line = {line.name: key for key, line in self.target.lines.items()}
        self.choice_by_line[NEW_LINE] = NEW_LINE

    def review(self, quote):
        data, questions = QueryDict(mutable=True), []
        for index, row in enumerate(self.rows):
            if row.is_ignored or (row.item and row.item.is_selected):
                data[f"row-{index}"] = self._use_of(row)
        while True:
            form = QuoteReviewForm(data, quote, self.target)
            question = next(iter(form.errors), None)
            if question is None or question in (*questions, "__all__"):
                return Outcome(form, questions, self._costs(form))
            questions.append(question)
            for name, answer in self._answer(question, form).items():
                data[name] = answer

    def _costs(self, form):
        """Name a new line after its item, even if the page took the part number as its name."""
        costs = {}
        for quoted in form.lines:
            item = self.rows[quoted.rows[0].index].item
            name = item.name if item and quoted.is_new else quoted.line.name
            options = "".join(quoted.line.quantity)
            costs[name] = Cost(quoted.cost, options)
        return costs

    def _use_of(self, row):
        return self.choice_by_line[row.item.line] if row.item and row.item.counts else "ignore"

    def _answer(self, question, form):
        kind, _, subject = question.partition("-")
        keys = self.generated.keys
        if kind == "column":
            return {f"column-{key}": str(keys.index(key)) for key in COLUMN_KEYS if key in keys}
        if kind == "row":
            return {question: self._use_of(self.rows[int(subject)])}
        if kind in ("units", "options"):
            quoted = next(quoted for quoted in form.lines if quoted.key == subject)
            return {question: self._about_line(kind, quoted)}
        return {question: "yes" if self._is_true(kind, subject) else "no"}

    def _about_line(self, kind, quoted):
        if not quoted.is_new:
            return str(self.generated.contents.units(quoted.line.name))
        item = self.rows[quoted.rows[0].index].item
        if item is None:  # The page has made a line of something that is no item.
            return ""
        return item.option if kind == "options" else str(item.quantity)

    def _is_true(self, kind, subject):
        if kind == "currency":
            return not self.generated.is_foreign
        if kind == "price":
            return "price per hundred" in self.generated.traits
        row = self.rows[int(subject)]
        answers = {
            "total": row.kind == "total",
            "bundle": row.item and row.item.is_component,
            "hidden": row.item and row.item.counts,
        }
        return answers[kind]
