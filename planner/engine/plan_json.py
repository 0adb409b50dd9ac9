"""Reads, validates and writes plans in the ``cluster-plan/1`` JSON format.

``loads`` parses a ``core.Plan``, ``dumps`` writes its canonical form, and ``schema`` returns the
format's JSON Schema. Every validation error gives its location in the document.
"""

import hashlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, is_dataclass
from difflib import get_close_matches
from typing import Any

from pydantic import TypeAdapter, ValidationError
from pydantic_core import to_json

from planner.engine.core import sections
from planner.engine.core.caching import cache_for_process
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.faults import FieldFault, InputError
from planner.engine.core.paths import is_value_pattern
from planner.engine.core.plan import FORMAT, Plan
from planner.engine.core.references import reference_faults
from planner.engine.schema.field_info import fields_with
from planner.engine.schema.fields import without_fraction

PlanError = FieldFault

SCHEMA = "$schema"  # lets editors find the schema; accepted in a document, but not stored
MAX_BYTES = 20 * 1024 * 1024
MAX_DEPTH = 40
MAX_ERRORS = 100
MAX_NUMBER = 2**53  # Other readers of JSON would round larger ones.
PLAIN = frozenset((str, int, bool, type(None)))
# Matches everything except structural brackets: strings (the last may be unterminated) and any
# other text.
ALL_BUT_BRACKETS = re.compile(r'"(?:[^"\\]++|\\.)*+"?|[^"\[\]{}]++', re.DOTALL)
LONE_SURROGATE = re.compile("[\ud800-\udfff]")
# Matches whatever ``_check_text`` might reject, so that other documents can skip that check.
SUSPICIOUS = re.compile(r"\\u|[\x00\ud800-\udfff]|[0-9]{16}|[0-9][eE]")
# Separate patterns that start with a literal are found many times faster than one alternation.
ENCODERS_DIFFER = tuple(map(re.compile, (rb"0\.0000", rb"e-(?<=\de-)", b"NaN", b"Infinity")))


class InvalidPlanError(InputError):
    """The document is not a valid plan. ``errors`` lists all problems found."""

    def __init__(self, errors: Iterable[PlanError]) -> None:
        self.errors = tuple(errors)
        super().__init__("; ".join(map(str, self.errors)))

    @property
    def faults(self) -> tuple[PlanError, ...]:
        """Return ``errors``. Every ``ClusterwrightError`` exposes its errors as ``faults``."""
        return self.errors


def loads(document: bytes | str) -> Plan:
    """Parse a plan, or raise ``InvalidPlanError`` with every error and its location."""
    text = validate_document_text(document)
    try:
        plan = adapter().validate_json(text)
    except ValidationError as error:
        raise InvalidPlanError(_plan_errors(error)) from None
    errors = [*_name_errors(plan), *_baseline_errors(plan)]
    if errors:
        raise InvalidPlanError(errors)
    return canonical(plan)


def _name_errors(plan: Plan, *parent: str) -> Iterator[PlanError]:
    """Yield the duplicate and unknown names of a plan, which is at ``parent`` in its document."""
    for fault in reference_faults(plan)[:MAX_ERRORS]:
        yield PlanError(place_in_document((*parent, *fault.place)), fault.message)
    for index, assumption in enumerate(plan.assumed):
        if not is_value_pattern(Plan, assumption.field):
            place = place_in_document((*parent, "assumed", index, "field"))
            yield PlanError(place, f"“{assumption.field}” is not a valid plan field")


def _baseline_errors(plan: Plan) -> Iterator[PlanError]:
    if plan.baseline is None:
        return
    if plan.baseline.is_change:
        message = "must be removed, because a baseline cannot have a baseline of its own"
        yield PlanError("baseline.baseline", message)
    yield from _name_errors(plan.baseline, "baseline")


