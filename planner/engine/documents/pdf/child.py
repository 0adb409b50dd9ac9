"""The resource-limited subprocess that ``pdf.process`` starts to create one document.

The request is JSON. It contains a plan (for a build plan or annex), an offer and the plans of its
alternative designs (for a proposal), a client's decision to accept or decline a release, or the new
dates of an order.
"""

import gc
import json
from functools import cache
from typing import Any

from planner.engine import plan_json, sandbox
from planner.engine.core.plan import Plan
from planner.engine.documents.client_answer import ClientAnswer, answer_document
from planner.engine.documents.content.document import Document
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.new_dates import DatesNotice, notice_document
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.engine.documents.printing import (
    build_plan_document,
    make_annex,
    make_build_plan,
    make_changes_annex,
)
from planner.engine.documents.proposal.preparation import document, prepare
from planner.engine.offers import offer_json
from planner.engine.offers.clusters import from_texts
from planner.engine.offers.schema import Offer


@cache
def typesetter() -> Typesetter:
    """Return this process's shared ``Typesetter`` instance."""
    return Typesetter()


def load() -> None:
    """Preload everything that documents need while the process waits for its request."""
    gc.disable()  # collection would add 25% to the run time, and the process is short-lived
    typesetter().warm_up()
    plan_json.adapter()
    plan_json.adapter(Offer)


def create(data: bytes) -> bytes:
    """Create the requested document and return the response for the parent process.

    The first line of the response is a JSON string of the characters that are missing from all
    fonts. The bytes of the document follow.
    """
    file = _create_file(json.loads(data))
    missing = "".join(sorted(typesetter().missing_characters))
    return json.dumps(missing).encode() + b"\n" + file


def _create_file(request: dict[str, Any]) -> bytes:
    if "offer" in request:
        return _proposal(request)
    if "answer" in request:
        return _answer(request["answer"])
    if "new_dates" in request:
        notice = plan_json.adapter(DatesNotice).validate_python(request["new_dates"])
        return typesetter().document(notice_document(notice, DocumentInfo(**request["info"])))
    plan, info = _read(request["plan"], request["info"])
    if request["annex"]:
        return make_annex(typesetter(), plan, info)
    if request["since"]:
        return make_changes_annex(typesetter(), _read(*request["since"]), (plan, info))
    if request["form"] == "docx":
        return _word(build_plan_document(plan, info, request["part"]))
    if request["part"]:  # its reader is not meant to get the whole plan as an attachment
        return typesetter().document(build_plan_document(plan, info, request["part"]))
    return make_build_plan(
        typesetter(), plan, info, text=request.get("attachment") or request["plan"]
    )


def _word(document: Document) -> bytes:
    # Imported here because PDFs do not need it, and the process starts faster without it.
    from planner.engine.documents.word.writer import write_word

    return write_word(document, typesetter().pictures)


def _proposal(request: dict[str, Any]) -> bytes:
    info = DocumentInfo(**request["info"])
    plans = {key: from_texts(texts) for key, texts in request["plans"].items()}
    proposal = document(prepare(offer_json.loads(request["offer"]), plans, info), info)
    if request["form"] == "docx":
        return _word(proposal)
    # If a section needs a second page, the sections flow, so that no page is left almost empty.
    return typesetter().document(proposal, max_pages=len(proposal.sections))


def _answer(answer: dict[str, Any]) -> bytes:
    return typesetter().document(answer_document(ClientAnswer(**answer)))


def _read(plan: str, info: dict[str, Any]) -> tuple[Plan, DocumentInfo]:
    return plan_json.loads(plan), DocumentInfo(**info)


if __name__ == "__main__":
    sandbox.serve(create, load=load)
