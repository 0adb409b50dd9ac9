"""URL routes for a plan's Findings, Failures and Capacity pages."""

from django.urls import path

from planner.web.checks import capacity, failures, finding_acceptance, findings, fix_review

urlpatterns = [
    path("findings/", findings.page, name="plan-findings"),
    path("findings/fix/", fix_review.page, name="plan-findings-fix"),
    path("findings/accept/", finding_acceptance.accept_finding, name="plan-findings-accept"),
    path(
        "findings/withdraw/", finding_acceptance.withdraw_acceptance, name="plan-findings-withdraw"
    ),
    path("capacity/", capacity.page, name="plan-capacity"),
    path("failures/", failures.page, name="plan-failures"),
]
