"""The wizard's fifth step: the network cards, what each port carries, and the switches."""

from collections.abc import Iterator
from typing import Any, ClassVar

from crispy_forms.layout import Layout

from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.networks.nic_cards import server_kinds
from planner.engine.designer.networks.teaming import teaming_of, usual_teaming
from planner.engine.designer.networks.unlike_cards import fits_card_tables
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.cards import cards
from planner.engine.designer.stages.storage import FIRST_VERSION
from planner.engine.designer.stages.switches import switch_names
from planner.engine.schema import Switch
from planner.web.design.networking.card_table import CardTable
from planner.web.design.networking.kept_host_cards import describe_ordered_cards, with_host_names
from planner.web.design.networking.server_cards import ServerCards
from planner.web.design.networking.switch_facts import (
    NEW_MODEL_FIELDS,
    OWNED_FIELDS,
    SWITCH_FIELDS,
    SwitchFacts,
)
from planner.web.design.networking.traffic_table import TrafficTable
from planner.web.design.wizard.fields import Checkbox, Choice, Option
from planner.web.design.wizard.known_models import ModelLists
from planner.web.design.wizard.layout import (
    Include,
    Live,
    MoreOptions,
    checkbox,
    choice,
    note,
    rows,
    side_by_side,
    stacked,
)
from planner.web.design.wizard.rooms import RoomRoutes, asked_rooms
from planner.web.design.wizard.row_table import Values
from planner.web.design.wizard.step_form import StepForm
from planner.web.design.wizard.suggested_choice import SuggestedChoice

SWITCHES = {1: "One", 2: "Two", 4: "Two, plus two for storage"}
TOO_SPECIAL = (
    "This plan's networks do not fit in one table, for example because its nodes use different "
    "networks or are in several sites."
)


