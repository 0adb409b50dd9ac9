"""Reads the JSON file of the quick-start command, in which each answer is a text or a number."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from planner.core.formatting import plain_text
from planner.designer.questions.answers import QUESTIONS, Answers, default_answers
from planner.designer.questions.question import AnswersError
from planner.importers.import_report import ImportReport
from planner.importers.vms.files import MAX_BYTES, NotAnExportError, read_inventory
from planner.importers.vms.scenario import scenario_after_import
from planner.schema.fields import Version
from planner.sizing.vms import count_powered_off, running_vms

KEYS = {each.key: each.parse for each in QUESTIONS.values() if each.parse}
ANSWERS = {name: each.key for name, each in QUESTIONS.items() if each.key}  # for error messages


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
        known = ", ".join(KEYS)
        raise AnswersError(str(unknown), f"This key is not recognized. The valid keys are {known}.")
    answers = default_answers()
    for key, text in [(key, text) for key in KEYS if (text := _text(data, key))]:
        if key == "vms" and text.startswith("file:") and folder is not None:
            file, version = folder / text.removeprefix("file:").strip(), answers.windows_server
            answers = answers.given(
                **_read_vm_export(file, version, [] if reports is None else reports)
            )
        else:
            answers = answers.given(**KEYS[key](text))
    return answers


def _text(data: Mapping[str, Any], key: str) -> str:
    value = data.get(key)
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
