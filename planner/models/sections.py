"""Stores the sections of plan documents, and assembles plans from them with a per-process cache."""

import zlib
from collections.abc import Mapping
from dataclasses import MISSING, Field, field, fields, make_dataclass
from functools import lru_cache
from typing import Any

from django.apps import apps
from django.db import models

from planner.engine.core import sections
from planner.engine.core.caching import cache_for_process
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations
from planner.engine.plan_json import part_from_text
from planner.engine.schema import Node
from planner.engine.schema.field_info import STRICT

MAX_CACHED_PLANS = 4  # per process: those that people are editing
ContentKey = tuple[str, ...]


class SectionDocument(models.Model):
    """The compressed canonical JSON of a plan section, immutable and stored once per digest."""

    digest = models.CharField(max_length=64, primary_key=True)
    data = models.BinaryField()

    def __str__(self) -> str:
        return self.digest


def content_key(digests: Mapping[str, str]) -> ContentKey:
    """Return the section digests as an ordered tuple, which uniquely identifies plan content."""
    return tuple(digests[section] for section in sections.TOP_KEYS)


@lru_cache(maxsize=MAX_CACHED_PLANS)
def plan_of(key: ContentKey) -> Plan:
    """Return the plan that the sections in ``key`` make up, or raise ``Plan.DoesNotExist``."""
    stored = SectionDocument.objects.in_bulk(list(key))
    if len(stored) < len(set(key)):
        missing = apps.get_model("planner", "Plan").DoesNotExist
        raise missing("a section no longer exists because its plan was deleted")
    section_digests = zip(sections.TOP_KEYS, key, strict=True)
    return sections.plan_from_sections(
        {
            section: unpack_section(section, stored[digest].data)
            for section, digest in section_digests
        }
    )


@lru_cache(maxsize=MAX_CACHED_PLANS * len(sections.TOP_KEYS))
def unpack_section(section: str, packed: bytes) -> dict[str, Any]:
    """Decompress and parse one stored plan section, and cache the result.

    The cache is per section because a save changes only a few sections, and a section with 8,000
    VMs is slow to parse.
    """
    return section_from_text(section, zlib.decompress(packed))


def section_from_text(section: str, text: bytes) -> dict[str, Any]:
    """Parse the stored JSON of a plan section into a dict of its field values.

    The dict has the same form as the result of ``section_content``. The JSON must be trusted.
    """
    content: Any = part_from_text(_section_class(section), text)
    values = {member.name: getattr(content, member.name) for member in fields(content)}
    node_keys = sections.node_keys(section)
    if node_keys:
        nodes = tuple({key: getattr(node, key) for key in node_keys} for node in values["nodes"])
        values["nodes"] = nodes
    return values


@cache_for_process
def _section_class(section: str) -> type:
    """Build a dataclass that has only the ``Plan`` fields of one plan section.

    A stored section can then be validated in the same way as a whole plan. The fields of a node are
    spread over several sections, each of which gets a node class with only its own fields.
    """
    members = [_copy_field(Plan, key) for key in sections.TOP_KEYS[section]]
    node_keys = sections.node_keys(section)
    if node_keys:
        node = _make_strict_dataclass(
            f"NodeOf{section.title()}", [_copy_field(Node, key) for key in node_keys]
        )
        members.append(("nodes", tuple[node, ...], field()))  # type: ignore[valid-type]  # made here
    return _make_strict_dataclass(section.title(), members)


def _make_strict_dataclass(name: str, members: list[tuple[str, Any, Field[Any]]]) -> type:
    new_class: type = make_dataclass(
        name, members, kw_only=True, namespace={"__pydantic_config__": STRICT}
    )
    return new_class


def _copy_field(part: type, key: str) -> tuple[str, Any, Field[Any]]:
    """Return a dataclass field's name, type and default, as ``make_dataclass`` expects them."""
    original = next(member for member in fields(part) if member.name == key)
    if original.default_factory is not MISSING:
        return key, field_annotations(part)[key], field(default_factory=original.default_factory)
    return key, field_annotations(part)[key], field(default=original.default)
