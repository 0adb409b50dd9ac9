"""The form for uploading a plan file."""

from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile

from planner.engine.plan_json import MAX_BYTES
from planner.services.plans.wrong_file import wrong_file_message
from planner.web.parts.forms.upload_form import UploadForm

TOO_LARGE = f"The file is larger than the {MAX_BYTES // 1024 // 1024} MiB limit for plan files."


class PlanFileForm(UploadForm):
    """Form for uploading a plan as JSON or as a build plan PDF."""

    file = forms.FileField(
        label="Plan file",
        help_text=(
            "Select a plan that was exported as JSON, or a build plan PDF created by Clusterwright."
        ),
        widget=forms.FileInput(attrs={"accept": ".json,.pdf,application/json,application/pdf"}),
    )

    def clean_file(self) -> UploadedFile[Any]:
        """Reject an oversized file, or one that belongs on another upload page.

        For other lists and reports, the error says where to upload them.
        """
        file: UploadedFile[Any] = self.cleaned_data["file"]
        if (file.size or 0) > MAX_BYTES:
            raise forms.ValidationError(TOO_LARGE)
        if message := wrong_file_message(file.read()):
            raise forms.ValidationError(message)
        file.seek(0)
        return file
