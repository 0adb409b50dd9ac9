"""Checks that stop a new field of the plan from leaking, repeating or changing fingerprints."""

import ast
import json
import re
from pathlib import Path
from typing import get_args

from planner.core.labels import FIELDS
from planner.core.plan import Plan
from planner.core.references import field_annotations, part_of, ref_of
from planner.schema import Cable
from planner.schema.field_info import field_infos

ROOT = Path(__file__).resolve().parents[2]
ALWAYS_WRITTEN = ROOT / "tests" / "data" / "fields-always-written.json"
FIELD_KEY = re.compile(r"([A-Z][a-z]\w*)\.([a-z_0-9]+|\*)")
FILE_ENDINGS = {"ps1", "psd1", "psm1", "txt", "xml", "htm"}


def holds_text(annotation):
    """Return whether a user can type arbitrary text or an address into a field of this type."""
    return annotation in (str, Cable) or any(map(holds_text, get_args(annotation)))


def find_text_fields(model=Plan, *, in_list=False):
    """Yield the name and traits of each text field, and whether it belongs to a list item.

    Names and references are left out, because every copy needs them. So are the fields of a
    hardware model, and those inside an object that is removed as a whole.
    """
    for name, annotation in field_annotations(model).items():
        info, inner = field_infos(model)[name], part_of(model, name)
        is_name = name in ("name", "title") and type(None) not in get_args(annotation)
        if holds_text(annotation) and not (is_name or ref_of(annotation) or info.in_library):
            yield f"{model.__name__}.{name}", info, in_list
        elif inner and not (info.client_data or info.in_library):
            yield from find_text_fields(inner[0], in_list=inner[1])


def find_field_keys(path):
    """Yield each class and field name that a source file spells out as text."""
    text = path.read_text("utf-8")
    if path.suffix == ".toml":
        lines = re.findall(r'^fields = ("""[^"]*|"[^"]*)', text, re.MULTILINE)
        yield from FIELD_KEY.findall(" ".join(lines))
        return
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Constant(str(value)) if key := FIELD_KEY.fullmatch(value):
                if key[2] not in FILE_ENDINGS:
                    yield key.groups()
            case ast.Call(
                ast.Name("label" | "choices" | "field_info"),
                [ast.Constant(str(model)), ast.Constant(str(name))],
            ):
                yield model, name


def test_every_text_field_states_whether_it_is_client_data():
    undecided = {name for name, info, _ in find_text_fields() if info.client_data is None}

    assert not undecided, "Add client_data=True or client_data=False to these fields."


def test_every_text_field_of_a_list_item_states_whether_it_is_unique():
    fields = find_text_fields()

    undecided = {name for name, info, in_list in fields if in_list and info.unique is None}

    assert not undecided, "Add unique=True or unique=False to these fields."


def test_every_new_field_is_marked_as_added():
    """The file lists the fields that released versions always write, so it must never change."""
    released = json.loads(ALWAYS_WRITTEN.read_text("utf-8"))
    expected = {f"{model}.{name}" for model, names in released.items() for name in names.split()}

    always_written = {
        f"{model}.{name}"
        for model, infos in FIELDS.items()
        for name, info in infos.items()
        if not info.added
    }

    assert always_written == expected, "A new field needs added=True, or fingerprints will change."


def test_every_field_that_a_table_names_exists():
    source = ROOT / "planner"
    paths = [*source.rglob("*.py"), *source.rglob("*.toml")]
    keys = {(*key, path.name) for path in paths for key in find_field_keys(path)}

    unknown = {
        f"{model}.{name} in {file}"
        for model, name, file in keys
        if model not in FIELDS or name not in ("*", *FIELDS[model])
    }

    assert ("Nic", "driver", "questions.toml") in keys
    assert not unknown
