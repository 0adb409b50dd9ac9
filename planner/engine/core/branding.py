"""Validates the logo and accent color of a team's documents, and computes color contrast."""

import base64
import binascii
import re
import struct

LOGO_START = "data:image/png;base64,"
LOGO_SIZE = (800, 300)
LOGO_MAX_BYTES = 1024 * 1024  # a PNG of 800 x 300 pixels of noise is smaller
PNG_HEAD = b"\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR"
MAX_DATA_URL_LENGTH = len(LOGO_START) + (LOGO_MAX_BYTES + 2) // 3 * 4

ACCENT = re.compile(r"#[0-9a-f]{6}")
MAX_LEGAL_CHARACTERS, MAX_LEGAL_LINES = 400, 6  # what fits below document control
MAX_MARGIN_CHARACTERS = 100  # a header or footer must fit on one line
MIN_CONTRAST = 4.5  # between text and background (WCAG 2.2, success criterion 1.4.3)


class InvalidBrandingError(ValueError):
    """The logo or accent color is invalid and must not be used in a page or style sheet."""


def logo_data_url(png: bytes) -> str:
    """Encode a PNG image as a ``data:`` URL for embedding in a page."""
    return LOGO_START + base64.b64encode(png).decode("ascii")


def check_logo(data_url: str) -> None:
    """Raise ``InvalidBrandingError`` unless ``data_url`` holds a small enough PNG.

    Only the image header is checked. The code that renders the logo decodes it under resource
    limits.
    """
    if not data_url.startswith(LOGO_START) or len(data_url) > MAX_DATA_URL_LENGTH:
        raise InvalidBrandingError("The logo must be a PNG image in a data: URL.")
    try:
        png = base64.b64decode(data_url[len(LOGO_START) :], validate=True)
    except binascii.Error, ValueError:
        raise InvalidBrandingError("The logo is not valid Base64 data.") from None
    if not png.startswith(PNG_HEAD) or len(png) < len(PNG_HEAD) + 8:
        raise InvalidBrandingError("The logo must be a PNG image.")
    width, height = png_size(png)
    if not (0 < width <= LOGO_SIZE[0] and 0 < height <= LOGO_SIZE[1]):
        raise InvalidBrandingError(
            f"The logo exceeds the maximum size of {LOGO_SIZE[0]} x {LOGO_SIZE[1]} pixels."
        )


def png_size(png: bytes) -> tuple[int, int]:
    """Return the width and height in pixels from the header of a PNG image."""
    width, height = struct.unpack_from(">II", png, len(PNG_HEAD))
    return int(width), int(height)


def check_accent(color: str) -> None:
    """Raise ``InvalidBrandingError`` unless the color is ``#rrggbb`` in lowercase."""
    if not ACCENT.fullmatch(color):
        raise InvalidBrandingError("The accent color must be in #rrggbb format.")


def contrast_with_white(color: str) -> float:
    """Return the WCAG 2.2 contrast ratio (1 to 21) between a ``#rrggbb`` color and white."""
    red, green, blue = (_linear(channel) for channel in _channels(color))
    luminance = 0.2126 * red + 0.7152 * green + 0.0722 * blue
    return 1.05 / (luminance + 0.05)


def readable_color(color: str) -> str:
    """Return the color, or the nearest darker shade that has enough contrast on white."""
    for parts in range(255, -1, -1):
        tone = _darken(color, parts)
        if contrast_with_white(tone) >= MIN_CONTRAST:
            return tone
    raise AssertionError("black is readable on white")


def _darken(color: str, parts: int) -> str:
    """Scale a color's RGB channels by ``parts / 255``, which preserves its hue."""
    return "#" + "".join(f"{channel * parts // 255:02x}" for channel in _channels(color))


def _channels(color: str) -> tuple[int, int, int]:
    check_accent(color)
    return int(color[1:3], 16), int(color[3:5], 16), int(color[5:7], 16)


def _linear(channel: int) -> float:
    """Convert an sRGB channel (0 to 255) to linear light (0 to 1)."""
    share = channel / 255
    return float(share / 12.92 if share <= 0.04045 else ((share + 0.055) / 1.055) ** 2.4)
