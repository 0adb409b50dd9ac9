"""The wizard's Nodes step: a number of nodes to size, or the servers that the user knows."""

from collections import Counter
from collections.abc import Iterator
from functools import cached_property
from typing import Any, cast

from crispy_forms.layout import Div, Layout

from planner.core import quantities
from planner.core.assumptions import assumed_fields
from planner.core.derived_values import processor_vendor
from planner.core.formatting import pluralize
from planner.core.grouping import by_key, common
from planner.core.hardware import model_name, split_vendor
from planner.core.plan import Plan
from planner.designer.node_copies import NAMES, with_node_count
from planner.designer.questions.answers import Answers
from planner.designer.questions.servers import Server
from planner.schema import Node
from planner.sizing.node_count import max_cluster_nodes
from planner.web.wizard.fields import AmountField, Choice, Option, TextField
from planner.web.wizard.node_counts import count_card, counts_to_offer
from planner.web.wizard.owned_checkbox import owned_checkbox
from planner.web.wizard.row_table import Column, RowTable, Values
from planner.web.wizard.step_form import (
    Include,
    Live,
    MoreOptions,
    StepForm,
    checkbox,
    choice,
    rows,
    side_by_side,
    stacked,
)

SERVERS = (
    Option("sized", "Size them for me", "Compare three sizes."),
    Option("known", "I know the servers", "Enter their models and sizes."),
)
VENDORS = {"intel": "Intel", "amd": "AMD"}
CONFIRMATION = (Option("yes", "Yes"), Option("no", "No"), Option("open", "Not checked"))
IS_CONFIRMED = {"yes": True, "no": False, "open": None}
FEATURES = {
    "x64": "64-bit processors",
    "hardware_virtualization": "Hardware virtualization",
    "dep": "Data Execution Prevention (DEP)",
}
SIZES = {"sockets": "sockets", "cores": "cores_per_socket", "memory": "memory_gib"}
COLUMNS = (
    Column("count", AmountField("Quantity", quantities.NODES), "xs"),
    Column("product", TextField("Model (optional)"), plain_label="Model"),
    Column("processor", TextField("Processor", placeholder="Intel or AMD"), "m"),
    Column("sockets", AmountField("Sockets", quantities.SOCKETS), "xs"),
    Column("cores", AmountField("Cores per socket", quantities.CORES), "xs"),
    Column("memory", AmountField("Memory (GiB)", quantities.NODE_MEMORY), "xs"),
)
ABOUT_SIZING = ("nodes", "nodes_other", "suggest_nodes", "processor_vendor")
GRAY = "Gray values are suggestions. Type a value to confirm or replace one."
MAX_KINDS = 16


