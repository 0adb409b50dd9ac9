"""Tests that every plan field declares how it is copied and serialized.

Otherwise, a new field could leak client data, duplicate a value that must be unique, or change the
fingerprints of existing plans.
"""

import ast
import json
import re
from pathlib import Path
from typing import get_args

import pytest

from planner.engine.core.plan import Plan
from planner.engine.core.references import ref_of
from planner.engine.core.structure import field_annotations, part_of, shape_of
from planner.engine.core.text.labels import FIELDS
from planner.engine.schema import Cable
from planner.engine.schema.field_info import field_infos

ROOT = Path(__file__).resolve().parents[2]
ALWAYS_WRITTEN = ROOT / "tests" / "data" / "fields-always-written.json"
FIELD_KEY = re.compile(r"([A-Z][a-z]\w*)\.([a-z_0-9]+|\*)")
# Parsing a file takes much longer than this search.
MAY_NAME_FIELD = re.compile(rf"""{FIELD_KEY.pattern}["']|(label|choices|field_info)\(\s*["']""")
FILE_ENDINGS = {"ps1", "psd1", "psm1", "txt", "xml", "htm"}


def holds_text(annotation):
    """Return whether a user can type arbitrary text or an address into a field of this type."""
    return annotation in (str, Cable) or any(map(holds_text, get_args(annotation)))


def find_text_fields(model=Plan, *, in_list=False):
    """Yield ("Class.field", field metadata, is in a list item) for each text field of a plan.

    Names and references are skipped, because every copy of a plan needs them. Also skipped are the
    fields that describe a hardware model, and the fields of an object that is removed entirely as
    client data.
    """
    for name, annotation in field_annotations(model).items():
        info, inner = field_infos(model)[name], part_of(model, name)
        is_name = name in ("name", "title") and type(None) not in get_args(annotation)
        if holds_text(annotation) and not (is_name or ref_of(annotation) or info.in_library):
            yield f"{model.__name__}.{name}", info, in_list
        elif inner and not (info.client_data or info.in_library):
            yield from find_text_fields(inner[0], in_list=inner[1])


def find_compared_fields(model=Plan):
    """Yield ("Class.field", field metadata) for each field that could lead to a task."""
    for name, inner in shape_of(model).items():
        info = field_infos(model)[name]
        yield f"{model.__name__}.{name}", info
        if inner and info.work != "never":
            yield from find_compared_fields(inner.part_class)


def find_field_keys(path):
    """Yield the (class name, field name) pairs that string literals in a source file refer to.

    An example is ``"Nic.driver"``.
    """
    text = path.read_text("utf-8")
    if path.suffix == ".toml":
        lines = re.findall(r'^fields = ("""[^"]*|"[^"]*)', text, re.MULTILINE)
        yield from FIELD_KEY.findall(" ".join(lines))
        return
    if not MAY_NAME_FIELD.search(text):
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


def test_every_added_field_states_whether_it_is_work():
    undecided = {name for name, info in find_compared_fields() if info.added and not info.work}

    assert not undecided, 'Add work="always", "if_changed" or "never" to these fields.'


def test_every_new_plan_field_is_marked_as_added_so_fingerprints_stay_unchanged():
    """Never change ``fields-always-written.json`` to make this test pass.

    That file lists the fields that released versions of Clusterwright always write to a plan's
    JSON. Mark a new field with ``added=True`` instead, or the fingerprints (content hashes) of
    existing plans will change.
    """
    released = json.loads(ALWAYS_WRITTEN.read_text("utf-8"))
    expected = {f"{model}.{name}" for model, names in released.items() for name in names.split()}

    always_written = {
        f"{model}.{name}"
        for model, infos in FIELDS.items()
        for name, info in infos.items()
        if not info.added
    }

    assert always_written == expected, "A new field needs added=True, or fingerprints will change."


@pytest.mark.slow
def test_every_plan_field_named_in_python_or_toml_string_exists():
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
