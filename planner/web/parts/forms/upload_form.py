"""Base form and fields for file uploads. Rejected files are recorded in the server log."""

from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile

from planner.services.uploads import log_refused


class FilesInput(forms.FileInput):
    allow_multiple_selected = True


class FilesField(forms.FileField):
    """A field for any number of uploaded files, including none."""

    widget = FilesInput

    def clean(self, data: Any, initial: Any = None) -> list[UploadedFile[Any]]:
        return [super(FilesField, self).clean(file, initial) for file in data or ()]


class UploadForm(forms.Form):
    """Base form that logs every rejected upload, including those that the view rejects."""

    def add_error(self, field: str | None, error: Any) -> None:
        """Add the error, and log the upload if the field holds a file."""
        super().add_error(field, error)
        if field is not None:
            self.log_refused(field)

    def log_refused(self, field: str = "file") -> None:
        """Log the field's uploaded file, if any, as rejected.

        Pages that list the errors themselves call this directly.
        """
        file = self.files.get(self.add_prefix(field))
        if file is not None:
            log_refused(str(self.fields[field].label), file.size or 0)
