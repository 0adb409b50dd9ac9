"""Gives each assumed value of a running cluster the other values that the client might have."""

from typing import Literal, get_args, get_origin

from planner.engine.analysis.connections.port_speeds import switch_speed
from planner.engine.core.editing.assumptions import confirm, is_assumed
from planner.engine.core.paths import find_value, map_parts, owner_class, parts_at, values_at
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations

# Fields that say which other part something is cabled to or belongs to
CONNECTIONS = ("switch", "controller", "card", "via", "volume")
LISTS = ("connected_to", "power_feeds", "networks", "more_volumes")
# A stricter margin would be a new requirement, so these are only relaxed.
MARGINS = {"capacity/growth_percent": 0, "capacity/vcpus_per_core_limit": 8}


def slowest_possible_switch(today, names):
    """Return the speed of the fastest link, at which a working switch is taken to run."""
    return switch_speed(today, [names[1]])


def unlike_card_model(today, names):
    """Give each card its own model, unless a working team shows that it matches another."""
    nics = find_value(today, names[:3])
    card = find_value(today, names[:4]).card
    teams = {nic.team for nic in nics if nic.card == card and nic.team}
    return min((nic.card for nic in nics if nic.team in teams), default=card)


# Values that the designer leaves unset, each with the worst one that the client might have
SURPRISES = {
    "switches/*/port_speed_gbps": slowest_possible_switch,
    "storage/arrays/*/free_gib": lambda *_: 0,
    "nodes/*/nics/*/model": unlike_card_model,
}


def choices_of(annotation):
    if get_origin(annotation) is Literal:
        return list(get_args(annotation))
    return [choice for inner in get_args(annotation) for choice in choices_of(inner)]


def other_values(today, pattern, value):
    steps = tuple(pattern.split("/"))
    if pattern in MARGINS:
        return [MARGINS[pattern]]
    if pattern == "edition":
        return [] if today.has_storage("storage_spaces_direct") else ["standard", "datacenter"]
    if isinstance(value, bool):
        return [not value]
    if isinstance(value, int | float):
        return [max(1, value // 2), value * 2] if value else [20]
    if steps[-1] in CONNECTIONS:
        return [value]  # The other items get it too, so that nothing is redundant.
    if isinstance(value, tuple):
        return [value[:-1]] if steps[-1] in LISTS else []
    choices = choices_of(field_annotations(owner_class(Plan, steps))[steps[-1]])
    return [choice for choice in choices if choice != value]


def with_guesses_replaced(today, pattern, new_value):
    def replace_guess(names, value):
        return new_value if value is not None and is_assumed(today, *names) else value

    return map_parts(today, pattern, replace_guess)


def variations(today, pattern):
    """Yield the cluster with each other value of a field, as if the client had given it."""
    if pattern in SURPRISES and not values_at(today, pattern):
        yield map_parts(today, pattern, lambda names, _: SURPRISES[pattern](today, names))
    guesses = [
        value
        for names, value in parts_at(today, pattern)
        if value is not None and is_assumed(today, *names)
    ]
    if guesses and pattern == "storage/arrays/*/ports/*/switch":  # Only one port may be cabled.
        yield map_parts(today, "storage/arrays/*/ports", lambda _, ports: ports[:1])
    for value in other_values(today, pattern, guesses[0]) if guesses else ():
        varied = with_guesses_replaced(today, pattern, value)
        if varied != today:
            yield confirm(varied, values_at(varied, pattern), [pattern])
