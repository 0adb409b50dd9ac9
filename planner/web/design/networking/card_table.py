"""The table of network cards on the wizard's Networking step."""

import re
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any, cast

from planner.engine.core.hardware.known_hardware.adapters import (
    find_adapter,
    lacks_rdma,
    usual_rdma,
)
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import and_list, choice, gbps, plain_text, pluralize
from planner.engine.designer.networks.nic_cards import MAX_NICS, PORTS_PER_CARD, Rdma, usual_nics
from planner.engine.designer.questions.card_lines import named_rdma, read_card_line
from planner.engine.designer.questions.cards import CARD_FIELDS, Card, added_card
from planner.web.design.wizard.fields import AmountField, TextField, select
from planner.web.design.wizard.known_models import describe_adapter
from planner.web.design.wizard.row_table import Column, RowTable, Values
from planner.web.design.wizard.step_form import StepForm

RDMA = {"none": "None", "iwarp": "iWARP", "roce_v2": "RoCE"}
DEFAULT_NAME = re.compile(r"Card \d+")
PORTS_IN_NAME = re.compile(
    r"\b(?:(?:\d ?x ?)?(?:1|10|25|40|50|[124]00) ?g(?:b[\w/-]*)?|\d ?x ?(?:1|10|25|40|100)"
    r"|(?:\d|single|dual|quad)[ -]?ports?)\b",
    re.IGNORECASE,
)
MAX_CARDS = 8


