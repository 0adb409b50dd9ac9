"""A step that is about a page long starts on the page of its task's heading."""

import io
from dataclasses import replace

from pypdf import PdfReader

from planner.engine.documents.content.blocks import Callout, Section, Text
from planner.engine.documents.content.steps import Checklist, Commands, StepBlock
from planner.engine.documents.printing import build_plan_document
from tests.documents.chapters.work.repeated_tasks import more_memory
from tests.documents.conftest import INFO

PARAGRAPH = "Check the value. " * 17
BODIES = {
    "actions": (PARAGRAPH,) * 16,
    "labels": ("Run it.", *[Commands(("Get-VM",) * 5, "HV01")] * 11),
    "commands": ("Run it.", Commands(("Get-VM " * 25,) * 28)),
    "table": ("Do it.", Checklist(("Cable",), ((PARAGRAPH,),) * 16)),
}


def test_heading_and_risk_share_a_page_with_a_long_first_step(setter):
    risk = Callout("", "A node is down.", is_warning=True)
    opening = (Text("Do the work."), Text("No VM stops."), risk, Text("Undo the work."))
    sections = []
    for number, (name, body) in enumerate(BODIES.items(), start=1):
        step = StepBlock(f"{number}.1", f"Long {name}", body, result="It is done.")
        sections.append(Section(str(number), f"About {name}", (*opening, step)))
    document = replace(build_plan_document(more_memory(), INFO, "build"), sections=tuple(sections))

    pages = [page.extract_text() for page in PdfReader(io.BytesIO(setter.document(document))).pages]

    for name in BODIES:
        assert any(f"About {name}" in page and f"Long {name}" in page for page in pages), name
