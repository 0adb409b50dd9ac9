import copy
import json

import jsonschema
import pytest
from hypothesis import given, settings, strategies as st

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations, part_of
from planner.engine.core.text.labels import FIELDS, choices
from planner.engine.schema import Drive
from tests.support.builders import EXAMPLES

MINIMAL = {
    "format": "cluster-plan/1",
    "title": "A",
    "environment": "lab",
    "windows_server": "2019",
}
FILES = sorted(EXAMPLES.glob("*.json"))
SCHEMA = jsonschema.Draft202012Validator(plan_json.schema())


def errors_of(document):
    with pytest.raises(plan_json.InvalidPlanError) as caught:
        plan_json.loads(document if isinstance(document, bytes | str) else json.dumps(document))
    return [str(error) for error in caught.value.errors]


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_canonical_form_is_stable_and_matches_schema(file):
    plan = plan_json.loads(file.read_bytes())

    text = plan_json.dumps(plan)

    assert plan_json.dumps(plan_json.loads(text)) == text
    SCHEMA.validate(json.loads(text))
    SCHEMA.validate(json.loads(file.read_text()))


@pytest.mark.parametrize("file", FILES, ids=lambda file: file.stem)
def test_plan_is_written_as_compact_json_if_usual_formatting_would_exceed_size_limit(
    file, monkeypatch
):
    plan = plan_json.loads(file.read_bytes())
    usual = plan_json.dumps(plan)
    monkeypatch.setattr(plan_json, "MAX_BYTES", len(usual.encode()) - 1)

    text = plan_json.dumps(plan)

    assert len(text) < 0.7 * len(usual)
    assert plan_json.loads(text) == plan
    SCHEMA.validate(json.loads(text))


def test_minimal_document_gets_every_default():
    plan = plan_json.loads(json.dumps(MINIMAL))

    assert plan == Plan(title="A", environment="lab", windows_server="2019")
    assert plan.capacity.node_failures_to_tolerate == 1
    assert plan.capacity.volume_free_percent == 15


@pytest.mark.parametrize(
    ("document", "expected"),
    [
        (b"\xff\xfe", ["The file is not valid UTF-8 text (error at byte 1)."]),
        ("nope", ["The file is not valid JSON: Expecting value at line 1, column 1."]),
        ("[1]", ["The file is valid JSON, but a plan must be a single JSON object."]),
        (
            "[" * 10_000,
            [
                (
                    "The JSON in this file is nested 10000 levels deep, but the limit for a plan "
                    "is 40 levels."
                )
            ],
        ),
        ("{}", ["format: must be “cluster-plan/1” for a plan, but is missing or is not a string."]),
        (
            {**MINIMAL, "format": "cluster-plan/9"},
            ["format: must be “cluster-plan/1” for a plan, but is “cluster-plan/9”."],
        ),
        ('{"title": NaN}', ["The file contains NaN, which is not a valid JSON number."]),
        (
            '{"format": "cluster-plan/1", "format": "cluster-plan/1"}',
            ["format: The key “format” appears more than once in the same object."],
        ),
        ({**MINIMAL, "colour": 1}, ["colour: is not a recognized key"]),
        ({**MINIMAL, "node": []}, ["node: is not a recognized key (did you mean “nodes”?)"]),
        ({**MINIMAL, "title": "x" * 201}, ["title: must be no longer than 200 characters"]),
        ({**MINIMAL, "title": 5}, ["title: must be a string"]),
        ({**MINIMAL, "title": "a\x00b"}, ["title: must not contain a NUL character"]),
        (
            {**MINIMAL, "nodes": [{"name": "A", "memory_gib": 2**53 + 2}]},
            ["nodes[0].memory_gib: contains a number that is too large"],
        ),
        (
            {**MINIMAL, "nodes": [{"name": "A", "memory_gib": -1, "numa_nodes": 1.5}]},
            [
                "nodes[0].memory_gib: must be at least 0",
                "nodes[0].numa_nodes: must be a whole number",
            ],
        ),
        (
            {**MINIMAL, "nodes": [{"x64": True}]},
            ["nodes[0].name: is required", "nodes[0].x64: is not a recognized key"],
        ),
        ({**MINIMAL, "processor": None}, ["processor: is not a recognized key"]),
        ({**MINIMAL, "host": None}, ["host: must be an object"]),
        (
            {**MINIMAL, "networks": [{"name": "A", "subnet": "10.0.0.1/24", "gateway": "10.0.0"}]},
            [
                "networks[0].subnet: has host bits set. Enter 10.0.0.0/24 instead",
                "networks[0].gateway: is not a valid IPv4 or IPv6 address",
            ],
        ),
        (
            {**MINIMAL, "sites": [{"name": "Berlin"}, {"name": "BERLIN"}]},
            ["sites[1]: has the same name (“BERLIN”) as item 1 in this list"],
        ),
        (
            {**MINIMAL, "nodes": [{"name": "A", "site": "Nowhere"}]},
            ["nodes[0].site: refers to “Nowhere”, but there is no site with that name"],
        ),
        (
            {**MINIMAL, "accepted": [{"rule": "a", "subject": "b", "on": "2026-02-30"}]},
            ["accepted[0].on: is not a valid date"],
        ),
    ],
    ids=str,
)
def test_invalid_document_reports_errors_with_field_paths(document, expected):
    assert errors_of(document) == expected


