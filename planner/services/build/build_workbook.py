"""Reads a build workbook that was filled in on site, and checks that it belongs to the plan."""

from planner.engine.core.plan import Plan
from planner.engine.core.text.client_names import same_client
from planner.engine.documents.build_workbook.sheets import editable_registers
from planner.engine.importers.build_workbook.about_sheet import (
    Origin,
    read_label_pattern,
    read_origin,
)
from planner.engine.importers.build_workbook.entered_values import (
    EnteredValues,
    read_entered_values,
)
from planner.engine.importers.build_workbook.upload import read_workbook
from planner.models import Plan as PlanRow, Revision
from planner.services.clients.client_change import client_at, present_revisions
from planner.services.plans.revisions import revision_plan
from planner.services.teams.teams import cable_pattern


def read_registers(row: PlanRow, plan: Plan, data: bytes) -> tuple[EnteredValues, str]:
    """Return a pair: the values that were entered in a build workbook, and a warning text.

    ``data`` is the workbook file, and ``plan`` is the current content of ``row``. Cells are
    compared with the revision that the workbook was generated from. The warning is empty unless the
    workbook was made for another project, cluster or client. Raise ``NotABuildWorkbookError`` if
    the file is not a build workbook.
    """
    sheets = read_workbook(data)
    source_plan = plan
    warning = ""
    if origin := read_origin(sheets):
        source = _source_revision(row, origin)
        if source is None:
            warning = "" if _is_from_other_option(row, plan, origin) else _warning(origin)
        elif _is_for_former_client(source, row, plan):
            warning = _warning(origin)
        elif origin.revision is not None:
            source_plan = revision_plan(source)
    registers = editable_registers(plan, cable_pattern(row.team))
    as_generated = editable_registers(source_plan, read_label_pattern(sheets))
    return read_entered_values(plan, registers, sheets, as_generated), warning


def _source_revision(row: PlanRow, origin: Origin) -> Revision | None:
    """Return the newest revision that a workbook could have been generated from, or None.

    ``origin`` is what the workbook says about its plan. If the plan code does not settle the
    question, the workbook's title and client are compared with those of each revision, because the
    plan may have been renamed since.
    """
    revisions = row.revisions.order_by("-number")
    if origin.revision is not None:
        revisions = revisions.filter(number=origin.revision)
    if origin.code == str(row.code):
        return revisions.first()
    if origin.code and not _was_split_off(row, origin):
        return None
    # The title and the client are in the "engagement" section, so each state of it is tried once.
    checked = set()
    for revision in revisions:
        engagement_digest = revision.digests["engagement"]
        if engagement_digest not in checked and origin.matches(revision_plan(revision)):
            return revision
        checked.add(engagement_digest)
    return None


def _is_from_other_option(row: PlanRow, plan: Plan, origin: Origin) -> bool:
    """Return whether a workbook was made for another option of the same project and client."""
    for option in row.other_plans.filter(cluster=None).order_by("pk"):
        if source := _source_revision(option, origin):
            return not _is_for_former_client(source, option, plan)
    return False


def _was_split_off(row: PlanRow, origin: Origin) -> bool:
    """Return whether a workbook's revision has since moved to a plan for a former client.

    ``origin`` names the plan and revision that the workbook was generated from. See ``split_plan``
    for how revisions move.
    """
    split = PlanRow.objects.filter(team=row.team, history_from__gt=origin.revision or 1)
    return origin.code in map(str, split.values_list("code", flat=True))


def _is_for_former_client(revision: Revision, row: PlanRow, plan: Plan) -> bool:
    if present_revisions(row).filter(pk=revision.pk).exists():
        return False
    return not same_client(client_at(revision.digests).name, plan.client.name)


def _warning(origin: Origin) -> str:
    """Return the warning for a build workbook that was made for another plan or client.

    It only quotes what the workbook itself says about its plan (``origin``), so that a guest learns
    nothing about a former client.
    """
    revision = "" if origin.revision is None else f"revision {origin.revision} of "
    client = f" for {origin.client.removesuffix('.')}" if origin.client else ""
    return (
        "This workbook was created for a different plan or client. It refers to "
        f"{revision}“{origin.title}”{client}. The serial numbers and addresses in it may belong to "
        "other hardware."
    )
