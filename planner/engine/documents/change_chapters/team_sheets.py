"""A sheet for each team that a change affects, with the old, temporary and new values."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.change_plan import ChangePlan, Task, change_plan
from planner.engine.change_plan.effects.states import with_changed_nodes
from planner.engine.change_plan.starting_point import with_labels
from planner.engine.change_plan.upgrade_summary import is_in_place
from planner.engine.change_plan.work import ExtendVolumes
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import increase
from planner.engine.core.running.baseline import devices, is_client_hardware
from planner.engine.core.text.formatting import and_list, gib
from planner.engine.documents.build_steps.guesses import ASSUMED_MARK, ASSUMED_NOTE
from planner.engine.documents.build_steps.nodes.hosts import setup_sees_luns
from planner.engine.documents.change_chapters import team_values as values
from planner.engine.documents.change_chapters.team_values import Cables, Subject, Value, Values
from planner.engine.documents.change_steps.volumes import NEVER_SHRINK
from planner.engine.documents.chapters.configuration.values import device_table
from planner.engine.documents.chapters.design.bill_of_materials import material_table
from planner.engine.documents.confirmed_values import confirmed_values
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Heading,
    Section,
    Table,
    TableCell,
    Text,
    make_trimmed_table,
)
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.deal import deal
from planner.engine.documents.prerequisites.network import management_need
from planner.engine.documents.prerequisites.recovery_site import recovery_site, second_copy_site
from planner.engine.offers.materials import OWNED
from planner.engine.schema import Assumption


class Topic(NamedTuple):
    """A table of a sheet. ``during_setup`` is a node's value while Windows is reinstalled.

    ``details_of`` completes the new values, but a detail alone is no reason for a row.
    """

    title: str
    values_of: Callable[[Plan], Values | Cables]
    absent: str = "None"
    during_setup: str = ""
    details_of: Callable[[Plan], Values] | None = None
    subject_width: int = 20  # percent
    has_speed: bool = False

    def read(self, plan: Plan) -> Cables:
        return {
            subject: Value(value) if isinstance(value, str) else value
            for subject, value in self.values_of(plan).items()
        }


TOPICS_BY_TEAM = {
    "network": (
        Topic("Network", values.networks, details_of=values.frame_settings),
        Topic("Switch link", values.links, subject_width=34, has_speed=True),
        Topic("Cable from", values.ethernet_ports, "Unplugged", has_speed=True),
        Topic("Port channel", values.port_channels, during_setup="Off during Setup"),
        Topic("RoCE ports of", values.lossless_ports),
        Topic("IP address", values.addresses, subject_width=34),
    ),
    "storage": (
        Topic("Array port", values.array_ports),
        Topic("Volume", values.volumes, "Not presented", details_of=values.serial_numbers),
        Topic("Host access", values.host_access, during_setup="No LUNs during Setup"),
        Topic("Cable from", values.fibre_channel_ports, "Unplugged", has_speed=True),
        Topic("Zone for", values.zones),
    ),
    "directory": (
        Topic("Computer account", values.computer_accounts),
        Topic("Service", values.directory_services),
    ),
}
# These follow from the teams, which are only approximate while some nodes have the old ones.
TEAM_VALUES = (values.ethernet_ports, values.port_channels)
# One node's values of these do not depend on the other nodes.
NODE_VALUES = (*TEAM_VALUES, values.fibre_channel_ports, values.addresses, values.host_access)
TIMING = Text(
    "Check now that the new values are correct and free. Apply each only when the engineer asks."
)
# A new value of one of these must match the client's network, whereas a port only has to be free.
NETWORK_FIELDS = ("/vlan", "/address", "/subnet", "/gateway", "/dns_servers")


class Row(NamedTuple):
    """A row of a sheet. Rows sort by task, and within a task with the removals last."""

    tasks: tuple[int, ...]
    is_removed: bool
    subject: Subject
    today: Value
    temporary: str
    afterward: Value
    speed: str
    is_assumed: bool


def team_sheets(plan: Plan, info: DocumentInfo, *, own_pages: bool) -> Iterator[Section]:
    """Yield the sheets, each kept whole. With ``own_pages``, they can be handed out separately."""
    bodies = {team: _sheet(plan, topics) for team, topics in TOPICS_BY_TEAM.items()}
    bodies["network"] += _management(plan)
    if bodies["storage"]:
        bodies["storage"] += _extension_note(plan)
    if parts := [line for line in deal(plan, info.sold) if line.group != OWNED]:
        first = next((task.number for task in change_plan(plan).tasks if task.needs_delivery), 1)
        lead = f"Have these purchases ready before task {first}:"
        if not all(is_client_hardware(plan, device) for device in devices(plan)):
            lead = (
                f"Have these purchases on site before task {first}, with space and power for them:"
            )
        bodies["site"] = (Text(lead), material_table(plan, parts))
    if items := _other_sites(plan, info):
        bodies["site"] = (*bodies.get("site", ()), Bullets("", items, "box"))
    affected_teams = [team for team, body in bodies.items() if body]
    for index, team in enumerate(affected_teams):
        starts_page = own_pages or index == 0
        yield Section(
            "",
            f"For the {team} team",
            bodies[team],
            starts_page=starts_page,
            part="Preparation",
            is_whole=not starts_page,
        )


def _other_sites(plan: Plan, info: DocumentInfo) -> tuple[str, ...]:
    needs = list(second_copy_site(plan))
    if any(task.kind == "set_up_replica" for task in change_plan(plan).tasks):
        needs += recovery_site(plan, info.dates)
    return tuple(" ".join((f"{need.what}.", *need.values)) for need in needs)


def _sheet(plan: Plan, topics: Sequence[Topic]) -> tuple[Block, ...]:
    tables = []
    has_assumptions = False
    for topic in topics:
        if rows := sorted(_rows(plan, topic)):
            tables.append(_table(topic, rows))
            has_assumptions |= any(row.is_assumed for row in rows)
    if has_assumptions:
        tables[-1] = replace(tables[-1], note=ASSUMED_NOTE)
    return (TIMING, *tables) if tables else ()


def _management(plan: Plan) -> tuple[Block, ...]:
    needs = tuple(" ".join((f"{need.what}.", *need.values)) for need in management_need(plan))
    new_nodes = (node for node in plan.nodes if not is_client_hardware(plan, node))
    return (Bullets("", needs, "box"), *device_table(plan, new_nodes)) if needs else ()


def _extension_note(plan: Plan) -> tuple[Block, ...]:
    """Say how much to add to each volume, which is safe even if its size today is wrong."""
    additions = [
        f"{gib(increase(old.size_gib, new.size_gib))} to {new.name}"
        for task in _work(plan)
        if isinstance(task.work, ExtendVolumes)
        for old, new in task.work.volumes
        if task.after.storage_of(new) != "storage_spaces_direct"
    ]
    return (Text(f"Add {and_list(additions)}. {NEVER_SHRINK}"),) if additions else ()


def _work(plan: Plan) -> list[Task]:
    # The final state also has the differences that take no work, such as a value now being known.
    # An own task changes nothing, but has that state if it follows a validation.
    tasks = change_plan(plan).tasks
    return [task for task in tasks if task.kind not in ("validate", "full_validation", "own")]


@once_per_plan
def _clusters(plan: Plan) -> tuple[Plan, ...]:
    """Return the cluster today and after each task, with the tasks' labels from the start.

    Without its label, a replaced device could not be told from a successor of the same name.
    """
    tasks = _work(plan)
    clusters = [with_labels(tasks[0].before, plan)]
    for task in tasks:
        precedes_work = task.kind in ("repair", "prepare")
        clusters.append(with_labels(task.after, plan) if precedes_work else task.after)
    return tuple(clusters)


@once_per_plan
def _confirmed_states(plan: Plan) -> tuple[Plan, Plan]:
    """Return the cluster before and after the work, without the values that need a mark."""
    tasks = _work(plan)
    assumed = tuple(filter(_can_affect_sheets, (plan.baseline or plan).assumed))
    start = with_labels(replace(tasks[0].before, assumed=assumed), plan)
    assumed = tuple(
        assumption for assumption in plan.assumed if assumption.field.endswith(NETWORK_FIELDS)
    )
    end = confirmed_values(replace(tasks[-1].after, assumed=assumed))
    return confirmed_values(start), replace(end, assumed=tasks[-1].after.assumed)


def _can_affect_sheets(assumption: Assumption) -> bool:
    """Return False for the VMs' values, which can be many thousands, except for their NICs'."""
    return not assumption.field.startswith("vms/") or assumption.field.startswith("vms/*/nics/")


def _marked(value: Value, confirmed: Value | None) -> Value:
    """Mark each part of a value that would be different without the assumptions."""
    parts = zip(value, confirmed or Value(""), strict=True)
    return Value(
        *(part + ASSUMED_MARK if part and part != known else part for part, known in parts)
    )


def _next_values(topic: Topic, previous: Cables, before: Plan, after: Plan) -> Cables:
    """Return the values after a task. If it changes only nodes, the others are not read again."""
    is_only_nodes = replace(before, nodes=after.nodes) == after
    if topic.values_of not in NODE_VALUES or not is_only_nodes or uses_network_atc(after):
        return topic.read(after)
    gone = {node.name for node in with_changed_nodes(before, after).nodes}
    kept = {subject: value for subject, value in previous.items() if subject.device not in gone}
    return kept | topic.read(with_changed_nodes(after, before))


def _rows(plan: Plan, topic: Topic) -> Iterator[Row]:
    tasks = _work(plan)
    start = _clusters(plan)[0]
    states = [topic.read(start)]
    for before, after in pairwise(_clusters(plan)):
        states.append(_next_values(topic, states[-1], before, after))
    today, afterward = states[0], states[-1]
    confirmed_today, confirmed_afterward = map(topic.read, _confirmed_states(plan))
    if topic.values_of is values.links:
        temporary, find_tasks = _temporary_vlans(change_plan(plan)), _link_task_numbers
    else:
        temporary, find_tasks = _interim_values(topic, tasks, states), _task_numbers
    details = topic.details_of(plan) if topic.details_of else {}
    speeds = values.port_speeds(plan) if topic.has_speed else {}
    direct_today: Values = {}
    direct_afterward: Values = {}
    if topic.values_of in (values.ethernet_ports, values.fibre_channel_ports):
        direct_today, direct_afterward = values.direct_cables(start), values.direct_cables(plan)
    for subject in {*today, *afterward, *temporary}:
        if today.get(subject) == afterward.get(subject) and subject not in temporary:
            continue
        during, temporary_tasks = temporary.get(subject, ("", ()))
        numbers = tuple(sorted({*temporary_tasks, *find_tasks(tasks, states, subject)}))
        old = Value(direct_today.get(subject, topic.absent))
        new = Value(direct_afterward.get(subject, topic.absent))
        if subject in today:
            old = _marked(today[subject], confirmed_today.get(subject))
        if subject in afterward:
            new = _marked(afterward[subject], confirmed_afterward.get(subject))
        is_assumed = old != today.get(subject, old) or new != afterward.get(subject, new)
        is_removed = subject not in afterward
        if details.get(subject) and not is_removed:
            new = Value(", ".join(filter(None, (new.text, details[subject]))))
        speed = "" if is_removed else speeds.get(subject, "")
        yield Row(numbers, is_removed, subject, old, during, new, speed, is_assumed)


def _task_numbers(
    tasks: Sequence[Task], states: Sequence[Cables], subject: Subject
) -> tuple[int, ...]:
    """Return the tasks that change a value, given the values before the first and after each."""
    changing = [
        task
        for task, (before, after) in zip(tasks, pairwise(states), strict=True)
        if before.get(subject) != after.get(subject)
    ]
    # A plan defines teams once for all nodes, so another node's visit may seem to change a value.
    if any(task.kind == "visit_node" and task.subject != subject.device for task in changing):
        own_changes = [task for task in changing if task.subject == subject.device]
        own_tasks = [task for task in tasks if task.subject == subject.device]
        own_visits = [task for task in own_tasks if task.kind == "visit_node"]
        changing = own_changes or own_visits or own_tasks or changing[:1]
    return tuple(task.number for task in changing)


def _link_task_numbers(
    tasks: Sequence[Task], states: Sequence[Cables], subject: Subject
) -> tuple[int, ...]:
    """Return the tasks that add or remove a link, or else those that change it.

    A new link gets all of its VLANs at once, so later tasks that start to use them do not count.
    """
    numbers = [
        task.number
        for task, (before, after) in zip(tasks, pairwise(states), strict=True)
        if (subject in before) != (subject in after)
    ]
    return tuple(numbers) or _task_numbers(tasks, states, subject)


def _is_suspended_for_setup(topic: Topic, task: Task) -> bool:
    if task.kind != "upgrade_windows" or is_in_place(task) or not topic.during_setup:
        return False
    return topic.values_of is not values.host_access or setup_sees_luns(task.after)


def _interim_values(
    topic: Topic, tasks: Sequence[Task], states: Sequence[Cables]
) -> dict[Subject, tuple[str, tuple[int, ...]]]:
    """Return the values that apply neither today nor afterward, and the tasks that set them."""
    found = []
    for task, (before, after) in zip(tasks, pairwise(states), strict=True):
        for subject, value in after.items():
            is_own = task.subject == subject.device
            if is_own and _is_suspended_for_setup(topic, task):
                found.append((subject, (topic.during_setup, task.number)))
            elif (
                value not in (state.get(subject) for state in (states[0], before, states[-1]))
                and topic.values_of not in TEAM_VALUES
            ):
                found.append((subject, (value.text, task.number)))
    return {
        subject: (
            ", then ".join(dict.fromkeys(value for value, _ in stages)),
            tuple(number for _, number in stages),
        )
        for subject, stages in by_key(found).items()
    }


def _temporary_vlans(change: ChangePlan) -> dict[Subject, tuple[str, tuple[int, ...]]]:
    """Return what each link carries only during the work, and the tasks that add and remove it."""
    by_link = by_key((values.link_subject(vlan.switches), vlan) for vlan in change.temporary_vlans)
    removals = [task.number for task in change.tasks if task.kind == "validate"]
    result = {}
    for link, vlans in by_link.items():
        lead = "Temporary cable for" if any(vlan.needs_cable for vlan in vlans) else "Also"
        text = f"{lead} {values.vlans(vlan.network for vlan in vlans)}"
        result[link] = (text, (*(vlan.first_task for vlan in vlans), *removals))
    return result


def _table(topic: Topic, rows: Sequence[Row]) -> Table:
    """Return a topic's table, without the columns that none of its rows needs."""
    changes_vlans = any(row.today.vlans and row.afterward.vlans for row in rows)
    width = 23 if topic.has_speed else 35
    headings = (
        Heading(topic.title, topic.subject_width, "text"),
        Heading("Today", width, "text"),
        Heading("VLANs today", 24, "text"),
        Heading("During the work", 20, "text"),
        Heading("Afterward", width, "text"),
        Heading("VLANs afterward", 26, "text") if changes_vlans else Heading("VLANs", 44, "text"),
        Heading("Speed", 20, "text"),
        Heading("Task", 9, "text"),
    )
    lines = [
        (
            TableCell(" ".join(row.subject).strip(), "strong"),
            TableCell(row.today.text),
            TableCell(row.today.vlans if changes_vlans else ""),
            TableCell(row.temporary, tone="caution" if row.temporary else ""),
            TableCell(row.afterward.text),
            TableCell(row.afterward.vlans or ("" if changes_vlans else row.today.vlans)),
            TableCell(row.speed),
            TableCell(", ".join(map(str, row.tasks))),
        )
        for row in rows
    ]
    return replace(make_trimmed_table(headings, lines), dense=True)
