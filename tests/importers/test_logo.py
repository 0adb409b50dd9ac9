"""Tests that uploaded logos are re-encoded as small PNGs, and invalid images are rejected."""

import io
import struct
import zlib

import pytest
from PIL import Image

from planner.engine import sandbox
from planner.engine.core.branding import LOGO_MAX_BYTES
from planner.engine.importers import logo
from planner.engine.importers.logo import NotALogoError, logo_from_image
from tests.support.in_process import without_subprocess

pytestmark = pytest.mark.slow

RED, BLUE = (255, 0, 0), (0, 0, 255)


def saved(picture, kind="PNG", **options):
    file = io.BytesIO()
    picture.save(file, kind, **options)
    return file.getvalue()


def plain(size=(20, 10), mode="RGB", colour=RED):
    return Image.new(mode, size, colour)


def read(png):
    return Image.open(io.BytesIO(png), formats=["PNG"])


def converted(data):
    """Convert a logo in this process, for tests that depend on none of the sandbox's limits."""
    with without_subprocess(logo.convert_logo):
        return logo_from_image(data)


def head_of(width, height):
    """Return a PNG that declares the given dimensions but contains almost no pixel data."""

    def chunk(kind, data):
        return (
            struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))
        )

    header = chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 6, 0, 0, 0))
    body = chunk(b"IDAT", zlib.compress(bytes(1000)))
    return b"\x89PNG\r\n\x1a\n" + header + body + chunk(b"IEND", b"")


@pytest.mark.parametrize(
    ("data", "mode", "colour"),
    [
        (saved(plain()), "RGB", RED),
        (saved(plain(), "JPEG", quality=100), "RGB", (254, 0, 0)),
        (saved(plain(), "WEBP", lossless=True), "RGB", RED),
        (saved(plain(mode="CMYK", colour=(0, 255, 255, 0)), "JPEG", quality=100), "RGB", RED),
        (saved(plain(mode="RGBA", colour=(*RED, 7))), "RGBA", (*RED, 7)),
        (saved(plain(mode="LA", colour=(9, 7))), "RGBA", (9, 9, 9, 7)),
        (saved(plain(mode="1", colour=1)), "RGB", (255, 255, 255)),
        (saved(plain(mode="I;16", colour=32768)), "RGB", (128, 128, 128)),
    ],
    ids=["png", "jpeg", "webp", "cmyk", "alpha", "grey and alpha", "black and white", "16 bits"],
)
def test_png_jpeg_and_webp_are_converted_to_png(data, mode, colour):
    png = read(converted(data))

    assert (png.format, png.mode, png.size, png.getpixel((0, 0))) == ("PNG", mode, (20, 10), colour)


@pytest.mark.parametrize(
    ("size", "expected"),
    [
        ((800, 300), (800, 300)),
        ((801, 300), (800, 300)),
        ((1600, 300), (800, 150)),
        ((300, 3000), (30, 300)),
        ((4000, 1), (800, 1)),
    ],
    ids=str,
)
def test_large_image_is_scaled_down_proportionally(size, expected):
    assert read(converted(saved(plain(size)))).size == expected


def test_metadata_and_trailing_bytes_are_stripped():
    exif = Image.Exif()
    exif[0x010E] = "where it was taken"
    note = "<script>alert(1)</script>"
    data = saved(plain(), "PNG", exif=exif, icc_profile=b"profile", pnginfo=_text(note))

    png = logo_from_image(data + b"<?php trailing ?>")

    kinds = [kind for kind in (b"tEXt", b"iTXt", b"eXIf", b"iCCP", b"php", b"alert") if kind in png]
    assert kinds == []
    assert read(png).info == {}


def _text(note):
    from PIL.PngImagePlugin import PngInfo

    info = PngInfo()
    info.add_text("Comment", note)
    return info


def test_image_is_rotated_according_to_exif_orientation():
    exif = Image.Exif()
    exif[0x0112] = 6

    png = converted(saved(plain((40, 10)), "JPEG", exif=exif))

    assert read(png).size == (10, 40)


@pytest.mark.parametrize("kind", ["PNG", "WEBP"])
def test_animated_image_is_reduced_to_first_frame(kind):
    options = {"lossless": True} if kind == "WEBP" else {}
    data = saved(
        plain(), kind, save_all=True, append_images=[plain(colour=BLUE)], duration=99, **options
    )

    png = read(converted(data))

    assert (png.getpixel((0, 0)), getattr(png, "n_frames", 1)) == (RED, 1)


def test_logo_conversion_is_deterministic():
    data = saved(plain())

    assert logo_from_image(data) == logo_from_image(data)


def test_full_size_noise_image_stays_below_logo_size_limit():
    layers = [Image.effect_noise((800, 300), 90 + step) for step in range(4)]

    png = logo_from_image(saved(Image.merge("RGBA", layers)))

    assert 600_000 < len(png) < LOGO_MAX_BYTES


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", logo.UNSUPPORTED_TYPE),
        (b"GIF89a" + bytes(20), logo.UNSUPPORTED_TYPE),
        (b"%PDF-1.7", logo.UNSUPPORTED_TYPE),
        (b"BM" + bytes(60), logo.UNSUPPORTED_TYPE),
        (b'<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"/>', logo.IS_SVG),
        (b" " * 5000 + b"<SVG onload=alert(1)>", logo.IS_SVG),
        (b"\xff\xd8\xff" + b"x" * 100, logo.DAMAGED),
        (b"RIFF0000WEBPVP8 xxxxxxxx", logo.DAMAGED),
        (b"\x89PNG\r\n\x1a\n", logo.DAMAGED),
        (saved(Image.effect_noise((99, 99), 50))[:-900], logo.DAMAGED),
        (head_of(0, 5), logo.DAMAGED),
        (head_of(5000, 5000), logo.DAMAGED),
        (head_of(5000, 5001), logo.TOO_MANY_PIXELS),
        (head_of(60_000, 60_000), logo.TOO_MANY_PIXELS),
        (head_of(2**31 - 1, 2**31 - 1), logo.TOO_MANY_PIXELS),
    ],
    ids=[
        *("empty", "gif", "pdf", "bmp", "svg", "svg far down", "broken jpeg", "broken webp"),
        *("no chunk", "cut off", "no width", "at the limit, but empty", "a row above it"),
        *("bomb", "larger bomb"),
    ],
)
def test_unsupported_or_damaged_image_is_rejected_with_hint(data, message):
    with pytest.raises(NotALogoError) as error:
        logo_from_image(data)

    assert str(error.value) == message


def test_logo_converter_refuses_to_decode_tiff():
    """The decoders for other formats, such as TIFF, icons or PostScript, must never run."""
    tiff = saved(plain(), "TIFF")

    with pytest.raises(sandbox.Refusal, match="damaged"):
        logo.convert_logo(tiff)


@pytest.mark.parametrize(("size", "taken"), [(logo.MAX_BYTES, True), (logo.MAX_BYTES + 1, False)])
def test_logo_file_is_accepted_only_up_to_size_limit(size, taken):
    data = saved(plain())
    data += bytes(size - len(data))

    if taken:
        assert read(logo_from_image(data)).size == (20, 10)
    else:
        with pytest.raises(NotALogoError, match=r"^The file exceeds the 2 MiB size limit\."):
            logo_from_image(data)


def test_image_exceeding_memory_limit_is_rejected_with_hint():
    data = saved(plain((5000, 4900)))

    with pytest.raises(NotALogoError, match=r"memory limit of 120 MiB\. Save the logo as a PNG"):
        logo_from_image(data, limits=sandbox.Limits(seconds=20, memory_mib=120))
