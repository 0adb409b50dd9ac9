"""The page on which the team reviews the assumptions that a client did not confirm."""

from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.rules import Finding, check
from planner.models import Action
from planner.services.links.acceptance_answers import to_review
from planner.services.links.assumption_review import review_assumptions, with_answers
from planner.services.links.client_replies import all_replies
from planner.services.plans.shared_changes import SharedChangeError
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import open_plan, plan_page


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, clientreply: int) -> HttpResponse:
    """Show the client's answers and their effect on the plan. POST applies or dismisses them."""
    opened = open_plan(request, code, Action.EDIT, for_team=True)
    row = opened.row
    reply = get_object_or_404(all_replies(row.proposal_plan), pk=clientreply)
    if opened.is_closed:
        return redirect(row)
    if request.method == "POST":
        apply = "apply" in request.POST
        try:
            is_reviewed = review_assumptions(row=row, reply=reply, by=request.user, apply=apply)
        except SharedChangeError as error:
            messages.error(request, str(error))
            return redirect(request.path)
        if is_reviewed:
            done = "applied to the plan" if apply else "marked as reviewed"
            messages.success(request, f"The client's answers were {done}.")
            return redirect(row)
    if not (answers := to_review(reply)):
        messages.info(request, "The client's answers have already been reviewed.")
        return redirect(row)
    context = {
        "row": row,
        "reply": reply,
        "answers": answers,
        "findings": _new_findings(opened.plan, with_answers(opened.plan, reply)),
    }
    return render(request, "project/assumption_review.html", context)


def _new_findings(before: Plan, after: Plan) -> list[Finding]:
    """Return the first finding of each rule that reports a problem only in ``after``."""
    old_rule_ids = {
        finding.rule.id for finding in check(before).findings if finding.missing is None
    }
    new: dict[str, Finding] = {}
    for finding in check(after).findings:
        if finding.missing is None and finding.rule.id not in old_rule_ids:
            new.setdefault(finding.rule.id, finding)
    return list(new.values())
