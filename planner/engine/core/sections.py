"""Splits a plan into sections, joins the sections again, and finds those that changed.

Together, the sections contain the whole plan. Every key belongs to exactly one section, except for
node names.
"""

from collections.abc import Mapping
from dataclasses import fields
from typing import Any

from planner.engine.core.caching import cache_for_process
from planner.engine.core.plan import Plan
from planner.engine.core.structure import HEALTH
from planner.engine.schema import Node, OwnWork
from planner.engine.schema.field_info import fields_with

# The top-level plan keys in each section. NODE_KEYS lists each section's per-node keys.
TOP_KEYS: dict[str, tuple[str, ...]] = {
    "engagement": (
        *("title", "client", "environment", "scenario"),
        *("notes", "requirements", "powered_off_vms", "baseline", "declined_changes"),
    ),
    "platform": (
        *("windows_server", "edition", "installation", "cluster", "directory", "host"),
        "licenses",
        *HEALTH,
    ),
    "networks": ("sites", "site_links", "switches", "networks"),
    "nodes": (),
    "adapters": ("teams", "virtual_switches", "virtual_sans", "network_setup"),
    "storage": ("storage",),
    "quorum": ("quorum",),
    "vms": ("vms", "recovery", "software"),
    "operation": ("live_migration", "capacity", "operations", "work", "migration", "other_servers"),
    "accepted": ("accepted", "assumed"),
}
NODE_KEYS: dict[str, tuple[str, ...]] = {
    "adapters": ("nics", "hbas", "interfaces"),
    "storage": ("drives", "controller_mode", "iscsi_initiator"),
}
TITLES = {
    "engagement": "Project",
    "platform": "Platform",
    "networks": "Networks and switches",
    "nodes": "Nodes",
    "adapters": "Adapters",
    "storage": "Storage",
    "quorum": "Quorum",
    "vms": "Virtual machines",
    "operation": "Operations",
    "accepted": "Accepted findings",
}
# The sections as the navigation names them. ``TITLES`` are also stored, and are keys in JSON.
PAGE_TITLES = TITLES | {
    "platform": "Domain, cluster and Windows settings",
    "adapters": "NICs and HBAs",
    "vms": "Workload",
    "operation": "Backup, operations and live migration",
}
SECTIONS_WITH_NODES = ("nodes", *NODE_KEYS)  # sections with per-node keys
_NOT_SET = (None, (), OwnWork())
_NODE_KEYS_IN_OTHER_SECTIONS = frozenset(key for keys in NODE_KEYS.values() for key in keys)


@cache_for_process
def section_of(keys: tuple[str, ...]) -> str:
    """Return the section that contains a path of field names, such as ``("nodes", "nics")``."""
    if keys[0] != "nodes":
        return next(section for section, top_keys in TOP_KEYS.items() if keys[0] in top_keys)
    for section, node_fields in NODE_KEYS.items():
        if len(keys) > 1 and keys[1] in node_fields:
            return section
    return "nodes"


def section_content(plan: Plan, section: str) -> dict[str, Any]:
    """Return the plan's values that belong to one section, keyed by field name.

    Each node is included with only the fields that belong to that section.
    """
    content = _values(plan, TOP_KEYS[section])
    keys = node_keys(section)
    if keys:
        content["nodes"] = tuple(_values(node, keys) for node in plan.nodes)
    return content


def _values(part: Plan | Node, keys: tuple[str, ...]) -> dict[str, Any]:
    """Return the values of the fields ``keys`` of a plan or node, keyed by field name.

    A field that was added to the plan format later (marked ``added`` in the schema) is omitted if
    it is not set.
    """
    values = {key: getattr(part, key) for key in keys}
    for key in _added_fields(type(part)).intersection(keys):
        if values[key] in _NOT_SET:
            del values[key]
    return values


@cache_for_process
def _added_fields(kind: type[Plan | Node]) -> frozenset[str]:
    return frozenset(fields_with(kind, "added"))


def node_keys(section: str) -> tuple[str, ...]:
    """Return the names of the node fields that belong to a section, if any."""
    if section == "nodes":
        return tuple(
            field.name for field in fields(Node) if field.name not in _NODE_KEYS_IN_OTHER_SECTIONS
        )
    return ("name", *NODE_KEYS[section]) if section in NODE_KEYS else ()


def section_differs(old: Plan, new: Plan, section: str) -> bool:
    """Return whether a section differs between two plans, checking object identity first."""
    keys = list(TOP_KEYS[section])
    if section in SECTIONS_WITH_NODES:
        keys.append("nodes")
    if all(getattr(old, key) is getattr(new, key) for key in keys):
        return False
    return section_content(old, section) != section_content(new, section)


def plan_from_sections(sections: dict[str, dict[str, Any]]) -> Plan:
    """Assemble a plan from all of its sections, as returned by ``section_content``."""
    values = join_documents(sections)
    return Plan(**{**values, "nodes": tuple(Node(**node) for node in values["nodes"])})


def join_documents(sections: dict[str, dict[str, Any]]) -> dict[str, Any]:
    """Join a plan's sections into one document, with the "nodes" section defining the nodes.

    Nodes are matched by name, ignoring case. A node that is missing from another section gets no
    values from that section, and a node that appears only in another section is dropped. Keys that
    did not exist in the format when a section was written stay missing.
    """
    document: dict[str, Any] = {"format": "cluster-plan/1"}
    for section, keys in TOP_KEYS.items():
        document.update({key: sections[section][key] for key in keys if key in sections[section]})
    nodes_by_section = {
        section: {node["name"].casefold(): node for node in sections[section]["nodes"]}
        for section in NODE_KEYS
    }
    document["nodes"] = [_join_node(node, nodes_by_section) for node in sections["nodes"]["nodes"]]
    return document


def split_document(document: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Split a plan document into its sections. This is the inverse of ``join_documents``."""
    sections: dict[str, dict[str, Any]] = {}
    for section, keys in TOP_KEYS.items():
        sections[section] = {key: document[key] for key in keys if key in document}
        node_fields = node_keys(section)
        if node_fields:
            sections[section]["nodes"] = [
                {key: node[key] for key in node_fields if key in node} for node in document["nodes"]
            ]
    return sections


def _join_node(
    node: dict[str, Any], nodes_by_section: dict[str, dict[str, dict[str, Any]]]
) -> dict[str, Any]:
    merged = dict(node)
    for section, keys in NODE_KEYS.items():
        part = nodes_by_section[section].get(node["name"].casefold())
        if part is not None:
            merged.update({key: part[key] for key in keys if key in part})
    return merged


def changed_sections(old: Mapping[str, str], new: Mapping[str, str]) -> tuple[str, ...]:
    """Return the names of the plan sections that changed, in plan order.

    ``old`` and ``new`` each map section names to a digest of the section's content.
    """
    return tuple(section for section in TOP_KEYS if old.get(section) != new.get(section))
