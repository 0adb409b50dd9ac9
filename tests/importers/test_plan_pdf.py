import io
import zlib

import pikepdf
import pytest

from planner.engine import sandbox
from planner.engine.importers import plan_pdf
from planner.engine.importers.plan_pdf import MAX_BYTES, NotAPlanFile, plan_from_pdf

pytestmark = pytest.mark.slow

PLAN = '{"format": "cluster-plan/1", "title": "\u00dcber"}\n'


def a_pdf(attachments=None, change=None, **saving):
    document = pikepdf.new()
    document.add_blank_page()
    for name, data in (attachments or {}).items():
        document.attachments[name] = pikepdf.AttachedFileSpec(document, data, filename=name)
    if change:
        change(document)
    out = io.BytesIO()
    document.save(out, **saving)
    return out.getvalue()


def stream_of(document):
    return document.attachments["plan.json"].get_file().obj


def test_attached_plan_is_extracted_unchanged():
    assert plan_from_pdf(a_pdf({"other.txt": b"x", "plan.json": PLAN.encode()})) == PLAN


def test_flate_compressed_plan_is_decompressed():
    def pack(document):
        stream_of(document).write(zlib.compress(PLAN.encode()), filter=pikepdf.Name.FlateDecode)

    assert plan_from_pdf(a_pdf({"plan.json": b""}, pack)) == PLAN


def refusal(data):
    with pytest.raises(NotAPlanFile) as error:
        plan_from_pdf(data)
    return str(error.value)


def test_file_that_is_not_pdf_is_rejected():
    assert refusal(b"") == "The file is not a PDF."
    assert refusal(b"PK\x03\x04 a workbook") == "The file is not a PDF."


def test_pdf_without_attached_plan_is_rejected():
    expected = (
        "No plan is attached to this PDF. Select a build plan that was created by Clusterwright."
    )

    assert refusal(a_pdf()) == expected
    assert refusal(a_pdf({"invoice.xml": b"<a/>"})) == expected


def test_damaged_pdf_is_rejected_as_unreadable():
    data = a_pdf({"plan.json": PLAN.encode()})

    assert refusal(b"%PDF-1.7\nnothing else") == "The PDF is damaged and cannot be read."
    assert refusal(b"%PDF-1.7\n" + data[200:400]) == "The PDF is damaged and cannot be read."


def test_password_protected_pdf_is_rejected():
    data = a_pdf({"plan.json": b"{}"}, encryption=pikepdf.Encryption(owner="o", user="u"))

    assert refusal(data) == "The PDF is password-protected. Remove the password and try again."


def test_attached_plan_that_is_not_utf8_is_rejected():
    assert refusal(a_pdf({"plan.json": b"\xff\xfe"})) == (
        "The plan attached to the PDF is not valid UTF-8 text."
    )


def test_plan_with_unsupported_compression_is_rejected():
    def pack(document):
        stream_of(document).write(b"7b7d>", filter=pikepdf.Name.ASCIIHexDecode)

    data = a_pdf(
        {"plan.json": b""},
        pack,
        compress_streams=False,
        stream_decode_level=pikepdf.StreamDecodeLevel.none,
    )

    assert refusal(data) == ("The plan attached to the PDF uses an unsupported compression method.")


def test_oversized_pdf_is_rejected_before_parsing():
    assert refusal(b"%PDF-" + bytes(MAX_BYTES)) == (
        "The file exceeds the 20 MiB size limit for build plans."
    )


def test_decompression_bomb_is_rejected_as_too_large():
    def pack(document):
        bomb = zlib.compress(bytes(MAX_BYTES + 1), 9)
        stream_of(document).write(bomb, filter=pikepdf.Name.FlateDecode)

    data = a_pdf({"plan.json": b""}, pack)

    assert len(data) < 100_000
    assert refusal(data) == "The plan attached to the PDF exceeds the 20 MiB size limit."


def test_decompress_accepts_data_only_up_to_exact_limit():
    assert plan_pdf.decompress(zlib.compress(b"12345"), 5) == b"12345"
    with pytest.raises(sandbox.Refusal, match="exceeds the 20 MiB size limit"):
        plan_pdf.decompress(zlib.compress(b"123456"), 5)
    with pytest.raises(sandbox.Refusal, match="damaged"):
        plan_pdf.decompress(zlib.compress(b"12345")[:-3], 5)


def test_reading_pdf_is_stopped_at_time_limit():
    with pytest.raises(
        NotAPlanFile, match=r"could not be read\. Processing timed out after 0\.01 sec"
    ):
        plan_from_pdf(a_pdf(), limits=sandbox.Limits(seconds=0.01))
