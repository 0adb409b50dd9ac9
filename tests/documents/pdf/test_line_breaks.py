"""Tests for where paragraphs break in a PDF."""

import io

import pypdf
from django.template.loader import render_to_string
from weasyprint import HTML

from planner.engine.documents.content.blocks import Strong, Text


def test_first_word_is_never_alone_before_emphasized_text():
    text = Text(("Today, your cluster has one switch, so we propose ", Strong("another"), "."))
    paragraph = render_to_string(text.template, {"body": text})
    html = "".join(
        f'<div style="font: 10pt Liberation Sans; width: {width}pt">{paragraph}</div>'
        for width in range(210, 235)
    )

    pages = pypdf.PdfReader(io.BytesIO(HTML(string=html).write_pdf())).pages

    lines = [line.strip() for page in pages for line in page.extract_text().splitlines()]
    assert sum(line.startswith("Today, your") for line in lines) == 25