class NetworkingForm(StepForm):
    device_kinds = (Switch,)
    ordered_cards = ""
    field_of_answer: ClassVar = {
        "storage_cabling": "ports",
        "cards": "ports",
        "node_cards": "ports",
    }

    def questions(self) -> None:
        self.has_tables = fits_card_tables(self.plan)
        self.server_cards: list[ServerCards] = []
        if not self.has_tables:
            return
        kind = self.sent.get("storage")  # The page with all steps can change it.
        plan = with_value(self.plan, "storage/type", kind) if kind in FIRST_VERSION else self.plan
        self.cards = CardTable(self, self.answers.cards)
        first_kind, *other_kinds = server_kinds(self.plan)
        self.first_nodes = with_host_names(self.plan, first_kind) if other_kinds else "each node"
        self.server_cards = [ServerCards(self, other, first_kind) for other in other_kinds]
        self.traffic = TrafficTable(self, self.cards, plan)
        self._ask_for_switches(has_hbas=plan.storage.type in ("fibre_channel", "sas"))
        self.switch_facts = SwitchFacts(self)
        self.routes = RoomRoutes(self)
        teaming = Choice("Teaming", self._teamings())
        self.teaming = SuggestedChoice(self, "teaming", teaming, self.answers.teaming)
        self.ask("stacked", Checkbox("The two switches are stacked"), self.answers.stacked)
        if self.answers.teaming:
            self.ask_to_suggest("teaming", "Use the suggested teaming")

    def _ask_for_switches(self, *, has_hbas: bool) -> None:
        stored_count = len(switch_names(self.plan)) or None
        counts = {1, 2}
        if stored_count:
            counts.add(stored_count)
        if not has_hbas and not self.answers.storage_cabling:  # The storage uses Ethernet switches.
            counts.add(4)
        options = [Option(str(count), SWITCHES.get(count, str(count))) for count in sorted(counts)]
        label = "Ethernet switches" if has_hbas else "Switches"
        field = Choice(f"{label} per room" if asked_rooms(self) else label, options)
        is_guess = "switches" in guessed_topics(self.plan)
        # A guess about the client's switches is not preselected, so that the user has to answer.
        self.ask("switches", field, None if is_guess else stored_count)

    def _teamings(self) -> Iterator[Option]:
        version = self.version
        no_set = "" if at_least(version, "2016") else "SET requires Windows Server 2016 or later."
        no_lbfo = "" if at_least(version, "2012") else "LBFO requires Windows Server 2012 or later."
        if at_least(version, "2025"):
            no_lbfo = "Windows Server 2025 cannot use an LBFO team for a virtual switch."
        yield Option("set", "SET", unavailable=no_set)
        yield Option("lbfo", "LBFO", unavailable=no_lbfo)
        yield Option("lacp", "LBFO with LACP", unavailable=no_lbfo)
        yield Option("vendor", "Vendor team")

    def layout(self) -> Layout:
        if not self.has_tables:
            return stacked(note(TOO_SPECIAL, "networks/nics/", "Edit the NICs"), MoreOptions())
        has_unusual_teaming = self.answers.teaming not in (None, usual_teaming(self.plan))
        ordered_cards = Live(
            "ordered-cards", Include("design/wizard/_hint.html", text=self.ordered_cards)
        )
        return stacked(
            ModelLists("adapters"),
            rows(self.cards, f"Network cards in {self.first_nodes}", "Add a card"),
            *(server.layout() for server in self.server_cards),
            ordered_cards if kept_hosts(self.plan) else None,
            Live("ports", Include("design/networking/_ports.html", "ports", table=self.traffic)),
            side_by_side(choice("switches")),
            self.switch_facts.layout(),
            self.routes.layout(),
            MoreOptions(
                self.teaming.layout(),
                side_by_side(checkbox("stacked"), only="if-two-switches"),
                *self.suggest_fields,
                is_answered=self.answers.stacked
                or has_unusual_teaming
                or is_description(self.plan),
            ),
        )

    def is_asked(self, name: str) -> bool:
        if name in (
            *SWITCH_FIELDS,
            *NEW_MODEL_FIELDS.values(),
            *OWNED_FIELDS.values(),
            "storage_switch_origin",
        ):
            return self.switch_facts.is_asked(name)
        if name == "stacked":
            return bool(self.data["switches"] != "1")
        return all(
            server.has_own_cards for server in self.server_cards if name in server.table.names
        )

    def describe(self, name: str, text: str) -> str:
        if name == "ports":
            return "a custom layout" if text else "the suggested layout"
        return super().describe(name, text)

    def clean(self) -> dict[str, Any]:
        super().clean()
        if self.has_tables and self.cards.is_changed and not self.errors:
            self.cards.check()
        for server in self.server_cards:
            if server.table.is_changed and not self.errors:
                server.table.check()
        return self.cleaned_data

    def exchange(self, plan: Plan) -> Plan:
        for origin in self.switch_facts.origins.values():
            plan = origin.exchange(plan)
        return plan

    def change(self, answers: Answers) -> Answers:
        if not self.has_tables:
            return answers
        changes = {
            name: self.value(name) for name in ("teaming", "stacked") if self.is_changed(name)
        }
        if self.cards.is_changed or (self.is_changed("ports") and not self.answers.cards):
            changes["cards"] = self.cards.cards
        if self.cards.is_changed or self.is_changed("ports"):
            changes["ports"] = self.traffic.ports
        if any(server.is_changed for server in self.server_cards):
            changes["node_cards"] = tuple(
                answer for server in self.server_cards for answer in server.answers
            )
        # Saying that the switches are owned or stacked also confirms their preselected number.
        if self.is_changed("switches", *OWNED_FIELDS.values(), "stacked") and self.value(
            "switches"
        ):
            changes["switches"] = int(self.value("switches"))
        return answers.given(**changes, **self.switch_facts.changes(), **self.routes.changes())

    def edit(self, plan: Plan) -> Plan:
        return self.switch_facts.with_new_models(plan) if self.has_tables else plan

    def suggestions(self, result: Plan) -> Values:
        if not self.has_tables:
            return {}
        table = self.cards
        values = dict(table.suggestions(table.cards if table.is_changed else cards(result)))
        for server in self.server_cards:
            values.update(server.table.suggestions(server.table.cards))
        return {**values, **self.routes.suggestions(result)}

    def show_result(self, result: Plan) -> None:
        super().show_result(result)
        if self.has_tables:
            for table in (self.cards, *(server.table for server in self.server_cards)):
                table.describe_models()
            for origin in self.switch_facts.origins.values():
                origin.show_result(result)
            self.traffic.show_result(result)
            self.ordered_cards = describe_ordered_cards(result)
            self.other_cards = self.cards.describe_redesign(cards(result))
            self.teaming.suggest(teaming_of(result) or usual_teaming(result))
