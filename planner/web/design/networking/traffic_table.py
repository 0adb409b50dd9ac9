"""The checkboxes for what each port carries, on the wizard's Networking step."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from typing import NamedTuple

from django import forms

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import plain_text
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.networks.port_traffic import Ports, ports_of, traffic_types
from planner.engine.designer.networks.unlike_cards import unlike_nodes
from planner.engine.designer.questions.cards import Card, card_ports
from planner.web.design.networking.card_table import CardTable
from planner.web.design.wizard.step_form import StepForm

BOX_PREFIX = "port_"
NOTHING = "nothing"  # the user cleared every checkbox
RESET_BUTTON = "suggested-layout"
KEEP_BUTTON = "own-layout"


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
    """A single port or adjacent members of a team, with a note such as "Spare" or "Team"."""

    note: str
    is_team: bool
    lines: Sequence[Line]


class TrafficTable:
    """A table with a line for each port, and a checkbox for each kind of traffic.

    The checkboxes are not form fields. Instead, the hidden field ``ports`` lists the checked ones,
    and it is empty for as long as the layout is assumed. The page also sends ``ports_shown``, the
    boxes that it rendered as checked. Any difference means that the user entered a layout.
    """

    def __init__(self, form: StepForm, card_table: CardTable, plan: Plan) -> None:
        """``plan`` is the form's plan with the storage type that is selected on the page."""
        self.form = form
        self.card_table = card_table
        self.columns = _columns_for(plan)
        self.runs: list[Run] = []
        self.is_description = is_description(plan)
        self.has_unlike_nodes = False
        field = forms.CharField(
            label="What each port carries", required=False, widget=forms.HiddenInput
        )
        form.ask("ports", field, _join_boxes(self._stored_boxes()))

        button = form.sent.get("check")
        self.has_focus = button in (RESET_BUTTON, KEEP_BUTTON)
        self._copy_boxes_to_field(button)

    def _copy_boxes_to_field(self, button: str | None) -> None:
        """Update ``ports`` if the user changed a box, or chose to keep or reset the layout."""
        form = self.form
        checked_boxes = _join_boxes(
            name for name, value in form.sent.items() if name.startswith(BOX_PREFIX) and value
        )
        has_changed_boxes = "ports_shown" in form.sent and checked_boxes != form.sent["ports_shown"]
        if button == RESET_BUTTON:
            form.override_input("ports", "")
        elif button == KEEP_BUTTON or has_changed_boxes:
            form.override_input("ports", checked_boxes or NOTHING)

    def _stored_boxes(self) -> Iterator[str]:
        cards = self.card_table.stored_cards
        prefixes = self._box_prefixes(list(cards), list(cards.values()))
        for port, traffic in self.form.answers.ports:
            for kind in traffic:
                yield prefixes[port] + kind

    def _box_prefixes(self, row_keys: Sequence[int], cards: Sequence[Card]) -> dict[str, str]:
        """Map each port's name to a prefix such as ``port_2_1_``, for port 1 of the card in row 2.

        Unlike a name such as NIC3, this stays the same when other cards are added or removed.
        """
        ports = card_ports(self.form.plan, cards)
        return {port.name: f"{BOX_PREFIX}{row_keys[port.row]}_{port.number + 1}_" for port in ports}

    @property
    def ports(self) -> Ports:
        """Return each port's name and entered traffic, or nothing if the layout is assumed."""
        checked_boxes = self.form.text("ports").split()
        if not checked_boxes:
            return ()
        kinds = [column.traffic for column in self.columns]
        ports = []
        for name, prefix in self._box_prefixes(self.card_table.keys, self.card_table.cards).items():
            traffic = frozenset(kind for kind in kinds if prefix + kind in checked_boxes)
            ports.append((name, traffic))
        return tuple(ports)

    @property
    def may_keep(self) -> bool:
        """Return whether the user may confirm the assumed layout, which needs an entered card."""
        return any(card.is_entered for card in self.card_table.cards)

    @property
    def shown(self) -> str:
        """Return the value of ``ports_shown``."""
        lines = [line for run in self.runs for line in run.lines]
        return _join_boxes(box.name for line in lines for box in line.boxes if box.is_checked)

    def show_result(self, result: Plan) -> None:
        """Arrange the lines. Teams are marked only if ``result`` has the layout in the table."""
        self.has_unlike_nodes = bool(unlike_nodes(result))
        result_traffic = dict(ports_of(result))
        traffic_by_port = dict(self.ports) or result_traffic
        team_by_port = {}
        if traffic_by_port == result_traffic:
            team_by_port = {nic.name: nic.team for nic in result.nodes[0].nics if nic.team}
        teams = list(dict.fromkeys(team_by_port.values()))

        self.runs = []
        all_lines = self._lines(traffic_by_port)
        for team, lines in groupby(all_lines, lambda line: team_by_port.get(line.name)):
            if team:
                note = f"Team {teams.index(team) + 1}" if len(teams) > 1 else "Team"
                self.runs.append(Run(note, is_team=True, lines=list(lines)))
            else:
                for line in lines:
                    note = "" if traffic_by_port.get(line.name) else "Spare"
                    self.runs.append(Run(note, is_team=False, lines=[line]))

    def _lines(self, traffic_by_port: Mapping[str, frozenset[str]]) -> Iterator[Line]:
        cards = self.card_table.cards
        prefixes = self._box_prefixes(self.card_table.keys, cards)
        for port in card_ports(self.form.plan, cards):
            card = cards[port.row]
            speed = f"{plain_text(card.speed_gbps)}G" if card.speed_gbps else ""
            traffic = traffic_by_port.get(port.name, frozenset())
            boxes = [
                Box(prefixes[port.name] + column.traffic, column, column.traffic in traffic)
                for column in self.columns
            ]
            yield Line(port.name, ", ".join(filter(None, (card.name, speed))), boxes)


def _columns_for(plan: Plan) -> list[Column]:
    columns = []
    for column in COLUMNS:
        if column.traffic in traffic_types(plan):
            is_iscsi = column.traffic == "storage" and plan.storage.type == "iscsi"
            columns.append(column._replace(label="iSCSI") if is_iscsi else column)
    return columns


def _join_boxes(names: Iterable[str]) -> str:
    return " ".join(sorted(names))
