"""The crispy layout objects that the wizard's forms share."""

from collections.abc import Iterator
from typing import Any

from crispy_forms.layout import Div, Field, Layout, LayoutObject
from django.template import Context
from django.template.loader import render_to_string
from django.utils.html import format_html

from planner.web.design.wizard.row_table import RowTable


def choice(name: str) -> Field:
    """Lay out a ``Choice`` field."""
    return Field(name, template="design/wizard/_choice.html")


def checkbox(name: str) -> Field:
    """Lay out a ``Checkbox`` field."""
    return Field(name, template="design/wizard/_checkbox.html")


def side_by_side(*fields: Any, only: str = "") -> Div:
    """Lay out fields in a row. ``only`` names the answer that they depend on in ``wizard.css``."""
    shown_fields = [field for field in fields if field is not None]
    return Div(*shown_fields, css_class=f"row-of {only}".strip())


def stacked(*parts: Any) -> Layout:
    """Lay out the parts that are not None, one below the other."""
    return Layout(*(part for part in parts if part is not None))


class Include(LayoutObject):
    """A template inside a form's layout, which renders the fields ``names`` itself."""

    def __init__(self, template: str, *names: str, **values: Any) -> None:
        self.template = template
        self.fields = list(names)
        self.values = values

    def render(self, form: Any, context: Context, **options: Any) -> str:
        form.rendered_fields.update(self.fields)
        return render_to_string(self.template, {**context.flatten(), **self.values})  # type: ignore[dict-item]  # the keys are names


class Live(LayoutObject):
    """A part of a layout that is updated while the user types. See ``StepForm.show_result``."""

    def __init__(self, html_id: str, *fields: Any) -> None:
        self.html_id = html_id
        self.fields = list(fields)

    def render(self, form: Any, context: Context, **options: Any) -> str:
        return format_html(
            '<div id="{}" hx-swap-oob="innerHTML" data-live>{}</div>',
            self.html_id,
            self.get_rendered_fields(form, context, **options),  # type: ignore[no-untyped-call]
        )


def live_objects(layout: Any) -> Iterator[Live]:
    """Yield the ``Live`` objects at any depth of a layout."""
    for part in getattr(layout, "fields", ()):
        if isinstance(part, Live):
            yield part
        else:
            yield from live_objects(part)


def rows(table: RowTable, title: str, add: str, help_text: str = "") -> Include:
    """Lay out a table under a title, with a button labeled ``add``."""
    return Include(
        "design/wizard/_row_table.html",
        *table.names,
        table=table,
        title=title,
        add=add,
        help_text=help_text,
    )


def note(text: str, page: str, link: str) -> Include:
    """Describe what a step cannot express, with a link to the plan's page that can."""
    return Include("design/wizard/_note.html", text=text, page=page, link=link)


class MoreOptions(LayoutObject):
    """The step's less common fields, followed by the links to its details.

    They are folded unless one has changed, or holds an earlier answer (``is_answered``).
    """

    def __init__(self, *fields: Any, is_answered: bool = False) -> None:
        self.is_answered = is_answered
        self.fields = [field for field in fields if field is not None]

    def render(self, form: Any, context: Context, **options: Any) -> str:
        names = [field.name for field in self.get_field_names()]  # type: ignore[no-untyped-call]
        has_errors = any(name in form.errors for name in names)
        values = {
            **context.flatten(),
            "fields": self.get_rendered_fields(form, context, **options),  # type: ignore[no-untyped-call]
            "is_open": self.is_answered or form.is_changed(*names) or has_errors,
        }
        return render_to_string("design/wizard/_more_options.html", values)  # type: ignore[arg-type]  # the keys are names