def dumps(plan: Plan) -> str:
    """Serialize a plan as canonical JSON, so that equal plans produce identical text.

    If the result would be too large for ``loads``, it is written on one line without default
    values.
    """
    text = canonical_text(document(plan))
    if len(text.encode()) <= MAX_BYTES:
        return text
    # ``compact`` omits the format because it is a default value, but ``loads`` requires it.
    members = compact(Plan, plan).decode().removeprefix("{")
    return f'{{"format":"{FORMAT}",{members}\n'


def canonical_text(content: Any) -> str:
    return canonical_bytes(content).decode()


def canonical_bytes(content: Any) -> bytes:
    """Format data as ``json.dumps`` does with a two-space indent, plus a final newline.

    Fingerprints depend on every character. Pydantic's encoder is six times as fast and differs only
    for very small numbers, so ``json`` is used only for those.
    """
    text = to_json(content, indent=2)
    if _may_differ_from_json(text):
        text = json.dumps(content, ensure_ascii=False, indent=2, allow_nan=False).encode()
    return text + b"\n"


def canonical_section(values: dict[str, Any]) -> bytes:
    """Return ``canonical_bytes(document(values))``, converting one list item at a time.

    The documents of thousands of VMs would otherwise all be in memory beside their text.
    """
    content = {
        key: map(document, value) if isinstance(value, tuple) else document(value)
        for key, value in values.items()
    }
    text = to_json(content, indent=2)
    return canonical_bytes(document(values)) if _may_differ_from_json(text) else text + b"\n"


def _may_differ_from_json(text: bytes) -> bool:
    return any(pattern.search(text) for pattern in ENCODERS_DIFFER)


def document(part: Any) -> Any:
    """Convert a plan, or an object in one, to the dicts and lists of its canonical JSON form."""
    names = _json_fields(type(part))
    if names:
        content = {}
        for name, is_omitted_when_empty in names:
            value = getattr(part, name)
            if type(value) not in PLAIN:
                value = document(value)
            if is_omitted_when_empty and value in (None, [], {}):
                continue
            content[name] = value
        return content
    if isinstance(part, tuple):
        return [document(item) for item in part]
    if isinstance(part, dict):
        return {key: document(member) for key, member in part.items()}
    return without_fraction(part)


@cache_for_process
def _json_fields(kind: type) -> tuple[tuple[str, bool], ...]:
    """Return a (field name, omitted from the JSON when empty) pair for each field of ``kind``.

    Fields that were added to the format later are omitted, so that older plans keep their
    fingerprints. The result is empty if ``kind`` is not a dataclass.
    """
    if not is_dataclass(kind):
        return ()
    added_fields = fields_with(kind, "added")
    return tuple((field.name, field.name in added_fields) for field in fields(kind))


def part_from_document[T](kind: type[T], data: Any) -> T:
    """Build one plan object, such as a node, from dicts and lists without checking references.

    Raise ``InvalidPlanError`` if the data is invalid.
    """
    return part_from_text(kind, json.dumps(data))


def part_from_text[T](kind: type[T], text: bytes | str) -> T:
    """Parse one plan object from JSON that Clusterwright wrote, without checking references.

    Raise ``InvalidPlanError`` if the data is invalid.
    """
    try:
        part: T = adapter(kind).validate_json(text)
    except ValidationError as error:
        raise InvalidPlanError(_plan_errors(error)) from None
    return part


def compact[T](kind: type[T], part: T) -> bytes:
    """Serialize an object for ``part_from_text`` as single-line JSON without default values."""
    return adapter(kind).dump_json(part, exclude_defaults=True)


def fingerprint(document: Mapping[str, Any]) -> str:
    """Return a plan's fingerprint, computed only from its ``cluster-plan/1`` document.

    Each section is written as JSON (UTF-8, two-space indent, final newline) and hashed with
    SHA-256. The fingerprint is the SHA-256 of those hex digests, one per line, in the order of
    ``core.sections``.
    """
    digests = {
        section: hashlib.sha256(canonical_bytes(content)).hexdigest()
        for section, content in sections.split_document(dict(document)).items()
    }
    return fingerprint_of(digests)


