"""Builds the fonts for PDF documents, with one static font file per weight."""

from __future__ import annotations

import io
from pathlib import Path
from tempfile import TemporaryDirectory

from fontTools.merge import Merger
from fontTools.ttLib import TTFont
from fontTools.varLib.instancer import instantiateVariableFont

HERE = Path(__file__).resolve().parent
CREATED = 0
MADE = HERE.parent / "planner/engine/documents/fonts"
INTER = tuple(
    f"inter/inter-{part}.woff2"
    for part in ("latin", "latin-ext", "greek", "cyrillic", "vietnamese")
)
FONTS = {
    **{f"inter-{weight}.ttf": (INTER, weight) for weight in (400, 500, 600)},
    "jetbrains-mono-400.ttf": (("jetbrains-mono/jetbrains-mono-latin.woff2",), 400),
}


def print_font(name: str) -> bytes:
    """Build the font named ``name`` in ``FONTS``. The output is identical on every run."""
    parts, weight = FONTS[name]
    with TemporaryDirectory() as folder:
        files = [
            _one_weight(HERE / part, weight, Path(folder) / f"{index}.ttf")
            for index, part in enumerate(parts)
        ]
        font = Merger().merge(files) if len(files) > 1 else TTFont(files[0], recalcTimestamp=False)
        font.recalcTimestamp = False
        font["head"].created = font["head"].modified = CREATED  # for reproducible output
        out = io.BytesIO()
        font.save(out)
    return out.getvalue()


def _one_weight(variable: Path, weight: int, target: Path) -> str:
    font = instantiateVariableFont(TTFont(variable, recalcTimestamp=False), {"wght": weight})
    font["OS/2"].usWeightClass = weight
    del font["STAT"]  # describes axes that a static font does not have
    font.flavor = None
    font.save(target)
    return str(target)
