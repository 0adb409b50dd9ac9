"""A Django form for any object in a plan, generated from its dataclass."""

import re
from collections.abc import Iterable, Mapping, Sequence
from copy import copy
from dataclasses import fields as dataclass_fields, replace
from typing import Any, get_args

from crispy_forms.bootstrap import AppendedText
from crispy_forms.helper import FormHelper
from crispy_forms.layout import Field, Layout, LayoutObject
from django import forms
from django.core.exceptions import SuspiciousOperation, ValidationError
from django.http import QueryDict
from django.template.loader import render_to_string
from django.utils.html import format_html
from django.utils.safestring import SafeString

from planner.engine.core.field_paths import Leaf, empty_meaning, leaves
from planner.engine.core.plan import Plan
from planner.engine.core.references import WORDS
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.formatting import leaf_value
from planner.engine.core.text.labels import field_info
from planner.engine.schema import DynamicMemory
from planner.web.parts.forms.field_factory import FieldFactory
from planner.web.parts.forms.field_groups import FieldGroup, arrange_fields
from planner.web.parts.forms.fields import NameList, OrderField, sentence
from planner.web.parts.forms.unsuitable_names import drop_unsuitable_choices

# Display names for the objects in each list, used in reference fields.
OBJECTS = {**WORDS, "nics": "NIC", "own_nics": "NIC", "vms": "VM"}
# Initial values for new objects.
INITIAL_VALUES = {("Vm", "virtual_fibre_channel"): False}


def render_unit_label(bound: forms.BoundField, unit: str) -> SafeString:
    unit_id = f"{bound.auto_id}_unit"
    attrs = bound.field.widget.attrs
    if "aria-describedby" not in attrs:
        attrs["aria-describedby"] = f"{unit_id} {bound.aria_describedby or ''}".strip()
    return format_html('<span id="{}">{}</span>', unit_id, unit)


class GroupLayout(LayoutObject):
    """A crispy layout object for a group of fields, of which the rarely used ones are folded.

    ``details`` is passed to the template.
    """

    def __init__(self, shown: Layout, folded: Layout, **details: Any) -> None:
        self.fields = [shown, folded]
        self.details = details

    def render(
        self, form: Any, context: Any, template_pack: Any = None, **options: Any
    ) -> SafeString:
        shown_html, folded_html = (
            layout.render(form, context, template_pack) for layout in self.fields
        )
        values = {"shown": shown_html, "folded": folded_html, **self.details}
        return render_to_string("parts/grid/_field_group.html", values)


class NameChoice(LayoutObject):
    """A crispy layout object that pairs a choice of existing names with inputs for new ones."""

    def __init__(self, field: Any, *, key: str, kinds: Sequence[str], item_title: str) -> None:
        self.fields = [field]
        self.key = key
        self.kinds = kinds
        self.item_title = item_title

    def render(
        self, form: Any, context: Any, template_pack: Any = None, **options: Any
    ) -> SafeString:
        field_html = self.get_rendered_fields(form, context, template_pack, **options)  # type: ignore[no-untyped-call]  # crispy is untyped
        # ``read_new_names`` reads these inputs. "new" replaces the selection, "also" adds to it.
        several = isinstance(form.fields[self.key], NameList | OrderField)
        name = f"{form.add_prefix(self.key)}-{'also' if several else 'new'}"
        new = [(f"{name}-{kind}", OBJECTS[kind]) for kind in self.kinds]
        label = form.fields[self.key].label
        template_context = {
            "inner": field_html,
            "new": new,
            "several": several,
            "label": label,
            "of": self.item_title,
        }
        return render_to_string("parts/grid/_name_choice.html", template_context)


