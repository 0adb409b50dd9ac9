"""Creates and applies templates, which reuse networks, nodes and VMs in other plans.

A template must not contain client-specific data such as addresses, domains or serial numbers.
Object names are kept because references need them, but the client's name within them is replaced
with ``NEW``. A whole plan is reduced further, by ``designer/standard_design.py``.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import MISSING, fields, is_dataclass, replace
from functools import partial
from typing import Any, Literal, get_args, get_origin

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.core.structure import field_annotations, is_part_list
from planner.engine.core.text.client_names import short_forms, spelling_pattern, without_legal_form
from planner.engine.schema import Node, Vm
from planner.engine.schema.field_info import fields_with

MIN_WORD_LENGTH = 4  # minimum length of a client's name that is searched for in other names
LONG_WORD_LENGTH = 6  # words this long match anywhere in a name, as in ``SRVCONTOSODC``
GENERIC_WORDS = frozenset(
    {
        *("backup", "client", "cloud", "cluster", "data", "network", "management", "migration"),
        *("power", "server", "site", "storage", "switch", "system", "systems", "test", "witness"),
    }
)  # generic words that any plan may contain
# Fields with product names, in which the client's name can also be the vendor's or the product's
PRODUCT_FIELDS = frozenset(
    {
        *("vendor", "model", "driver", "firmware", "update_level", "guest_os", "policy"),
        *("gpu_model", "management_tool", "backup_product", "monitoring"),
    }
)
_PRODUCT_WORDS = """
    admin alletra arista aruba azure broadcom bronze catalyst center chelsio cisco connectx
    datacenter debian dell emulex enterprise epyc eternus flasharray flashsystem fujitsu gold hat
    hitachi huawei intel juniper lenovo linux marvell mellanox microsoft netapp nexus nimble nvidia
    oracle platinum poweredge powerstore powerswitch powervault primera primergy proliant pure
    qlogic qnap red silver standard supermicro suse synology thinkagile thinksystem ubuntu unity
    veeam windows xeon
"""
PRODUCT_WORDS = frozenset(_PRODUCT_WORDS.split())
FIXED_FIELDS = frozenset({"time_zone", "locale", "system_drive"})  # Windows defines their values.
KEY_FIELDS = frozenset({"field", "reason_key"})  # of an assumption; these are not free text
MAX_TRIES = 9  # attempts to find free names, starting from NEW, NEW2 and so on up to NEW9
PLACEHOLDER = "NEW"  # no longer than the word it replaces, as computer names are limited in length
NETWORK_LISTS = ("networks", "teams", "virtual_switches", "virtual_sans")


def remove_client[T](part: T) -> T:
    """Return a plan object with all of its client-specific values cleared."""
    changes = dict(_values_without_client(part))
    return replace(part, **changes) if changes else part  # type: ignore[type-var]  # all are dataclasses


def for_other_clients[T](part: T, *clients: str | None) -> T:
    """Return a copy of a plan or plan object that can be reused for other clients.

    Client-specific values are cleared, and mentions of the client names in ``clients`` are
    replaced. Each word of a client name gets a different placeholder (``NEW``, ``NEW2`` and so on),
    so that different object names stay different.
    """
    pattern = client_name_pattern(*clients)
    part = remove_client(part)
    if pattern is None:
        return part
    # A placeholder can collide with an existing name. If so, start again from a higher number.
    # If every attempt collides, the last one is returned with its duplicate names.
    for first in range(1, MAX_TRIES + 1):
        cleared: T = replace_client_name(part, pattern, _Placeholders(first))
        has_collision = isinstance(cleared, Plan) and reference_faults(cleared)
        if not has_collision:
            break
    return cleared


class _Placeholders:
    """A regex replacement callback that maps distinct words to ``NEW``, ``NEW2`` and so on."""

    def __init__(self, first: int) -> None:
        self._first = first
        self._words: list[str] = []

    def __call__(self, match: re.Match[str]) -> str:
        word = match[0].casefold()
        if word not in self._words:
            self._words.append(word)
        number = self._first + self._words.index(word)
        return PLACEHOLDER if number == 1 else f"{PLACEHOLDER}{number}"


def client_name_pattern(*clients: str | None) -> re.Pattern[str] | None:
    """Return a regex that finds a client's name in other names, such as ACME in ``ACMEHV01``.

    Return None if there is no name to search for.
    """
    words = {word for client in clients for word in _identifying_words(client)}
    if not words:
        return None
    long = _any_word_pattern(word for word in words if len(word) >= LONG_WORD_LENGTH)
    short = _any_word_pattern(word for word in words if len(word) < LONG_WORD_LENGTH)
    # A short word must not follow a letter or run on in lowercase: ACMEHV01, but not Acmeville.
    return re.compile(rf"(?i:{long})|(?<![^\W\d_])(?i:{short})(?![a-z\u00df-\u00ff])")


def _identifying_words(client: str | None) -> Iterable[str]:
    """Return the words in a client's name that are distinctive enough to identify the client."""
    name = without_legal_form(client)
    if not name:
        return []
    words = [
        word for word in name.split() if len(word) >= MIN_WORD_LENGTH and word not in GENERIC_WORDS
    ]
    if words:
        return words
    # No single word stands out, as in "H&M" or "Data Systems", so search for the whole name.
    return short_forms(client) if len(name.replace(" ", "")) < MIN_WORD_LENGTH else [name]


