"""Phrases for the work in a planned change."""

from collections.abc import Collection

from planner.engine.change_plan import change_plan
from planner.engine.core.dates.lifecycle import versions_after
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import retired_devices
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.documents.proposal.change_effects import ARRAYS, SERVERS
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.english.words import count_with_noun, number, sentence
from planner.engine.schema import Node

MAX_NAMED = 5  # measures in one sentence
CONFIGURATION = "configuration changes"
MAJOR_MEASURES = frozenset({*SERVERS, *ARRAYS, Measure.UPGRADE_WINDOWS})
# The phrase for one device or part and, if it differs, for several.
PHRASES: dict[Measure, tuple[str, ...]] = {
    Measure.REPLACE_SERVERS: ("a new server", "{count} new servers"),
    Measure.REPLACE_ARRAYS: ("a new storage array", "{count} new storage arrays"),
    Measure.UPGRADE_WINDOWS: ("an upgrade to {windows}",),
    Measure.ADD_SERVERS: ("an additional server", "{count} additional servers"),
    Measure.ADD_ARRAYS: ("an additional storage array", "{count} additional storage arrays"),
    Measure.REPLICATE_VMS: ("disaster recovery with Hyper-V Replica",),
    Measure.ADD_BACKUP: ("a backup system",),
    Measure.ADD_SWITCHES: ("an additional switch", "{count} additional switches"),
    Measure.REPLACE_SWITCHES: ("a new switch", "{count} new switches"),
    Measure.ADD_CONTROLLERS: ("another storage controller", "{count} storage controllers"),
    Measure.ADD_NETWORK_CARDS: ("a network card", "{count} network cards"),
    Measure.ADD_STORAGE_CARDS: ("a storage adapter", "{count} storage adapters"),
    Measure.ADD_MEMORY: ("more memory",),
    Measure.ADD_PROCESSORS: ("a new processor", "{count} new processors"),
    Measure.ADD_GPUS: ("a GPU", "{count} GPUs"),
    Measure.ADD_DRIVES: ("a new drive", "{count} new drives"),
    Measure.EXPAND_ARRAYS: ("more storage capacity",),
    Measure.REMOVE_SERVERS: ("the removal of a server", "the removal of {count} servers"),
    Measure.REMOVE_ARRAYS: ("the removal of an array", "the removal of {count} arrays"),
    Measure.REMOVE_SWITCHES: ("the removal of a switch", "the removal of {count} switches"),
    Measure.ENABLE_MPIO: ("storage path failover (MPIO)",),
    Measure.SET_WITNESS: ("a new witness (the cluster's tiebreaker)",),
    Measure.CHANGE_VOLUMES: ("changes to the storage volumes",),
    Measure.CHANGE_NETWORK: ("changes to the network setup",),
}
# Work that goes without saying once the related hardware is named.
IMPLIED_BY = {
    Measure.CHANGE_NETWORK: {
        Measure.ADD_SWITCHES,
        Measure.REPLACE_SWITCHES,
        Measure.ADD_NETWORK_CARDS,
        Measure.ADD_STORAGE_CARDS,
        Measure.REPLACE_SERVERS,
        Measure.ADD_SERVERS,
    },
    Measure.CHANGE_VOLUMES: {Measure.REPLACE_ARRAYS, Measure.EXPAND_ARRAYS, Measure.ADD_DRIVES},
}


def describe_scope(plan: Plan) -> str:
    """Return a phrase such as "a second switch, two network cards and more memory"."""
    phrases = []
    for measure in _main_measures(plan):
        phrase = _phrase(plan, measure)
        if measure is Measure.REPLACE_SERVERS:
            retired = sum(isinstance(device, Node) for device in retired_devices(plan))
            phrase += f" in place of {count_with_noun(retired, 'existing server')}"
        phrases.append(phrase)
    if len(phrases) > MAX_NAMED:
        phrases[MAX_NAMED - 1 :] = ["further changes"]
    return and_list(phrases) or _minor_work(plan)


def only_repairs(plan: Plan) -> bool:
    kinds = {task.kind for task in change_plan(plan).calculated_tasks}
    return kinds == {"repair", "prepare", "validate"}


def _minor_work(plan: Plan) -> str:
    return "repairs" if only_repairs(plan) else CONFIGURATION


def describe_measures(plan: Plan, selection: Collection[Measure]) -> str:
    """Return a short phrase for those of the plan's measures that are in ``selection``."""
    phrases = [
        "a witness" if measure is Measure.SET_WITNESS else _phrase(plan, measure)
        for measure in measures(plan)
        if measure in selection
    ]
    return and_list(phrases) or CONFIGURATION


def change_name(plan: Plan, others: Collection[Plan]) -> str:
    """Name an option after its major or largest measures, and one that the others lack."""
    main = _main_measures(plan)
    distinctive = [
        measure
        for measure in main
        if all(measures(other).get(measure) != measures(plan)[measure] for other in others)
    ]
    if len(main) > 1 and len(distinctive) != 1 and main[0] not in MAJOR_MEASURES:
        return "Upgraded equipment"
    if main and main[0] not in MAJOR_MEASURES:
        return sentence(describe_measures(plan, (main[0], *distinctive)))
    named = [measure for measure in main if measure in (*MAJOR_MEASURES, *distinctive[:1])]
    phrases: list[str] = []
    for measure in named:
        if measure is Measure.UPGRADE_WINDOWS and phrases:
            phrases.append(version_name(versions_after(plan)[0]))
        else:
            phrases.append(describe_measures(plan, [measure]))
    return sentence(and_list(phrases) or _minor_work(plan))


def _main_measures(plan: Plan) -> list[Measure]:
    planned = measures(plan)
    return [
        measure for measure in planned if planned.keys().isdisjoint(IMPLIED_BY.get(measure, ()))
    ]


def _phrase(plan: Plan, measure: Measure) -> str:
    count = measures(plan)[measure]
    if measure is Measure.ADD_SWITCHES and count == 1 and len(plan.switches) == 2:
        return "a second switch"
    template = PHRASES[measure][0 if count == 1 else -1]
    return template.format(count=number(count), windows=version_name(versions_after(plan)[0]))
