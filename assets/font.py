"""Builds the web font as a subset of the full Inter font.

The subset keeps every character, but only the weights from regular to bold and the features for
kerning and tabular figures.
"""

from __future__ import annotations

import io
from pathlib import Path

from fontTools.subset import Options, Subsetter
from fontTools.ttLib import TTFont
from fontTools.varLib.instancer import instantiateVariableFont

HERE = Path(__file__).resolve().parent
WHOLE = HERE / "inter" / "inter-latin.woff2"
MADE = HERE.parent / "static" / "fonts" / "inter-web.woff2"
WEIGHTS = (400, 400, 700)  # minimum, default, maximum
FEATURES = ["kern", "tnum"]


def build_web_font() -> bytes:
    """Return the subset web font as WOFF2. The output is identical on every run."""
    font = TTFont(WHOLE, recalcTimestamp=False)
    options = Options(hinting=False, glyph_names=False, notdef_outline=True)
    options.layout_features = FEATURES
    subsetter = Subsetter(options)
    subsetter.populate(unicodes=list(font.getBestCmap()))
    subsetter.subset(font)
    font = instantiateVariableFont(font, {"wght": WEIGHTS})
    font.flavor = "woff2"
    out = io.BytesIO()
    font.save(out)
    return out.getvalue()
