"""Builds distributors' workbooks, and drives the page that reviews a quote."""

import io

from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from xlsxwriter import Workbook

from tests.support.pages import form_data, texts


def cells(text):
    """Return the rows of a table whose cells are separated by bars."""
    return [line.split("|") for line in text.splitlines()]


def workbook(sheets, *, hidden_sheets=(), hidden_rows=(), money_format=None):
    """Return an .xlsx file with ``sheets`` by name. ``hidden_rows`` are indexes in every sheet.

    Cells of digits become numbers, which have ``money_format`` from the third column on.
    """
    file = io.BytesIO()
    with Workbook(file) as book:
        money = book.add_format({"num_format": money_format}) if money_format else None
        for name, rows in sheets.items():
            sheet = book.add_worksheet(name)
            if name in hidden_sheets:
                sheet.hide()
            else:
                sheet.activate()
            for row_index, row in enumerate(rows):
                sheet.set_row(row_index, options={"hidden": row_index in hidden_rows})
                for column, text in enumerate(row):
                    if text.isdecimal():
                        sheet.write_number(
                            row_index, column, int(text), money if column > 1 else None
                        )
                    elif text:
                        sheet.write_string(row_index, column, text)
    return file.getvalue()


class Review:
    """The review of a quote, which is pasted text or the bytes of a workbook."""

    def __init__(self, web, row, quote):
        self.web, self.url = web, f"{reverse('plan-proposal', args=[row.code])}quote/"
        if isinstance(quote, bytes):
            self.page = web.post(self.url, {"file": SimpleUploadedFile("quote.xlsx", quote)})
        else:
            self.page = web.post(self.url, {"text": quote})

    @property
    def form(self):
        return self.page.context["form"]

    @property
    def questions(self):
        return list(self.form.errors)

    @property
    def lede(self):
        return " ".join(texts(self.page, "//main//p[@class='lede']"))

    @property
    def costs(self):
        return [line.cost for line in self.form.lines]

    def answer(self, answers):
        self.page = self.web.post(self.url, form_data(self.page, "review") | answers)
        return self

    def use_first(self, key):
        """Assign the first row to a line, and enter a markup of 10%."""
        return self.answer({f"row-{self.form.rows[0].index}": key, "markup-hardware": "10"})

    def save(self):
        assert self.questions == []
        assert self.answer({"save": self.form.digest}).page.status_code == 302
