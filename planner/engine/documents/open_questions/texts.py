"""The wording, reason and usual owner of each open question, loaded from ``questions.toml``."""

import tomllib
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path


class Owner(StrEnum):
    """The party who usually knows the answer to a question.

    ``OTHER`` is never the default owner of a question.
    """

    NETWORK = "network"
    STORAGE = "storage"
    DIRECTORY = "directory"
    CLIENT = "client"
    SITE = "site"
    OTHER = "other"


TITLES = {
    Owner.NETWORK: "Network team",
    Owner.STORAGE: "Storage team",
    Owner.DIRECTORY: "Active Directory team",
    Owner.CLIENT: "Client",
    Owner.SITE: "On site",
    Owner.OTHER: "Other",
}


@dataclass(frozen=True, eq=False)
class QuestionText:
    """The wording of one question that asks for several related plan ``fields``.

    ``owner`` is the party who usually knows the answer, or None if that is the plan's author.
    """

    slug: str
    owner: Owner | None
    words: str
    reason: str = ""
    fields: str = ""  # separated by spaces, such as "Node.vendor Node.model"
    follow_up: str = ""  # replaces ``words`` once a device has a model, or the witness share exists


def _load_texts() -> dict[str, QuestionText]:
    """Read the questions by slug. The file has a table for each owner, and "you" is the author."""
    tables = tomllib.loads(Path(__file__).with_name("questions.toml").read_text("utf-8"))
    texts = {}
    for owner_name, questions in tables.items():
        owner = None if owner_name == "you" else Owner(owner_name)
        for slug, wording in questions.items():
            texts[slug] = QuestionText(slug, owner, **wording)
    return texts


TEXTS = _load_texts()
_BY_FIELD = {field: text for text in TEXTS.values() for field in text.fields.split()}


def question_text(part: str, name: str) -> QuestionText:
    """Return the question that asks for the field ``name`` of the plan class ``part``."""
    return _BY_FIELD.get(f"{part}.{name}") or _BY_FIELD.get(f"{part}.*") or _BY_FIELD["*"]
