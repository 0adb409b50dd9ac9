"""The table of servers on the Nodes step, which turns its rows into one server for each node."""

from collections import Counter
from dataclasses import replace
from functools import cached_property
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import has_like_rooms
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts, other_nodes
from planner.engine.core.text.quantities import NODES
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.node_copies import with_node_count
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.web.design.nodes import server_origins
from planner.web.design.nodes.server_cells import (
    COLUMNS,
    FEATURES,
    IS_CONFIRMED,
    SIZES,
    read_processor,
    server_cells,
    split_description,
)
from planner.web.design.wizard.fields import AmountField, select
from planner.web.design.wizard.origins import KEPT, origin_of, tie_to_origin
from planner.web.design.wizard.product_names import split_product
from planner.web.design.wizard.rooms import asked_rooms, room_options
from planner.web.design.wizard.row_table import Column, RowTable, Values
from planner.web.design.wizard.step_form import StepForm

MAX_ROWS = 16
COUNT_FROM_ZERO = AmountField("Quantity", NODES.between(0, 64))


class ServerTable(RowTable):
    """One row for each group of identical servers in the same room, and with the same origin.

    Existing hosts that become nodes are in the table of hosts instead. Beside them, an empty
    quantity in the only stored row stands for ``suggested_count``.
    """

    suggested_count: int | None = None

    def __init__(self, form: StepForm) -> None:
        servers = form.answers.servers
        node_names = [node.name for node in other_nodes(form.plan)]
        self.kept_count = len(kept_hosts(form.plan))
        self.server_by_node = dict(zip(node_names, servers, strict=True))
        self.rooms = () if self.kept_count else asked_rooms(form)
        self.room_by_node = (
            dict(zip(node_names, form.answers.node_rooms, strict=False))
            if has_like_rooms(form.plan) and not self.kept_count
            else {}
        )
        self.origin_by_node = {node.name: origin_of(form.plan, node) for node in form.plan.nodes}
        nodes_by_cells = by_key(
            (
                (
                    self.origin_by_node[name],
                    self.room_by_node.get(name),
                    *server_cells(server).values(),
                ),
                name,
            )
            for name, server in self.server_by_node.items()
        )
        self.nodes_by_row = dict(enumerate(nodes_by_cells.values(), 1))
        self.has_mixed_servers = len(self.nodes_by_row) > 1

        shows_counts = "nodes" not in form.answers.defaults or self.has_mixed_servers
        stored_rows: list[Values] = []
        for key, names in self.nodes_by_row.items():
            count = len(names) if shows_counts else None
            room = self.room_by_node.get(names[0])
            stored_rows.append(
                {
                    "origin": self.origin_by_node[names[0]],
                    "count": count,
                    "room": room,
                    **server_cells(self._stored_server(key)),
                }
            )
        if self.kept_count and shows_counts and not stored_rows:
            stored_rows.append({"count": 0})
        super().__init__(form, "server", self._columns(form.plan), stored_rows, max_rows=MAX_ROWS)
        for key in self.keys:
            cells = [self.field(key, column) for column in server_cells(Server())]
            tie_to_origin(form, self.field(key, "origin"), cells)

    def _columns(self, plan: Plan) -> tuple[Column, ...]:
        columns: tuple[Column, ...] = (
            (server_origins.ORIGIN, *COLUMNS) if plan.is_change else COLUMNS
        )
        if plan.moves_from_hosts:
            columns = (columns[0]._replace(field=COUNT_FROM_ZERO), *columns[1:])
        if not self.rooms:
            return columns
        rooms = [(option.value, option.label) for option in room_options(self.rooms)]
        return (*columns, Column("room", select("Room", [("", "Both"), *rooms]), "s"))

    def _stored_server(self, key: int) -> Server:
        """Return what the plan says about a row's servers, which is nothing for a new row."""
        names = self.nodes_by_row.get(key)
        return self.server_by_node[names[0]] if names else Server()

    def preset_quantity(self, total: str) -> None:
        """Make the rows add up to the number in a link such as "?nodes=4", by changing the last."""
        *others, last = self.keys
        if total.isdecimal() and len(total) <= 2 and int(total) != len(self.form.plan.nodes):
            count = int(total) - sum(len(self.nodes_by_row.get(key, ())) for key in others)
            self.form.override_input(self.field(last, "count"), str(count - self.kept_count))

    def read_descriptions(self) -> None:
        """Read the models and processors. Call this when the form is cleaned."""
        self.described_cells = {key: self._described_cells(key) for key in self.keys}

    def _described_cells(self, key: int) -> dict[str, Any]:
        """Return the cells that a row's model or processor fills, as "2 x Xeon (8 cores)" does."""
        cells = self.values(key)
        described: dict[str, Any] = {}
        for column in ("product", "processor"):
            name = self.field(key, column)
            if self.form.is_changed(name) and self.form.value(name):
                try:
                    described |= split_description(column, cells | described)
                except AnswersError as error:
                    self.form.add_error(name, error.message)
        return described

    def exchange(self, plan: Plan) -> Plan:
        """Return a change with as many kept and new nodes as the rows ask for."""
        row_keys = [key for key, _ in self.resulting_nodes]
        if len(row_keys) != len(plan.nodes):
            answers = answers_of(plan).given(nodes=len(row_keys), leaving=self.removed_nodes())
            plan = change_answers(plan, replace(answers, keeps_hardware=self.form.keeps_hardware))
        self.exchanged = server_origins.with_row_origins(plan, self, row_keys)
        return self.exchanged

    def servers(self) -> list[Server]:
        """Describe each node that the plan will have."""
        if self.form.plan.is_change:
            return self._planned_servers()
        return [self._apply_row(key, server) for key, server in self.resulting_nodes]

    def _planned_servers(self) -> list[Server]:
        """Describe the nodes of a change. An exchanged one starts from its own values."""
        plan = self.exchanged
        servers = []
        for (key, stored), node, own in zip(
            self.resulting_nodes, plan.nodes, answers_of(plan).servers, strict=True
        ):
            is_kept = origin_of(plan, node) == KEPT
            if "origin" in self.changed_columns(key):
                server = self._apply_row(key, own, server_origins.columns_to_carry_over(self, key))
            elif is_kept and self.origin_by_node.get(node.name) != KEPT:
                server = self._apply_row(key, own)
            elif key not in self.nodes_by_row:  # Live migration needs the same processor vendor.
                server = self._apply_row(key, Server(processor_vendor=own.processor_vendor))
            else:
                server = self._apply_row(key, stored)
            server_origins.check_kept_server(plan, self, key, node, server)
            servers.append(server)
        return servers

    def node_rooms(self) -> tuple[int | None, ...]:
        cells = [self.values(key)["room"] for key, _ in self.resulting_nodes]
        return tuple(int(cell) if cell else None for cell in cells) if any(cells) else ()

    def quantities(self) -> Counter[int]:
        """Return each row's number of nodes. An empty cell means no change, or 1 in a new row."""
        if self.has_mixed_servers:
            old_counts = {key: len(names) for key, names in self.nodes_by_row.items()}
        elif self.suggested_count is not None:
            old_counts = {1: self.suggested_count or int(self.is_newly_described(1))}
        else:
            old_counts = {1: int(self.form.number("nodes") or self.form.answers.nodes)}
        counts: Counter[int] = Counter()
        for key in self.keys:
            count = self.values(key)["count"]
            counts[key] = old_counts.get(key, 1) if count is None else count
            if (today := self.form.plan.baseline) and server_origins.keeps_all_again(self, key):
                counts[key] = len(today.nodes)
        return counts

    def is_newly_described(self, key: int) -> bool:
        """Return whether the user has just typed a model or a size into a row."""
        cells = self.values(key)
        return any(cells[column] for column in self.changed_columns(key) if column != "count")

    def removed_nodes(self) -> tuple[str, ...]:
        """Return the nodes beyond each row's quantity. If all are alike, the designer chooses."""
        if not self.has_mixed_servers:
            return ()
        counts = self.quantities()
        removed_names = []
        for key, names in self.nodes_by_row.items():
            removed_names += names[counts[key] :]
        return tuple(removed_names)

    @cached_property
    def resulting_nodes(self) -> list[tuple[int, Server]]:
        """Return the row key and the stored server for each node that the plan will have.

        A row has as many *vacancies* as its quantity. Existing nodes fill those of their own row
        first, and the other nodes take what is left. If a row of three is reduced to two and a
        second row is added, HV01 and HV02 stay in the first, and HV03 becomes the new kind of
        server.
        """
        vacancies = self.quantities()
        total = vacancies.total()
        plan = self.form.plan
        if self.has_mixed_servers:
            plan = with_node_count(plan, total + self.kept_count, (), self.removed_nodes())
        nodes = other_nodes(plan)
        row_by_node = {name: key for key, names in self.nodes_by_row.items() for name in names}

        by_position = {}
        for position, node in enumerate(nodes[:total]):
            key = row_by_node.get(node.name)
            if key and vacancies[key]:
                by_position[position] = (key, self.server_by_node[node.name])
                vacancies[key] -= 1
        free_positions = [position for position in range(total) if position not in by_position]
        # Added nodes come last, so the rows of kept servers must be filled first.
        keys = sorted(
            vacancies.elements(), key=lambda key: server_origins.row_origin(self, key) != KEPT
        )
        for position, key in zip(free_positions, keys, strict=True):
            by_position[position] = (key, self._stored_server(key))
        return [by_position[position] for position in range(total)]

    def _apply_row(self, key: int, server: Server, columns: list[str] | None = None) -> Server:
        """Return a server with the changes to its row, and those to the features of all rows."""
        cells = self.values(key) | self.described_cells[key]
        changes: dict[str, Any] = {}
        if columns is None:
            columns = self.changed_columns(key)
        for column in (*columns, *self.described_cells[key]):
            value = cells[column]
            if column in FEATURES:
                changes[column] = value
            elif column in SIZES:
                changes[SIZES[column]] = value
            elif column == "product":
                changes["server_vendor"], changes["server_model"] = split_product(
                    self.form.plan, value
                )
            elif column == "processor":
                changes["processor_vendor"], changes["processor"] = read_processor(value, server)
        is_new_row = key not in self.nodes_by_row
        for name in FEATURES:
            if is_new_row or self.form.is_changed(name):
                changes.setdefault(name, IS_CONFIRMED.get(self.form.value(name)))
        return server._replace(**changes)
