"""Tests for normalizing pasted text, so that invisible characters do not make names differ."""

import pytest
from hypothesis import given

from planner.engine.schema.fields import normalize_line, normalize_text, one_line
from tests.support.strategies import any_text


@pytest.mark.parametrize(
    "pasted",
    [
        "Contoso\u00a0AG",
        "Con\u00adtoso AG",
        "\u200eContoso\u202fAG",
        "\ufeffContoso \u200bAG\u2060",
        "Contoso\vAG",
        "Contoso\tAG ",
        "Conto\u200dso AG",
        "\u2068Contoso AG\u2069",
    ],
    ids=ascii,
)
def test_invisible_characters_and_special_spaces_are_normalized(pasted):
    assert normalize_line(pasted) == "Contoso AG"


def test_combining_accent_is_composed_with_its_letter():
    assert normalize_line("Mu\u0308ller") == "M\u00fcller"


@pytest.mark.parametrize(
    "text",
    [
        "\u201eKunde\u201c \u2013 Kunde\u2019s\u2026",
        "\U0001f469\u200d\U0001f4bb",  # a joined emoji, also with a skin tone and a variation
        "\U0001f469\U0001f3fd\u200d\U0001f4bb",
        "\U0001f3f3\ufe0f\u200d\U0001f308",
        "\u0645\u06cc\u200c\u062e\u0648\u0627\u0647\u0645",  # Persian
        "\u0915\u094d\u200d\u0937",  # Hindi
        "\ufa19",  # a Japanese name has this form of the character
    ],
    ids=ascii,
)
def test_normalization_preserves_visible_differences(text):
    assert normalize_line(text) == text


@pytest.mark.parametrize("sign", ["\0", "\x07", "\x1b", "\x92", "\u202e", "\u202d"], ids=ascii)
def test_control_characters_are_rejected_with_their_position(sign):
    with pytest.raises(ValueError, match=r"character after “Fabri”\. Retype the text to remove"):
        normalize_text(f"Fabri{sign}kam")

    assert one_line(f"Fabri{sign}kam") == "Fabri kam"


def test_multiline_text_keeps_line_breaks_as_newlines():
    assert normalize_text("one\r\ntwo\u2028  three\vfour") == "one\ntwo\n  three\nfour"


@given(any_text)
def test_normalizing_text_already_converted_to_one_line_changes_nothing(text):
    assert normalize_line(one_line(text)) == one_line(text)
