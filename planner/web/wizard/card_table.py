"""The table of network cards on the wizard's Networking step."""

import re
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any

from planner.core import quantities
from planner.core.formatting import choice, plain_text, pluralize
from planner.designer.nic_cards import MAX_NICS, PORTS_PER_CARD, usual_nics
from planner.designer.questions.cards import FACTS, Card, added_card
from planner.web.wizard.fields import AmountField, TextField, select
from planner.web.wizard.row_table import Column, RowTable, Values
from planner.web.wizard.step_form import StepForm

RDMA = {"none": "None", "iwarp": "iWARP", "roce_v2": "RoCE"}
DEFAULT_NAME = re.compile(r"Card \d+")
MAX_CARDS = 8


class CardTable(RowTable):
    """One row for each card. A card counts as entered once anything is typed in its row."""

    def __init__(self, form: StepForm, stored_cards: Sequence[Card]) -> None:
        self.stored_cards = dict(enumerate(stored_cards, 1))  # by row key
        speed_gbps, rdma = usual_nics(form.plan)[0]
        self.default_card = Card("", PORTS_PER_CARD, speed_gbps, rdma, frozenset(FACTS))
        rdma_labels = dict(RDMA)
        for card in stored_cards:
            if card.rdma not in rdma_labels:
                rdma_labels[card.rdma] = choice(card.rdma, "Nic.rdma")
        columns = (
            Column("name", TextField("Name")),
            Column("ports", AmountField("Ports", quantities.PORTS.between(1, MAX_NICS)), "s"),
            Column("speed", AmountField("Gbit/s", quantities.SPEED), "s"),
            Column("rdma", select("RDMA", rdma_labels.items()), "m", initial=rdma),
        )
        form.sent = {**_input_for_link(stored_cards, form.sent.get("nics", "")), **form.sent}
        stored_rows = [_cells(card) for card in stored_cards]
        super().__init__(form, "card", columns, stored_rows, max_rows=MAX_CARDS)

    @cached_property
    def cards(self) -> tuple[Card, ...]:
        """Return the cards, with an assumed value wherever a cell is empty."""
        cards = [self._read_card(key) for key in self.keys]
        for index, key in enumerate(self.keys):
            card = cards[index]
            if not card.name and card != self.stored_cards.get(key):
                cards[index] = card._replace(name=_free_name(index + 1, cards))
        return tuple(cards)

    def _read_card(self, key: int) -> Card:
        old_card = self.stored_cards.get(key, self.default_card)
        cells = self.values(key)
        changed_columns = self.changed_columns(key)
        # Adding a row confirms that its card exists, and removing one confirms all the others.
        has_removed_row = not set(self.keys).issuperset(self.stored_cards)
        is_confirmed = has_removed_row or key not in self.stored_cards
        if not changed_columns and not is_confirmed:
            return old_card

        def fallback(column: str) -> Card:
            """Return the card that fills an empty cell. Clearing a cell restores its default."""
            return self.default_card if column in changed_columns else old_card

        rdma = cells["rdma"] or old_card.rdma
        is_entered = {
            "card": is_confirmed or cells["name"] or cells["ports"] or cells["speed"],
            "speed_gbps": cells["speed"],
            "rdma": cells["speed"] or rdma != self.default_card.rdma,
        }
        assumed_facts = frozenset(fact for fact in FACTS if not is_entered[fact])
        return Card(
            cells["name"] or fallback("name").name,
            cells["ports"] or fallback("ports").ports,
            cells["speed"] or fallback("speed").speed_gbps,
            rdma,
            assumed_facts,
        )

    def check(self) -> None:
        """Add an error to each row that repeats a card, and to the first with too many ports."""
        identities = set()
        port_count = 0
        for key, card in zip(self.keys, self.cards, strict=True):
            identity = (card.name.casefold(), card.speed_gbps, card.rdma)
            if identity in identities:
                self.form.add_error(self.field(key, "name"), "Give each card a name of its own")
            identities.add(identity)
            if port_count <= MAX_NICS < port_count + card.ports:
                message = f"Enter no more than {MAX_NICS} ports for all cards together"
                self.form.add_error(self.field(key, "ports"), message)
            port_count += card.ports

    def describe_redesign(self, new_cards: Sequence[Card]) -> str:
        """Describe the assumed cards if another answer on the page has changed them."""
        if self.is_changed or not new_cards:
            return ""
        if [card.rdma for card in new_cards] == [card.rdma for card in self.cards]:
            return ""
        rdma = "no RDMA" if new_cards[0].rdma == "none" else choice(new_cards[0].rdma, "Nic.rdma")
        return (
            f"For this storage, each node gets {pluralize(len(new_cards), 'card')} with {rdma}, "
            "unless you enter your own."
        )

    def suggestions(self, cards: Sequence[Card]) -> Iterator[tuple[str, Any]]:
        for key, card in zip(self.keys, cards, strict=False):
            yield self.field(key, "name"), card.name
            yield self.field(key, "ports"), card.ports
            yield self.field(key, "speed"), card.speed_gbps or None


def _free_name(number: int, cards: Sequence[Card]) -> str:
    taken_names = {card.name for card in cards}
    while f"Card {number}" in taken_names:
        number += 1
    return f"Card {number}"


def _input_for_link(cards: Sequence[Card], requested_ports: str) -> dict[str, str]:
    """Return the input that adds a card, if a link asks for more ports than the nodes have."""
    port_count = sum(card.ports for card in cards)
    valid_requests = [str(count) for count in range(port_count + 1, MAX_NICS + 1)]
    if not cards or requested_ports not in valid_requests:
        return {}
    new_card = added_card(cards, int(requested_ports) - port_count)
    new_key = len(cards) + 1
    fields = {"card_rows": " ".join(str(key) for key in range(1, new_key + 1))}
    for column, value in _cells(new_card).items():
        fields[f"card_{new_key}_{column}"] = plain_text(value)
    return fields


def _cells(card: Card) -> Values:
    """Return a card's row, in which the text cells of assumed values are empty."""
    is_entered = "card" not in card.assumed
    return {
        "name": card.name if is_entered and not DEFAULT_NAME.fullmatch(card.name) else None,
        "ports": card.ports if is_entered else None,
        "speed": None if "speed_gbps" in card.assumed else card.speed_gbps or None,
        "rdma": card.rdma,
    }