class PartForm(forms.Form):
    """A form for the fields of one plan object. ``part()`` returns the updated object.

    The object keeps the nested lists of the original. ``only`` limits the form by dataclass field
    and ``keys`` by form field, and ``common`` lists the keys to show first. With ``in_row``, the
    object is one of many on a page.

    A ``compact`` form has single-line inputs for a grid, and leaves unsubmitted fields unchanged.
    ``pending_names`` maps each list of the plan to the names that are entered on the page but not
    saved yet, so that the form can offer them as choices. ``starter`` is the name for an object
    that is created without a name field.
    """

    def __init__(
        self,
        data: Mapping[str, Any] | None = None,
        *,
        kind: type,
        original: Any,
        plan: Plan,
        prefix: str,
        only: Sequence[str] = (),
        common: Sequence[str] = (),
        own_nics: Sequence[str] = (),
        readonly: bool = False,
        in_row: bool = False,
        keys: Sequence[str] = (),
        pending_names: Mapping[str, Sequence[str]] | None = None,
        compact: bool = False,
    ) -> None:
        super().__init__(data, prefix=prefix)
        self.kind = kind
        self.original = original
        self.plan = plan
        self.common = common
        self.in_row = in_row
        self.show_errors = True
        self.leaves: dict[str, Leaf] = {}
        self.starter = ""
        self.block_title = ""  # heading if a page has several forms
        self.groups: Sequence[FieldGroup] = ()  # replaces ``common`` and ``block_title``
        self.elsewhere: Sequence[str] = ()  # keys that the page lays out with ``helper_for``
        self.assumed: set[str] = set()  # keys of assumed values
        factory = FieldFactory(plan, own_nics, pending_names or {}, compact)
        for leaf in leaves(kind):
            if keys and leaf.key not in keys:
                continue
            if only and leaf.path[0] not in only:
                continue
            if leaf.name == "format" and kind is Plan:
                continue
            field = factory.make(leaf, self._initial_value(leaf))
            if readonly or (compact and self._is_left_out(leaf.key, field)):
                field = copy(field)  # grid fields are cached and shared
                field.disabled = True
            self.fields[leaf.key] = field
            self.leaves[leaf.key] = leaf
            if leaf.ref is not None and isinstance(field, forms.ChoiceField):
                drop_unsuitable_choices(field.get_bound_field(self, leaf.key), leaf, original, plan)

    def _is_left_out(self, key: str, field: forms.Field) -> bool:
        """Return whether the POST data omits this input, so its value or default is kept."""
        if not self.is_bound or key == "name":
            return False
        return bool(field.widget.value_omitted_from_data(self.data, {}, self.add_prefix(key)))

    def _initial_value(self, leaf: Leaf) -> Any:
        if self.original is not None:
            return leaf.of(self.original)
        if (leaf.part, leaf.name) in INITIAL_VALUES:
            return INITIAL_VALUES[leaf.part, leaf.name]
        defaults = {field.name: field.default for field in dataclass_fields(self.kind)}
        value = defaults.get(leaf.key)
        return value if isinstance(value, bool | int | float | str) else None

    @property
    def helper(self) -> FormHelper:
        """Return the crispy layout: common fields in a grid, and the others collapsed below."""
        groups = self.groups or [FieldGroup(self.block_title, tuple(self.common or self.fields))]
        keys = [key for key in self.fields if key not in self.elsewhere]
        return self._build_helper(map(self._layout_group, arrange_fields(keys, groups)))

    def helper_for(self, keys: Sequence[str], subject: str) -> FormHelper:
        """Return the crispy layout of the fields that belong with the list titled ``subject``."""
        common_keys = tuple(key for key in keys if key in self.common)
        group = FieldGroup("", common_keys, tuple(key for key in keys if key not in common_keys))
        return self._build_helper([self._layout_group(group, subject)])

    def _build_helper(self, groups: Iterable[GroupLayout]) -> FormHelper:
        helper = FormHelper(self)
        helper.form_tag = False
        helper.disable_csrf = True
        helper.include_media = False  # crispy would render a drive's "media" field
        helper.form_show_errors = self.show_errors
        helper.layout = Layout(*groups)
        return helper

    def _layout_group(self, group: FieldGroup, subject: str = "") -> GroupLayout:
        return GroupLayout(
            Layout(*map(self._layout_field, group.shown)),
            Layout(*map(self._layout_field, group.folded)),
            title=group.title,
            of=self._title if self.in_row else group.title or subject,
            opened=self._needs_attention(group.folded),
            preview=self._preview(group.folded),
        )

    def _preview(self, keys: Sequence[str]) -> list[str]:
        """Summarize folded fields: the values that are set or, if there are none, the labels."""
        if self.original is None:
            return [str(self.fields[key].label) for key in keys]
        values = [leaf_value(self.leaves[key], self.original) for key in keys]
        decided = [f"{value.label}: {value.text}" for value in values if value.decided]
        return decided or [value.label for value in values]

    @property
    def main_values(self) -> list[str]:
        """Return the stored values of the common fields that are set, for a folded card."""
        if self.original is None:
            return []
        keys = [key for key in self.common or self.fields if key in self.fields]
        title = "name" if "name" in self.fields else "network"  # already the card's title
        values = (leaf_value(self.leaves[key], self.original) for key in keys if key != title)
        return [f"{value.label}: {value.text}" for value in values if value.decided]

    @property
    def _title(self) -> str:
        return str(getattr(self.original, "name", None) or "")

    def _layout_field(self, key: str) -> Any:
        leaf = self.leaves[key]
        unit = field_info(leaf.part, leaf.name).unit
        field = self.fields[key]
        css_class = "assumed" if key in self.assumed else ""
        if unit:
            return AppendedText(key, render_unit_label(self[key], unit), wrapper_class=css_class)
        if isinstance(field, NameList | OrderField) or isinstance(field.widget, forms.Textarea):
            css_class = f"wide {css_class}".strip()
        layout_field = Field(key, wrapper_class=css_class)
        if leaf.ref is None or field.disabled:
            return layout_field
        item_title = self._title if self.in_row else ""
        return NameChoice(layout_field, key=key, kinds=leaf.ref.to, item_title=item_title)

    def _needs_attention(self, keys: Sequence[str]) -> bool:
        """Return whether one of the fields has an error or a change that is not saved yet."""
        if not (self.is_bound and self.show_errors):
            return False
        return any(key in self.errors or key in self.changed_data for key in keys)

    def part(self, current: Any = None) -> Any:
        """Return the plan object with the posted values applied. Call ``is_valid()`` first.

        If other forms have already changed the same object, pass the changed object as ``current``,
        so that their changes are kept.
        """
        return self._build_part(self.kind, current or self.original, "")

    def _build_part(self, kind: type, old_part: Any, prefix: str) -> Any:
        """Build an object from the form fields whose keys start with ``prefix``.

        The form is flat, so ``processor_model`` holds the ``model`` of the nested ``processor``.
        """
        values: dict[str, Any] = {}
        for name, annotation in field_annotations(kind).items():
            key = prefix + name
            nested = part_of(kind, name)
            if nested is None:
                if key in self.fields:
                    values[name] = self.cleaned_data[key]
                continue
            child_class, is_list = nested
            child_prefix = f"{key}_"
            if is_list or not any(field.startswith(child_prefix) for field in self.fields):
                continue
            old_child = getattr(old_part, name, None)
            values[name] = self._build_part(child_class, old_child, child_prefix)
            is_optional = type(None) in get_args(annotation)
            if is_optional and self._is_cleared(key, old_child, values[name]):
                values[name] = None
        if old_part is not None:
            return replace(old_part, **values)
        is_outermost = not prefix
        if self.starter and is_outermost:
            values.setdefault("name", self.starter)
        return kind(**values)

    def _is_cleared(self, key: str, old_child: Any, new_child: Any) -> bool:
        """Return whether an optional nested object is switched off or left without values."""
        if isinstance(new_child, DynamicMemory):
            return not self.cleaned_data[key]
        # An object that was stored empty stays, so that saving an untouched form changes nothing.
        is_empty: bool = new_child == type(new_child)()
        return is_empty and new_child != old_child

    def hint(self, key: str) -> str:
        """Return the text that says what leaving the field ``key`` empty means.

        Return "" if an empty field simply means that the value is not set.
        """
        leaf = self.leaves[key]
        return (empty_meaning(leaf) or "") if leaf.optional else ""

    def names_of(self, key: str) -> tuple[str, ...]:
        """Return the plan lists, such as "networks", whose items the field ``key`` can name."""
        ref = self.leaves[key].ref
        return tuple(ref.to) if ref else ()

    def claim_name(self, taken: set[str]) -> None:
        """Add the entered name to the casefolded names in ``taken``, or report it as in use."""
        if "name" in self.errors or not (name := self.cleaned_data.get("name")):
            return
        if name.casefold() in taken:
            self.attach_error("name", f"“{name}” is already in use. Enter a different name")
        taken.add(name.casefold())

    def attach_error(self, key: str, message: str) -> bool:
        """Add an error to the field ``key``, and return whether the form has that field."""
        if key not in self.fields:
            return False
        label = self.fields[key].label
        self.add_error(key, ValidationError(sentence(f"{label} {message}")))
        return True


def posted_name(data: QueryDict, key: str) -> str:
    """Return a posted name or path as the plan spells it. Browsers post line breaks as CRLF."""
    return data.get(key, "").replace("\r\n", "\n")


def row_count(data: QueryDict, name: str, limit: int) -> int:
    """Return the number of posted rows, or raise ``SuspiciousOperation`` if it is invalid.

    The count must be a number no higher than ``limit``.
    """
    text = data.get(f"{name}-total", "0")
    if not re.fullmatch(r"[0-9]{1,4}", text, re.ASCII) or int(text) > limit:
        raise SuspiciousOperation(f"{name}-total is {text!r}")
    return int(text)
