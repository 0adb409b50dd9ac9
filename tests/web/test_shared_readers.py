"""Every form field for a size, speed or duration uses the shared readers.

Many forms create their fields only for certain plans, so the source code is searched for them.
"""

import ast
import re
from pathlib import Path

import pytest
from django.core.exceptions import ValidationError

import planner.web
from planner.engine.core.text import quantities
from planner.web.parts.public_links import PublicLinkForm
from planner.web.plans.search import HardwareForm
from planner.web.proposal.fields import FIELDS
from planner.web.teams.library_forms import DaysForm

READER_MODULES = ("planner.engine.core.text.quantities", "planner.engine.core.text.typed_times")
MEASURE = re.compile(
    r"(?<![a-z])(?:size|memory|capacity|[mgt]i?b|speed|bandwidth|[mg]bit|[mg]bps|duration|latency"
    r"|timeout|interval|ms|seconds|minutes|hours|days|weeks|months|years)(?![a-z])",
    re.IGNORECASE,
)
MAKES_FIELD = re.compile(r"(?:\w|\.(?=f))[Ff]ield$")
NOT_TYPED = re.compile(r"Choice|Boolean|File|holidays|^(?:self|table)\.field$")


def names_in(node):
    return {child.id for child in ast.walk(node) if isinstance(child, ast.Name)}


def reader_names(module):
    """Return the names of the readers that a module imports, and of what it builds from them."""
    names = {"AmountField", "quantities", "typed_times"}  # An AmountField needs a Quantity.
    definitions = {}
    for node in module.body:
        if isinstance(node, ast.ImportFrom) and node.module in READER_MODULES:
            names.update(alias.asname or alias.name for alias in node.names)
        elif isinstance(node, ast.FunctionDef):
            definitions[node.name] = node
        elif isinstance(node, ast.Assign):
            definitions[ast.unparse(node.targets[0])] = node.value
    uses = {name: names_in(node) for name, node in definitions.items()}
    while users := {name for name in uses.keys() - names if uses[name] & names}:
        names |= users
    return names


def fields_without_reader(source):
    """Yield the line of each field that has a measure in its name or label, but no reader."""
    module = ast.parse(source)
    field_names = {}
    for node in ast.walk(module):
        if isinstance(node, ast.Assign):
            field_names[node.value] = node.targets
        if not isinstance(node, ast.Call):
            continue
        if len(node.args) > 1:  # as in ask("size", field)
            field_names[node.args[1]] = node.args[:1]
        function = ast.unparse(node.func)
        if not MAKES_FIELD.search(function) or NOT_TYPED.search(function):
            continue
        labels = [keyword.value for keyword in node.keywords if keyword.arg == "label"]
        words = " ".join(map(ast.unparse, [*field_names.get(node, ()), *node.args[:1], *labels]))
        if MEASURE.search(words) and not names_in(node) & reader_names(module):
            yield node.lineno


@pytest.mark.slow
def test_no_field_skips_the_shared_readers():
    places = []
    for path in Path(planner.web.__file__).parent.rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if "ield(" in source and MEASURE.search(source):
            places += [f"{path}:{line}" for line in fields_without_reader(source)]

    assert not places, "\n".join(places)


@pytest.mark.parametrize(
    "source",
    [
        "cache_gib = forms.FloatField()",
        "self.fields['wait'] = integer_field('Wait (minutes)', 5)",
        "self.ask('speed', TextField('Uplink', read=float))",
        "ParsedField(read=AmountReader().one, label=f'Size of {name}')",
        "COUNT.field('Term in years')",
    ],
)
def test_search_finds_a_field_with_its_own_reader(source):
    assert list(fields_without_reader(source)) == [1]


def test_proposal_fields_read_the_unit_in_their_label():
    for _, label, kind in FIELDS.values():
        if unit := MEASURE.search(label):
            assert kind.field(label).clean(f"3 {unit[0]}") == 3


@pytest.mark.parametrize("form", [PublicLinkForm, DaysForm])
def test_days_are_read_with_or_without_a_unit(form):
    field = form.base_fields["days"]

    for text in ("14", "+14", "14.000", "1_4", "14 days", "14d", "2 weeks"):
        assert field.clean(text) == 14
    for text in ("", "0 days", "9999 days", "14 hours", "1.5 weeks", "2 (months)"):
        with pytest.raises(ValidationError):
            field.clean(text)
    assert field.widget.input_type == "text"


def test_inventory_reads_a_speed_with_or_without_a_unit():
    field = HardwareForm.base_fields["speed"]

    assert [field.clean(text) for text in ("1.125", "25 GbE", "")] == [1.125, 25, None]


def test_months_and_years_are_converted():
    for text in ("18", "18 (agreed)", "18 months", "1,5 years", "1.5 (years)"):
        assert quantities.RENEWAL_MONTHS.read(text) == 18
    assert quantities.YEARS.read("36 months") == 3
    with pytest.raises(ValueError, match="weeks"):
        quantities.RENEWAL_MONTHS.read("6 (weeks)")
    with pytest.raises(ValueError, match="whole number of years"):
        quantities.YEARS.read("18 months")
