"""The wizard's Nodes step: a number of nodes to size, or the servers that the user knows."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any, cast

from crispy_forms.layout import Div, Layout

from planner.engine.core.editing.assumptions import assumed_fields
from planner.engine.core.grouping import by_key, common
from planner.engine.core.hardware.known_hardware.tables import VENDOR_NAMES
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.node_copies import NODE_NAME_FIELD
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.servers import Server
from planner.engine.designer.questions.software import SOFTWARE_FIELDS
from planner.engine.schema import MigrationChoices, Node
from planner.engine.sizing.node_count import max_cluster_nodes
from planner.engine.sizing.node_size import usual_node_count
from planner.web.design.nodes.host_table import HostTable
from planner.web.design.nodes.licenses import LicenseQuestions
from planner.web.design.nodes.node_counts import count_card, counts_to_offer, describe_count
from planner.web.design.nodes.server_cells import FEATURES, IS_CONFIRMED, SIZES
from planner.web.design.nodes.server_table import ServerTable
from planner.web.design.nodes.software import SoftwareQuestions
from planner.web.design.wizard.fields import AmountField, Choice, Option
from planner.web.design.wizard.known_models import ModelLists, describe_models
from planner.web.design.wizard.layout import (
    Include,
    Live,
    MoreOptions,
    checkbox,
    choice,
    rows,
    side_by_side,
    stacked,
)
from planner.web.design.wizard.origins import describe_origin
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm

SERVERS = (
    Option("sized", "Size them for me", "Compare three sizes."),
    Option("known", "I know the servers", "Enter their models and sizes."),
)
CONFIRMATION = (Option("yes", "Yes"), Option("no", "No"), Option("open", "Not checked"))
SIZING_FIELDS = ("nodes", "nodes_other", "suggest_nodes", "processor_vendor")
SUGGESTION_HINT = "Gray values are suggestions. Type a value to confirm or replace one."
GUESS_HINT = (
    "Gray values are guesses, unless a known model supplies them. Their checks stay open until you "
    "enter the real ones."
)
SPARE_HINT = (
    "Spare servers are erased before any VM moves. If they run the VMs today, list them as "
    "existing hosts instead, and select “Becomes a node”."
)
MIGRATION_HINT = (
    "Live migration between old and new servers is checked by the processor models here and in "
    "Today."
)


class NodesForm(StepForm):
    """Shows one of two sets of fields, depending on the choice ``servers``.

    With "sized", the user selects a number of nodes, and the designer sizes them. With "known", the
    user fills in a table that has one row for each group of identical servers. A running cluster
    has only the table. In a change, kept and new servers have separate rows. A migration also asks
    about the hosts that run the VMs today. Once one of them becomes a node, only the table is
    offered, and it counts the servers beside those hosts.
    """

    device_kinds = (Node,)

    def questions(self) -> None:
        self.table = ServerTable(self)
        if not self.plan.is_existing:
            self._ask_for_method()
            self._ask_for_sizing()
        if "servers" not in self.sent and self.initial_texts.get("servers") != "sized":
            self.table.preset_quantity(self.sent.get("nodes", ""))
        self._ask_about_all_servers()
        self.licenses = LicenseQuestions(self)
        self.software = SoftwareQuestions(self)
        self.host_table = HostTable(self) if self.plan.moves_from_hosts else None

    def _ask_for_method(self) -> None:
        servers = self.answers.servers
        # The processor vendor does not count as a detail, because "sized" asks for it too.
        has_entered_details = any(
            server != Server(processor_vendor=server.processor_vendor) for server in servers
        )
        is_known = (
            self.table.has_mixed_servers
            or self.table.kept_count
            or self.answers.owns_servers
            or has_entered_details
            or not all(node.memory_gib for node in self.plan.nodes)
        )
        label = "Servers for the new cluster" if self.plan.moves_from_hosts else "Servers"
        self.ask("servers", Choice(label, SERVERS, "row"), "known" if is_known else "sized")

    def _ask_for_sizing(self) -> None:
        plan = self.plan
        self.counts = counts_to_offer(plan, self.answers)
        options = (Option(str(count), pluralize(count, "node")) for count in self.counts)
        self.ask("nodes", Choice("Number of nodes", options, "row"), len(plan.nodes) or None)
        max_nodes = max_cluster_nodes(plan)
        other = AmountField(
            "Another number", quantities.NODES.between(2, max_nodes), f"2 to {max_nodes}"
        )
        self.ask("nodes_other", other)
        if NODE_NAME_FIELD in assumed_fields(plan) and len(self.table.nodes_by_row) == 1:
            self.ask_to_suggest("nodes", "Let the number of nodes follow the workload")
        vendors = [Option(value, label) for value, label in VENDOR_NAMES.items()]
        vendors.append(Option("open", "Not decided"))
        vendor = common(node.processor.vendor for node in plan.nodes)
        self.ask("processor_vendor", Choice("Processor vendor", vendors), vendor or "open")

    def _ask_about_all_servers(self) -> None:
        answers = self.answers
        label = "The client already owns these servers"
        if self.plan.moves_from_hosts:
            label = "These are spare servers that the client owns"
        self.ask_if_owned("owns_servers", label, other_nodes(self.plan), answers.owns_servers)
        option_by_value = {value: option for option, value in IS_CONFIRMED.items()}
        for name, label in FEATURES.items():
            values = [getattr(server, name) for server in answers.servers or (answers,)]
            selection = common(option_by_value[value] for value in values)
            self.ask(name, Choice(label, CONFIRMATION), selection)

    def layout(self) -> Layout:
        counts = Live(
            "node-counts", Include("design/nodes/_node_counts.html", "nodes", "nodes_other")
        )
        title = "New servers" if self.host_table else "Nodes"
        table = stacked(
            ModelLists("servers", "processors"), rows(self.table, title, "Add a different server")
        )
        if self.plan.is_existing:
            text = MIGRATION_HINT if self.plan.is_change else GUESS_HINT
            features = MoreOptions(
                side_by_side(*map(choice, FEATURES)),
                self.software.layout(),
                is_answered=bool(self.answers.software),
            )
            return stacked(
                table,
                Include("design/wizard/_hint.html", text=text),
                self.licenses.layout(),
                self.licenses.summary_layout(),
                features,
            )
        hint = Include("design/wizard/_hint.html", text=SUGGESTION_HINT)
        spare_hint = Div(Include("design/wizard/_hint.html", text=SPARE_HINT), css_class="if-owned")
        ownership = stacked(checkbox("owns_servers"), spare_hint if self.host_table else None)
        return stacked(
            self._hosts_layout(),
            choice("servers"),
            Div(
                counts,
                choice("processor_vendor"),
                css_class="if-sized",
            ),
            Div(table, hint, ownership, css_class="if-known"),
            self.licenses.summary_layout(),
            MoreOptions(
                self.licenses.layout(),
                self.software.layout(),
                side_by_side(*map(choice, FEATURES), only="if-known"),
                Div(*self.suggest_fields, css_class="if-sized"),
                is_answered=self.licenses.is_answered or bool(self.answers.software),
            ),
        )

    def _hosts_layout(self) -> Include | None:
        if self.host_table is None:
            return None
        return Include(
            "design/nodes/_host_table.html",
            *self.host_table.names,
            table=self.host_table,
            title="Existing hosts (optional)",
            add="Add a different host",
            help_text=self.host_table.hint,
        )

    @property
    def is_known(self) -> bool:
        # The page with all steps can change the scenario.
        is_running = self.plan.is_existing or self.sent.get("scenario") == "existing_cluster"
        return is_running or self.keeps_hosts or self.text("servers") == "known"

    @property
    def keeps_hosts(self) -> bool:
        return bool(self.host_table and self.host_table.keeps_hosts)

    @property
    def kept_count(self) -> int:
        return self.host_table.kept_count if self.host_table else 0

    def is_asked(self, name: str) -> bool:
        if name == "servers":
            return not self.keeps_hosts
        if name in SOFTWARE_FIELDS:
            return self.software.is_asked(name)
        if name in LicenseQuestions.names:
            return self.licenses.is_asked(name)
        if name.endswith("_planned_memory") and not self.keeps_hosts:
            return False
        if name.startswith("host_"):
            return self.sent.get("scenario") != "existing_cluster"
        if name in SIZING_FIELDS:
            return not self.is_known
        return self.is_known

    def field_for(self, answer: str) -> str | None:
        if answer == "nodes" and self.is_known:
            return self.table.field(self.table.keys[-1], "count")
        if answer == "software":
            return "sql_vms"
        if answer == "edition" and self.is_changed("node_edition"):
            return "node_edition"
        if answer == "node_rooms" and self.table.rooms:
            return self.table.field(self.table.keys[-1], "room")
        return super().field_for(answer)

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        return self.table.field(*part) if answer == "origin" else None

    def clean(self) -> dict[str, Any]:
        super().clean()
        self.software.check()
        self.table.read_descriptions()
        if self.host_table:
            self.host_table.read_hosts()
            if self.kept_count or self.table.kept_count:
                listed = replace(self.plan, migration=MigrationChoices(hosts=self.host_table.hosts))
                self.table.suggested_count = max(0, usual_node_count(listed) - self.kept_count)
        if (
            self.is_known
            and (self.table.is_changed or self._changes_kept_count)
            and not self.errors
        ):
            self._check_quantities()
        return self.cleaned_data

    @property
    def _changes_kept_count(self) -> bool:
        return self.kept_count != self.table.kept_count

    def _check_quantities(self) -> None:
        counts = self.table.quantities()
        total = counts.total() + self.kept_count
        max_nodes = max_cluster_nodes(self.plan)
        if total > max_nodes or (self.host_table and total < 2):
            kept = (
                f", including {pluralize(self.kept_count, 'kept host')}" if self.kept_count else ""
            )
            self.add_error(
                self.field_for("nodes"), f"Enter a total of 2 to {max_nodes} nodes{kept}"
            )
            return
        for key, count in counts.items():
            if not count and self.table.is_newly_described(key):
                message = "Enter how many of these servers to add, or clear the rest of the row"
                self.add_error(self.table.field(key, "count"), message)

    def exchange(self, plan: Plan) -> Plan:
        return self.table.exchange(plan)

    def change(self, answers: Answers) -> Answers:
        answers = self.software.change(self.licenses.change(answers))
        changed_names = set(self.changed_names).difference(LicenseQuestions.names, SOFTWARE_FIELDS)
        if self.host_table and self.host_table.is_changed:
            answers = answers.given(hosts=self.host_table.hosts)
            changed_names.difference_update(self.host_table.names)
        if not changed_names and not self._changes_kept_count:
            return answers
        if self.is_known:
            return self._with_known_servers(answers)
        return self._with_servers_to_size(answers)

    def edit(self, plan: Plan) -> Plan:
        return self.host_table.with_planned_memory(plan) if self.host_table else plan

    def _with_servers_to_size(self, answers: Answers) -> Answers:
        """Apply the number of nodes. Switching to "sized" clears all but the processor vendor."""
        if count := self.new_number("nodes"):
            answers = answers.given(nodes=int(count))
        if not self.is_changed("servers", "processor_vendor"):
            return answers
        vendor = self.value("processor_vendor")
        server = Server(processor_vendor=vendor if vendor in VENDOR_NAMES else None)
        if answers.owns_servers:
            answers = answers.given(owns_servers=None)
        if self.table.rooms:
            answers = answers.given(node_rooms=())
        return _with_servers(answers, [server] * answers.nodes)

    def _with_known_servers(self, answers: Answers) -> Answers:
        if self.is_changed("owns_servers"):
            answers = answers.given(owns_servers=self.value("owns_servers") or None)
        servers = self.table.servers()
        if self.table.suggested_count is not None:
            return self._with_servers_beside_hosts(answers, servers)
        count_fields = [self.table.field(key, "count") for key in self.table.keys]
        has_entered_count = any(self.is_changed(name) and self.value(name) for name in count_fields)
        if has_entered_count or len(servers) != answers.nodes:
            answers = answers.given(nodes=len(servers), leaving=self.table.removed_nodes())
        elif self.is_changed(*count_fields):  # The quantity was cleared.
            answers = answers.with_defaults("nodes")
        if self.table.rooms:
            answers = answers.given(node_rooms=self.table.node_rooms())
        return _with_servers(answers, servers)

    def _with_servers_beside_hosts(self, answers: Answers, servers: list[Server]) -> Answers:
        """Apply the table if any existing host becomes a node, or did so until now."""
        if not replace(self.plan, scenario=answers.scenario).moves_from_hosts:
            message = "Only a migration can keep hosts. Save the job and the servers separately."
            raise AnswersError("scenario", message)
        table = self.table
        has_quantity = any(table.values(key)["count"] is not None for key in table.keys)
        if has_quantity or len(table.keys) > 1 or len(servers) != table.suggested_count:
            total = len(servers) + self.kept_count
            answers = answers.given(nodes=total, leaving=table.removed_nodes())
        else:
            answers = answers.with_defaults("nodes")
        # Unlike the rows, the features also apply to the kept hosts.
        features = {
            name: IS_CONFIRMED.get(self.value(name)) for name in FEATURES if self.is_changed(name)
        }
        return answers.given(servers=tuple(servers), **features)

    def _nodes_by_key(self, result: Plan) -> Mapping[int, list[Node]]:
        """Return the nodes of ``result`` that each row describes."""
        table = self.table
        if len(table.keys) > 1 and self.is_valid() and self.is_known:
            row_keys = [key for key, _ in self.table.resulting_nodes]
        else:
            row_keys = [table.keys[0]] * len(result.nodes)
        return by_key(zip(row_keys, other_nodes(result), strict=False))

    def suggestions(self, result: Plan) -> Values:
        table = self.table
        values: dict[str, float | None] = {}
        if self.host_table:  # With enough kept hosts, a row stands for no server.
            for key in table.keys:
                values |= {table.field(key, column): None for column in SIZES}
                values[table.field(key, "count")] = 0
            for key, hosts in self.host_table.entered_by_row.items():
                today_gib = common(host.memory_gib for host in hosts)
                values[self.host_table.field(key, "planned_memory")] = today_gib and round(
                    today_gib
                )
        for key, nodes in self._nodes_by_key(result).items():
            node = nodes[0]
            values[table.field(key, "count")] = len(nodes)
            values[table.field(key, "sockets")] = node.processor.sockets
            values[table.field(key, "cores")] = node.processor.cores_per_socket
            values[table.field(key, "memory")] = node.memory_gib
        return {**values, **self.licenses.suggestions(result)}

    def show_result(self, result: Plan) -> None:
        super().show_result(result)
        self.licenses.show_result(result, with_costs=self.is_known)
        if self.host_table:
            self.host_table.write_notes(result)
        self.table.notes = dict.fromkeys(self.table.keys, "")
        if self.is_valid():
            for key, nodes in self._nodes_by_key(result).items():
                origin = describe_origin(result, nodes) if result.is_change else ""
                self.table.notes[key] = f"{origin} {describe_models(nodes[0])}".strip()
        if not self.is_known:
            field = cast(Choice, self.fields["nodes"])
            field.options = [
                count_card(result, count, keeps_hardware=self.keeps_hardware)
                for count in self.counts
            ]
            if not self.keeps_hardware:
                self["nodes"].help_text = describe_count(result)


def _with_servers(answers: Answers, servers: list[Server]) -> Answers:
    """Give like servers as one description, so that their number can still follow the workload."""
    are_alike = len(set(servers)) == 1
    were_alike = len(set(answers.servers)) <= 1
    if are_alike and were_alike:
        return answers.given(**servers[0]._asdict())
    return answers.given(nodes=len(servers), servers=tuple(servers))
