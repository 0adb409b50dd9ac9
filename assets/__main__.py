"""Regenerate the style sheet and fonts: ``.venv/bin/python -m assets``.

The tests fail when the generated files are out of date.
"""

from __future__ import annotations

import sys

from assets import bootstrap, font, print_fonts


def main() -> None:
    """Write the trimmed style sheet and the fonts, and print their file sizes."""
    bootstrap.MADE.write_text(bootstrap.build_stylesheet())
    font.MADE.write_bytes(font.build_web_font())
    printed = [print_fonts.MADE / name for name in print_fonts.FONTS]
    for file in printed:
        file.write_bytes(print_fonts.print_font(file.name))
    for file in (bootstrap.MADE, font.MADE, *printed):
        sys.stdout.write(f"{file.stat().st_size:7,} bytes  {file.name}\n")


if __name__ == "__main__":
    main()
