"""Creates the build kit, a ZIP file with the build plan, workbook and scripts for on-site work."""

import io
import zipfile

from planner.engine import plan_json
from planner.engine.change_plan import dated_tasks
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.documents.chapters.design.cover import NOT_CHOSEN
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.process import Printer
from planner.engine.documents.wave_folder import wave_folder
from planner.engine.vmware.wave_workbook import wave_workbook

TIMESTAMP = (1980, 1, 1, 0, 0, 0)  # fixed timestamp, so that the ZIP file is reproducible


def build_zip(plan: Plan, info: DocumentInfo, *, annex: bool = False) -> bytes:
    """Render the build plan and return the build kit as a ZIP file.

    Raise ``DocumentError`` if the PDF cannot be created.
    """
    with Printer() as printer:
        text = plan_json.dumps(plan)
        annex_pdf = printer.render(text, info, annex=True) if annex else None
        return pack(plan, info, printer.render(text, info), annex_pdf)


def pack(
    plan: Plan,
    info: DocumentInfo,
    pdf: bytes,
    annex: bytes | None = None,
    code: str = "",
) -> bytes:
    """Return the build kit, a ZIP file with the build plan PDF, build workbook and scripts.

    ``annex`` (the appendix PDF) is included if given, and waves.xlsx and the waves' scripts if
    VMs move in waves.
    ``code`` is written into the build workbook, so that a later import can tell which stored plan
    it came from.
    """
    scripts = script_folder(plan)
    files = {}
    if info.is_not_chosen:
        files["NOT-CHOSEN.txt"] = f"{NOT_CHOSEN}\r\n".encode()
    files["build-plan.pdf"] = pdf
    if annex:
        files["annex.pdf"] = annex
    files["registers.xlsx"] = register_workbook(
        plan,
        info.made_on,
        info.revision,
        labels=info.cable_label,
        dates=info.dates,
        sold=info.sold,
        code=code,
    )
    change = dated_tasks(plan, info.dates)
    if change.waves:
        done = {task.key: task.day for task in info.dates.finished} if info.dates else {}
        files["waves.xlsx"] = wave_workbook(plan, change, done)
    for name, script in scripts.items():
        files[f"scripts/{name}"] = script
    for name, script in wave_folder(plan).items():
        files[f"waves/{name}"] = script
    files["plan.json"] = plan_json.dumps(plan).encode()
    return _zip(files)


def _zip(files: dict[str, bytes]) -> bytes:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name, TIMESTAMP)
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return data.getvalue()
