"""The form field for choosing which team a new plan belongs to."""

from django import forms
from django.db.models import QuerySet

from planner.models import Team


class TeamChoice(forms.ModelChoiceField[Team]):
    """A select for the plan's team, which is hidden if there is only one team."""

    def __init__(self, teams: QuerySet[Team]) -> None:
        only = teams[0] if len(teams) == 1 else None
        super().__init__(
            queryset=teams,
            label="Team",
            empty_label=None,
            initial=only,
            help_text="" if only else "Everyone on the team can see the plan.",
            widget=forms.HiddenInput() if only else forms.Select(),
        )
