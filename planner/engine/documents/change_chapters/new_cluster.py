"""The parts of a build plan that a change plan includes when it replaces the cluster."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.work import ExtendVolumes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan, printed_plan
from planner.engine.documents.chapters.configuration.shared_tables import rows_table
from planner.engine.documents.chapters.configuration.values import values
from planner.engine.documents.chapters.configuration.wiring import cabling
from planner.engine.documents.chapters.design.bill_of_materials import material_table
from planner.engine.documents.chapters.work.build_steps import stages
from planner.engine.documents.chapters.work.prerequisites import team_sheets
from planner.engine.documents.content.blocks import Section, Table, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.deal import deal
from planner.engine.offers.materials import OWNED
from planner.engine.rules import TeamPolicy, check

NEW_CABLES = Text("The drawing includes existing cables. Connect only those that a step names.")


def replacement_sheets(plan: Plan, info: DocumentInfo) -> Iterator[Section]:
    purchases = [line for line in deal(plan, info.sold) if line.group != OWNED]
    materials = replace(material_table(plan, purchases), caption="Bill of materials")
    additions = {"storage": (*_handovers(plan), *_extensions(plan)), "site": (materials,)}
    for sheet in team_sheets(built_plan(plan), info, additions):
        yield replace(sheet, part="Preparation")


def _handovers(plan: Plan) -> tuple[Table, ...]:
    rows = []
    for task in change_plan(plan).tasks:
        for old, new in task.work.volumes if isinstance(task.work, MoveVms) else ():
            rows.append((old.name, gib(old.size_gib), gib(new.size_gib), str(task.number)))
    return rows_table(
        "Existing LUNs that move to the new nodes",
        ("LUN", "Today", "Afterward", "Task"),
        rows,
        note="Move each only when the engineer asks, and never map it to both clusters at once.",
    )


def _extensions(plan: Plan) -> tuple[Table, ...]:
    rows = []
    for task in change_plan(plan).tasks:
        for old, new in task.work.volumes if isinstance(task.work, ExtendVolumes) else ():
            rows.append((old.name, gib(old.size_gib), gib(new.size_gib), str(task.number)))
    return rows_table(
        "New LUNs that grow once the old ones are deleted",
        ("LUN", "At first", "Afterward", "Task"),
        rows,
    )


def build_sections(plan: Plan, info: DocumentInfo, part: str) -> Iterator[Section]:
    """Yield the values, cabling, stages and tests of the task that builds the new cluster."""
    built = built_plan(plan)
    report = check(printed_plan(plan), TeamPolicy.from_json(info.house), info.made_on)
    sections = [Section("", "Values", values(built, info.left_out))]
    if "wiring" not in info.left_out:
        sections.append(Section("", "Cabling", (NEW_CABLES, *cabling(built))))
    for section in (*sections, *stages(plan, report, info)):
        yield replace(section, part=part, is_whole=False)
