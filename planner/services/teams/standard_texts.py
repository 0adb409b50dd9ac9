"""Reads and saves a team's standard texts for proposals."""

import hashlib
from collections.abc import Iterable, Iterator, Sequence

from django.db import transaction

from planner.engine.core.text.formatting import pluralize
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.placeholders import PLACEHOLDERS, placeholders_in
from planner.models import StandardText, Team, User
from planner.services.teams.audit import record

Kind = StandardText.Kind
# The terms that have no sample text, by ``Offer`` field. A team has at most one text of each kind.
OWN_TERM_KINDS = {
    "support": Kind.SUPPORT,
    "liability": Kind.LIABILITY,
    "governing_law": Kind.GOVERNING_LAW,
}


class StaleTextsError(Exception):
    """Raised when a colleague changed the standard texts after the form was loaded."""


def texts_of(team: Team) -> tuple[list[StandardText], bool]:
    """Return a team's standard texts, and whether the team saved them itself.

    If the team has none, return the built-in examples and False.
    """
    team_texts = list(team.standard_texts.all())
    if team_texts:
        return team_texts, True
    return list(example_texts()), False


def example_texts(language: str = "en") -> Iterator[StandardText]:
    """Yield the built-in examples of standard proposal texts, such as duties and exclusions.

    A lawyer must review the contract terms among them before anybody signs.
    """
    texts = LANGUAGES[language].texts
    texts_by_kind = (
        *((Kind.GOAL, goal.goal, goal.proof or "") for goal in texts.goals),
        *((Kind.OUR_DUTY, "", text) for text in texts.duties.provider),
        *((Kind.CLIENT_DUTY, "", text) for text in texts.duties.client),
        *((Kind.ASSUMPTION, "", text) for text in texts.assumptions),
        *((Kind.EXCLUSION, "", text) for text in texts.exclusions),
        *((Kind.TERM, term.title, term.text) for term in texts.terms),
    )
    for kind, title, text in texts_by_kind:
        yield StandardText(kind=kind, title=title, text=text, language=language)


def texts_digest(texts: Iterable[StandardText]) -> str:
    content = [(text.kind, text.title, text.text, text.chosen) for text in texts]
    return hashlib.sha256(repr(content).encode()).hexdigest()[:16]


@transaction.atomic
def save_texts(*, team: Team, texts: Sequence[StandardText], seen: str, by: User) -> None:
    """Replace a team's standard texts. An empty list brings back the built-in examples.

    ``seen`` is the ``texts_digest`` from when the form was loaded. Raise ``StaleTextsError`` if the
    texts have changed since then.
    """
    team = Team.objects.select_for_update().get(pk=team.pk)
    current_texts, _ = texts_of(team)
    if texts_digest(current_texts) != seen:
        raise StaleTextsError
    team.standard_texts.all().delete()
    for index, text in enumerate(texts):
        text.team = team
        text.position = index
    StandardText.objects.bulk_create(texts)
    event_text = f"saved {pluralize(len(texts), 'standard text')}"
    record(team=team, kind="texts.saved", text=event_text, by=by)


def placeholder_error(text: str) -> str:
    """Return an error message for the first unknown placeholder in a text, or "" if none."""
    for name in placeholders_in(text):
        if name not in PLACEHOLDERS:
            choices = ", ".join(f"{{{placeholder}}}" for placeholder in PLACEHOLDERS)
            return f"{{{name}}} is not a valid placeholder. Use one of the following: {choices}."
    return ""
