"""Forms for creating, emailing and password-protecting share links."""

from typing import Any

from django import forms
from django.utils import timezone

from planner.models import Action, Revision, ShareLink
from planner.services.clients.client_change import since_client_change
from planner.services.links.proposal_links import proposals_of
from planner.web.parts.plan_access import OpenedPlan
from planner.web.parts.public_links import LONGEST_PASSWORD, PublicLinkForm

NEWEST = "newest"  # the newest revision
RELEASED = "released"  # the newest release
PROPOSED = "proposal"  # the newest published proposal, in the Send page's link
PROPOSAL = ShareLink.Shows.PROPOSAL
MAX_CHOICES = 25  # maximum number of releases, and of revisions, to choose from
PLAN_CONTENTS = [choice for choice in ShareLink.Shows.choices if choice[0] != PROPOSAL]
IS_PROPOSAL_VERSION = (
    "You selected a version of the proposal, which shows prices. Select a version of the plan, or "
    "select “Proposal with prices” under Content."
)
IS_PLAN_VERSION = (
    "You selected a version of the plan. Select a version of the proposal, or other content."
)


class VersionField(forms.ChoiceField):
    def valid_value(self, value: str) -> bool:
        return value == PROPOSED or super().valid_value(value)


class ShareLinkForm(PublicLinkForm):
    """Form for creating a share link, which selects the release or revision and what to show.

    ``shows`` is how much of the plan the link reveals. ``shown`` is which version: one of the three
    constants above, a release ("version-2"), a released proposal ("proposal-2") or a revision
    ("14").
    """

    field_order = ("label", "shows", "shown", "days", "password")

    shows = forms.ChoiceField(
        label="Content",
        choices=PLAN_CONTENTS,
        initial=ShareLink.Shows.ALL,
        widget=forms.RadioSelect,
        help_text="The design shows the hardware, subnets and VM names. Findings can name any "
        "value in the plan. The PDF contains all IP addresses, serial numbers, notes and imported "
        "inventory data.",
    )
    shown = VersionField(label="Version or revision", initial=NEWEST)

    def __init__(self, *args: Any, opened: OpenedPlan, shown: str = "", **kwargs: Any) -> None:
        """Offer the plan's releases and revisions, and to the team also the project's proposals.

        Preselect ``shown``, or else the latest release. Prices are never a default.
        """
        super().__init__(*args, **kwargs)
        row = self.row = opened.row
        all_releases = row.releases.without_prices().select_related("revision")
        releases = since_client_change(all_releases, row)
        self.releases = {f"version-{release.number}": release for release in releases[:MAX_CHOICES]}
        may_share_prices = Action.SHARE in opened.team_may
        proposals = proposals_of(row.proposal_plan)[:MAX_CHOICES] if may_share_prices else []
        self.proposals = {f"proposal-{proposal.number}": proposal for proposal in proposals}

        choices = self._version_choices()
        field: forms.ChoiceField = self.fields["shown"]  # type: ignore[assignment]
        field.choices = list(choices.items())
        if self.proposals:
            content: forms.ChoiceField = self.fields["shows"]  # type: ignore[assignment]
            content.choices = [*PLAN_CONTENTS, (PROPOSAL, "Proposal with prices")]
            field.help_text = "A link to the proposal never shows unpublished changes."
            if self._is_proposal(shown):
                content.initial = PROPOSAL
                self.fields["label"].initial = row.client_name
        self.has_preset_version = shown in choices
        if shown in choices:
            field.initial = shown
        elif any(release.standing == "valid" for release in releases):
            field.initial = RELEASED

    @property
    def more_options(self) -> list[forms.BoundField]:
        return [self[name] for name in ("shown", "days", "password")]

    @property
    def shows_more_options(self) -> bool:
        """Return whether the user must see those fields, which are otherwise folded away."""
        return self.has_preset_version or any(
            field.errors or (self.is_bound and field.name in self.changed_data)
            for field in self.more_options
        )

    @property
    def follows_releases(self) -> bool:
        return bool(self.fields["shown"].initial == RELEASED)

    def _is_proposal(self, version: str) -> bool:
        return version == PROPOSED or version in self.proposals

    def clean_shown(self) -> str:
        version: str = self.cleaned_data["shown"]
        content = self.cleaned_data.get("shows")
        fits_any_content = version in (NEWEST, RELEASED)
        if content and not fits_any_content and self._is_proposal(version) != (content == PROPOSAL):
            message = IS_PLAN_VERSION if content == PROPOSAL else IS_PROPOSAL_VERSION
            raise forms.ValidationError(message, code="other_content")
        return version

    def _version_choices(self) -> dict[str, str]:
        choices = {}
        if self.releases:
            choices[RELEASED] = "Always the latest published version"
        choices[NEWEST] = "Always the latest revision"
        for key, release in self.releases.items():
            choices[key] = f"{release} (revision {release.revision.number})"
        for revision in since_client_change(self.row.revisions.all(), self.row)[:MAX_CHOICES]:
            choices[str(revision.number)] = _format_revision_label(revision)
        for key, proposal in self.proposals.items():
            choices[key] = f"Proposal, {str(proposal).lower()}"
        return choices

    @property
    def chosen(self) -> dict[str, Any]:
        """Return the arguments for ``sharing.create_link``. Call ``is_valid()`` first."""
        values = {**self.cleaned_data, "row": self.row}
        target = values.pop("shown")
        if values["shows"] == PROPOSAL:
            proposal = self.proposals.get(target)
            values["row"] = self.row.proposal_plan
            return {**values, "release": proposal, "follows_releases": proposal is None}
        if target == RELEASED:
            return {**values, "follows_releases": True}
        if target in self.releases:
            return {**values, "release": self.releases[target]}
        return {**values, "revision": None if target == NEWEST else int(target)}


def _format_revision_label(revision: Revision) -> str:
    day = timezone.localdate(revision.made_at)
    return f"Revision {revision.number}, {day.day} {day:%B %Y}"


class LinkPasswordForm(forms.Form):
    password = forms.CharField(
        label="Password",
        strip=False,
        max_length=LONGEST_PASSWORD,
        widget=forms.PasswordInput(attrs={"autocomplete": "off"}),
    )


class NewPasswordForm(forms.Form):
    """Sets a new password for a link. An empty value removes the password."""

    password = PublicLinkForm.base_fields["password"]
