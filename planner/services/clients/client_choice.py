"""Decides whether a changed client name in a saved plan is a rename or a different client."""

import enum

from django.db.models import Model

from planner.engine.core.plan import Plan
from planner.engine.core.text.client_names import (
    normalize_client_name,
    same_client,
    without_legal_form,
)
from planner.models import (
    Export,
    Guest,
    Invitation,
    Offer,
    Plan as PlanRow,
    QuestionLink,
    Release,
    Review,
    Revision,
    ShareLink,
)
from planner.services.clients import client_change
from planner.services.plans.designing import is_committed


class ClientChange(enum.StrEnum):
    """What a change to a plan's client name means, such as a rename or a different client.

    Users and API callers choose between ``RENAME`` and ``DIFFERENT``.
    """

    RENAME = "rename"
    DIFFERENT = "different"
    RETURN = "return"  # the plan returns to its former client, undoing the change
    ASK = "ask"  # no choice has been made yet, and the user can be asked


CHOICES = {choice.value: choice for choice in (ClientChange.RENAME, ClientChange.DIFFERENT)}


class ClientQuestionError(Exception):
    """Raised when the user must choose whether a new client name is a rename or another client.

    Nothing is saved. ``returns`` is true if choosing a different client would return the plan to
    its former client.
    """

    def __init__(self, before: str, name: str, *, returns: bool) -> None:
        self.before = before
        self.name = name
        self.returns = returns
        super().__init__(f"Is {name} a new name for {before}, or a different client?")


class CannotReturnError(Exception):
    """Raised when a change of client cannot be undone.

    Nothing is saved, and the message is shown to the user.
    """

    def __init__(self) -> None:
        super().__init__(
            "The plan cannot be returned to the former client because it now contains work for "
            "the new client that the former client must not see, such as an edit, a proposal, a "
            "comment or a link. Undo any later edits first. Alternatively, an owner can use the "
            "Share page to split the former client's history into a separate plan or to confirm "
            "that both are the same client."
        )


def names_other_client(row: PlanRow, old: Plan, new: Plan, stated: ClientChange | None) -> bool:
    """Return whether saving plan ``new`` over ``old`` could assign it to a different client.

    ``stated`` is the caller's choice of what a name change means, or None if nobody can be asked.
    By default, a name that only corrects or completes the old one counts as the same client.
    """
    new_name = normalize_client_name(new.client.name)
    if new_name == normalize_client_name(old.client.name):
        return False
    if stated is ClientChange.RETURN:
        return True

    # If the name in ``old`` is empty, the plan still belongs to the client that it named last.
    last_name = client_change.present_name(row, old)
    if not new_name or not last_name or new_name == normalize_client_name(last_name):
        return False
    if stated is ClientChange.DIFFERENT:
        return True
    # So that users can predict the question, it follows any change beyond a legal form like "Ltd".
    if stated is ClientChange.ASK and without_legal_form(last_name) != without_legal_form(new_name):
        return True
    return not same_client(last_name, new.client.name)


def decide_client_change(
    row: PlanRow, old: Plan, new: Plan, stated: ClientChange | None
) -> ClientChange:
    """Return whether a new client name means ``RENAME``, ``DIFFERENT`` or ``RETURN``.

    ``RETURN`` gives the plan back to its former client. ``old`` and ``new`` are the plan before and
    after the save, and ``stated`` is the caller's own choice. If nobody can be asked, a rename is
    never assumed, because that could reveal data to the wrong people. Call this only if
    ``names_other_client`` is true.

    Raise ``ClientQuestionError`` if ``stated`` is ``ASK``, unless the project is still a private
    draft, whose name is simply corrected. Raise ``CannotReturnError`` if the plan cannot return to
    its former client.
    """
    if stated is ClientChange.RENAME:
        return stated
    if stated is ClientChange.RETURN:
        if not _can_return(row):
            raise CannotReturnError
        return stated
    former = client_change.former_name(row)
    name = new.client.name or ""
    returns = normalize_client_name(former) == normalize_client_name(name) and _can_return(row)
    if stated is ClientChange.ASK:
        if not (former or _is_priced_or_shared(row)):
            return ClientChange.RENAME
        before = client_change.present_name(row, old) or ""
        raise ClientQuestionError(before, name, returns=returns)
    return ClientChange.RETURN if returns else ClientChange.DIFFERENT


def _is_priced_or_shared(row: PlanRow) -> bool:
    plans = PlanRow.objects.of_project(row)
    models: tuple[type[Model], ...] = (Release, Review, ShareLink, QuestionLink, Guest, Invitation)
    is_shared = any(model._base_manager.filter(plan__in=plans).exists() for model in models)
    return is_shared or row.project.offers.exists() or is_committed(row)


def choice_for_undo(row: PlanRow, undone: Revision) -> ClientChange:
    """Return how to treat the change of client name when the revision ``undone`` is undone.

    The result is ``RETURN`` if that revision assigned the plan to its current client, ``RENAME`` if
    the revision before it belongs to the current client too, and ``DIFFERENT`` otherwise.
    """
    if undone.starts_client and undone.made_at == row.client_since_at:
        return ClientChange.RETURN
    is_present = client_change.present_revisions(row).filter(number=undone.number - 1).exists()
    return ClientChange.RENAME if is_present else ClientChange.DIFFERENT


def _can_return(row: PlanRow) -> bool:
    """Return whether the plan can go back to its former client without exposing newer work.

    Revisions saved for the current client can be hidden, but the former client would still see
    their changes in the plan. These changes must therefore be undone first.
    """
    # Comments, links, offers and so on count as work. Revisions and their documents can be hidden.
    models: set[type[Model]] = {*client_change.BY_REVISION, *client_change.BY_TIME}
    plan_lookups = {
        model: "plan" for model in models - {Revision, Export} if hasattr(model, "plan")
    }
    plan_lookups[Offer] = Offer.plan_lookup
    for option in PlanRow.objects.of_project(row):
        start = client_change.client_start(option)
        if start is None:  # this option was added for the present client
            return False
        if option.digests != start.digests:
            return False
        for model, lookup in plan_lookups.items():
            since = client_change.since_revision(model, start.number, start.made_at)
            if model._base_manager.filter(since, **{lookup: option}).exists():
                return False
    return True
