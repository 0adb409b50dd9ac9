"""The public page for verifying that a released document is genuine and still valid."""

import hashlib
from uuid import UUID

from django import forms
from django.http import HttpResponse
from django.shortcuts import render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods

from planner.engine import plan_json
from planner.engine.comparison.changed_values import ChangedValue, changed_values
from planner.engine.importers.plan_pdf import NotAPlanFile, plan_from_pdf
from planner.models import Plan as PlanRow, Release
from planner.services.documents.verification import (
    VerificationResult,
    VerifiedFile,
    verify_content,
    verify_signed,
)
from planner.services.links.proposal_links import versions_of
from planner.services.plans.revisions import revision_plan
from planner.web.http.rate_limits import within_limit
from planner.web.http.requests import PublicRequest
from planner.web.parts.forms.upload_form import UploadForm

TOO_MANY = "You have verified too many documents in a short period. Try again in a few minutes."


class VerifyForm(UploadForm):
    """Uploads a PDF to verify. The view checks whether the file is readable."""

    file = forms.FileField(
        label="Document",
        help_text="Select the PDF exactly as you received it. The file will not be stored.",
        widget=forms.FileInput(attrs={"accept": ".pdf,application/pdf"}),
        error_messages={
            "required": "Select the PDF that you received.",
            "empty": "The file is empty. Select the PDF that you received.",
        },
    )


@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PublicRequest, release_code: UUID) -> HttpResponse:
    """Show whether the release ``release_code`` is still valid, and verify an uploaded PDF."""
    release = Release.objects.select_related("revision").filter(code=release_code).first()
    is_post = request.method == "POST"
    form = VerifyForm(request.POST, request.FILES) if is_post else VerifyForm()
    if release is None:
        return _hide_from_search_engines(_render_unknown_release(request, form))
    if release.has_prices:
        return _hide_from_search_engines(_verify_proposal(request, form, release))
    context: dict[str, object] = {"release": release, "asked": release, "form": form}
    if form.is_valid():
        data = form.cleaned_data["file"].read()
        try:
            verified = _verify_file(request, data, release)
        except NotAPlanFile as error:
            form.add_error("file", str(error))
        else:
            context |= {"verified": verified, "release": verified.release}
            if verified.outcome == VerificationResult.OTHER_PLAN:
                context["differences"] = _diff_if_permitted(request, data, release)
    return _hide_from_search_engines(render(request, "links/verify.html", context))


def _verify_proposal(request: PublicRequest, form: VerifyForm, release: Release) -> HttpResponse:
    """Render the verification page for a released proposal.

    An uploaded PDF is compared with the released PDF by its SHA-256 hash.
    """
    is_same = None
    if form.is_valid():
        is_same = hashlib.sha256(form.cleaned_data["file"].read()).hexdigest() == release.sha256
    is_valid = (
        release.standing == Release.Standing.VALID or release == versions_of(release.plan).ordered
    )
    context = {"release": release, "form": form, "is_same": is_same, "is_valid": is_valid}
    return render(request, "links/verify_proposal.html", context)


def _render_unknown_release(request: PublicRequest, form: VerifyForm) -> HttpResponse:
    """Render the page for an unknown release, verifying an upload by its signature alone.

    The release may be unknown because its plan was deleted.
    """
    verified = verify_signed(form.cleaned_data["file"].read()) if form.is_valid() else None
    if verified is None and form.is_bound and not form.errors:
        form.add_error("file", "This file was not signed by this Clusterwright installation.")
    release = verified.release if verified else None
    context = {"form": form, "verified": verified, "asked": release, "release": release}
    return render(request, "links/verify_none.html", context, status=200 if verified else 404)


def _hide_from_search_engines(response: HttpResponse) -> HttpResponse:
    response.headers["X-Robots-Tag"] = "noindex, nofollow, noarchive"
    return response


def _verify_file(request: PublicRequest, data: bytes, release: Release) -> VerifiedFile:
    """Check whether the uploaded PDF ``data`` is genuine, and return the result.

    The file's signature is tried first. If that gives no result, its content is compared with
    ``release``. That comparison is slow, so it is rate-limited and raises ``NotAPlanFile`` above
    the limit.
    """
    verified = verify_signed(data)
    if verified is None:
        if not within_limit(request, "verify"):
            raise NotAPlanFile(TOO_MANY)
        verified = verify_content(data, release)
    return verified


def _diff_if_permitted(
    request: PublicRequest, data: bytes, release: Release
) -> list[ChangedValue] | None:
    """Return how the plan in a PDF differs from the released plan.

    Return None if the user is not allowed to read the plan.
    """
    if not PlanRow.objects.visible_to(request.user).filter(pk=release.plan_id).exists():
        return None
    return changed_values(revision_plan(release.revision), plan_json.loads(plan_from_pdf(data)))
