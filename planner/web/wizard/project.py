"""The wizard's first step: the client, the Windows Server version and the environment."""

from crispy_forms.layout import Layout
from django.db.models import QuerySet

from planner.core.derived_values import default_title
from planner.core.labels import field_info, version_name
from planner.core.plan import VERSIONS
from planner.designer.questions.answers import Answers
from planner.models import Team
from planner.web.forms.team_choice import TeamChoice
from planner.web.wizard.fields import Choice, Option, TextField, select
from planner.web.wizard.layout import MoreOptions, choice, note, side_by_side, stacked
from planner.web.wizard.step_form import StepForm

ENVIRONMENTS = (
    Option("production", "Production", "Every component must be certified."),
    Option("lab", "Lab", "Uncertified hardware is accepted."),
)
DETAILS = "You can also record a contact and requirements."


class ProjectForm(StepForm):
    def questions(self) -> None:
        answers = self.answers
        versions = ((version, version_name(version)) for version in reversed(VERSIONS))
        self.ask("client", TextField("Client (optional)"), answers.client, plain_label="Client")
        version = select("Windows Server version", versions)
        self.ask("windows_server", version, answers.windows_server)
        self.ask("environment", Choice("Environment", ENVIRONMENTS, "row"), answers.environment)
        title = TextField(
            "Plan title",
            placeholder=default_title(answers.client),
            help_text=field_info("Plan", "title").help,
        )
        self.ask("title", title, answers.title)

    def ask_for_team(self, teams: QuerySet[Team]) -> None:
        """Add the choice of team, which only a new plan needs."""
        self.ask("team", TeamChoice(teams), teams[0].pk)
        self.data = {**self.data, "team": self.sent.get("team", self.initial_texts["team"])}

    def layout(self) -> Layout:
        has_teams = "team" in self.fields and not self["team"].is_hidden
        return stacked(
            side_by_side("client", "windows_server"),
            # The team decides who sees a confidential plan, so it is not folded away.
            side_by_side("team") if has_teams else None,
            choice("environment"),
            MoreOptions(
                "title",
                note(DETAILS, "requirements/engagement/", "Edit client details"),
                is_answered=bool(self.answers.title),
            ),
        )

    def change(self, answers: Answers) -> Answers:
        texts = {
            name: self.value(name) or "" for name in ("client", "title") if self.is_changed(name)
        }
        choices = {
            name: self.value(name)
            for name in ("windows_server", "environment")
            if self.is_changed(name) and self.value(name)
        }
        return answers.given(**texts, **choices)