def _any_word_pattern(words: Iterable[str]) -> str:
    """Return a regex that matches any of ``words``, or nothing at all if there are none."""
    return "|".join(map(spelling_pattern, sorted(words, key=len, reverse=True))) or "(?!)"


def replace_client_name(
    part: Any, pattern: re.Pattern[str], replacement: str | Callable[[re.Match[str]], str]
) -> Any:
    """Return a plan object with the client's name replaced in all free text and references.

    ``pattern`` is the regex that finds the name. ``replacement`` is a text or a callback, as
    for ``re.sub``.
    """
    changes = {}
    for name, annotation in field_annotations(type(part)).items():
        value = getattr(part, name)
        new = value
        if is_dataclass(value):
            new = replace_client_name(value, pattern, replacement)
        elif is_part_list(value):
            new = tuple(replace_client_name(item, pattern, replacement) for item in value)
        elif value and name not in FIXED_FIELDS | KEY_FIELDS and not _is_choice(annotation):
            if name in PRODUCT_FIELDS and isinstance(value, str):
                new = pattern.sub(partial(_unless_product, replacement), value)
            elif isinstance(value, str):
                new = pattern.sub(replacement, value)
            elif isinstance(value, tuple) and isinstance(value[0], str):
                new = tuple(pattern.sub(replacement, text) for text in value)
        if new != value:
            changes[name] = new
    return replace(part, **changes) if changes else part


def _unless_product(replacement: str | Callable[[re.Match[str]], str], match: re.Match[str]) -> str:
    words = re.finditer(r"[^\W\d_]+", match.string)
    word = next((word[0] for word in words if word.end() > match.start()), "")
    if word.casefold() in PRODUCT_WORDS:
        return match[0]
    return replacement if isinstance(replacement, str) else replacement(match)


def _is_choice(annotation: Any) -> bool:
    return get_origin(annotation) is Literal or any(map(_is_choice, get_args(annotation)))


def client_texts(plan: Plan) -> frozenset[str]:
    """Return the client-specific strings in a plan, not including those of nodes and VMs."""
    bare = replace(plan, nodes=(), vms=())
    neutral_texts = set(all_texts(replace(remove_client(bare), title="")))
    return frozenset(all_texts(bare)) - neutral_texts


