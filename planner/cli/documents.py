"""The ``pdf``, ``zip`` and ``proposal`` commands, which generate documents."""

import argparse
from collections.abc import Callable
from functools import partial

import clusterwright
from clusterwright.dates import day_of
from planner.cli import server
from planner.cli.files import UnusableError, is_stored, read_plan, write_output
from planner.cli.options import add_plan_argument
from planner.cli.output import OK
from planner.engine.core.paper import DEFAULT_PAPER, PAPERS
from planner.engine.documents.optional_chapters import PARTS
from planner.engine.schema.fields import normalize_date


def add_pdf_options(command: argparse.ArgumentParser) -> None:
    _add_document_options(
        command, "OUT.pdf", "file to write; use a .docx extension to create a Word document"
    )
    command.add_argument("--part", choices=PARTS, help="create only this part of the build plan")


def run_pdf(options: argparse.Namespace) -> int:
    """Generate the build plan as a PDF or Word document."""
    part = options.part
    if not options.output.lower().endswith(".docx"):
        return _write_document(options, partial(clusterwright.pdf, part=part), part or "build_plan")
    if part and is_stored(options.file):
        raise UnusableError(
            "The server creates parts only as PDF files. Use a .pdf file name, or export the plan "
            "first."
        )
    return _write_document(options, partial(clusterwright.word, part=part), "build_plan_word")


def add_zip_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--annex",
        action="store_true",
        help=(
            "add an appendix (annex.pdf) with source references, predicted cluster validation "
            "results and an analysis of every scenario in which two components fail"
        ),
    )
    _add_document_options(command, "OUT.zip", "ZIP file to write the build kit to")


def run_zip(options: argparse.Namespace) -> int:
    """Create a build kit (ZIP) with the build plan, build workbook and PowerShell scripts."""
    kind = "build_kit_annex" if options.annex else "build_kit"
    return _write_document(options, partial(clusterwright.build_kit, annex=options.annex), kind)


def _add_document_options(command: argparse.ArgumentParser, output: str, output_help: str) -> None:
    add_plan_argument(command, "use")
    command.add_argument("-o", "--output", required=True, metavar=output, help=output_help)
    command.add_argument(
        "--date",
        metavar="DATE",
        type=normalize_date,
        help="date to print in the document, as YYYY-MM-DD (default: today)",
    )
    command.add_argument("--paper", choices=PAPERS, help=f"paper size (default: {DEFAULT_PAPER})")


def _write_document(options: argparse.Namespace, make: Callable[..., bytes], kind: str) -> int:
    """Write a plan's document to the output file, and return the exit code.

    For a plan file, the function ``make`` generates the document. For a plan stored on a server,
    the document of type ``kind`` is downloaded instead.
    """
    from_server = is_stored(options.file)
    if from_server and options.date:
        raise UnusableError(
            "--date cannot be used with a plan on a server because the server sets the document "
            "date. Omit --date, or export the plan first."
        )
    if from_server and options.paper:
        raise UnusableError(
            "--paper cannot be used with a plan on a server because the team's settings determine "
            "the paper size. Omit --paper, or export the plan first."
        )
    if from_server:
        document = server.read_document(options.file, kind)
    else:
        document = make(
            read_plan(options.file), date=options.date, paper=options.paper or DEFAULT_PAPER
        )
    write_output(options.output, document)
    return OK


def add_proposal_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "file",
        nargs="?",
        metavar="PLAN.json",
        help=(
            "plan file to use for the recommended option (default: the plan specified in the "
            "offer file)"
        ),
    )
    command.add_argument(
        "--offer",
        required=True,
        metavar="OFFER.json",
        help="offer file that defines the proposal, in cluster-offer/1 format",
    )
    command.add_argument(
        "-o",
        "--output",
        required=True,
        metavar="OUT",
        help="file to write; the extension (.pdf, .docx or .xlsx) determines the format",
    )
    command.add_argument(
        "--date",
        metavar="DATE",
        type=normalize_date,
        default=day_of(None),
        help=(
            "date to use for rule checks; also used as the proposal date if the offer file does "
            "not specify one (default: today)"
        ),
    )
    command.add_argument(
        "--paper",
        choices=PAPERS,
        default=DEFAULT_PAPER,
        help=f"paper size (default: {DEFAULT_PAPER})",
    )


def run_proposal(options: argparse.Namespace) -> int:
    """Generate a client proposal (PDF or Word) or price workbook (Excel) from an offer file."""
    from planner.cli.proposal import make_proposal  # imported late for faster startup

    return make_proposal(options)
