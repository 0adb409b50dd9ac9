"""Radio buttons that follow the designer's suggestion until the user selects another option."""

from planner.engine.designer.changes.running_cluster import is_description
from planner.web.design.wizard.fields import Choice
from planner.web.design.wizard.layout import Include, Live, choice
from planner.web.design.wizard.step_form import StepForm


class SuggestedChoice:
    """Adds a choice to ``form`` that counts as unanswered while the suggestion is selected.

    A browser sends a preselected radio button just like one that the user selected. To tell them
    apart, the page also sends its suggestion, in the hidden field ``NAME_suggested``.
    """

    def __init__(self, form: StepForm, name: str, field: Choice, entered: str | None) -> None:
        self.form = form
        self.name = name
        self.suggestion = ""
        form.ask(name, field, entered)
        kept_suggestion = name in form.sent and form.sent[name] == form.sent.get(
            f"{name}_suggested"
        )
        if kept_suggestion:
            form.override_input(name, "")

    def suggest(self, value: str | None) -> None:
        """Preselect the designer's value, unless the user has selected an option.

        For a running cluster, that value is only a guess, and selecting it must count as an answer.
        """
        form = self.form
        if not form.text(self.name) and not is_description(form.plan):
            self.suggestion = value or ""
            form.initial_texts[self.name] = self.suggestion  # so that it is not seen as a change
            form.data = {**form.data, self.name: self.suggestion}

    def layout(self) -> Live:
        return suggested_layout(self.name, self.suggestion)


def suggested_layout(name: str, suggestion: str) -> Live:
    marker = Include("design/wizard/_suggested_choice.html", name=name, suggestion=suggestion)
    return Live(f"{name}-choice", choice(name), marker)
