"""The options or clusters of a project, as the switcher and the overview name them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

from planner.engine.core.text.formatting import choice, pluralize
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.models import Plan as PlanRow
from planner.models.sections import ContentKey, content_key, plan_of
from planner.services.offers.schedule import saved_offer


@dataclass(frozen=True, slots=True)
class ProjectOption:
    """One plan of a project. ``name`` is its name in the proposal, or else describes its design."""

    row: PlanRow
    name: str
    is_guest: bool

    @property
    def label(self) -> str:
        return self.row.cluster or f"Option {self.row.letter}"

    @property
    def decision(self) -> str:
        """Return what was decided about this option, or "". Guests learn of no acceptance."""
        row = self.row
        if row.completed_in:
            return "Completed"
        if row.is_closed:
            return "Not chosen"
        if row.cluster or self.is_guest or not row.project.chosen_id:
            return ""
        return "Accepted" if row.project.accepted_id else "Chosen"


def project_options(rows: Sequence[PlanRow], *, is_guest: bool) -> list[ProjectOption]:
    """Name the options of one project. Guests never see the names from the proposal."""
    rows = [row for row in rows if not row.is_today]
    name_by_letter: dict[str, str] = {}
    has_alternatives = len(rows) > 1 and not rows[0].cluster
    if has_alternatives:
        content_keys = tuple((row.letter, content_key(row.digests)) for row in rows)
        name_by_letter.update(_names_by_design(content_keys))
        if not is_guest:
            name_by_letter.update(_names_in_proposal(rows[0]))
    return [
        ProjectOption(row, name_by_letter.get(row.letter) or describe_design(row), is_guest)
        for row in rows
    ]


def _names_in_proposal(row: PlanRow) -> dict[str, str]:
    offer = saved_offer(row)
    return {option.key: option.name for option in offer.options if option.name} if offer else {}


@lru_cache(maxsize=256)  # so that a page need not load the plans of the other options
def _names_by_design(keys: tuple[tuple[str, ContentKey], ...]) -> Mapping[str, str]:
    return LANGUAGES["en"].texts.option_names({letter: plan_of(key) for letter, key in keys})


def describe_design(row: PlanRow) -> str:
    """Describe a design without loading it, such as "3 nodes, iSCSI"."""
    node_count = row.counts.get("nodes")
    nodes = pluralize(node_count, "node") if node_count else None
    storage = choice(row.storage_type, "Storage.type") if row.storage_type else None
    return ", ".join(filter(None, (nodes, storage))) or "No design yet"
