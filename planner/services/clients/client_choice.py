"""Decides what a new client name in a save means: a rename, or a different client."""

import enum

from django.db.models import Model

from planner.core.client_names import normalized_name, same_client, without_legal_form
from planner.core.plan import Plan
from planner.models import Export, Plan as PlanRow, Revision
from planner.services.clients import client_change


class ClientChange(enum.StrEnum):
    """What a new name means. People and programs choose between the first two."""

    RENAME = "rename"
    DIFFERENT = "different"
    RETURN = "return"  # the plan goes back to its former client, as if it had never left
    ASK = "ask"  # nobody has chosen yet, and there is a person to ask


CHOICES = {each.value: each for each in (ClientChange.RENAME, ClientChange.DIFFERENT)}


class ClientQuestionError(Exception):
    """A person has to say what the new name means; nothing was written.

    ``returns`` is set if choosing a different client would take the plan back to its former one.
    """

    def __init__(self, before: str, name: str, *, returns: bool) -> None:
        self.before = before
        self.name = name
        self.returns = returns
        super().__init__(f"Is {name} a new name for {before}, or a different client?")


class CannotReturnError(Exception):
    """A change of client cannot be undone, and nothing was written; the text is for the user."""

    def __init__(self) -> None:
        super().__init__(
            "Work has been added for the new client since, such as an edit, a proposal, a comment "
            "or a link, and the former client must not see it. Undo any later edits first. "
            "Alternatively, an owner can split off the former client\u2019s part as a separate "
            "plan on the Access page, or confirm there that both are the same client."
        )


def names_other_client(row: PlanRow, old: Plan, new: Plan, stated: ClientChange | None) -> bool:
    """Whether a save may name another client.

    A person is asked about everything but the legal form, so that the rule is easy to predict.
    Without one to ask, a name that only corrects or completes the old one is the same client.
    """
    name = normalized_name(new.client.name)
    if name == normalized_name(old.client.name):
        return False
    if stated is ClientChange.RETURN:
        return True
    before = client_change.present_name(row, old)
    if not (name and before) or name == normalized_name(before):
        return False
    if stated is ClientChange.ASK and without_legal_form(before) != without_legal_form(name):
        return True
    return stated is ClientChange.DIFFERENT or not same_client(before, new.client.name)


def decide_client_change(
    row: PlanRow, old: Plan, new: Plan, stated: ClientChange | None
) -> ClientChange:
    """Decide what a save means that ``names_other_client``; never returns ASK.

    Without a stated choice it is a different client, because that shows nothing to the wrong
    people. Raises ClientQuestionError and CannotReturnError.
    """
    if stated is ClientChange.RENAME:
        return stated
    if stated is ClientChange.RETURN:
        if not _can_return(row):
            raise CannotReturnError
        return stated
    former, name = client_change.former_name(row), new.client.name or ""
    returns = normalized_name(former) == normalized_name(name) and _can_return(row)
    if stated is ClientChange.ASK:
        before = client_change.present_name(row, old) or ""
        raise ClientQuestionError(before, name, returns=returns)
    return ClientChange.RETURN if returns else ClientChange.DIFFERENT


def choice_for_undo(row: PlanRow, undone: Revision) -> ClientChange:
    """What it means if undoing a revision brings back an earlier name."""
    if undone.starts_client and undone.made_at == row.client_since_at:
        return ClientChange.RETURN
    is_present = client_change.present_revisions(row).filter(number=undone.number - 1).exists()
    return ClientChange.RENAME if is_present else ClientChange.DIFFERENT


def _can_return(row: PlanRow) -> bool:
    """Whether nothing that was entered for the present client would reach the former one.

    Revisions can be withheld, but what they changed lives on in the plan until it is undone.
    """
    kinds: set[type[Model]] = {*client_change.BY_REVISION, *client_change.BY_TIME}
    work = [kind for kind in kinds - {Revision, Export} if hasattr(kind, "plan")]
    for option in PlanRow.objects.of_deal(row):
        start = client_change.client_start(option)
        if start is None:  # this option was added for the present client
            return False
        if option.digests != start.digests:
            return False
        for kind in work:
            since = client_change.since_revision(kind, start.number, start.made_at)
            if kind._base_manager.filter(since, plan=option).exists():
                return False
    return True
