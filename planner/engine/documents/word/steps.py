"""Writes build steps, acceptance tests and procedures, with boxes for commands and warnings."""

from operator import itemgetter

from docx.enum.text import WD_COLOR_INDEX, WD_UNDERLINE
from docx.shared import Mm, Pt, RGBColor
from docx.text.paragraph import Paragraph

from planner.engine.documents.content.blocks import Column, StageOpening, Strong, Table, table
from planner.engine.documents.content.document import tint
from planner.engine.documents.content.steps import (
    UNNUMBERED,
    AcceptanceTable,
    Actions,
    Caution,
    Checkbox,
    Checklist,
    Commands,
    StepBlock,
)
from planner.engine.documents.word.lines import BlockContainer, Lines
from planner.engine.documents.word.markup import (
    BOX,
    TICKED,
    keep_whole,
    make_clickable,
    paint,
    set_widths,
    shade,
)
from planner.engine.documents.word.styles import BOX_FONT, CODE_FONT, HAIR, INK, TINT, WARNING
from planner.engine.documents.word.tables import CELL_GAP_MM, write_table

CODE_FILL, CODE_POINTS = "f2f2ee", 8.5
NUMBER_MM, LABEL_MM = 6, 32


def write_stage(lines: Lines, container: BlockContainer, block: StageOpening, width: float) -> None:
    _write_stage_bar(lines, container, block, width)
    lines.add(container, "Lead", block.goal).paragraph_format.keep_with_next = True
    if block.needs:
        needs = lines.add(container, "Normal", (Strong("You need: "), block.needs))
        needs.paragraph_format.keep_with_next = True


def _write_stage_bar(
    lines: Lines, container: BlockContainer, block: StageOpening, width: float
) -> None:
    """Write the bar as underlined text, because LibreOffice breaks the page after a table."""
    bar = lines.line(container, "Small")
    bar.paragraph_format.keep_with_next = True
    for position, (number, title) in enumerate(block.marks, start=1):
        bar.paragraph_format.tab_stops.add_tab_stop(Mm((width - 1) * position / len(block.marks)))
        font = bar.add_run(f"{number} {title}\t").font
        font.underline = WD_UNDERLINE.THICK if number <= block.number else WD_UNDERLINE.DOTTED
        if number == block.number:
            font.bold = True
            font.color.rgb = RGBColor.from_string(lines.accent.removeprefix("#"))


def write_step(lines: Lines, container: BlockContainer, block: StepBlock, width: float) -> None:
    title = lines.add(container, "Step Title", f"{block.number} {block.title}")
    for note in filter(None, (*block.tags, block.script + block.after_script)):
        title.add_run(f" · {note}").bold = False
    paragraphs = [title]
    for label, value in block.facts:
        paragraphs.append(lines.add(container, "Step", (Strong(f"{label}: "), value)))
    if block.note:
        paragraphs.append(lines.add(container, "Step", (Strong("Note: "), block.note)))
    for part in block.parts:
        if isinstance(part, Actions):
            paragraphs += _actions(lines, container, "Step", part)
        elif isinstance(part, Checklist):
            write_table(lines, container, _as_table(part), width)
        elif isinstance(part, Caution):
            line = lines.add(container, "Step", (Strong("Warning: "), part.text))
            paragraphs.append(line)
            shade(line, tint(f"#{WARNING}", TINT), WARNING)
        else:
            paragraphs.append(_commands(lines, container, part))
    if block.result:
        paragraphs += _check(lines, container, block)
    for line in paragraphs[:-1]:
        line.paragraph_format.keep_with_next = True


def _actions(
    lines: Lines, container: BlockContainer, style: str, actions: Actions
) -> list[Paragraph]:
    paragraphs = []
    for number, text in enumerate(actions.texts, actions.start):
        is_numbered = number != UNNUMBERED
        line = lines.add(container, style, f"{number}.\t{text}" if is_numbered else text)
        _set_hanging_indent(line, NUMBER_MM if is_numbered else 0)
        paragraphs.append(line)
    return paragraphs


