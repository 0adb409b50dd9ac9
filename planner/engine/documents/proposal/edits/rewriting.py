"""Applies an offer's edits to its proposal, and finds those whose passage has changed."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from difflib import SequenceMatcher

from planner.engine.documents.content.document import Document, clean_texts
from planner.engine.documents.proposal.edits.passages import Passage, change_passages
from planner.engine.documents.proposal.english.date_style import with_date_style
from planner.engine.documents.proposal.english.words import TOGETHER
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.schema import Edit

MIN_SIMILARITY = 0.5  # the share of words that a changed passage has in common with the old one


class Edits:
    """Looks up the edit of a passage. One for its chapter takes precedence over a general one."""

    def __init__(self, edits: Iterable[Edit] | None) -> None:
        self._by_target: dict[tuple[str | None, str], Edit] = {
            edit.target: edit for edit in edits or ()
        }

    def find(self, passage: Passage) -> Edit | None:
        if not passage.is_editable:
            return None
        in_chapter = self._by_target.get((passage.chapter, passage.text))
        return in_chapter or self._by_target.get((None, passage.text))

    def printed_text(self, passage: Passage) -> str | None:
        """Return the user's text for a passage, or None if it has no edit."""
        edit = self.find(passage)
        return clean_texts(edit.text, TOGETHER).strip() if edit else None


def apply_edits(document: Document, proposal: Proposal) -> Document:
    """Return the document as it is printed: with the user's edits, in the offer's date style."""
    offer = proposal.offer
    if offer.edits:
        document = change_passages(document, offer, Edits(offer.edits).printed_text)
    return with_date_style(document, offer, proposal.plans.values())


def find_outdated(
    edits: Iterable[Edit], passages: Iterable[Passage], left_out: Collection[str] = ()
) -> list[Edit]:
    """Return the edits that match no passage, except in the chapters that are ``left_out``."""
    targets: set[tuple[str | None, str]] = set()
    for passage in passages:
        if passage.is_editable:
            targets.update(((passage.chapter, passage.text), (None, passage.text)))
    return [edit for edit in edits if edit.target not in targets and edit.chapter not in left_out]


def find_successor(edit: Edit, passages: Iterable[Passage], edits: Edits) -> Passage | None:
    """Return the unedited passage that is most like the one that an outdated edit replaced."""
    matcher = SequenceMatcher(None, [], edit.replaces.split(), autojunk=False)
    successor = None
    best_ratio = MIN_SIMILARITY
    for passage in passages:
        is_free = passage.is_editable and not edits.find(passage)
        if is_free and edit.chapter in (None, passage.chapter):
            matcher.set_seq1(passage.text.split())
            if matcher.quick_ratio() > best_ratio and matcher.ratio() > best_ratio:
                successor, best_ratio = passage, matcher.ratio()
    return successor


def follow_rewording(edits: Sequence[Edit], passages: Sequence[Passage]) -> Edits:
    """Return a published proposal's edits, also for passages that an upgrade has reworded.

    The client's page is generated on each visit, and must go on agreeing with the stored PDF.
    """
    published = Edits(edits)
    moved_edits = []
    for edit in find_outdated(edits, passages):
        if successor := find_successor(edit, passages, published):
            moved_edits.append(replace(edit, replaces=successor.text))
    return Edits((*edits, *moved_edits))