def fingerprint_of(digests: Mapping[str, str]) -> str:
    lines = "".join(f"{digests[section]}\n" for section in sections.TOP_KEYS)
    return hashlib.sha256(lines.encode()).hexdigest()


def schema() -> dict[str, Any]:
    """Return the JSON Schema of ``cluster-plan/1``, generated from the dataclasses."""
    generated = _schema_without_recursion()
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "$id": "urn:cluster-plan:1",
        **generated,
        "properties": {SCHEMA: {"type": "string"}, **generated["properties"]},
        "title": FORMAT,
        "description": (
            "A valid plan must also meet requirements that this schema cannot express. Names must "
            "be unique within their list, and references must match an existing name (both are "
            "case-insensitive). Addresses, subnets and dates must be valid."
        ),
        "required": ["format", *generated["required"]],
    }


def _schema_without_recursion() -> dict[str, Any]:
    """Return Pydantic's schema of a plan, except that a baseline cannot have a baseline."""
    definitions = adapter().json_schema()["$defs"]
    plan = definitions.pop("Plan")
    definitions["Baseline"] = {
        **plan,
        "title": "Baseline",
        "description": "The running cluster that a planned change starts from.",
        "properties": {**plan["properties"], "baseline": {"type": "null"}},
    }
    plan["properties"]["baseline"]["anyOf"] = [{"$ref": "#/$defs/Baseline"}, {"type": "null"}]
    return {"$defs": definitions, **plan}


@cache_for_process
def adapter(kind: type = Plan) -> TypeAdapter[Any]:
    """Return the Pydantic adapter for a class, cached because creating it takes milliseconds."""
    return TypeAdapter(kind)


def place_in_document(place: Iterable[str | int]) -> str:
    """Format a sequence of keys and indexes as a path such as ``nodes[0].nics[2].switch``."""
    text = ""
    for step in place:
        if isinstance(step, int):
            text += f"[{step}]"
        else:
            text += f".{step}" if text else step
    return text


def _invalid(message: str, place: str = "") -> InvalidPlanError:
    return InvalidPlanError([PlanError(place, message)])


def validate_document_text(document: bytes | str, form: str = FORMAT) -> str:
    """Check that a document is a JSON object in the format ``form``, and return its text.

    Raise ``InvalidPlanError`` if it is not, or if it contains text or numbers that cannot be stored
    in a database or file.
    """
    text = _text(document, _KINDS[form])
    data = _parse_json_object(text, form)
    if SCHEMA not in data:
        return text
    return json.dumps({key: value for key, value in data.items() if key != SCHEMA})


# The name of a format's document, with its article.
_KINDS = {FORMAT: "a plan", "cluster-offer/1": "an offer file"}


def _text(document: bytes | str, kind: str) -> str:
    if len(document) > MAX_BYTES:
        raise _invalid(
            f"The file exceeds the {MAX_BYTES // 1024 // 1024} MiB size limit for {kind}."
        )
    if isinstance(document, str):
        return document.removeprefix("\ufeff")
    try:
        return document.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        raise _invalid(
            f"The file is not valid UTF-8 text (error at byte {error.start + 1})."
        ) from None


def _parse_json_object(text: str, form: str) -> dict[str, Any]:
    kind = _KINDS[form]
    depth = nesting_depth(text)
    if depth > MAX_DEPTH:
        raise _invalid(
            f"The JSON in this file is nested {depth} levels deep, but the limit for {kind} is "
            f"{MAX_DEPTH} levels."
        )
    try:
        data = json.loads(text, object_pairs_hook=_unique_keys, parse_constant=_reject_constant)
    except json.JSONDecodeError as error:
        position = f"line {error.lineno}, column {error.colno}"
        raise _invalid(f"The file is not valid JSON: {error.msg} at {position}.") from None
    except RecursionError:
        raise _invalid(f"The JSON in this file is nested too deeply to be {kind}.") from None
    except InvalidPlanError:  # from one of the two hooks
        raise
    except ValueError as error:  # a number with more digits than Python reads
        raise _invalid(f"The file contains a number that is too long: {error}.") from None
    if not isinstance(data, dict):
        raise _invalid(f"The file is valid JSON, but {kind} must be a single JSON object.")
    if data.get("format") != form:
        format_name = data.get("format")
        problem = (
            f"is “{format_name}”"
            if isinstance(format_name, str)
            else "is missing or is not a string"
        )
        raise _invalid(f"must be “{form}” for {kind}, but {problem}.", "format")
    if SUSPICIOUS.search(text):
        _check_text(data, "")
    return data


