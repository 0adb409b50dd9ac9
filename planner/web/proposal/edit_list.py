"""Lists a draft's edits, each with the passage that it replaces now."""

import hashlib
from dataclasses import dataclass
from difflib import SequenceMatcher

from planner.engine.documents.proposal.edits.passages import Passage
from planner.engine.documents.proposal.edits.rewriting import Edits, find_successor
from planner.engine.documents.proposal.english.chapters import TITLES
from planner.engine.offers.schema import Edit
from planner.services.offers.drafts import Draft


def passage_key(chapter: str | None, text: str) -> str:
    """Return the name of a passage, or of its edit, in URLs and forms."""
    return hashlib.sha256(f"{chapter} {text}".encode()).hexdigest()[:10]


def describe_place(draft: Draft, chapter: str | None, label: str = "") -> str:
    titles: dict[str | None, str] = {None: "All chapters"}
    titles.update(TITLES.items())
    for section in draft.suggested_document.sections:
        titles[section.key] = section.title or "First page"
    return f"{titles[chapter]}: {label}" if label else titles[chapter]


@dataclass(frozen=True, slots=True)
class ListedEdit:
    """An edit with its passage, which is the most similar one, if any, when it is outdated."""

    edit: Edit
    place: str
    passage: Passage | None
    is_outdated: bool

    @property
    def key(self) -> str:
        return passage_key(*self.edit.target)

    @property
    def suggestion(self) -> str:
        return self.passage.text if self.passage else self.edit.replaces

    @property
    def differences(self) -> list[tuple[str, str]]:
        """Return the old and the new words of each part of the suggested text."""
        old, new = self.edit.replaces.split(), self.suggestion.split()
        parts = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
        return [
            (" ".join(old[old_start:old_end]), " ".join(new[new_start:new_end]))
            for _, old_start, old_end, new_start, new_end in parts
        ]


def list_edits(draft: Draft) -> list[ListedEdit]:
    """Return the edits, starting with those that need a decision."""
    if not (draft.has_nodes and (draft.offer.edits or draft.outdated_edits)):
        return []
    edits = Edits(draft.offer.edits)
    passage_by_edit = {edits.find(passage): passage for passage in draft.passages}
    entries = []
    if (opening := draft.offer.opening_edit) and opening in draft.outdated_edits:
        lead = next(passage for passage in draft.passages if passage.field == "opening")
        entries.append(ListedEdit(opening, "Opening paragraph", lead, is_outdated=True))
    for edit in draft.offer.edits or ():
        is_outdated = edit in draft.outdated_edits
        if is_outdated:
            passage = find_successor(edit, draft.passages, edits)
        else:
            passage = passage_by_edit.get(edit)
        place = describe_place(draft, edit.chapter, passage.label if passage else "")
        entries.append(ListedEdit(edit, place, passage, is_outdated))
    return sorted(entries, key=lambda entry: not entry.is_outdated)