class NodesForm(StepForm):
    def questions(self) -> None:
        servers = self.answers.servers
        self.server_of = {
            node.name: server for node, server in zip(self.plan.nodes, servers, strict=True)
        }
        kinds = by_key(
            (tuple(server_cells(server).values()), name) for name, server in self.server_of.items()
        )
        self.kinds = dict(enumerate(kinds.values(), 1))  # the names of each stored row's nodes
        is_known = (
            len(kinds) > 1
            or self.answers.owns_servers
            or any(server != Server(processor_vendor=server.processor_vendor) for server in servers)
            or not all(node.memory_gib for node in self.plan.nodes)
        )
        self.ask("servers", Choice("Servers", SERVERS, "row"), "known" if is_known else "sized")
        self._ask_for_sizing()
        self._ask_for_servers()

    def _ask_for_sizing(self) -> None:
        plan = self.plan
        self.counts = counts_to_offer(plan, self.answers)
        options = (Option(str(count), pluralize(count, "node")) for count in self.counts)
        self.ask("nodes", Choice("Number of nodes", options, "row"), len(plan.nodes) or None)
        max_nodes = max_cluster_nodes(plan)
        other = AmountField(
            "Another number of nodes", quantities.NODES.between(2, max_nodes), f"2 to {max_nodes}"
        )
        self.ask("nodes_other", other)
        if NAMES in assumed_fields(plan) and len(self.kinds) == 1:
            self.ask_to_suggest("nodes", "Let the number of nodes follow the workload")
        vendors = [*(Option(*item) for item in VENDORS.items()), Option("open", "Not decided")]
        vendor = common(node.processor.vendor for node in plan.nodes)
        self.ask("processor_vendor", Choice("Processor vendor", vendors), vendor or "open")

    def _ask_for_servers(self) -> None:
        answers = self.answers
        is_counted = "nodes" not in answers.defaults or len(self.kinds) > 1
        stored = [
            {"count": len(names) if is_counted else None, **server_cells(self.server_of[names[0]])}
            for names in self.kinds.values()
        ]
        self.table = RowTable(self, "server", COLUMNS, stored, max_rows=MAX_KINDS)
        if "servers" not in self.sent and self.shown["servers"] == "known":
            self._preset_quantity(self.sent.get("nodes", ""))
        owned = owned_checkbox("The client already owns these servers", self.plan.nodes)
        self.ask("owns_servers", owned, answers.owns_servers)
        texts = {value: text for text, value in IS_CONFIRMED.items()}
        for name, label in FEATURES.items():
            confirmation = common(texts[getattr(server, name)] for server in answers.servers)
            self.ask(name, Choice(label, CONFIRMATION), confirmation)

    def _preset_quantity(self, total: str) -> None:
        """Make the last row add up to the number of nodes that a link asks for."""
        *others, last = self.table.keys
        if total.isdecimal() and len(total) <= 2 and total != self.shown["nodes"]:
            count = int(total) - sum(len(self.kinds.get(key, ())) for key in others)
            self.sent = {**self.sent, self.table.field(last, "count"): str(count)}

    def layout(self) -> Layout:
        counts = Live("node-counts", choice("nodes"))
        table = rows(self.table, "Nodes", "Add a different server")
        hint = Include("wizard/_hint.html", text=GRAY)
        return stacked(
            choice("servers"),
            Div(
                counts,
                side_by_side("nodes_other", choice("processor_vendor")),
                css_class="if-sized",
            ),
            Div(table, hint, checkbox("owns_servers"), css_class="if-known"),
            MoreOptions(
                side_by_side(*map(choice, FEATURES), only="if-known"),
                Div(*self.suggest_fields, css_class="if-sized"),
            ),
        )

    @property
    def is_known(self) -> bool:
        return self.entered("servers") == "known"

    def is_asked(self, name: str) -> bool:
        return name == "servers" or (name in ABOUT_SIZING) != self.is_known

    def field_for(self, answer: str) -> str | None:
        if answer == "nodes" and self.is_known:
            return self.table.field(self.table.keys[-1], "count")
        return super().field_for(answer)

    def clean(self) -> dict[str, Any]:
        super().clean()
        max_nodes = max_cluster_nodes(self.plan)
        if self.table.is_changed and not self.errors and self._quantities().total() > max_nodes:
            self.add_error(self.field_for("nodes"), f"Enter a total of 2 to {max_nodes} nodes")
        return self.cleaned_data

    def change(self, answers: Answers) -> Answers:
        if not self.has(*self.shown):
            return answers
        if self.is_known:
            return self._with_known_servers(answers)
        if count := self.new_number("nodes"):
            answers = answers.given(nodes=int(count))
        if not self.has("servers", "processor_vendor"):
            return answers
        vendor = self.value("processor_vendor")
        server = Server(processor_vendor=vendor if vendor in VENDORS else None)
        answers = answers.given(owns_servers=None) if answers.owns_servers else answers
        return _with_servers(answers, [server] * answers.nodes)

    def _with_known_servers(self, answers: Answers) -> Answers:
        if self.has("owns_servers"):
            answers = answers.given(owns_servers=self.value("owns_servers") or None)
        servers = [
            old_server._replace(**dict(self._changes(key, old_server)))
            for key, old_server in self._nodes
        ]
        counts = [self.table.field(key, "count") for key in self.table.keys]
        if len(servers) != answers.nodes or any(
            self.has(name) and self.value(name) for name in counts
        ):
            answers = answers.given(nodes=len(servers), leaving=self._leaving())
        elif self.has(*counts):
            answers = answers.handed_back("nodes")
        return _with_servers(answers, servers)

    def _quantities(self) -> Counter[int]:
        """Return each row's number of nodes. If it is empty, it stays, or is 1 in a new row."""
        usual = {key: len(names) for key, names in self.kinds.items()}
        if len(usual) <= 1:
            usual[1] = int(self.number("nodes") or self.answers.nodes)
        table = self.table
        return Counter({key: table.values(key)["count"] or usual.get(key, 1) for key in table.keys})

    def _leaving(self) -> tuple[str, ...]:
        """Return the nodes of a removed or shrunken row. Among like nodes, the designer chooses."""
        counts, kinds = self._quantities(), self.kinds if len(self.kinds) > 1 else {}
        return tuple(name for key, names in kinds.items() for name in names[counts[key] :])

    @cached_property
    def _nodes(self) -> list[tuple[int, Server]]:
        """Return each resulting node's row and former server. Nodes keep their row if they can."""
        vacancies, nodes = self._quantities(), self.plan.nodes
        total = vacancies.total()
        if len(self.kinds) > 1:
            nodes = with_node_count(self.plan, total, (), self._leaving()).nodes
        row_of = {name: key for key, names in self.kinds.items() for name in names}
        staying_nodes = {}
        for index, node in enumerate(nodes[:total]):
            if (key := row_of.get(node.name)) and vacancies[key]:
                staying_nodes[index] = key, self.server_of[node.name]
                vacancies[key] -= 1
        first = {key: self.server_of[names[0]] for key, names in self.kinds.items()}
        new_nodes = ((key, first.get(key, Server())) for key in vacancies.elements())
        return [staying_nodes.get(index) or next(new_nodes) for index in range(total)]

    def _changes(self, key: int, old_server: Server) -> Iterator[tuple[str, Any]]:
        """Yield the values of a ``Server`` that the user changed in a row, or for all rows."""
        for column, value in self.table.values(key).items():
            if not self.has(self.table.field(key, column)):
                continue
            if column in SIZES:
                yield SIZES[column], value
            elif column == "product":
                yield from zip(
                    ("server_vendor", "server_model"), split_vendor(value or ""), strict=True
                )
            elif column == "processor":
                yield from zip(
                    ("processor_vendor", "processor"),
                    _read_processor(value, old_server),
                    strict=True,
                )
        for name in FEATURES:
            if self.has(name) or key not in self.kinds:
                yield name, IS_CONFIRMED.get(self.value(name))

    def suggestions(self, result: Plan) -> Values:
        keys = self.table.keys
        is_mixed = len(keys) > 1 and self.is_valid() and self.is_known
        row_of_node = [key for key, _ in self._nodes] if is_mixed else keys[:1] * len(result.nodes)
        suggested: dict[str, float | None] = {}
        for key, nodes in by_key(zip(row_of_node, result.nodes, strict=False)).items():
            processor = nodes[0].processor
            sizes = (len(nodes), processor.sockets, processor.cores_per_socket, nodes[0].memory_gib)
            names = (self.table.field(key, column) for column in ("count", *SIZES))
            suggested |= dict(zip(names, sizes, strict=True))
        return suggested

    def follow(self, result: Plan) -> None:
        super().follow(result)
        if not self.is_known:
            cast(Choice, self.fields["nodes"]).options = [
                count_card(result, count) for count in self.counts
            ]


def server_cells(server: Server) -> Values:
    vendor = None if processor_vendor(server.processor) else server.processor_vendor
    return {
        "product": model_name(
            Node(name="", vendor=server.server_vendor, model=server.server_model)
        ),
        "processor": f"{VENDORS.get(vendor or '', '')} {server.processor or ''}".strip(),
        **{column: getattr(server, name) for column, name in SIZES.items()},
    }


def _read_processor(text: str | None, old_server: Server) -> tuple[str | None, str | None]:
    """Return the vendor and the model. Unless a vendor was entered, it follows from the model."""
    if text is None or text.lower() in VENDORS:
        return processor_vendor(text), None
    return old_server.processor_vendor and (
        processor_vendor(text) or old_server.processor_vendor
    ), text


def _with_servers(answers: Answers, servers: list[Server]) -> Answers:
    """Give like servers as one description, so that their number can still follow the workload."""
    if len(set(servers)) == 1 and len(set(answers.servers)) <= 1:
        return answers.given(**servers[0]._asdict())
    return answers.given(nodes=len(servers), servers=tuple(servers))