def nesting_depth(text: str) -> int:
    """Return the maximum nesting depth of a JSON text without parsing it."""
    depth = max_depth = 0
    for bracket in ALL_BUT_BRACKETS.sub("", text):
        if bracket in "[{":
            depth += 1
            max_depth = max(max_depth, depth)
        else:
            depth -= 1
    return max_depth


def _unique_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    values = dict(pairs)
    if len(values) < len(pairs):
        keys = [key for key, _ in pairs]
        duplicate = next(key for key in keys if keys.count(key) > 1)
        raise _invalid(
            f"The key “{duplicate}” appears more than once in the same object.", duplicate
        )
    return values


def _reject_constant(name: str) -> None:
    raise _invalid(f"The file contains {name}, which is not a valid JSON number.")


def _check_text(value: Any, place: str) -> None:
    """Reject values that cannot be stored: NUL characters, lone surrogates and huge numbers."""
    if isinstance(value, str):
        if "\x00" in value:
            raise _invalid("must not contain a NUL character", place)
        if LONE_SURROGATE.search(value):
            raise _invalid("contains an incomplete Unicode character (a lone surrogate)", place)
    elif isinstance(value, int | float):
        if abs(value) > MAX_NUMBER:
            raise _invalid("contains a number that is too large", place)
    elif isinstance(value, list):
        for index, member in enumerate(value):
            _check_text(member, f"{place}[{index}]")
    elif isinstance(value, dict):
        for key, member in value.items():
            _check_text(member, f"{place}.{key}" if place else key)


def _plan_errors(error: ValidationError) -> list[PlanError]:
    errors = [
        PlanError(place_in_document(detail["loc"]), error_message(dict(detail)))
        for detail in error.errors(include_url=False)[:MAX_ERRORS]
    ]
    if error.error_count() > MAX_ERRORS:
        errors.append(PlanError("", f"and {error.error_count() - MAX_ERRORS} more"))
    return errors


_MESSAGES = {
    "missing": "is required",
    "unexpected_keyword_argument": "is not a recognized key",
    "string_type": "must be a string",
    "int_type": "must be a whole number",
    "float_type": "must be a number",
    "bool_type": "must be true or false",
    "tuple_type": "must be a list",
    "list_type": "must be a list",
    "dataclass_type": "must be an object",
    "finite_number": "must be a finite number",
}


@cache_for_process
def _keys() -> frozenset[str]:
    """Return every key that any object in a plan document may have."""
    parts = adapter().json_schema()["$defs"].values()
    return frozenset(key for part in parts for key in part.get("properties", ()))


def error_message(error: dict[str, Any]) -> str:
    """Turn a Pydantic validation error into a message for the user."""
    kind = error["type"]
    context = error.get("ctx", {})
    if kind == "unexpected_keyword_argument":
        key = str(error["loc"][-1])
        similar = get_close_matches(key, _keys() - {key}, n=1, cutoff=0.8)
        return _MESSAGES[kind] + (f" (did you mean “{similar[0]}”?)" if similar else "")
    if kind in _MESSAGES:
        return _MESSAGES[kind]
    if kind == "literal_error":
        return f"must be one of {context['expected']}"
    if kind == "greater_than_equal":
        return f"must be at least {without_fraction(context['ge'])}"
    if kind == "less_than_equal":
        return f"must be no greater than {without_fraction(context['le'])}"
    if kind == "string_too_short":
        return "must not be empty"
    if kind == "string_too_long":
        return f"must be no longer than {context['max_length']} characters"
    if kind == "value_error":
        return str(context["error"])
    return str(error["msg"])
