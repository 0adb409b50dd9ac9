"""Writes the hardware models, and what the Windows Server Catalog says about them."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.core.hardware import model_name, split_vendor
from planner.core.paths import map_parts, parts_at
from planner.core.plan import Plan
from planner.designer.questions.question import AnswersError
from planner.schema import Certification, Hba, Nic, Node, StorageArray
from planner.schema.fields import same_name

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

HARDWARE = {
    "server": "nodes/*",
    "nic": "nodes/*/nics/*",
    "hba": "nodes/*/hbas/*",
    "array": "storage/arrays/*",
}


class Lookup(NamedTuple):
    """The catalog's result for a kind of hardware, or only for the model or card with a name."""

    kind: str
    result: Certification | None
    name: str | None = None


def with_model(part: Any, model: str | None) -> Any:
    """Set a model. What the catalog says about another named model no longer applies."""
    is_other = part.model not in (None, model)
    return replace(part, model=model, certification=None if is_other else part.certification)


def with_lookups(plan: Plan, answers: Answers) -> Plan:
    for lookup in answers.certifications:
        plan = _with_lookup(plan, lookup)
    return plan


def _with_lookup(plan: Plan, lookup: Lookup) -> Plan:
    """Apply a result. A name that no part has is the model of all parts, if they are alike."""
    pattern, name = HARDWARE[lookup.kind], lookup.name
    parts = [part for _, part in parts_at(plan, pattern)]
    named_parts = [
        part for part in parts if name and any(same_name(name, alias) for alias in _names(part))
    ]
    result = lookup.result and replace(lookup.result, windows_server=plan.windows_server)
    values: dict[str, Any] = {"certification": result}
    if name and not named_parts:
        if len(set(map(model_name, parts))) > 1:
            message = f"The plan has no model “{name}”. Spell it as in the other answers."
            raise AnswersError("certifications", message)
        vendor, model = split_vendor(name)
        is_port = lookup.kind in ("nic", "hba")
        values |= {"model": name} if is_port else {"vendor": vendor, "model": model}
    return map_parts(
        plan,
        pattern,
        lambda _, part: replace(part, **values) if part in (named_parts or parts) else part,
    )


def _names(part: Node | Nic | Hba | StorageArray) -> Iterator[str]:
    return filter(None, (part.name, model_name(part), getattr(part, "card", None)))
