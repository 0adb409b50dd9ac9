"""Measures build plans: ``.venv/bin/python -m bench.build_plan [--against CHECKOUT]``.

Prints the pages, words, most common type size and CPU seconds of the default plan, a small lab and
the summary. With ``--against``, another checkout prints the default plan in turn with this one.
The fastest run counts, because other load on the computer only ever adds time.
"""

import argparse
import subprocess
import sys
from collections import Counter
from pathlib import Path
from tempfile import TemporaryDirectory

import pypdfium2

from planner.paths import ROOT

LAB = {
    "environment": "lab",
    "windows_server": "2025",
    "nodes": 2,
    "nics": "2 x 1",
    "storage": "iSCSI",
    "vms": "6 x 2/4/60",
    "certification": "server not certified, NIC not certified, array not certified",
}
POINTS_PER_PIXEL = 0.75
# As in the worker, the libraries are loaded before the request arrives.
PRINT = """
import pathlib, time
from planner.documents.content.document_info import DocumentInfo
from planner.documents.pdf.child import load, typesetter
from planner.documents.printing import build_plan_document
from planner.sizing import quick_start
plan, info = quick_start({answers!r}), DocumentInfo(made_on="2026-12-28")
load()
begun = time.process_time()
pdf = typesetter().document(build_plan_document(plan, info, *{part!r}))
print(time.process_time() - begun)
pathlib.Path({file!r}).write_bytes(pdf)
"""


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure the length and speed of build plans.")
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--times", type=int, default=5)
    options = parser.parse_args()
    cases = {"default": (ROOT, {}, []), "lab": (ROOT, LAB, []), "summary": (ROOT, {}, ["summary"])}
    if options.against:
        cases["other default"] = (options.against, {}, [])
    seconds: dict[str, list[float]] = {name: [] for name in cases}
    print(f"{'document':14} pages words  type seconds")
    with TemporaryDirectory() as folder:
        for name, (checkout, answers, part) in [*cases.items()] * options.times:
            code = PRINT.format(answers=answers, part=part, file=str(Path(folder, name)))
            command = [sys.executable, "-c", code]
            seconds[name].append(float(subprocess.check_output(command, cwd=checkout)))  # noqa: S603
        for name, taken in seconds.items():
            pages, words, points = measure(Path(folder, name).read_bytes())
            print(f"{name:14} {pages:5} {words:5} {points:5} {min(taken):7.2f}")


def measure(pdf: bytes) -> tuple[int, int, float]:
    """Return a PDF's pages, its words including drawings and margins, and its usual type size."""
    with pypdfium2.PdfDocument(pdf) as document:
        texts = [page.get_textpage() for page in document]
        sizes = Counter(
            pypdfium2.raw.FPDFText_GetFontSize(text, index)
            for text in texts
            for index in range(text.count_chars())
        )
        words = sum(len(text.get_text_bounded().split()) for text in texts)
    return len(texts), words, round(sizes.most_common(1)[0][0] * POINTS_PER_PIXEL, 1)


if __name__ == "__main__":
    main()