class CardTable(RowTable):
    """One row for each card, identified by a numeric key.

    A value is either *entered* by the user or *assumed* by the designer. The cell of an assumed
    value is empty, and shows it as a placeholder. A card is entered once anything is typed in its
    row. A name from a quote fills the empty cells beside it.
    """

    def __init__(
        self, form: StepForm, stored_cards: Sequence[Card], *, noun: str = "card", prefix: str = ""
    ) -> None:
        """``noun`` and ``prefix`` tell the table of a further kind of server from the first."""
        self.stored_cards = dict(enumerate(stored_cards, 1))  # by row key
        speed_gbps, rdma = usual_nics(form.plan)[0]
        self.default_card = Card("", PORTS_PER_CARD, speed_gbps, rdma, frozenset(CARD_FIELDS))
        rdma_labels = dict(RDMA)
        for card in stored_cards:
            if card.rdma not in rdma_labels:
                rdma_labels[card.rdma] = choice(card.rdma, "Nic.rdma")
        columns = (
            Column("name", TextField("Name", suggests="adapters")),
            Column("ports", AmountField("Ports", quantities.PORTS.between(1, MAX_NICS)), "s"),
            Column("speed", AmountField("Gbit/s", quantities.SPEED), "s"),
            Column("rdma", select("RDMA", rdma_labels.items()), "m", initial=rdma),
        )
        # A link such as "?nics=6" asks for more ports. Fill in a row for the missing card, as if
        # the user had typed it.
        requested_ports = "" if prefix else form.sent.get("nics", "")
        for name, text in _input_for_link(stored_cards, requested_ports).items():
            form.preset_input(name, text)
        stored_rows = [_cells(card) for card in stored_cards]
        super().__init__(form, noun, columns, stored_rows, max_rows=MAX_CARDS, prefix=prefix)

    @cached_property
    def cards(self) -> tuple[Card, ...]:
        """Return the cards, with an assumed value wherever a cell is empty."""
        cards = [self._read_card(key) for key in self.keys]
        for index, key in enumerate(self.keys):
            card = cards[index]
            if not card.name and not self._is_as_stored(key):
                cards[index] = card._replace(name=_free_name(index + 1, cards))
        # Of two like cards, the one that was already there keeps its name, or else the first.
        unchanged = [self.stored_cards[key] for key in self.keys if self._is_as_stored(key)]
        for index, key in enumerate(self.keys):
            if not self._is_as_stored(key):
                cards[index] = _told_apart(cards[index], [*unchanged, *cards[:index]])
        return tuple(cards)

    def _is_as_stored(self, key: int) -> bool:
        return self._read_card(key) == self.stored_cards.get(key)

    def _read_card(self, key: int) -> Card:
        old_card = self.stored_cards.get(key, self.default_card)
        changed_columns = self.changed_columns(key)
        if not changed_columns and not self._is_entered_by_button(key):
            return old_card
        cells = self._filled_cells(key)

        def read_cell(column: str, old_value: Any, default: Any) -> Any:
            if cells[column]:
                return cells[column]
            was_cleared = column in changed_columns
            return default if was_cleared else old_value

        rdma = cells["rdma"] or old_card.rdma
        speed_gbps = read_cell("speed", old_card.speed_gbps, self.default_card.speed_gbps)
        if not cells["speed"] and (adapter := find_adapter(cells["name"])):
            speed_gbps = min(speed_gbps, adapter.max_gbps)
        assumed = self._assumed_fields(key, rdma)
        # The designer adjusts an assumed type to a known model, without renumbering the ports.
        is_left_to_designer = "rdma" in assumed and find_adapter(cells["name"])
        if not is_left_to_designer and (model_rdma := self._rdma_of_new_model(key)):
            rdma = model_rdma
            assumed -= {"rdma"}
        return Card(
            name=read_cell("name", old_card.name, self.default_card.name),
            ports=read_cell("ports", old_card.ports, self.default_card.ports),
            speed_gbps=speed_gbps,
            rdma=rdma,
            assumed=assumed,
        )

    def _filled_cells(self, key: int) -> dict[str, Any]:
        """Return a row's values, with what its name states in the empty cells."""
        cells = self.values(key)
        line = read_card_line(cells["name"] or "")
        cells["ports"] = cells["ports"] or line.ports
        cells["speed"] = cells["speed"] or max(line.speeds_gbps, default=None)
        return cells

    def _rdma_of_new_model(self, key: int) -> Rdma | None:
        """Return the type of RDMA that replaces an untouched choice, if a new model lacks that."""
        cells = self.values(key)
        if "rdma" in self.changed_columns(key) or cells["rdma"] == "none" or not cells["name"]:
            return None
        old_name = self.stored_cards.get(key, self.default_card).name
        if adapter := find_adapter(cells["name"]):
            follows = adapter != find_adapter(old_name) and lacks_rdma(adapter, cells["rdma"])
            return cast("Rdma", usual_rdma(adapter)) if follows else None
        rdma = named_rdma(cells["name"])
        return None if rdma in (cells["rdma"], named_rdma(old_name)) else rdma

    def _is_entered_by_button(self, key: int) -> bool:
        """Adding a row says that its card exists, and removing one says that all the others do."""
        is_added = key not in self.stored_cards
        has_removed_row = any(stored_key not in self.keys for stored_key in self.stored_cards)
        return is_added or has_removed_row

    def _assumed_fields(self, key: int, rdma: str) -> frozenset[str]:
        """Return the fields of the card's NICs that its row leaves to the designer."""
        cells = self._filled_cells(key)
        assumed_fields = set()
        has_typed_cell = cells["name"] or cells["ports"] or cells["speed"]
        if not has_typed_cell and not self._is_entered_by_button(key):
            assumed_fields.add("card")
        if not cells["speed"]:
            assumed_fields.add("speed_gbps")
            # The RDMA list cannot be left empty, so its default is assumed as long as the speed is.
            if rdma == self.default_card.rdma:
                assumed_fields.add("rdma")
        return frozenset(assumed_fields)

    def check(self) -> None:
        """Add an error to each row with a misleading name, and to the first with too many ports."""
        port_count = 0
        for key, card in zip(self.keys, self.cards, strict=True):
            if port_count <= MAX_NICS < port_count + card.ports:
                message = f"Enter no more than {MAX_NICS} ports for all cards together"
                self.form.add_error(self.field(key, "ports"), message)
            port_count += card.ports
            self._check_name(key)

    def _check_name(self, key: int) -> None:
        """Do not assume the ports of a card whose name hints at them, as in "OCP 10GbE"."""
        cells = self.values(key)
        if "name" not in self.changed_columns(key) or (cells["ports"] and cells["speed"]):
            return
        detail = PORTS_IN_NAME.search(cells["name"] or "")
        if detail is None:
            return
        field = self.field(key, "name")
        cells = self._filled_cells(key)
        if problem := read_card_line(cells["name"]).problem:
            self.form.add_error(field, f"{problem}, with its ports and their speed")
        elif not cells["ports"]:
            self.form.add_error(
                field, f"The name says “{detail[0]}”. Enter the number of ports too"
            )
        elif not cells["speed"] and not find_adapter(cells["name"]):
            self.form.add_error(field, f"The name says “{detail[0]}”. Enter the speed too")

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

    def describe_models(self) -> None:
        self.notes = {key: " ".join(self._describe_model(key)).strip() for key in self.keys}

    def _describe_model(self, key: int) -> Iterator[str]:
        cells = self._filled_cells(key)
        yield describe_adapter(cells["name"])
        if rdma := self._rdma_of_new_model(key):
            label = RDMA.get(rdma) or choice(rdma, "Nic.rdma")
            yield f"RDMA will be set to {label}."
        line = read_card_line(cells["name"] or "")
        unused = []
        if line.ports and line.ports != cells["ports"]:
            unused.append(pluralize(line.ports, "port"))
        if line.speeds_gbps and cells["speed"] not in line.speeds_gbps:
            unused.append(gbps(max(line.speeds_gbps)))
        if unused:
            yield f"The name says {and_list(unused)}, but the plan uses the values beside it."


def _told_apart(card: Card, others: Sequence[Card]) -> Card:
    """Add a number to a repeated name. Rows with unlike ports and one name are a single card."""
    taken_names = {
        other.name.casefold()
        for other in others
        if (other.speed_gbps, other.rdma) == (card.speed_gbps, card.rdma)
    }
    name, number = card.name, 1
    while name.casefold() in taken_names:
        number += 1
        name = f"{card.name} ({number})"
    return card._replace(name=name)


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
    has_entered_name = card.is_entered and not DEFAULT_NAME.fullmatch(card.name)
    has_entered_speed = card.speed_gbps and "speed_gbps" not in card.assumed
    return {
        "name": card.name if has_entered_name else None,
        "ports": card.ports if card.is_entered else None,
        "speed": card.speed_gbps if has_entered_speed else None,
        "rdma": card.rdma,
    }
