"""Reading and validation of team policy JSON files, which mirror the Team policy page."""

import json
from collections.abc import Collection, Iterator, Mapping
from difflib import get_close_matches
from typing import Any

from planner.engine.core.faults import FieldFault, InputError
from planner.engine.core.text.formatting import and_list
from planner.engine.rules.base import RULES, Level
from planner.engine.rules.team_policy import TeamPolicy

SCHEMA = "$schema"  # lets editors find the schema; allowed in any file
RULE_LISTS = ("refused", "raised", "silenced")
LIMITS = {  # (minimum, maximum, must be an integer)
    "node_failures_to_tolerate": (0, 63, True),
    "vcpus_per_core_limit": (0.1, 64, False),
    "volume_free_percent": (0, 99, False),
}


class InvalidPolicyError(InputError):
    """Raised for a file that is not a valid team policy. ``faults`` lists all the errors."""

    def __init__(self, faults: Collection[FieldFault]) -> None:
        self._faults = tuple(faults)
        super().__init__("; ".join(map(str, self._faults)))

    @property
    def faults(self) -> tuple[FieldFault, ...]:
        """Return all the errors, each with its location in the file."""
        return self._faults


def read_policy(data: bytes) -> TeamPolicy:
    """Parse a team policy from JSON, or raise ``InvalidPolicyError`` listing all the errors."""
    try:
        content = json.loads(data)
    except (ValueError, RecursionError) as error:  # includes invalid UTF-8
        raise InvalidPolicyError(
            [FieldFault("", f"The file is not valid JSON: {error}.")]
        ) from None
    if not isinstance(content, dict):
        raise InvalidPolicyError([FieldFault("", "The file must contain a JSON object.")])
    return policy_from_settings(content)


def policy_from_settings(settings: Mapping[str, Any]) -> TeamPolicy:
    """Create a team policy from the content of a policy file, or raise ``InvalidPolicyError``."""
    content = {key: value for key, value in settings.items() if key != SCHEMA}
    if faults := [*_faults(content)]:
        raise InvalidPolicyError(faults)
    return TeamPolicy.from_json(content)


def _faults(content: dict[str, Any]) -> Iterator[FieldFault]:
    listed_rules: list[str] = []
    for key, value in content.items():
        if key in LIMITS:
            yield from _number_faults(key, value)
        elif key not in RULE_LISTS:
            allowed = and_list((*RULE_LISTS, *LIMITS))
            yield FieldFault(key, f"is not a team policy setting. The valid settings are {allowed}")
        elif not isinstance(value, list | tuple):
            yield FieldFault(key, "must be a list of rule IDs")
        else:
            for index, rule_id in enumerate(value):
                if fault := rule_fault(str(rule_id), key, listed_rules):
                    yield FieldFault(f"{key}[{index}]", fault)
                listed_rules.append(str(rule_id))


def _number_faults(key: str, value: Any) -> Iterator[FieldFault]:
    if value is None:
        return
    minimum, maximum, is_integer = LIMITS[key]
    number_type = int if is_integer else int | float
    is_number = isinstance(value, number_type) and not isinstance(value, bool)
    if not is_number or not minimum <= value <= maximum:
        noun = "whole number" if is_integer else "number"
        yield FieldFault(key, f"must be a {noun} from {minimum} to {maximum}")


def rule_fault(rule_id: str, choice: str, chosen: Collection[str]) -> str:
    """Return why a rule cannot be added to a team policy list, or ``""`` if it can.

    ``choice`` names the list: ``raised``, ``refused`` or ``silenced``. ``chosen`` holds the IDs of
    the rules that the policy has already listed.
    """
    rule = RULES.get(rule_id)
    if rule is None:
        near = get_close_matches(rule_id, RULES, n=1)
        hint = f"Did you mean {near[0]}?" if near else "Select a rule from the list."
        return f"There is no rule with the ID “{rule_id}”. {hint}"
    if rule_id in chosen:
        return f"{rule_id} is listed twice. Remove one of the entries."
    if choice in ("raised", "silenced") and Level.ADVICE not in rule.levels.values():
        action = "ignored" if choice == "silenced" else "raised"
        return f"{rule_id} cannot be {action} because its level is higher than Recommendation."
    return ""
