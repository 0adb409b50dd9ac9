"""Recovers the input of a wizard page that another version of Clusterwright rendered.

That version's fields may have had other names or meanings, so the input is never saved. It is shown
in the current form, along with any answers that this form has no place for.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus

from django.http import HttpResponse
from django.utils.text import capfirst

import planner
from planner.engine.core.plan import Plan
from planner.web.design.networking.traffic_table import BOX_PREFIX
from planner.web.design.project.project import UPLOADS
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.submission import CARRIED, PREVIEWS
from planner.web.http.requests import PageRequest, banner_response
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS, Step

FORM_REVISION = 2  # Raise this when a field changes its meaning between releases.
# The buttons and hidden fields that are posted along with the answers.
CONTROLS = frozenset(
    {*CARRIED, *PREVIEWS, "csrfmiddlewaretoken", "app_version", "version", "team", "defaults_of"}
    | {"client-asked", "client-change", "stay", "ports_shown", *UPLOADS.values()}
    | {"fixable", "offer_fixes"}
)
NO_LIVE_CHECKS = (
    "Clusterwright was updated while this page was open, so the checks no longer follow your "
    "answers. Submit the form to continue with your answers on the updated page."
)


@dataclass(frozen=True, slots=True)
class OutdatedForm:
    """The steps to show, their input, and the (label, text) of each answer that is left over."""

    steps: Sequence[Step]
    sent: dict[str, str]
    left_over: list[tuple[str, str]]


def read_outdated_form(
    request: PageRequest, steps: Sequence[Step], plan: Plan, sent: Mapping[str, str]
) -> OutdatedForm | None:
    """Return what can be kept of the input for ``plan``, or None if its form is the current one."""
    if not _is_outdated(request, steps, plan, sent):
        return None
    draft = Draft(steps, plan, sent)
    if unread := _unread_fields(draft, sent):
        # A question may have moved to another step. If it was answered, all steps are shown.
        draft = Draft(WITH_QUESTIONS, plan, sent)
        if any(name in unread for _, name in draft.changed_fields):
            steps = WITH_QUESTIONS
    lost_fields = _unread_fields(draft, sent)
    for form in draft.forms:
        lost_fields.update(form.ambiguous_fields())
    left_over = [
        (name, text) for name, text in sent.items() if name in lost_fields and text.strip()
    ]
    left_over += [(name, str(file)) for name, file in request.FILES.items()]
    return OutdatedForm(
        steps,
        {name: text for name, text in sent.items() if name not in lost_fields},
        [(capfirst(name.replace("_", " ")), text) for name, text in left_over],
    )


def refuse_live_checks() -> HttpResponse:
    return banner_response(NO_LIVE_CHECKS, HTTPStatus.CONFLICT)


def _is_outdated(
    request: PageRequest, steps: Sequence[Step], plan: Plan, sent: Mapping[str, str]
) -> bool:
    is_posted = request.method == "POST"
    is_restored = not is_posted and "restore" in request.GET and "version" in sent
    if not is_posted and not is_restored:
        return False  # A link can preset answers, but it is not a form.
    if "app_version" in sent:
        return sent["app_version"] != form_version()
    # A script names no version, and sends only some fields.
    return bool(_unread_fields(Draft(steps, plan, sent), sent))


def form_version() -> str:
    return f"{planner.__version__}-{FORM_REVISION}"


def _unread_fields(draft: Draft, sent: Mapping[str, str]) -> set[str]:
    """Return the names of the answers in ``sent`` that the draft's forms would ignore."""
    read_fields = set(CONTROLS)
    for form in draft.forms:
        for name, stored_text in form.initial_texts.items():
            # A hidden field is ignored, but that loses nothing if it is unchanged.
            if form.is_asked(name) or form.data[name] == stored_text:
                read_fields.add(name)
            read_fields.add(f"{name}_suggested")
    if "ports" in read_fields:
        read_fields.update(name for name in sent if name.startswith(BOX_PREFIX))
    return sent.keys() - read_fields
