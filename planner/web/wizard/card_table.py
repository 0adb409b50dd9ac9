"""The table of network cards on the wizard's Networking step."""

import re
from collections.abc import Iterator, Sequence
from functools import cached_property
from itertools import count
from typing import Any

from planner.core import quantities
from planner.core.formatting import choice, plain_text, pluralize
from planner.designer.nic_cards import MAX_NICS, PORTS_PER_CARD, usual_nics
from planner.designer.questions.cards import FACTS, Card, added_card
from planner.web.wizard.fields import AmountField, TextField, select
from planner.web.wizard.row_table import Column, RowTable, Values
from planner.web.wizard.step_form import StepForm

RDMA = {"none": "None", "iwarp": "iWARP", "roce_v2": "RoCE"}
NUMBERED = re.compile(r"Card \d+")
MAX_CARDS = 8


class CardTable(RowTable):
    """One row for each card. A card counts as the client's once anything is typed in its row."""

    def __init__(self, form: StepForm, present: Sequence[Card]) -> None:
        self.present = dict(enumerate(present, 1))
        self.usual = Card("", PORTS_PER_CARD, *usual_nics(form.plan)[0], frozenset(FACTS))
        rdma = RDMA | {
            card.rdma: choice(card.rdma, "Nic.rdma") for card in present if card.rdma not in RDMA
        }
        columns = (
            Column("name", TextField("Name")),
            Column("ports", AmountField("Ports", quantities.PORTS.between(1, MAX_NICS)), "s"),
            Column("speed", AmountField("Gbit/s", quantities.SPEED), "s"),
            Column("rdma", select("RDMA", rdma.items()), "m", initial=self.usual.rdma),
        )
        form.sent = {**_added_by_link(present, form.sent.get("nics", "")), **form.sent}
        super().__init__(form, "card", columns, list(map(_cells, present)), max_rows=MAX_CARDS)

    @cached_property
    def cards(self) -> tuple[Card, ...]:
        """Return the cards, with a suggestion wherever a cell is empty."""
        cards = [self._card(key) for key in self.keys]
        taken_names = {card.name for card in cards}
        for row, key in enumerate(self.keys):
            if not cards[row].name and cards[row] != self.present.get(key):
                name = next(
                    candidate
                    for number in count(row + 1)
                    if (candidate := f"Card {number}") not in taken_names
                )
                cards[row] = cards[row]._replace(name=name)
                taken_names.add(name)
        return tuple(cards)

    def _card(self, key: int) -> Card:
        old_card, cells = self.present.get(key, self.usual), self.values(key)
        changed = {column for column in cells if self.form.has(self.field(key, column))}
        is_counted = not self.present.keys() <= set(self.keys) or key not in self.present
        if not changed and not is_counted:
            return old_card
        rdma = cells["rdma"] or old_card.rdma
        is_typed = any(cells[column] for column in ("name", "ports", "speed"))
        has_rdma = cells["speed"] or rdma != self.usual.rdma
        entered = zip(FACTS, (is_typed or is_counted, cells["speed"], has_rdma), strict=True)
        return Card(
            cells["name"] or ("" if "name" in changed else old_card.name),
            cells["ports"] or (self.usual if "ports" in changed else old_card).ports,
            cells["speed"] or (self.usual if "speed" in changed else old_card).speed_gbps,
            rdma,
            frozenset(fact for fact, is_entered in entered if not is_entered),
        )

    def check(self) -> None:
        """Add an error to each row that repeats a card, or brings too many ports."""
        seen, ports = set(), 0
        for key, card in zip(self.keys, self.cards, strict=True):
            if (kind := (card.name.casefold(), card.speed_gbps, card.rdma)) in seen:
                self.form.add_error(self.field(key, "name"), "Give each card a name of its own")
            seen.add(kind)
            if ports <= MAX_NICS < ports + card.ports:
                message = f"Enter no more than {MAX_NICS} ports for all cards together"
                self.form.add_error(self.field(key, "ports"), message)
            ports += card.ports

    def describe_other(self, designed: Sequence[Card]) -> str:
        """Describe the suggested cards if another answer on the page has changed them."""
        if (
            self.is_changed
            or [card.rdma for card in designed] == [card.rdma for card in self.cards]
            or not designed
        ):
            return ""
        rdma = "no RDMA" if designed[0].rdma == "none" else choice(designed[0].rdma, "Nic.rdma")
        return (
            f"For this storage, each node gets {pluralize(len(designed), 'card')} with {rdma}, "
            "unless you enter your own."
        )

    def suggestions(self, cards: Sequence[Card]) -> Iterator[tuple[str, Any]]:
        for key, card in zip(self.keys, cards, strict=False):
            yield self.field(key, "name"), card.name
            yield self.field(key, "ports"), card.ports
            yield self.field(key, "speed"), card.speed_gbps or None


def _added_by_link(present: Sequence[Card], ports: str) -> dict[str, str]:
    """Return the input that adds a card, if a link asks for more ports than the nodes have."""
    port_count, key = sum(card.ports for card in present), len(present) + 1
    if not present or ports not in map(str, range(port_count + 1, MAX_NICS + 1)):
        return {}
    cells = _cells(added_card(present, int(ports) - port_count))
    rows = {"card_rows": " ".join(map(str, range(1, key + 1)))}
    return rows | {f"card_{key}_{column}": plain_text(value) for column, value in cells.items()}


def _cells(card: Card) -> Values:
    is_entered = "card" not in card.suggested
    return {
        "name": card.name if is_entered and not NUMBERED.fullmatch(card.name) else None,
        "ports": card.ports if is_entered else None,
        "speed": None if "speed_gbps" in card.suggested else card.speed_gbps or None,
        "rdma": card.rdma,
    }
