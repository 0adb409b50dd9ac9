"""URL routes for Findings, Open questions, Failures and Capacity."""

from django.urls import path

from planner.web.checks import (
    assumptions,
    capacity,
    failures,
    finding_acceptance,
    findings,
    fix_review,
    question_links,
    questions,
)

urlpatterns = [
    path("findings/", findings.page, name="plan-findings"),
    path("findings/fix/", fix_review.page, name="plan-findings-fix"),
    path("findings/accept/", finding_acceptance.accept_finding, name="plan-findings-accept"),
    path(
        "findings/withdraw/", finding_acceptance.withdraw_acceptance, name="plan-findings-withdraw"
    ),
    path("capacity/", capacity.page, name="plan-capacity"),
    path("failures/", failures.page, name="plan-failures"),
    path("questions/", questions.page, name="plan-questions"),
    path(
        "questions/hardware/",
        questions.page,
        {"slug": questions.HARDWARE},
        name="plan-questions-hardware",
    ),
    path("questions/send/", question_links.send, name="plan-questions-send"),
    path("questions/links/<int:ask>/", question_links.link_page, name="plan-questions-link"),
    path(
        "questions/assumptions/",
        assumptions.confirm_assumptions,
        name="plan-questions-assumptions",
    ),
]
