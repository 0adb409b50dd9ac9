"""A misspelled path would look like an empty value, so the designer's paths are checked twice.

``Edit`` and ``stage`` check whole paths when the code runs. The source is also searched, which
covers the branches that no other test reaches.
"""

import ast
import re
from pathlib import Path

import pytest

from planner.engine import designer
from planner.engine.core.paths import PatternError, check_pattern
from planner.engine.core.plan import Plan
from planner.engine.core.structure import shape_of
from planner.engine.designer.edit import Edit
from planner.engine.designer.questions.answers import QUESTIONS
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stage import stage

MODULES = sorted(Path(designer.__file__).parent.rglob("*.py"))
PATTERN = re.compile(r"[a-z_]+(/[a-z][a-z0-9_]*|/\*)+")
PATTERN_SUFFIX = re.compile(r"(/[a-z_]+)+")  # as in f"{NICS}/switch"


def field_names(part_class):
    for name, nested in shape_of(part_class).items():
        yield name
        if nested:
            yield from field_names(nested[0])


STEPS = {*field_names(Plan), "*", ""}


def texts_among(nodes):
    constants = [node.value for node in nodes if isinstance(node, ast.Constant)]
    return [constant for constant in constants if isinstance(constant, str)]


def is_valid_pattern(text):
    try:
        check_pattern(Plan, text)
    except PatternError:
        return False
    return True


def path_fragments(node):
    """Return the field names and pieces of paths that a syntax node passes to the designer."""
    match node:
        case ast.Call(func=ast.Attribute(value=ast.Name("edit"))):
            return texts_among(node.args)
        case ast.Assign(targets=[ast.Name(name)], value=ast.Tuple(steps)) if name.endswith("names"):
            return texts_among(steps)
        case ast.JoinedStr(pieces):
            return [text for text in texts_among(pieces) if PATTERN_SUFFIX.fullmatch(text)]
    return []


def answer_names(node):
    match node:
        case ast.Compare(left=name, comparators=[ast.Attribute(attr="answers")]):
            return texts_among([name])
        case ast.Call(func=ast.Attribute(ast.Attribute(attr="answers"), "get"), args=[name, *_]):
            return texts_among([name])
    return []


def misspellings(source):
    nodes = list(ast.walk(ast.parse(source)))
    patterns = [text for text in texts_among(nodes) if PATTERN.fullmatch(text)]
    mistakes = {pattern for pattern in patterns if not is_valid_pattern(pattern)}
    for node in nodes:
        mistakes.update(text for text in path_fragments(node) if set(text.split("/")) - STEPS)
        mistakes.update(name for name in answer_names(node) if name not in QUESTIONS)
    return mistakes


@pytest.mark.sampled(2)
@pytest.mark.parametrize(
    "module", MODULES, ids=lambda module: f"{module.parent.name}/{module.name}"
)
def test_designer_spells_every_path_and_answer_correctly(module):
    assert misspellings(module.read_text(encoding="utf-8")) == set()


@pytest.mark.parametrize(
    ("source", "mistake"),
    [
        ('map_parts(plan, "nodes/nics/*", cable)', "nodes/nics/*"),
        ('edit.is_entered(*names, "swich")', "swich"),
        ('names = ("netwroks", lan.name)', "netwroks"),
        ('edit.designs(f"{NICS}/crad")', "/crad"),
        ('"prots" in edit.answers', "prots"),
        ('edit.answers.get("crads")', "crads"),
    ],
)
def test_search_finds_misspelling(source, mistake):
    assert misspellings(source) == {mistake}


@pytest.mark.parametrize(
    "ask",
    [
        lambda edit: edit.designs("network"),
        lambda edit: edit.changed(edit.after, "nodes/*/memory"),
        lambda edit: edit.suggest(edit.after, "sites/*/racks", {}),
        lambda edit: edit.is_entered("nodes", "HV01", "memory"),
        lambda edit: edit.may_write("node", "HV01", "memory_gib"),
        lambda edit: edit.may_replace("volumes", "CSV01"),
        lambda edit: edit.is_new("vm", "Small"),
    ],
)
def test_edit_refuses_misspelled_path(ask):
    plan = quick_start({})

    with pytest.raises(PatternError):
        ask(Edit(plan, plan))


@pytest.mark.parametrize(("reads", "fills"), [(["editon"], []), (["edition"], ["editon"])])
def test_stage_refuses_misspelled_pattern(reads, fills):
    with pytest.raises(PatternError):
        stage(reads=reads, fills=fills)(lambda plan, edit: plan)
