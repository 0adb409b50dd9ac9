"""Converts an untrusted image into a small PNG for use as a team's logo.

The image is decoded in a subprocess with time and memory limits, and only as PNG, JPEG or WebP. The
output is re-encoded from the pixels, so it contains no metadata and no second image.
"""

import io
from typing import Any

from planner.engine import sandbox
from planner.engine.core.branding import LOGO_SIZE

MAX_BYTES = 2 * 1024 * 1024
MAX_PIXELS = 25_000_000
LIMITS = sandbox.Limits(seconds=15, memory_mib=1024)
FORMATS = ("PNG", "JPEG", "WEBP")

SAVE_AS_SUPPORTED = "Save the logo as a PNG, JPEG or WebP file and try again."
TOO_LARGE = (
    f"The file exceeds the {MAX_BYTES // 1024 // 1024} MiB size limit. Select a smaller image."
)
IS_SVG = f"SVG files are not supported. {SAVE_AS_SUPPORTED}"
UNSUPPORTED_TYPE = f"This file type is not supported. {SAVE_AS_SUPPORTED}"
DAMAGED = f"The image is damaged. {SAVE_AS_SUPPORTED}"
TOO_MANY_PIXELS = (
    f"The image has more than 25 million pixels. Resize it and try again. A size of {LOGO_SIZE[0]} "
    f"by {LOGO_SIZE[1]} pixels is sufficient."
)


class NotALogoError(ValueError):
    """The file cannot be used as a logo. The message tells the user what to do."""


def logo_from_image(data: bytes, *, limits: sandbox.Limits = LIMITS) -> bytes:
    """Convert an image to a PNG of at most 800 by 300 pixels, or raise ``NotALogoError``."""
    if len(data) > MAX_BYTES:
        raise NotALogoError(TOO_LARGE)
    if not _has_image_signature(data):
        raise NotALogoError(IS_SVG if b"<svg" in data.lower() else UNSUPPORTED_TYPE)
    try:
        return sandbox.run(__name__, data, limits)
    except sandbox.RefusedError as error:
        raise NotALogoError(str(error)) from None
    except sandbox.ChildError as error:
        raise NotALogoError(f"The image could not be read. {error} {SAVE_AS_SUPPORTED}") from error


def _has_image_signature(data: bytes) -> bool:
    """Return whether a file starts like a PNG, JPEG or WebP image.

    This avoids starting a subprocess for other files.
    """
    webp = data[:4] == b"RIFF" and data[8:12] == b"WEBP"
    return webp or data.startswith((b"\x89PNG\r\n\x1a\n", b"\xff\xd8\xff"))


def convert_logo(data: bytes) -> bytes:
    """Decode an image, scale it down and encode it as PNG. This runs in the subprocess."""
    from PIL import Image

    Image.MAX_IMAGE_PIXELS = None  # MAX_PIXELS is checked below, before decoding
    try:
        with Image.open(io.BytesIO(data), formats=FORMATS) as image:
            if image.width * image.height > MAX_PIXELS:
                raise sandbox.Refusal(TOO_MANY_PIXELS)
            image.load()
            return _reencode_as_png(image)
    except OSError, SyntaxError, ValueError, EOFError:
        # Pillow raises any of these for a damaged image
        raise sandbox.Refusal(DAMAGED) from None


def _reencode_as_png(image: Any) -> bytes:
    from PIL import Image, ImageOps

    upright = ImageOps.exif_transpose(image)
    has_transparency = upright.has_transparency_data
    pixels = _eight_bit(upright).convert("RGBA" if has_transparency else "RGB")
    scale = min(1, LOGO_SIZE[0] / pixels.width, LOGO_SIZE[1] / pixels.height)
    size = [max(1, round(side * scale)) for side in pixels.size]  # thumbnail() can round to 0.
    pixels = pixels.resize(size, Image.Resampling.LANCZOS)
    without_metadata = Image.new(pixels.mode, pixels.size)
    without_metadata.paste(pixels)
    output = io.BytesIO()
    without_metadata.save(output, "PNG", optimize=True)
    return output.getvalue()


def _eight_bit(image: Any) -> Any:
    """Scale a 16-bit grayscale image down to 8 bits, because Pillow would clip it instead."""
    if not image.mode.startswith("I"):
        return image
    return image.convert("I").point(lambda value: value / 256).convert("L")


if __name__ == "__main__":
    sandbox.serve(convert_logo)
