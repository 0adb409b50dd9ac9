import base64
import struct

import pytest

from planner.engine.core.branding import (
    LOGO_MAX_BYTES,
    LOGO_START,
    PNG_HEAD,
    InvalidBrandingError,
    check_accent,
    check_logo,
    contrast_with_white,
    logo_data_url,
    readable_color,
)


def png(width=10, height=10, more=b""):
    return PNG_HEAD + struct.pack(">II", width, height) + more


@pytest.mark.parametrize(
    ("colour", "ratio"),
    # Known ratios: black is 21, white is 1, and #767676 is the lightest gray that reaches 4.5.
    [("#000000", 21), ("#ffffff", 1), ("#767676", 4.54), ("#777777", 4.48), ("#ff0000", 4.0)],
)
def test_contrast_ratio_matches_wcag_reference_values(colour, ratio):
    assert contrast_with_white(colour) == pytest.approx(ratio, abs=0.005)


@pytest.mark.parametrize("colour", ["#000000", "#1f4e79", "#767676", "#0e5a60"])
def test_color_with_sufficient_contrast_is_unchanged(colour):
    assert readable_color(colour) == colour


@pytest.mark.parametrize(
    ("colour", "tone"), [("#777777", "#767676"), ("#ffffff", "#767676"), ("#ff0000", "#ee0000")]
)
def test_light_color_is_darkened_to_nearest_readable_shade(colour, tone):
    assert readable_color(colour) == tone


@pytest.mark.parametrize("colour", ["#ffcc00", "#00ffff", "#c8e6c9", "#ff8800", "#fefefe"])
def test_darkened_color_just_meets_minimum_contrast(colour):
    tone = readable_color(colour)

    assert contrast_with_white(tone) >= 4.5
    assert contrast_with_white(tone) < 4.7


@pytest.mark.parametrize("colour", ["#1f4e79", "#000000"])
def test_lowercase_six_digit_hex_accent_color_is_accepted(colour):
    assert check_accent(colour) is None


@pytest.mark.parametrize(
    "colour",
    [
        *("", "red", "#123", "#1234567", "#12345g", "#1F4E79", " #1f4e79", "#1f4e79\n", "1f4e79"),
        *("#1f4e79;}", "url(http://x/)", "var(--x)", "#1f4e7\u0669"),
    ],
)
def test_malformed_accent_color_is_rejected(colour):
    with pytest.raises(InvalidBrandingError):
        check_accent(colour)


@pytest.mark.parametrize("data", [png(), png(800, 300), png(more=bytes(LOGO_MAX_BYTES - 24))])
def test_png_logo_within_size_limits_is_accepted(data):
    assert check_logo(logo_data_url(data)) is None


@pytest.mark.parametrize(
    "address",
    [
        "x",
        "https://example.com/logo.png",
        "file:///etc/passwd",
        "data:image/svg+xml;base64,PHN2Zy8+",
        "data:text/html;base64,PGI+",
        LOGO_START,
        LOGO_START + "???",
        LOGO_START + "iVBORw0KGgo=\n",
        LOGO_START + '"onload="x',
        logo_data_url(b"GIF89a" + bytes(40)),
        logo_data_url(PNG_HEAD),
        logo_data_url(png(0, 10)),
        logo_data_url(png(801, 10)),
        logo_data_url(png(10, 301)),
        logo_data_url(png(more=bytes(LOGO_MAX_BYTES))),
        " " + logo_data_url(png()),
        logo_data_url(png()) + " ",
        logo_data_url(png()).replace("image/png", "IMAGE/PNG"),
        LOGO_START + base64.b64encode(png()).decode().replace("A", "A ", 1),
    ],
    ids=lambda address: address[:40] or "empty",
)
def test_malformed_oversized_or_non_png_logo_is_rejected(address):
    with pytest.raises(InvalidBrandingError):
        check_logo(address)
