"""The wizard's third step: the number of nodes, and the servers if the user already has them."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any, ClassVar, cast

from crispy_forms.layout import Layout
from django import forms

from planner.analysis.capacity.licences import licences_in_a_set
from planner.analysis.capacity.memory import memory_after_failures
from planner.core.assumptions import assumed_fields
from planner.core.derived_values import processor_vendor
from planner.core.formatting import gib, plain_text, pluralize
from planner.core.grouping import common
from planner.core.hardware import model_name, split_vendor
from planner.core.plan import Plan, at_least
from planner.designer.edit import Edit
from planner.designer.node_copies import NAMES
from planner.designer.questions.answers import Answers
from planner.designer.stages.servers import without_open_sizes
from planner.schema import Node
from planner.sizing.node_count import (
    in_sites,
    max_cluster_nodes,
    nodes_needed,
    nodes_up,
    site_count,
)
from planner.sizing.node_size import sized_node, usual_node_count
from planner.web.wizard.fields import AmountField, Choice, Option, TextField
from planner.web.wizard.step_form import (
    Live,
    MoreOptions,
    StepForm,
    choice,
    note,
    side_by_side,
    stacked,
)

VENDORS = (Option("intel", "Intel"), Option("amd", "AMD"), Option("open", "Not decided"))
SERVERS = (
    Option("sized", "Size them for me", "Use the sizes above."),
    Option("known", "I have the servers", "Enter their model and size."),
)
CONFIRMATION = (Option("yes", "Yes"), Option("no", "No"), Option("open", "Not checked"))
IS_CONFIRMED = {"yes": True, "no": False, "open": None}
FEATURES = {
    "x64": "64-bit processors",
    "hardware_virtualization": "Hardware virtualization",
    "dep": "Data Execution Prevention",
}
SIZES = {"sockets": "sockets", "cores": "cores_per_socket", "memory": "memory_gib"}
ABOUT_SERVERS = ("server", "processor", *SIZES, *FEATURES)
UNLIKE = "The nodes differ in model, processors or memory."


class NodesForm(StepForm):
    field_of_answer: ClassVar = {answer: name for name, answer in SIZES.items()}

    def __init__(self, plan: Plan, sent: Mapping[str, Any], files: Any = None) -> None:
        super().__init__(plan, sent, files)
        self.prefilled: list[str] = []
        if self.shown.get("servers") == "sized":
            self._prefill_sizes()

    def _prefill_sizes(self) -> None:
        """Fill in the sizes for the selected number of nodes, unless the user has changed one."""
        was, now = self.sent.get("sized_for", self.shown["nodes"]), self.entered("nodes")
        self.fields["sized_for"] = forms.CharField(widget=forms.HiddenInput, required=False)
        self.data = {**self.data, "sized_for": was}
        shown = {name: self.data[name] for name in SIZES}
        if was != now and shown == self._sizes_for(was) and (sizes := self._sizes_for(now)):
            self.data = {**self.data, **sizes, "sized_for": now}
            changed = [name for name in SIZES if sizes[name] != shown[name]]
            self.prefilled = [*changed, "sized_for"]
            self.adjustments = [
                f"{self.label(e)} is now {sizes[e]}" for e in changed if self.is_asked(e)
            ]

    def _sizes_for(self, count: str) -> dict[str, str]:
        if count not in map(str, range(2, max_cluster_nodes(self.plan) + 1)):
            return {}
        node = _node_for(self.plan, int(count))
        sizes = (node.processor.sockets, node.processor.cores_per_socket, node.memory_gib)
        return dict(zip(SIZES, map(plain_text, sizes), strict=True))

    def questions(self) -> None:
        plan, answers = self.plan, self.answers
        self.counts = _counts_to_offer(self.plan, answers)
        options = (Option(str(each), pluralize(each, "node")) for each in self.counts)
        self.ask("nodes", Choice("Number of nodes", options, "row"), len(plan.nodes) or None)
        limits = (2, max_cluster_nodes(plan))
        other = AmountField(
            "Another number of nodes", f"2 to {limits[1]}", limits=limits, example=6
        )
        self.ask("nodes_other", other)
        if NAMES in assumed_fields(plan):
            self.ask_to_suggest("nodes", "Let the number of nodes follow the workload")
        if vendor := common(node.processor.vendor or "open" for node in plan.nodes):
            self.ask("processor_vendor", Choice("Processor vendor", VENDORS), vendor)
        self.are_alike = len({_hardware(node) for node in plan.nodes}) == 1
        if self.are_alike:
            self._ask_for_servers(plan.nodes[0])

    def _ask_for_servers(self, node: Node) -> None:
        server, processor = self.answers, node.processor
        is_known = server.memory_gib or server.cores_per_socket or not node.memory_gib
        self.ask("servers", Choice("Servers", SERVERS, "row"), "known" if is_known else "sized")
        self.ask("server", TextField("Server model (optional)"), model_name(node))
        self.ask("processor", TextField("Processor model (optional)"), processor.model)
        sockets = AmountField("Sockets", limits=(1, 8), example=2, needed=True)
        self.ask("sockets", sockets, processor.sockets)
        cores = AmountField("Cores per socket", limits=(1, 288), example=16, needed=True)
        self.ask("cores", cores, processor.cores_per_socket)
        memory = AmountField(
            "Memory (GiB)",
            limits=(4, 48 * 1024),
            example=512,
            unit="GiB",
            integer=False,
            needed=True,
        )
        self.ask("memory", memory, node.memory_gib)
        for name, label in FEATURES.items():
            value = getattr(server, name)
            if name != "x64" or value is False or not processor_vendor(processor.model):
                shown = next(key for key, each in IS_CONFIRMED.items() if each is value)
                self.ask(name, Choice(label, CONFIRMATION), shown)

    def layout(self) -> Layout:
        features = [choice(name) for name in FEATURES if name in self.fields]
        vendor = [choice("processor_vendor")] if "processor_vendor" in self.fields else []
        servers = stacked(
            choice("servers"),
            "sized_for" if "sized_for" in self.fields else None,
            side_by_side(*SIZES, only="if-known is-narrow"),
            side_by_side("server", "processor", only="if-known"),
            side_by_side(*features, only="if-known"),
        )
        return stacked(
            Live("node-counts", choice("nodes")),
            side_by_side("nodes_other", *vendor),
            servers if self.are_alike else note(UNLIKE, "servers/nodes/", "Edit individual nodes"),
            MoreOptions(*self.suggest_fields),
        )

    def is_asked(self, name: str) -> bool:
        return name not in ABOUT_SERVERS or self.data.get("servers") == "known"

    def states(self, name: str) -> bool:
        """Include the sizes that are shown when the user selects "I have the servers"."""
        return self.has(name) or (name in SIZES and self.is_asked(name) and self.has("servers"))

    def clean(self) -> dict[str, Any]:
        """Refuse a processor vendor that contradicts the processor model."""
        super().clean()
        if self.has("processor_vendor") and not self.errors:
            for model in self._processor_models():
                if processor_vendor(model) not in (None, self.value("processor_vendor")):
                    message = f"Select the vendor of the {model}, or change the processor model"
                    self.add_error("processor_vendor", message)
                    break
        return self.cleaned_data

    def _processor_models(self) -> list[str | None]:
        """Return the processor models that the nodes will have."""
        if not self.are_alike:
            return [node.processor.model for node in self.plan.nodes]
        return [self.value("processor")] if self.is_asked("processor") else []

    def change(self, answers: Answers) -> Answers:
        if count := self.new_number("nodes"):
            answers = answers.given(nodes=int(count))
        return answers.given(**dict(self._server_changes()))

    def _server_changes(self) -> Iterator[tuple[str, Any]]:
        if self.has("processor_vendor"):
            vendor = self.value("processor_vendor")
            yield "processor_vendor", None if vendor == "open" else vendor
        if self.has("servers") and self.value("servers") == "sized":
            yield from ((name, None) for name in (*SIZES.values(), "processor"))
            yield from ((name, None) for name in FEATURES if self.plan.assumed)
            return
        for name, answer in SIZES.items():
            if self.states(name):
                yield answer, self.value(name)
        if self.has("server"):
            yield from zip(
                ("server_vendor", "server_model"),
                split_vendor(self.value("server") or ""),
                strict=True,
            )
        if self.has("processor"):
            yield "processor", self.value("processor")
            if self.answers.processor_vendor and processor_vendor(self.value("processor")):
                yield "processor_vendor", processor_vendor(self.value("processor"))
        for name in filter(self.has, FEATURES):
            yield name, IS_CONFIRMED.get(self.value(name))

    def follow(self, result: Plan) -> None:
        super().follow(result)
        cards = [_card(result, count, with_size=self.are_alike) for count in self.counts]
        cast(Choice, self.fields["nodes"]).options = cards


def _hardware(node: Node) -> tuple[Any, ...]:
    return model_name(node), node.processor, node.memory_gib


def _counts_to_offer(plan: Plan, answers: Answers) -> list[int]:
    """Return three numbers of nodes that suit the workload, and always the present number.

    For a plan that spans sites, they give every site the same number of nodes.
    """
    step, most = site_count(plan), max_cluster_nodes(plan)
    usual = usual_node_count(plan) if answers.memory_gib is None else answers.nodes
    if step > 1 and answers.memory_gib is None:
        usual = nodes_needed(plan, [usual - answers.failures])
    first = max(min(usual - step, most - 2 * step), answers.failures + 1, 2)
    first += -first % step
    return sorted({*range(first, most + 1, step)[:3], answers.nodes})


def _node_for(plan: Plan, count: int) -> Node:
    """Return a node as the designer would size it in a cluster of ``count`` nodes."""
    node = plan.nodes[0]
    if (
        count == len(plan.nodes)
        or plan.is_existing
        or not (plan.vms and node.memory_gib and node.processor.cores)
    ):
        return node
    return sized_node(plan, without_open_sizes(node, Edit(plan, plan)), count)


def _card(plan: Plan, count: int, *, with_size: bool) -> Option:
    card = Option(str(count), pluralize(count, "node"))
    if not with_size or not plan.nodes:
        return card
    node = _node_for(plan, count)
    if not (node.processor.cores and node.memory_gib):
        return card
    detail = f"{pluralize(node.processor.cores, 'core')}\n{gib(node.memory_gib)} each"
    copies = _with_copies(plan, node, count)
    down = count - nodes_up(plan, count)
    copies = replace(copies, capacity=replace(plan.capacity, node_failures_to_tolerate=down))
    if (memory_after_failures(copies).spare_gib or 0) < 0:
        return card._replace(detail=detail, badge="Too little memory", is_warning=True)
    cores = at_least(plan.windows_server, "2016") and licences_in_a_set(node, plan.windows_server)
    return card._replace(
        detail=detail, badge=f"{count * cores:,} cores to license" if cores else ""
    )


def _with_copies(plan: Plan, node: Node, count: int) -> Plan:
    nodes = (replace(node, name=str(number)) for number in range(count))
    return replace(plan, nodes=in_sites(plan, nodes))
