"""Finds the hidden rows and number formats of an .xls workbook, which calamine does not return."""

import io
from collections.abc import Iterator

import xlrd

from planner.engine.importers.vms.shown_cells import added_text, is_percent, percent_text


class XlsCells:
    """Does for an .xls workbook what ``ShownCells`` does for an .xlsx one."""

    def __init__(self, data: bytes) -> None:
        self.book = xlrd.open_workbook(
            file_contents=data,
            formatting_info=True,
            on_demand=True,
            ragged_rows=True,
            ignore_workbook_corruption=True,  # Some exporters write such files, which Excel opens.
            logfile=io.StringIO(),  # It would write to the pipe that carries the result.
        )
        formats = self.book.format_map
        self.codes = [formats[style.format_key].format_str or "" for style in self.book.xf_list]

    def hidden_rows(self, name: str) -> set[int]:
        if name not in self.book.sheet_names():  # a chart, which only calamine lists
            return set()
        rows = self.book.sheet_by_name(name).rowinfo_map
        return {index + 1 for index, row in rows.items() if row.hidden}

    def read(self, name: str) -> dict[tuple[int, int], str]:
        """Return the texts of a sheet's percentages and errors, by zero-based row and column."""
        percent_styles = {style for style, code in enumerate(self.codes) if is_percent(code)}
        texts = {}
        for place, cell in self._cells(name):
            if cell.ctype == xlrd.XL_CELL_ERROR:
                texts[place] = xlrd.error_text_from_code[int(cell.value)]
            elif cell.ctype == xlrd.XL_CELL_NUMBER and cell.xf_index in percent_styles:
                texts[place] = percent_text(float(cell.value))
        return {place: text for place, text in texts.items() if text}

    def format_texts(self, name: str) -> set[tuple[int, str]]:
        """Return each column with the texts, such as currency signs, that its formats add."""
        by_style = [added_text(code) for code in self.codes]
        return {
            (column, text)
            for (_, column), cell in self._cells(name)
            if cell.ctype == xlrd.XL_CELL_NUMBER and (text := by_style[cell.xf_index or 0])
        }

    def _cells(self, name: str) -> Iterator[tuple[tuple[int, int], xlrd.sheet.Cell]]:
        if name not in self.book.sheet_names():
            return
        for row, cells in enumerate(self.book.sheet_by_name(name).get_rows()):
            for column, cell in enumerate(cells):
                yield (row, column), cell
