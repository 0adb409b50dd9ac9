"""The checkboxes for what each port carries, on the wizard's Networking step."""

from collections.abc import Iterable, Sequence
from itertools import groupby
from typing import NamedTuple

from django import forms

from planner.core.formatting import plain_text
from planner.core.plan import Plan
from planner.designer.port_traffic import Ports, ports_of, traffic_types
from planner.designer.questions.cards import Card, card_ports
from planner.web.wizard.card_table import CardTable
from planner.web.wizard.step_form import StepForm

BOX = "port_"
NOTHING = "nothing"  # the user cleared every checkbox
RESET, KEEP = "suggested-layout", "own-layout"  # the values of the buttons


class Column(NamedTuple):
    """``role`` selects the color that the drawing uses for the traffic."""

    traffic: str
    label: str
    role: str


COLUMNS = (
    Column("management", "Management", "lan"),
    Column("vm", "VMs", "lan"),
    Column("cluster", "Heartbeat", "cluster"),
    Column("live_migration", "Live migration", "cluster"),
    Column("storage", "Storage", "storage"),
)


class Box(NamedTuple):
    name: str
    column: Column
    is_checked: bool


class Line(NamedTuple):
    name: str
    detail: str
    boxes: Sequence[Box]


class Run(NamedTuple):
    """Adjacent ports with the same note, such as "Team" or "Spare"."""

    note: str
    is_team: bool
    lines: Sequence[Line]


class TrafficTable:
    """Adds the field ``ports``, which lists the checked boxes or is empty for the suggestion.

    A box is named after its card's row, so it stays with its port when the ports are renumbered.
    The page sends back which boxes it showed as checked, and any difference is the user's.
    """

    def __init__(self, form: StepForm, cards: CardTable, storage: Plan) -> None:
        self.form, self.cards = form, cards
        is_iscsi = storage.storage.type == "iscsi"
        self.columns = [
            column._replace(label="iSCSI") if is_iscsi and column.traffic == "storage" else column
            for column in COLUMNS
            if column.traffic in traffic_types(storage)
        ]
        self.runs: list[Run] = []
        starts = self._starts(list(cards.present), list(cards.present.values()))
        field = forms.CharField(
            label="What each port carries", required=False, widget=forms.HiddenInput
        )
        form.ask(
            "ports",
            field,
            _listed(
                f"{starts[name]}{kind}" for name, traffic in form.answers.ports for kind in traffic
            ),
        )
        checked = _listed(
            name for name, value in form.sent.items() if name.startswith(BOX) and value
        )
        button = form.sent.get("check")
        self.has_focus = button in (RESET, KEEP)
        if button == RESET:
            form.sent = {**form.sent, "ports": ""}
        elif button == KEEP or checked != form.sent.get("ports_shown", checked):
            form.sent = {**form.sent, "ports": checked or NOTHING}

    def _starts(self, keys: Sequence[int], cards: Sequence[Card]) -> dict[str, str]:
        """Map each port's name to the start of its boxes' names."""
        ports = card_ports(self.form.plan, cards)
        return {port.name: f"{BOX}{keys[port.row]}_{port.number + 1}_" for port in ports}

    @property
    def ports(self) -> Ports:
        """Return the user's table for the entered cards, or nothing for the suggestion."""
        checked = self.form.entered("ports").split()
        starts = self._starts(self.cards.keys, self.cards.cards) if checked else {}
        return tuple(
            (
                name,
                frozenset(
                    column.traffic for column in self.columns if start + column.traffic in checked
                ),
            )
            for name, start in starts.items()
        )

    @property
    def may_keep(self) -> bool:
        """Return whether to offer keeping the suggestion, which may match the client's layout."""
        return any("card" not in card.suggested for card in self.cards.cards)

    @property
    def shown(self) -> str:
        return _listed(
            box.name
            for run in self.runs
            for line in run.lines
            for box in line.boxes
            if box.is_checked
        )

    def follow(self, result: Plan) -> None:
        """Arrange the lines. The teams are those of ``result``, if it has this table."""
        cards, designed = self.cards.cards, dict(ports_of(result))
        starts, traffic = self._starts(self.cards.keys, cards), dict(self.ports) or designed
        teams = {
            nic.name: nic.team for nic in result.nodes[0].nics if nic.team and traffic == designed
        }
        names = list(dict.fromkeys(teams.values()))
        lines = []
        for name, row, _ in card_ports(self.form.plan, cards):
            card, port_traffic = cards[row], traffic.get(name, frozenset())
            detail = filter(
                None, (card.name, f"{plain_text(card.speed_gbps)}G" * bool(card.speed_gbps))
            )
            boxes = [
                Box(starts[name] + column.traffic, column, column.traffic in port_traffic)
                for column in self.columns
            ]
            lines.append(Line(name, ", ".join(detail), boxes))
        self.runs = []
        for key, members in groupby(lines, lambda line: teams.get(line.name) or line.name):
            if key in names:
                note = f"Team {names.index(key) + 1}" if names[1:] else "Team"
            else:
                note = "" if traffic.get(key) else "Spare"
            self.runs.append(Run(note, key in names, list(members)))


def _listed(names: Iterable[str]) -> str:
    return " ".join(sorted(names))
