"""A document with every type of block."""

from dataclasses import replace
from typing import get_args

from django.utils.safestring import SafeString

from planner.engine.documents.content import blocks
from planner.engine.documents.content.blocks import Heading, Section, Strong, TableCell
from planner.engine.documents.content.document import Document
from planner.engine.documents.content.steps import (
    AcceptanceTable,
    Caution,
    Checkbox,
    Commands,
    StepBlock,
)

SVG = SafeString('<svg width="10" height="5"><title>Drawn</title></svg>')
CELLS = tuple(TableCell(f"as {kind}", kind) for kind in get_args(blocks.Kind))
BULLETS = blocks.Bullets("A list", ("First", "Second"), "tick")


BLOCKS = (
    blocks.Table(
        "All cells",
        tuple(Heading(f"Column {at}", 9, cell.kind) for at, cell in enumerate(CELLS)),
        (CELLS, tuple(replace(cell, text="not set", is_open=True) for cell in CELLS)),
        note="A note",
        totals=frozenset({1}),
    ),
    blocks.Table("No rows", (), (), empty="Nothing to list"),
    blocks.Figure(SVG, "A picture"),
    blocks.Text(("Some ", Strong("strong"), " words"), "lead"),
    BULLETS,
    blocks.KeyFigures((("42", "the answer"),)),
    blocks.Callout("Mind this", "Boxed text"),
    blocks.Panels((blocks.Panel("One panel", (blocks.Text("Inside"),)),)),
    blocks.Definitions((("Term", "What it means"),)),
    blocks.Signatures((("For us", ("Place", "Signature")),)),
    blocks.StageOpening("The goal", "A need", ("Cable", "Install"), 2, blocks.Figure(SVG, "Paths")),
    AcceptanceTable(
        (
            StepBlock(
                "A1",
                "A test",
                (Caution("Take care"), "Pull it", Commands(("Get-VM",))),
                result="It runs",
                boxes=(Checkbox("HV01"),),
            ),
        )
    ),
    StepBlock("1.1", "A step", ("An action", Caution("A risk"), Commands(("Get-Disk",)))),
)


def a_document():
    section = Section("1", "Everything", BLOCKS)
    return Document(
        kind="Test",
        title="All blocks",
        subtitle="",
        facts=(("For", "tests"),),
        footer="Foot",
        sections=(section,),
        author="Somebody",
        accent="#0e5a60",
        logo="",
        made_on="2026-12-22",
        language="en-US",
    )
