"""Reads the client's page, and prepares files to verify."""

import io

import pikepdf

from planner.services.background import jobs
from planner.services.documents import exports
from planner.services.documents.exports import ExportOptions
from planner.services.documents.signature import sign_pdf
from planner.services.plans.revisions import revision_text
from planner.services.releases import release_plan
from tests.documents.proposal.reading import Html, plain

JANE = {"name": "Jane Doe", "role": "CFO"}


ORDER = {"reply": "accepted", "is_order": "on", **JANE}


def text_of(page):
    return plain(" ".join(Html(page.text).texts))


def issued(row, by):
    """Release the plan and return the release and its signed PDF.

    The PDF has three pages and the plan as an attachment.
    """
    release = release_plan(row=row, by=by, status="approval")
    pdf = pikepdf.new()
    for number in range(3):
        pdf.add_blank_page()
        pdf.pages[number].contents_add(f"% issue {release.number}, page {number}".encode())
    attach(pdf, revision_text(release.revision))
    data = sign_pdf(written(pdf), release)
    export = exports.request_document(row=row, by=by, options=ExportOptions(release=release))
    exports.store_document(jobs.claim_job(export), data)
    return release, data


def attach(pdf, text):
    spec = pikepdf.AttachedFileSpec(pdf, text.encode(), filename="plan.json")
    pdf.attachments["plan.json"] = spec


def written(pdf, **options):
    out = io.BytesIO()
    pdf.save(out, **options)
    return out.getvalue()


def changed(data, change=lambda pdf: None, **options):
    with pikepdf.open(io.BytesIO(data)) as pdf:
        change(pdf)
        return written(pdf, **options)
