"""The Storage step's question whether a change keeps the array or orders a new one."""

from operator import attrgetter
from typing import Any

from crispy_forms.layout import Div

from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_other_storage
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.questions.shared_storage import controllers
from planner.engine.designer.stages.storage import BLOCK_STORAGE
from planner.web.design.wizard.fields import Choice
from planner.web.design.wizard.origins import (
    KEPT,
    NEW,
    ORIGINS,
    OriginChoice,
    tie_to_origin,
    with_origin,
)
from planner.web.design.wizard.product_names import split_product
from planner.web.design.wizard.step_form import StepForm


class ArrayOrigin(OriginChoice):
    """Applies only to the ``storage_types`` that today's device can serve."""

    def __init__(self, form: StepForm) -> None:
        super().__init__(
            form, "array_origin", "This storage is", "Storage", attrgetter("storage.arrays")
        )
        type_today = (form.plan.baseline or form.plan).storage.type
        self.storage_types = [
            kind for kind in (*BLOCK_STORAGE, "smb") if not is_other_storage(type_today, kind)
        ]
        plan = form.plan
        has_array_today = bool(plan.baseline and plan.baseline.storage.arrays)
        self.has_other_storage = has_array_today and plan.storage.type not in self.storage_types
        if self.has_other_storage:
            # The plan no longer says whether the new servers were to get a new array.
            origin = None if replaces_all_servers(plan) else KEPT
            form.ask(self.name, Choice("This storage is", ORIGINS), origin, plain_label="Storage")
        else:
            tie_to_origin(form, self.name, ("array", "capacity"))

    @property
    def new_origin(self) -> str | None:
        return None if self.has_other_storage else super().new_origin

    @property
    def is_returning(self) -> bool:
        """Return whether the step goes back to a type of storage that today's device can serve."""
        form = self.form
        return self.has_other_storage and form.is_changed("storage") and form.is_asked(self.name)

    def check(self) -> None:
        if self.is_returning and not self.form.text(self.name):
            self.form.add_error(self.name, "Select Kept for today's storage, or New to replace it")

    def exchange(self, plan: Plan) -> Plan:
        """On a return, restore today's storage first, so that the other answers apply to it."""
        if not self.is_returning:
            return super().exchange(plan)
        answers = answers_of(plan).given(storage=self.form.text("storage"), drives=None)
        plan = change_answers(plan, answers)
        kept = with_origin(plan, plan.storage.arrays, KEPT)
        return with_origin(kept, kept.storage.arrays, self.form.text(self.name))

    def layout(self, css_class: str = "by-type") -> Div | None:
        return super().layout(
            " ".join((css_class, *(f"for-{kind}" for kind in self.storage_types)))
        )

    def carry_over(self, changes: dict[str, Any]) -> dict[str, Any]:
        """Adapt the changed answers to an exchanged array, for which empty fields say nothing."""
        form = self.form
        if not self.new_origin:
            return changes
        shown: dict[str, Any] = {"usable_gib": form.answers.usable_gib}
        if self.new_origin == NEW:
            shown["array_vendor"], shown["array_model"] = split_product(
                form.plan, form.value("array")
            )
        return {name: value for name, value in (shown | changes).items() if value is not None}

    def show_result(self, result: Plan) -> None:
        super().show_result(result)
        count = controllers(result)
        if self.note and self.new_origin and count and str(count) != self.form.text("controllers"):
            self.note += f" It has {pluralize(count, 'controller')}."
