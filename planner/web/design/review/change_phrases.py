"""Puts changed answers into words, for the preview of a change and for the plan's history."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from django.forms import BooleanField

from planner.engine.comparison.workload import describe_growth, describe_vms
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    and_list,
    choice,
    gbps,
    gib,
    join_names,
    pluralize,
    storage_size,
)
from planner.engine.core.text.labels import lower_first, version_name
from planner.engine.designer.answering import answers_of
from planner.engine.designer.networks.nic_cards import NicKind
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.project import named_vms
from planner.engine.designer.stages.vms import placeholders
from planner.web.design.networking.addresses import AddressesForm
from planner.web.design.nodes.nodes import NodesForm
from planner.web.design.nodes.server_cells import server_cells
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.fields import Choice
from planner.web.design.wizard.origins import origin_of
from planner.web.design.wizard.step_form import StepForm

FIELDS_WITH_PHRASES = re.compile(  # Any other field is described by its label.
    r"windows_server|storage|capacity|ports|held|entry|nodes|nodes_other"
    r"|(failures|growth|vm_|card_|host_).*"
)


def describe_changes(draft: Draft, after: Answers, *, is_unused_plan: bool) -> list[str]:
    """Return a phrase for each answer that the user changed, such as "4 nodes instead of 3".

    ``is_unused_plan`` means that nobody relies on the plan yet. VMs that replace its example VMs
    are then simply counted, instead of being compared with the examples.
    """
    replaces_examples = is_unused_plan and len(placeholders(draft.base)) == len(draft.base.vms)
    # New devices bring their own cards and volumes, which the user has not asked for.
    before = replace(answers_of(draft.exchanged), nodes=draft.before.nodes)
    phrases = [*_about_workload(before, after, replaces_examples=replaces_examples)]
    phrases += _about_hardware(before, after)
    if (nodes := draft.form(NodesForm)) and nodes.table.is_changed:
        phrases += _about_servers(draft.base, draft.plan or draft.base)
    phrases += [
        _about_field(form, name)
        for form, name in draft.changed_fields
        if not _has_phrase(form, name)
    ]
    if not phrases:
        return ["Answers confirmed" if draft.is_changed else "Design completed"]
    first, *others = phrases
    return [first if first.startswith("iSCSI") else first[0].upper() + first[1:], *others]


def _has_phrase(form: StepForm, name: str) -> bool:
    if isinstance(form, NodesForm) and name in form.table.names:
        return True
    return bool(FIELDS_WITH_PHRASES.fullmatch(name)) and not isinstance(form, AddressesForm)


def _about_field(form: StepForm, name: str) -> str:
    label = lower_first(form.label(name))
    if isinstance(form.fields[name], BooleanField):
        return f"“{form.label(name)}” {'selected' if form.value(name) else 'cleared'}"
    if not form.text(name):
        return f"{label} cleared"
    if isinstance(form.fields[name], Choice) or isinstance(form, AddressesForm):
        return f"{label} set to “{form.describe(name, form.data[name])}”"
    return f"{label} changed"


def _about_vms(before: Answers, after: Answers, *, replaces_examples: bool) -> list[str]:
    if replaces_examples:
        return [pluralize(sum(vm.count for vm in after.vms), "VM")]
    return [*describe_vms(before.vms, tuple(named_vms(after.vms)))] or ["VM list changed"]


def _about_workload(before: Answers, after: Answers, *, replaces_examples: bool) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.windows_server != before.windows_server:
        old_version = version_name(before.windows_server)
        yield f"{version_name(after.windows_server)} instead of {old_version}"
    if "vms" in changed:
        yield from _about_vms(before, after, replaces_examples=replaces_examples)
    if "growth_percent" in changed:
        yield describe_growth(before.growth_percent, after.growth_percent)
    if "failures" in changed:
        yield f"{pluralize(after.failures, 'node failure')} to survive instead of {before.failures}"


def _about_hardware(before: Answers, after: Answers) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.nodes != before.nodes:
        yield f"{pluralize(after.nodes, 'node')} instead of {before.nodes}"
    if "hosts" in changed:
        yield "existing hosts changed"
    if after.storage != before.storage:
        old_type = choice(before.storage, "Storage.type")
        yield f"{choice(after.storage, 'Storage.type')} instead of {old_type}"
    if "usable_gib" in changed and after.usable_gib:
        yield f"{storage_size(after.usable_gib)} of usable capacity"
    elif "usable_gib" in changed and after.storage == before.storage:
        yield "capacity sized for the VMs"
    if "cards" in changed:
        yield from _about_cards(before.cards, after.cards)
    elif "node_cards" in changed and after.nodes == before.nodes and "node_names" not in changed:
        yield "network cards changed"
    layout_follows_cards = "cards" in changed and before.ports and after.ports
    if after.ports != before.ports and not layout_follows_cards:
        yield "port layout changed" if after.ports else "suggested port layout"


def _about_cards(before: Sequence[Card], after: Sequence[Card]) -> list[str]:
    phrases = []
    old_count = sum(card.ports for card in before)
    new_count = sum(card.ports for card in after)
    if new_count != old_count:
        phrases.append(f"{pluralize(new_count, 'NIC port')} per node instead of {old_count}")
    old_kinds = dict.fromkeys((card.speed_gbps, card.rdma) for card in before)
    new_kinds = dict.fromkeys((card.speed_gbps, card.rdma) for card in after)
    if new_kinds != old_kinds:
        phrases.append(f"NICs with {and_list(map(_about_nic, new_kinds))}")
    return phrases or ["network cards changed"]


def _about_servers(before: Plan, after: Plan) -> Iterator[str]:
    """Describe what was entered about the servers, and name the nodes unless it applies to all."""
    old_rows = [server_cells(server) for server in answers_of(before).servers]
    new_rows = [server_cells(server) for server in answers_of(after).servers]
    nodes_by_phrase: dict[str, list[str]] = {}
    for index, (node, row) in enumerate(zip(after.nodes, new_rows, strict=False)):
        origin = origin_of(after, node)
        if len(new_rows) == len(old_rows) and origin != origin_of(before, before.nodes[index]):
            nodes_by_phrase.setdefault(f"{origin} hardware", []).append(node.name)
            continue
        if index < len(old_rows):
            columns = [column for column in row if row[column] != old_rows[index][column]]
        elif row in old_rows:
            continue  # The added node is like an existing one.
        else:
            columns = [column for column in row if row[column]]
        for column in columns:
            nodes_by_phrase.setdefault(_about_cell(column, row[column]), []).append(node.name)
    for phrase, names in nodes_by_phrase.items():
        nodes = "each node" if len(names) == len(new_rows) else join_names(names)
        yield f"{phrase} in {nodes}"


def _about_cell(column: str, value: Any) -> str:
    match column:
        case "product":
            return f"server model {value or 'cleared'}"
        case "processor":
            return f"{value or 'unspecified'} processors"
        case "sockets" if value:
            return pluralize(value, "socket")
        case "cores" if value:
            return f"{pluralize(value, 'core')} per socket"
        case "memory" if value:
            return f"{gib(value)} of memory"
    return f"the suggested {column}"


def _about_nic(kind: NicKind) -> str:
    speed_gbps, rdma = kind
    return gbps(speed_gbps) + ("" if rdma == "none" else f" {choice(rdma, 'Nic.rdma')}")