def all_texts(part: Any) -> Iterator[str]:
    if isinstance(part, str):
        yield part
    elif isinstance(part, tuple):
        for member in part:
            yield from all_texts(member)
    elif is_dataclass(part):
        for field in fields(part):
            yield from all_texts(getattr(part, field.name))


def _values_without_client(part: Any) -> Iterator[tuple[str, Any]]:
    client_fields = fields_with(type(part), "client_data")
    for field in fields(part):
        name, value = field.name, getattr(part, field.name)
        if name in client_fields and field.default_factory is not MISSING:
            yield name, field.default_factory()
        elif name in client_fields:
            yield name, () if isinstance(value, tuple) else None
        elif is_dataclass(value):
            yield name, remove_client(value)
        elif is_part_list(value):
            yield name, tuple(map(remove_client, value))


def network_template(plan: Plan) -> Plan:
    """Return a template with only a plan's networks, teams, virtual switches and virtual SANs."""
    values: dict[str, Any] = {name: getattr(plan, name) for name in NETWORK_LISTS}
    return remove_client(
        Plan(
            title=plan.title,
            environment=plan.environment,
            windows_server=plan.windows_server,
            **values,
        )
    )


def item_template(item: Node | Vm) -> Node | Vm:
    """Return a node or VM as a template, without client data, rack position or switch ports."""
    item = remove_client(item)
    if isinstance(item, Vm):
        return replace(item, count=1, dedicated_nic=None)
    return replace(
        item,
        rack=None,
        rack_unit=None,
        nics=tuple(replace(nic, switch_port=None) for nic in item.nics),
        hbas=tuple(replace(hba, switch_port=None) for hba in item.hbas),
    )


def apply_network_template(plan: Plan, template: Plan) -> Plan:
    """Return the plan with the objects from the network template ``template`` added.

    If the plan already has an object with the same name, the plan's object is kept unchanged.
    """
    changes: dict[str, Any] = {}
    for name in NETWORK_LISTS:
        existing_names = {item.name.casefold() for item in getattr(plan, name)}
        new = [
            item for item in getattr(template, name) if item.name.casefold() not in existing_names
        ]
        changes[name] = (*getattr(plan, name), *new)
    return without_broken_references(replace(plan, **changes))


def add_items(plan: Plan, items: tuple[Node, ...] | tuple[Vm, ...]) -> Plan:
    """Return the plan with nodes or VMs appended. Their names must not be in use yet."""
    nodes = tuple(item for item in items if isinstance(item, Node))
    vms = tuple(item for item in items if isinstance(item, Vm))
    return without_broken_references(
        replace(plan, nodes=(*plan.nodes, *nodes), vms=(*plan.vms, *vms))
    )


def template_summary(part: Any) -> str:
    """Summarize a template's content, for example ``2 nodes, 3 networks``."""
    texts = []
    if isinstance(part, Plan):
        counts = {name: len(getattr(part, name)) for name in ("nodes", *NETWORK_LISTS)}
        counts["vms"] = sum(vm.count for vm in part.vms)
    else:
        list_names = [field.name for field in fields(part) if field.name in WORDS]
        counts = {name: len(getattr(part, name)) for name in list_names}
        if part.memory_gib:
            texts.append(f"{part.memory_gib:g} GiB")
    for name, count in counts.items():
        singular, plural = WORDS[name]
        if count:
            texts.append(f"{count} {singular if count == 1 else plural}")
    return ", ".join(texts)


WORDS = {
    "nodes": ("node", "nodes"),
    "networks": ("network", "networks"),
    "teams": ("NIC team", "NIC teams"),
    "virtual_switches": ("virtual switch", "virtual switches"),
    "virtual_sans": ("virtual SAN", "virtual SANs"),
    "vms": ("VM", "VMs"),
    "nics": ("NIC", "NICs"),
    "hbas": ("HBA", "HBAs"),
    "drives": ("drive type", "drive types"),
    "disks": ("disk", "disks"),
}
