"""The cards of each further kind of server, on the wizard's Networking step."""

from crispy_forms.layout import Div

from planner.engine.core.hardware.similar_nodes import NodeGroup
from planner.engine.designer.networks.unlike_cards import unlike_nodes
from planner.engine.designer.questions.cards import NodeCards, cards_of
from planner.web.design.networking.card_table import CardTable
from planner.web.design.networking.kept_host_cards import with_host_names
from planner.web.design.wizard.fields import Checkbox
from planner.web.design.wizard.layout import checkbox, rows
from planner.web.design.wizard.step_form import StepForm


class ServerCards:
    """A table of cards, which a checkbox hides for as long as they are those of the first kind."""

    def __init__(self, form: StepForm, kind: NodeGroup, first_kind: NodeGroup) -> None:
        self.form = form
        self.kind = kind
        prefix = f"node{form.plan.nodes.index(kind.nodes[0]) + 1}_card"
        self.checkbox = f"{prefix}s_differ"
        verb = "has" if len(kind.nodes) == 1 else "have"
        self.who = with_host_names(form.plan, kind)
        label = f"{self.who} {verb} different cards from {first_kind.who}"
        form.ask(self.checkbox, Checkbox(label), kind.names[0] in unlike_nodes(form.plan))
        stored_cards = cards_of(form.plan, kind.nodes)
        self.table = CardTable(form, stored_cards, noun=f"{kind.names[0]} card", prefix=prefix)

    @property
    def has_own_cards(self) -> bool:
        return bool(self.form.data[self.checkbox])

    @property
    def is_changed(self) -> bool:
        return self.form.is_changed(self.checkbox) or self.table.is_changed

    @property
    def answers(self) -> list[NodeCards]:
        cards = self.table.cards if self.has_own_cards else ()
        return [NodeCards(name, cards) for name in self.kind.names]

    def layout(self) -> Div:
        table = rows(self.table, f"Network cards in {self.who}", "Add a card")
        return Div(checkbox(self.checkbox), table, css_class="server-cards")
