"""Forms for requesting an approval, answering the request and withdrawing a release."""

from typing import Any

from django import forms
from django.db.models import QuerySet

from planner.models import Review, User

TEXT = forms.Textarea(attrs={"rows": 3})


class ReviewRequestForm(forms.Form):
    """Requests an approval from selected reviewers, with an optional due date and message."""

    reviewers = forms.ModelMultipleChoiceField(
        User.objects.none(),
        label="Reviewers",
        widget=forms.CheckboxSelectMultiple(),
        error_messages={"required": "Select at least one reviewer."},
    )
    wanted_by = forms.DateField(
        label="Due date (optional)",
        help_text="Reviewers will see this date in the request.",
        required=False,
        widget=forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"}),
    )
    note = forms.CharField(
        label="Message to reviewers (optional)",
        max_length=4000,
        required=False,
        widget=TEXT,
        strip=True,
    )

    def __init__(self, *args: Any, reviewers: QuerySet[User], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["reviewers"]
        assert isinstance(field, forms.ModelMultipleChoiceField)  # noqa: S101 - told to mypy
        field.queryset = reviewers
        if not self.is_bound and len(reviewers) == 1:
            field.initial = list(reviewers)


class ReviewForm(forms.Form):
    """A reviewer's answer to an approval request. The clicked button supplies ``answer``."""

    answer = forms.ChoiceField(
        choices=[(choice, choice.label) for choice in Review.Answer if choice]
    )
    comment = forms.CharField(label="Comment", max_length=20000, required=False, widget=TEXT)

    def clean(self) -> dict[str, Any]:
        """Require a comment if the reviewer requests changes."""
        values = super().clean() or self.cleaned_data
        if values.get("answer") == Review.Answer.RETURNED and not values.get("comment"):
            self.add_error("comment", "Describe the changes that are needed.")
        return values


class WithdrawReleaseForm(forms.Form):
    """Asks for the reason that a release is being withdrawn."""

    because = forms.CharField(
        label="Reason",
        help_text=(
            "Only your team can see the reason. Anyone who verifies the PDF will see that this "
            "version has been withdrawn."
        ),
        max_length=1000,
        widget=TEXT,
    )
