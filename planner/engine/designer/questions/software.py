"""Reads, checks and writes the answer about the CALs and SQL Server licenses to sell."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import fields, replace
from typing import TYPE_CHECKING, Any

from planner.engine.core.plan import Plan
from planner.engine.core.text.quantities import CALS
from planner.engine.core.workload.software import may_sell_software
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.designer.questions.license_texts import (
    read_choice,
    read_count,
    refuse_unknown_keys,
)
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import Software

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

KEY = "software"
SOFTWARE_FIELDS = tuple(field.name for field in fields(Software))


def with_software(plan: Plan, answers: Answers) -> Plan:
    if not may_sell_software(plan):
        return plan
    software = answers.software
    if software is None:
        return replace(plan, software=None)
    rows = vm_by_name(plan)
    names = dict.fromkeys(rows[name.casefold()].name for name in software.sql_vms)
    return replace(plan, software=replace(software, sql_vms=tuple(names)))


def check_software(plan: Plan, answers: Answers) -> str | None:
    for name in answers.software.sql_vms if answers.software else ():
        if name.casefold() not in vm_by_name(plan):
            return f"The plan has no VM named “{name}”. Enter the names from the Workload step."
    return None


def read_vm_names(text: str) -> tuple[str, ...]:
    return tuple(filter(None, (name.strip() for name in text.split(","))))


def parse_software(texts: Mapping[str, str]) -> dict[str, Any]:
    refuse_unknown_keys(KEY, texts, SOFTWARE_FIELDS)
    values: dict[str, Any] = {}
    for name, text in texts.items():
        if name == "sql_vms":
            values[name] = read_vm_names(text)
        elif text and name in ("cal_type", "sql_license"):
            values[name] = read_choice(KEY, "Software", name, text)
        elif text:
            values[name] = read_count(KEY, name, text, CALS)
    software = Software(**values)
    if fault := _contradiction(software):
        raise AnswersError(KEY, fault)
    return {KEY: None if software == Software() else software}


def _contradiction(software: Software) -> str:
    if software.sql_license and not software.sql_vms:
        return "Add “sql_vms”, which names the VMs that run SQL Server."
    if software.sql_vms and not software.sql_license:
        return "Add “sql_license”, or remove “sql_vms”."
    if software.sql_cals and software.sql_license != "standard_server":
        return "Set “sql_license” to “standard_server”, or remove “sql_cals”."
    return ""
