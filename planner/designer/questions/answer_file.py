"""Reads the JSON file of the quick-start command."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from planner.core.formatting import plain_text
from planner.core.plan import Plan
from planner.designer.questions.answers import QUESTIONS, Answers, default_answers
from planner.designer.questions.question import AnswersError
from planner.designer.stages.storage import POOL
from planner.importers.import_report import ImportReport
from planner.importers.vms.files import MAX_BYTES, NotAnExportError, read_inventory
from planner.importers.vms.scenario import scenario_after_import
from planner.schema.fields import Version, normalize_line
from planner.sizing.plan_limits import limit_fault
from planner.sizing.vms import count_powered_off, running_vms

KEYS = {question.key: question.parse for question in QUESTIONS.values() if question.parse}
SHAPES = {question.key: question.json_type for question in QUESTIONS.values() if question.parse}
ADDITIVE = {"networks", "warnings"}  # Several keys contribute to these.
ALTERNATIVES = (("server", "servers"), ("nics", "cards"), ("layout", "ports"))
ANSWERS = {
    name: question.key for name, question in QUESTIONS.items() if question.key
}  # for error messages


def read_answers(
    text: bytes | str, folder: Path | None, reports: list[ImportReport] | None = None
) -> Answers:
    """Parse quick start answers from JSON, or raise ``AnswersError`` with the invalid key.

    A VM export named in the answers is read from ``folder``. If ``folder`` is None, no file may be
    read. The report on that export is appended to ``reports``.
    """
    try:
        data = json.loads(text)
    except (ValueError, RecursionError) as error:
        raise AnswersError("", f"The file is not valid JSON: {error}.") from None
    if not isinstance(data, dict):
        raise AnswersError(
            "", 'The file must contain a JSON object, such as {"client": "Fabrikam", …}.'
        )
    if unknown := next((key for key in data if key not in KEYS), None):
        valid_keys = ", ".join(KEYS)
        raise AnswersError(
            str(unknown), f"This key is not recognized. The valid keys are {valid_keys}."
        )
    values = {key: value for key in KEYS if (value := _value(data.get(key), key))}
    for short, detailed in ALTERNATIVES:
        if short in values and detailed in values:
            raise AnswersError(detailed, f"This answer replaces “{short}”. Remove one of them.")
    answers: dict[str, Any] = {}
    for key, value in values.items():
        if key == "vms" and value.startswith("file:") and folder is not None:
            file, version = (
                folder / value.removeprefix("file:").strip(),
                default_answers(**answers).windows_server,
            )
            answers |= _read_vm_export(file, version, [] if reports is None else reports)
        else:
            answers = _merged(answers, KEYS[key](value), key)
    return default_answers(**_completed(answers))


def answer_warnings(answers: Answers, plan: Plan) -> list[str]:
    """Return what the wizard would have refused in an answer file, given the resulting plan."""
    fault = limit_fault(None, plan)
    return [*map(str, answers.warnings), *([f"vms: {fault}"] if fault else [])]


def _completed(answers: dict[str, Any]) -> dict[str, Any]:
    """Add what one answer implies about another."""
    if len(answers.get("node_names", ())) > 1:
        answers.setdefault("nodes", len(answers["node_names"]))
    if answers.get("switches") == 4:  # With Fibre Channel, the pair for storage are the fabrics.
        answers.setdefault("fabrics", 2)
    if (
        answers.get("storage") == POOL
        and "owns_storage" in answers
        and "owns_servers" not in answers
    ):
        message = (
            "Storage Spaces Direct uses the servers' own drives. Add “servers”, or remove "
            "“storage”."
        )
        raise AnswersError("owned", message)
    return answers


def _merged(answers: Mapping[str, Any], more: Mapping[str, Any], key: str) -> dict[str, Any]:
    """Add the answers in one more key, which must agree with the earlier ones."""
    for name in sorted(answers.keys() & more.keys() - ADDITIVE):
        if answers[name] != more[name]:
            message = (
                f"This answer gives {more[name]}, but “{ANSWERS[name]}” gives {answers[name]}. "
                "Correct one of them."
            )
            raise AnswersError(key, message)
    return {
        **answers,
        **more,
        **{name: answers.get(name, ()) + more.get(name, ()) for name in ADDITIVE},
    }


def _value(value: Any, key: str) -> Any:
    """Return a key's value in the shape that its parser takes. A text counts as a list of one."""
    if SHAPES[key] is str or value in (None, ""):
        return _text(value, key)
    if SHAPES[key] is list:
        return [_line(line, key) for line in (value if isinstance(value, list) else [value])]
    if not isinstance(value, dict):
        raise AnswersError(key, 'The value must be an object in the format {"name": "text"}.')
    lists = {name: texts if isinstance(texts, list) else [texts] for name, texts in value.items()}
    return {
        _line(name, key): ", ".join(_line(text, key) for text in texts)
        for name, texts in lists.items()
    }


def _line(value: Any, key: str) -> str:
    text = _text(value, key)
    try:
        return normalize_line(text)
    except ValueError as error:
        raise AnswersError(key, f"The text {error}.") from None


def _text(value: Any, key: str) -> str:
    if isinstance(value, bool | list | dict):
        raise AnswersError(key, "The value must be a string or a number.")
    return plain_text(value).strip().replace("\N{MULTIPLICATION SIGN}", "x")


def _read_vm_export(file: Path, version: Version, reports: list[ImportReport]) -> dict[str, Any]:
    try:
        with file.open("rb") as export:
            inventory = read_inventory(export.read(MAX_BYTES + 1))
    except OSError as error:
        message = (
            f"{file} could not be read: {error.strerror}. Specify a file in the same folder as the "
            "answer file."
        )
        raise AnswersError("vms", message) from None
    except NotAnExportError as error:
        raise AnswersError("vms", f"{file}: {error}") from None
    reports.append(inventory.report)
    vms = running_vms(inventory, version)
    if not vms:
        raise AnswersError(
            "vms", f"{file} does not contain any running VMs. Specify a different inventory file."
        )
    return {
        "vms": vms,
        "powered_off_vms": count_powered_off(inventory),
        "scenario": scenario_after_import(None, inventory),
    }
