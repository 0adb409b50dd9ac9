"""Radio buttons that follow the designer's suggestion until the user selects another option."""

from planner.web.wizard.fields import Choice
from planner.web.wizard.step_form import Include, Live, StepForm, choice


class SuggestedChoice:
    """Adds a choice to ``form``, whose value is empty for as long as the suggestion is selected.

    The page sends back what it suggested, because that can differ from the stored plan's value.
    """

    def __init__(self, form: StepForm, name: str, field: Choice, entered: str | None) -> None:
        self.form, self.name, self.suggestion = form, name, ""
        form.ask(name, field, entered)
        if name in form.sent and form.sent[name] == form.sent.get(f"{name}_suggested"):
            form.sent = {**form.sent, name: ""}

    def suggest(self, value: str | None) -> None:
        """Select an option, unless the user has."""
        form = self.form
        if not form.entered(self.name):
            form.shown[self.name] = self.suggestion = value or ""
            form.data = {**form.data, self.name: self.suggestion}

    def layout(self) -> Live:
        marker = Include("wizard/_suggested_choice.html", suggested=self)
        return Live(f"{self.name}-choice", choice(self.name), marker)
