"""The wizard's first step: the job, the client, the Windows Server version and the environment."""

from typing import Any

from crispy_forms.layout import Div, Layout
from django import forms
from django.db.models import QuerySet
from django.template.loader import render_to_string

from planner.engine.core.editing.derived_values import default_title
from planner.engine.core.plan import VERSIONS
from planner.engine.core.text.labels import field_info, version_name
from planner.engine.designer.changes.running_cluster import is_description
from planner.engine.designer.questions.answers import Answers
from planner.models import Team
from planner.web.design.wizard.fields import Choice, Option, TextField, select
from planner.web.design.wizard.layout import Include, MoreOptions, choice, side_by_side, stacked
from planner.web.design.wizard.rooms import NAME_FIELDS, RoomCount
from planner.web.design.wizard.step_form import StepForm
from planner.web.parts.forms.report_files import REPORT_TYPES
from planner.web.parts.forms.team_choice import TeamChoice
from planner.web.parts.forms.upload_form import FilesField, FilesInput

SCENARIOS = (
    Option("new_cluster", "Build a new cluster", "Use new servers, or servers that can be erased."),
    Option(
        "existing_cluster",
        "Improve a running cluster",
        "Assess it, extend it, replace hardware or upgrade Windows.",
    ),
    Option(
        "vmware_migration", "Migrate from VMware", "Keep the ESXi hosts as nodes, or replace them."
    ),
    Option(
        "hyper_v_migration",
        "Migrate from Hyper-V or physical servers",
        "Keep standalone hosts as nodes, replace them, or turn servers into VMs.",
    ),
)
UPLOADS: dict[str | None, str] = {"existing_cluster": "report", "vmware_migration": "export"}
ENVIRONMENTS = (Option("production", "Production"), Option("lab", "Lab"))
INSTALLATIONS = (("server_core", "Server Core"), ("desktop_experience", "Desktop Experience"))
LAB_HINT = "Production needs certified hardware, but a lab does not."


class ProjectForm(StepForm):
    def questions(self) -> None:
        answers = self.answers
        if not self.plan.is_change:
            scenario = Choice("What do you want to do?", SCENARIOS, "row")
            self.ask("scenario", scenario, self.plan.scenario or "new_cluster", plain_label="Job")
        versions = ((version, version_name(version)) for version in reversed(VERSIONS))
        self.ask("client", TextField("Client (optional)"), answers.client, plain_label="Client")
        if is_description(self.plan) and "windows_server" in answers.defaults:
            version = select("Windows Server version", [("", "Not known"), *versions])
            self.ask_to_choose("windows_server", version, answers.windows_server, "windows_server")
        else:
            version = select("Windows Server version", versions)
            self.ask("windows_server", version, answers.windows_server)
        self.ask("environment", Choice("Environment", ENVIRONMENTS), answers.environment)
        self.rooms = RoomCount(self)
        title = TextField(
            "Plan title",
            placeholder=default_title(answers.client),
            help_text=field_info("Plan", "title").help,
        )
        self.ask("title", title, answers.title)
        unanswered = "Not checked" if self.plan.is_existing else "Choose for me"
        installation = select("Installation option", [("", unanswered), *INSTALLATIONS])
        installation.help_text = "The default is Server Core for Windows Server 2016 or later."
        self.ask("installation", installation, answers.installation)

    def ask_for_team(self, teams: QuerySet[Team]) -> None:
        """Add the choice of team, which only a new plan needs."""
        self.ask("team", TeamChoice(teams), teams[0].pk)
        self.data = {**self.data, "team": self.sent.get("team", self.initial_texts["team"])}

    def offer_uploads(self) -> None:
        """Add the files that a new plan can start from. ``uploads.py`` reads them."""
        self.fields["report"] = forms.FileField(
            label="Cluster report (optional)",
            required=False,
            help_text=render_to_string("design/project/_report_help.html"),
            widget=forms.FileInput(attrs={"accept": REPORT_TYPES}),
        )
        self.fields["export"] = FilesField(
            label="VMware export (optional)",
            required=False,
            help_text="Select an Excel workbook or .csv files, or enter the VMs in the next step.",
            widget=FilesInput(attrs={"accept": ".xlsx,.xls,.csv,.txt,.tsv,.zip"}),
        )

    def layout(self) -> Layout:
        has_teams = "team" in self.fields and not self["team"].is_hidden
        uploads = [name for name in UPLOADS.values() if name in self.fields]
        return stacked(
            choice("scenario") if "scenario" in self.fields else None,
            *(side_by_side(name, only=f"if-{name}") for name in uploads),
            side_by_side("client", "windows_server"),
            # The team decides who sees a confidential plan, so it is not folded away.
            side_by_side("team") if has_teams else None,
            Div(
                self.rooms.count_layout(),
                choice("environment"),
                Include("design/wizard/_hint.html", text=LAB_HINT),
                css_class="with-hint",
            ),
            self.rooms.names_layout(),
            MoreOptions(
                "title",
                "installation",
                is_answered=bool(self.answers.title),
            ),
        )

    def is_asked(self, name: str) -> bool:
        return name not in NAME_FIELDS or self.data["rooms"] == "2"

    def field_for_part(self, answer: str, part: tuple[Any, str]) -> str | None:
        return f"room_{part[0] + 1}" if answer == "rooms" else None

    def change(self, answers: Answers) -> Answers:
        texts = {
            name: self.value(name) or "" for name in ("client", "title") if self.is_changed(name)
        }
        choices = {
            name: self.value(name)
            for name in ("scenario", "windows_server", "environment")
            if self.is_changed(name) and self.value(name)
        }
        if self.is_changed("installation"):
            choices["installation"] = self.value("installation")
        return answers.given(**texts, **choices, **self.rooms.changes())
