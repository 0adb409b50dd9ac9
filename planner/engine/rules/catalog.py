"""Exports the complete rule catalog as a JSON document."""

from typing import Any

from planner.engine.rules.base import RULES, Rule
from planner.engine.rules.pack import pack_version


def catalog() -> dict[str, Any]:
    """Return the rule pack version and all rules, sorted by ID, as JSON-serializable data."""
    return {
        "rule_pack": pack_version(),
        "rules": [_as_json(RULES[rule_id]) for rule_id in sorted(RULES)],
    }


def _as_json(rule: Rule) -> dict[str, Any]:
    return {
        "id": rule.id,
        "title": rule.title,
        "levels": {version: str(level) for version, level in rule.levels.items()},
        "why": rule.why,
        "remedy": rule.remedy,
        "source": rule.source.url,
        "more_sources": [source.url for source in rule.more_sources],
        "source_note": rule.source_note,
        "facts": list(rule.facts),
        "origin": rule.origin,
        "tests": list(rule.tests),
    }
