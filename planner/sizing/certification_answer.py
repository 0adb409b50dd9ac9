"""Parses the answer file's ``certification``, such as "server certified, NIC not certified"."""

import re
from dataclasses import replace
from typing import Any

from planner.core.hardware import split_vendor
from planner.schema import Certification
from planner.schema.fields import normalize_date
from planner.sizing.answers import Answers, AnswersError, Certifications

LOOKUP = re.compile(
    r"(server|nic|hba|array)\s+(?:(.+?)\s+)??(certified|not certified|not checked)", re.IGNORECASE
)
CHECKED_ON = re.compile(r"checked on\s+(\S+)", re.IGNORECASE)
STATUS: dict[str, Any] = {"certified": "certified", "not certified": "not_certified"}
EXAMPLE = "“server certified, NIC Intel E810 not certified, checked on 2026-03-01”"


def with_lookups(answers: Answers, text: str) -> Answers:
    """Return the answers with the models and Windows Server Catalog results that ``text`` lists."""
    lookups, checked_on = {}, None
    for part in filter(None, (" ".join(each.split()) for each in re.split(r"[,;]", text))):
        if day := CHECKED_ON.fullmatch(part):
            checked_on = _date(day[1])
        elif lookup := LOOKUP.fullmatch(part):
            kind = lookup[1].lower()
            lookups[kind] = STATUS.get(lookup[3].lower())
            answers = _with_model(answers, kind, lookup[2]) if lookup[2] else answers
        else:
            message = f"“{part}” was not recognized. Use the format {EXAMPLE}."
            raise AnswersError("certification", message)
    version = answers.windows_server
    results = {
        kind: Certification(status=status, windows_server=version, checked_on=checked_on)
        for kind, status in lookups.items()
        if status
    }
    return replace(answers, certifications=Certifications(**results))


def _date(text: str) -> str:
    try:
        return normalize_date(text)
    except ValueError as error:
        raise AnswersError("certification", f"“{text}” {error}.") from None


def _with_model(answers: Answers, kind: str, name: str) -> Answers:
    vendor, model = split_vendor(name)
    if kind == "server":
        return replace(answers, server=replace(answers.server, vendor=vendor, model=model))
    if kind == "array":
        return replace(answers, array_vendor=vendor, array_model=model)
    return replace(answers, nic_model=name) if kind == "nic" else replace(answers, hba_model=name)
