"""The sections of the build plan in which an engineer looks things up during a step."""

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from planner.engine.core.caching import latest_per_plan, once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan, has_only_tasks
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.change_chapters.new_cluster import NEW_CABLES, replacement_sheets
from planner.engine.documents.change_chapters.team_sheets import team_sheets as change_sheets
from planner.engine.documents.change_steps import INTRODUCTION
from planner.engine.documents.chapters.configuration.values import values
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.configuration.wiring import cabling
from planner.engine.documents.chapters.work.build_steps import build_instructions
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.chapters.work.team_turns import turn_warning
from planner.engine.documents.content.blocks import Block, Bullets, Section
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.optional_chapters import CHAPTERS

TEAMS = ("network", "storage", "directory")


class Lookup(NamedTuple):
    """A section that is only written on request. Steps refer to it with one of the ``phrases``."""

    key: str
    title: str
    phrases: tuple[str, ...]
    write: Callable[[Plan, DocumentInfo], Iterable[Block]]


def lookups(plan: Plan) -> Iterator[Lookup]:
    if not has_only_tasks(plan):
        yield Lookup("values", "Values", ("“Values”",), _values)
        yield Lookup("cabling", "Cabling", ("“Cabling”",), _cabling)
    for team in _teams_with_sheets(plan):
        phrases = (f"{team} team's sheet", *(("each team's sheet",) if team == "network" else ()))
        yield Lookup(team, f"{team.capitalize()} team", phrases, _sheet_writer(team))
    if plan.vms and not plan.is_change:
        yield Lookup("vms", "VMs", (f"“{CHAPTERS['vms']}”",), _vms)
    yield Lookup("start", "Before you start", (), _instructions)


def _values(plan: Plan, _: DocumentInfo) -> tuple[Block, ...]:
    return values(built_plan(plan))


def _cabling(plan: Plan, _: DocumentInfo) -> tuple[Block, ...]:
    lead = (NEW_CABLES,) if plan.is_change else turn_warning(plan, "cabling")
    return (*lead, *cabling(built_plan(plan)))


def _vms(plan: Plan, _: DocumentInfo) -> tuple[Block, ...]:
    return vms(plan, brief=not (plan.moves_from_hosts or is_2008r2(plan)))


def _instructions(plan: Plan, _: DocumentInfo) -> Iterator[Block]:
    if plan.is_change:
        yield Bullets("", INTRODUCTION)
    if not has_only_tasks(plan):
        yield Bullets("", tuple(build_instructions(built_plan(plan))))


@latest_per_plan
def _sheets(plan: Plan, info: DocumentInfo) -> dict[str, Section]:
    if has_only_tasks(plan):
        sheets = change_sheets(plan, info, own_pages=False)
    else:
        sheets = replacement_sheets(plan, info) if plan.is_change else team_sheets(plan, info)
    by_title = {sheet.title: sheet for sheet in sheets if sheet.body}
    titles = {team: f"For the {team} team" for team in TEAMS}
    return {team: by_title[title] for team, title in titles.items() if title in by_title}


@once_per_plan
def _teams_with_sheets(plan: Plan) -> tuple[str, ...]:
    return tuple(_sheets(plan, DocumentInfo(made_on="")))


def _sheet_writer(team: str) -> Callable[[Plan, DocumentInfo], tuple[Block, ...]]:
    def write(plan: Plan, info: DocumentInfo) -> tuple[Block, ...]:
        sheet = _sheets(plan, info).get(team)
        return sheet.body if sheet else ()

    return write
