"""Writes the hardware models, and what the Windows Server Catalog says about them."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.core.hardware.components import model_name, split_vendor
from planner.engine.core.hardware.model_changes import is_other_model
from planner.engine.core.paths import map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import Certification, Hba, Nic, Node, StorageArray
from planner.engine.schema.fields import same_name

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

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
    is_replaced = is_other_model(part.model or "", model or "")
    return replace(part, model=model, certification=None if is_replaced else part.certification)


def with_lookups(plan: Plan, answers: Answers) -> Plan:
    for lookup in answers.certifications:
        plan = _with_lookup(plan, lookup)
    return plan


def _with_lookup(plan: Plan, lookup: Lookup) -> Plan:
    """Apply a result to the parts with its name. A name that no part has becomes their model."""
    values: dict[str, Any] = {"certification": None}
    if lookup.result:
        values["certification"] = replace(lookup.result, windows_server=plan.windows_server)

    pattern = HARDWARE[lookup.kind]
    parts = [part for _, part in parts_at(plan, pattern)]
    if lookup.name:
        named_parts = [part for part in parts if _has_name(part, lookup.name)]
        has_several_models = len({model_name(part) for part in parts}) > 1
        if named_parts:
            parts = named_parts
        elif has_several_models:
            message = f"The plan has no model “{lookup.name}”. Spell it as in the other answers."
            raise AnswersError("certifications", message)
        elif lookup.kind in ("nic", "hba"):  # These have no field for the vendor.
            values["model"] = lookup.name
        else:
            values["vendor"], values["model"] = split_vendor(lookup.name)
    return map_parts(
        plan, pattern, lambda _, part: replace(part, **values) if part in parts else part
    )


def _has_name(part: Node | Nic | Hba | StorageArray, name: str) -> bool:
    """Return whether a part, its model or its card has this name."""
    aliases = (part.name, model_name(part), getattr(part, "card", None))
    return any(same_name(name, alias) for alias in aliases if alias)