def _as_table(checklist: Checklist) -> Table:
    columns: list[Column[tuple[str, ...]]] = [
        Column(header, 3, itemgetter(index)) for index, header in enumerate(checklist.headers)
    ]
    return table("", checklist.rows, (*columns, Column("Done", 1, lambda _: "", "check")))


def _set_hanging_indent(line: Paragraph, millimeters: int) -> None:
    line.paragraph_format.left_indent = Mm(millimeters)
    line.paragraph_format.first_line_indent = Mm(-millimeters)


def _add_code(line: Paragraph, text: str, *, is_blank: bool = False) -> None:
    font = line.add_run(text).font
    font.name = CODE_FONT
    font.size = Pt(CODE_POINTS)
    font.no_proof = True
    if is_blank:
        font.highlight_color = WD_COLOR_INDEX.YELLOW


def _commands(lines: Lines, container: BlockContainer, commands: Commands) -> Paragraph:
    label = f"{commands.label}\t" if commands.label else ""
    line = lines.add(container, "Command", label, strong=True)
    for text, is_blank in commands.runs:
        _add_code(line, text, is_blank=is_blank)
    shade(line, CODE_FILL, HAIR)
    _set_hanging_indent(line, LABEL_MM if commands.label else 0)
    line.paragraph_format.keep_together = True
    return line


def _check(lines: Lines, container: BlockContainer, block: StepBlock) -> list[Paragraph]:
    check = lines.add(container, "Step", "Check: ", strong=True)
    if block.verify:
        _add_code(check, f"{block.verify} ")
    check.add_run(block.result)
    boxes = check if block.has_few_boxes else lines.line(container, "Step")
    _add_boxes(boxes, block.boxes)
    return [check] if block.has_few_boxes else [check, boxes]


def _add_boxes(line: Paragraph, boxes: tuple[Checkbox, ...]) -> None:
    for box in boxes:
        line.add_run("\N{EN SPACE} " if line.runs else "")
        mark = line.add_run(TICKED if box.done_on else BOX)
        mark.font.name = BOX_FONT
        make_clickable(mark, BOX_FONT)
        line.add_run(f" {box.text}".replace(" ", "\u00a0"))


def write_tests(
    lines: Lines, container: BlockContainer, block: AcceptanceTable, width: float
) -> None:
    grid = lines.grid(container, len(block.tests) + 1, len(block.columns))
    set_widths(grid, [width * percent / 100 for _, percent in block.columns], CELL_GAP_MM)
    header, *rows = grid.rows
    keep_whole(header, is_header=True)
    for cell, (label, _) in zip(header.cells, block.columns, strict=True):
        paint(cell, bottom=(INK, 8))
        lines.add(cell, "Table Head", label)
    for row, test in zip(rows, block.tests, strict=True):
        keep_whole(row)
        number, action, result, boxes = row.cells
        if not test.boxes_fit_column:
            result = boxes = result.merge(boxes)
        elif not test.actions_fit_column:
            action = result = action.merge(result)
        for cell in dict.fromkeys((number, action, result, boxes)):
            paint(cell, bottom=(HAIR, 4), right_mm=0 if cell is boxes else None)
        lines.add(number, "Dense Cell", test.number, strong=True)
        _write_test_action(lines, action, test)
        expected = (Strong("Expect: "), test.result) if result is action else test.result
        lines.add(result, "Dense Cell", expected)
        per_line = 1 if test.boxes_fit_column else 2
        for start in range(0, len(test.boxes), per_line):
            _add_boxes(lines.line(boxes, "Dense Cell"), test.boxes[start : start + per_line])
    lines.gap(container)


def _write_test_action(lines: Lines, cell: BlockContainer, test: StepBlock) -> None:
    lines.add(cell, "Dense Cell", test.title, strong=True)
    for part in test.parts:
        if isinstance(part, Actions):
            _actions(lines, cell, "Dense Cell", part)
        elif isinstance(part, Commands):
            _add_code(lines.line(cell, "Dense Cell"), "\n".join(part.lines))
        else:
            lines.add(cell, "Dense Cell", (Strong("Warning: "), part.text))
