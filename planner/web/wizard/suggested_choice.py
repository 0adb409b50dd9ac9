"""Radio buttons that follow the designer's suggestion until the user selects another option."""

from planner.web.wizard.fields import Choice
from planner.web.wizard.layout import Include, Live, choice
from planner.web.wizard.step_form import StepForm


class SuggestedChoice:
    """Adds a choice to ``form``, whose value is empty for as long as the suggestion is selected.

    The page sends back what it suggested, because that can differ from the stored plan's value.
    """

    def __init__(self, form: StepForm, name: str, field: Choice, entered: str | None) -> None:
        self.form = form
        self.name = name
        self.suggestion = ""
        form.ask(name, field, entered)
        if name in form.sent and form.sent[name] == form.sent.get(f"{name}_suggested"):
            form.override_input(name, "")

    def suggest(self, value: str | None) -> None:
        """Preselect the designer's value, unless the user has selected an option."""
        form = self.form
        if not form.text(self.name):
            form.initial_texts[self.name] = self.suggestion = value or ""
            form.data = {**form.data, self.name: self.suggestion}

    def layout(self) -> Live:
        marker = Include("wizard/_suggested_choice.html", suggested=self)
        return Live(f"{self.name}-choice", choice(self.name), marker)
