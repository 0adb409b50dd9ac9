"""Forms for writing comments and for choosing how to be notified of them."""

from typing import Any

from django import forms

from planner.models import CommentEmailFrequency

MAX_CHARACTERS = 5000


class CommentForm(forms.Form):
    """The text of a comment or reply, and whether guests can see it."""

    text = forms.CharField(
        label="Comment",
        max_length=MAX_CHARACTERS,
        error_messages={"required": "Enter a comment."},
    )
    for_guests = forms.BooleanField(label="Visible to guests", required=False)

    def clean_text(self) -> str:
        """Normalize CRLF line endings to LF."""
        text: str = self.cleaned_data["text"]
        return text.replace("\r\n", "\n")


class NotificationForm(forms.Form):
    """Lets a user choose how often to receive emails about comments."""

    choice = forms.TypedChoiceField(
        label="Send notifications",
        choices=CommentEmailFrequency,
        required=False,
        empty_value=None,
        widget=forms.RadioSelect,
    )

    def __init__(self, data: Any = None, *, chosen: str | None) -> None:
        super().__init__(data, initial={"choice": chosen or ""})
