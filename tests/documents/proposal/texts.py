"""Reads the sections and the text of a proposal."""

import re
from dataclasses import replace
from functools import cache

import pypdfium2

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.content.blocks import Figure
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.preparation import document, prepare
from tests.documents.corpus import texts_of
from tests.documents.proposal.reading import plain
from tests.support.offers import offer_for

INFO = DocumentInfo(made_on="2026-12-23")


def sections(plans, info=INFO, **changes):
    """Return a proposal's blocks by section title, for one plan or a dict of plans by option."""
    plans = plans if isinstance(plans, dict) else {"A": plans}
    made = document(prepare(replace(offer_for(plans), **changes), plans, info), info)
    return {each.title: each.body for each in made.sections}


def text_of(*blocks):
    """Return the text of blocks, including the alt text of their charts."""
    alts = (each.alt for each in blocks if isinstance(each, Figure))
    return re.sub(r"\s+", " ", " ".join((*texts_of(blocks), *alts)))


@cache
def sixty_vms(**answers):
    return quick_start(
        {"nodes": 3, "storage": "iSCSI, 30 TB", "vms": "60 x 2/8/80", "growth": 10, **answers}
    )


def whole(found):
    return text_of(*(block for body in found.values() for block in body))


def pages(pdf):
    with pypdfium2.PdfDocument(pdf) as printed:
        return [plain(page.get_textpage().get_text_range()) for page in printed]
