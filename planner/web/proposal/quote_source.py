"""The form that takes a distributor's quote, as pasted rows or as a file."""

from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import UploadedFile

from planner.engine.importers.quote_sheets import quote_in
from planner.engine.importers.quotes import Quote, SheetDetails
from planner.engine.importers.table_export import csv_text
from planner.engine.importers.text_tables import parse_pasted_cells
from planner.engine.plan_json import adapter
from planner.web.parts.grid.row_paste import read_uploaded_sheets

NO_PDF = (
    "A PDF cannot be read. Ask the distributor for an Excel or .csv file, or copy the table into "
    "a spreadsheet and paste its cells."
)


class QuoteSourceForm(forms.Form):
    """A valid form has the ``quote``. The review posts it back as ``text``, so it is not stored."""

    use_required_attribute = False
    text = forms.CharField(
        label="Paste the quote's rows, with its header and totals",
        required=False,
        strip=False,
        widget=forms.Textarea({"rows": 10, "class": "mono", "spellcheck": "false"}),
    )
    file = forms.FileField(
        label="Or select its Excel or .csv file",
        required=False,
        widget=forms.FileInput({"accept": ".xlsx,.xls,.csv,text/csv"}),
    )
    quote: Quote

    def clean(self) -> dict[str, Any]:
        values = self.cleaned_data
        file, text = values.get("file"), values.get("text", "")
        if self.errors:
            return values
        delimiter = "," if "is-csv" in self.data else _find_delimiter(text)
        try:
            if file:
                self.quote = _quote_in_file(file)
            else:
                sheet = _posted_sheet(self.data.get("sheet", ""))
                self.quote = Quote(_pasted_rows(text, delimiter), sheet)
        except ValueError as error:
            raise ValidationError({"file" if file else "text": str(error)}) from None
        return values

    @property
    def rows_as_text(self) -> str:
        """Return the cells for the review to post back. No spreadsheet opens this text."""
        return csv_text(self.quote.cells, escape=str)

    @property
    def sheet_as_text(self) -> str:
        return str(adapter(SheetDetails).dump_json(self.quote.sheet).decode())


def _quote_in_file(file: UploadedFile[Any]) -> Quote:
    if file.read(5) == b"%PDF-":
        raise ValueError(NO_PDF)
    file.seek(0)
    return quote_in(read_uploaded_sheets(file))


def _posted_sheet(text: str) -> SheetDetails:
    try:
        details: SheetDetails = adapter(SheetDetails).validate_json(text or "{}")
    except ValueError:
        raise ValueError("The review could not be read. Select the quote's file again.") from None
    return details


def _find_delimiter(text: str) -> str:
    return next((sign for sign in "\t|;" if sign in text), ",")


def _pasted_rows(text: str, delimiter: str) -> list[list[str]]:
    if not text.strip():
        raise ValueError("Paste the quote's rows, or select its file.")
    try:
        return parse_pasted_cells(text, delimiter)
    except ValueError as error:
        raise ValueError(f"The pasted text {error}.") from None