def test_oversized_document_is_rejected_before_parsing():
    assert errors_of(b" " * (plan_json.MAX_BYTES + 1)) == [
        "The file exceeds the 20 MiB size limit for a plan."
    ]


def test_canonical_form_normalizes_addresses_references_and_numbers():
    document = {
        **MINIMAL,
        "client": {"name": ""},
        "networks": [{"name": "LAN", "subnet": "2001:DB8:0:0::/64", "gateway": "2001:DB8::0001"}],
        "switches": [{"name": "SAN-A", "kind": "fibre_channel"}],
        "nodes": [
            {
                "name": "HV01",
                "memory_gib": 64.0,
                "numa_nodes": 2.0,
                "hbas": [{"name": "H", "switch": "san-a", "wwpn": "50-01-43-80-12-34-56-AB"}],
                "nics": [{"name": "N1"}],
                "interfaces": [{"network": "lan", "via": "n1"}],
            }
        ],
    }

    text = plan_json.dumps(plan_json.loads(json.dumps(document)))
    canonical = json.loads(text)

    assert canonical["client"]["name"] is None
    assert canonical["networks"][0]["subnet"] == "2001:db8::/64"
    assert canonical["networks"][0]["gateway"] == "2001:db8::1"
    assert canonical["nodes"][0]["hbas"][0]["switch"] == "SAN-A"
    assert canonical["nodes"][0]["hbas"][0]["wwpn"] == "50:01:43:80:12:34:56:ab"
    assert canonical["nodes"][0]["interfaces"][0] == {
        "network": "LAN",
        "via": "N1",
        "address": None,
    }
    assert '"memory_gib": 64,' in text
    assert '"numa_nodes": 2,' in text
    assert text.endswith("}\n")


def leaves(value, place=()):
    if isinstance(value, dict):
        for key, each in value.items():
            yield from leaves(each, (*place, key))
    elif isinstance(value, list):
        for index, each in enumerate(value):
            yield from leaves(each, (*place, index))
    yield place


PLACES = [p for p in leaves(json.loads((EXAMPLES / "broken-everything.json").read_text())) if p]


@pytest.mark.slow
@settings(max_examples=120)
@given(
    place=st.sampled_from(PLACES),
    value=st.one_of(
        st.none(),
        st.booleans(),
        st.integers(-5, 5000),
        st.floats(),
        st.text(max_size=5),
        st.just([]),
    ),
)
def test_plan_with_arbitrary_field_value_is_either_rejected_or_survives_json_round_trip(
    place, value
):
    document = json.loads((EXAMPLES / "broken-everything.json").read_text())
    inner = document
    for step in place[:-1]:
        inner = inner[step]
    inner[place[-1]] = copy.deepcopy(value)

    try:
        plan = plan_json.loads(json.dumps(document))
    except plan_json.InvalidPlanError:
        return

    assert plan_json.loads(plan_json.dumps(plan)) == plan


@pytest.mark.slow
@settings(max_examples=300)
@given(
    st.recursive(
        st.none()
        | st.booleans()
        | st.integers()
        | st.floats(allow_nan=False, allow_infinity=False)
        | st.decimals(-(10**6), 10**6, places=5).map(float)
        | st.text(),
        lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(), inner, max_size=3),
        max_leaves=8,
    )
)
def test_canonical_text_matches_standard_json_dumps(content):
    text = json.dumps(content, ensure_ascii=False, indent=2) + "\n"

    assert plan_json.canonical_text(content) == text


def parts_with_fields(part=Plan):
    for name in field_annotations(part):
        yield part, name
        inner = part_of(part, name)
        if inner:
            yield from parts_with_fields(inner[0])


def test_every_field_and_enum_value_has_label():
    generated = plan_json.schema()
    for part, name in parts_with_fields():
        assert name in FIELDS[part.__name__], (part, name)
        published_name = "Team" if part.__name__ == "NicTeam" else part.__name__
        where = generated if part is Plan else generated["$defs"][published_name]
        options = [where["properties"][name], *where["properties"][name].get("anyOf", [])]
        options += [each["items"] for each in options if "items" in each]
        values = [value for each in options for value in each.get("enum", [])]
        assert list(choices(part.__name__, name))[: len(values)] == values, (part, name)


def test_newer_plan_format_fields_are_omitted_from_json_when_unset():
    drives = (Drive(name="Flash"), Drive(name="Disks", model="PM9A3"))

    written = plan_json.document(drives)

    assert ["model" in each for each in written] == [False, True]


def test_top_level_schema_key_is_accepted_and_dropped():
    named = {"$schema": "./cluster-plan.schema.json", **MINIMAL}

    assert plan_json.loads(json.dumps(named)) == plan_json.loads(json.dumps(MINIMAL))
    SCHEMA.validate(named)
    assert "$schema" not in plan_json.dumps(plan_json.loads(json.dumps(named)))


def test_schema_key_in_nested_object_is_rejected():
    assert errors_of({**MINIMAL, "client": {"$schema": "x"}}) == [
        "client.$schema: is not a recognized key"
    ]


@pytest.mark.parametrize(
    "values",
    [
        {"migration": {}},
        {"vms": [{"name": "App", "source": {}}]},
        {"vms": [{"name": "App", "source": {"host": ""}}]},
    ],
)
def test_empty_object_means_the_same_before_and_after_saving(values):
    plan = plan_json.loads(json.dumps(MINIMAL | values))

    assert plan_json.loads(plan_json.dumps(plan)) == plan
