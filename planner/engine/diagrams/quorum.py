"""Lays out the quorum diagram: sites with their nodes and votes, the witness and site links.

Each site is a card, and each link is a row below the cards, connected to both of its sites.
With more than 16 nodes, identical nodes at a site share a box.
"""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from planner.engine.analysis.quorum.sites import SiteTopology, site_topology
from planner.engine.analysis.quorum.timeline import TimelineStep, simulate_events
from planner.engine.analysis.quorum.timeline_text import votes_text
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.core.text.name_ranges import name_ranges
from planner.engine.diagrams.legend import LegendItem, legend
from planner.engine.diagrams.shapes import (
    Box,
    Diagram,
    Dot,
    Line,
    ShapeGroup,
    fitted_label,
    visible_labels,
)
from planner.engine.diagrams.text import NAME, NOTE, clean_text, width_of

ONE_VOTE = "1 vote"
MAX_SEPARATE_NODES = 16  # up to this many nodes, each gets its own box
MARGIN = 12
WIDTH = 1060  # target width of the cards
PAD = 10  # from the edge of a card to its boxes, and from a box's edge to its text
GAP = 8  # between boxes
CARD_GAP = 28  # between cards
HEADER_HEIGHT = 26  # height of the site name at the top of a card
BOX_HEIGHT = 38
MIN_BOX_WIDTH, MAX_BOX_WIDTH = 92, 230
LINK_PITCH = 27  # between lines
DROP_PITCH = 14  # between the drops of a card


@dataclass(frozen=True, slots=True)
class VoterBox:
    """A box in the quorum diagram before layout, for a node, identical nodes or the witness."""

    name: str
    note: str


@dataclass(frozen=True, slots=True)
class SiteCard:
    """A site in the quorum diagram, drawn as a card with a grid of boxes for its voters.

    ``columns`` is the number of boxes per row.
    """

    name: str
    voters: tuple[VoterBox, ...]
    box_width: int
    columns: int

    @property
    def width(self) -> int:
        return 2 * PAD + self.columns * (self.box_width + GAP) - GAP

    @property
    def height(self) -> int:
        rows = math.ceil(len(self.voters) / self.columns)
        return HEADER_HEIGHT + rows * (BOX_HEIGHT + GAP) - GAP + PAD


def quorum_diagram(plan: Plan) -> Diagram | None:
    """Draw the quorum votes in normal operation, or return None if the plan has no nodes."""
    if not plan.nodes:
        return None
    state = simulate_events(plan, ()).now
    places = site_topology(plan)
    cards = _cards(plan, places, state)
    height = max(card.height for card in cards)
    groups = []
    card_xs = []
    x = MARGIN
    for card in cards:
        groups.append(_draw_card(card, x, height))
        card_xs.append(x)
        x += card.width + CARD_GAP
    lines = list(_draw_site_links(places, [*card_xs, x], MARGIN + height))
    bottom = MARGIN + height + (LINK_PITCH * len(places.lines) if lines else 0)
    width = max(x - CARD_GAP + MARGIN, 440)
    key, end = legend(
        _legend_items(plan, state), top=bottom + 10, left=MARGIN, width=width - MARGIN
    )
    return Diagram(
        width=width,
        height=end + 4,
        title=clean_text(f"Quorum votes for {plan.title}"),
        description=clean_text(" ".join(_describe_votes(cards, places, state))),
        groups=(*groups, *lines, key),
    )


def _cards(plan: Plan, places: SiteTopology, state: TimelineStep) -> list[SiteCard]:
    """Build the quorum diagram's cards: one per site, holding the boxes of the site's nodes.

    The witness goes on the card of its site, or on a separate card if it is at none of the sites.
    ``state`` is the quorum state to show.
    """
    cards = [
        (place.name or "Nodes", _node_boxes(plan, place.nodes, state)) for place in places.places
    ]
    witness = _witness(plan, state)
    if witness and places.witness is not None:
        name, voters = cards[places.witness]
        cards[places.witness] = name, [*voters, witness]
    elif witness:
        cards.append(("Witness", [witness]))
    max_width = (WIDTH - CARD_GAP * (len(cards) - 1)) // len(cards)
    return [_measure_card(name, voters, max_width) for name, voters in cards]


def _measure_card(name: str, voters: Sequence[VoterBox], max_width: int) -> SiteCard:
    text_widths = [width_of(clean_text(voter.name), NAME) for voter in voters]
    text_widths += [width_of(clean_text(voter.note), NOTE) for voter in voters]
    box_width = math.ceil(
        min(MAX_BOX_WIDTH, max(MIN_BOX_WIDTH, 2 * PAD + max(text_widths, default=0)))
    )
    columns = max(1, min(len(voters), 8, (max_width - 2 * PAD + GAP) // (box_width + GAP)))
    rows = max(1, math.ceil(len(voters) / columns))
    balanced_columns = max(1, math.ceil(len(voters) / rows))  # 5 + 4 boxes rather than 8 + 1
    return SiteCard(name, tuple(voters), box_width, balanced_columns)


def _node_boxes(plan: Plan, nodes: Sequence[str], state: TimelineStep) -> list[VoterBox]:
    notes = [(name, _vote_note(state, name.casefold())) for name in nodes]
    if len(plan.nodes) <= MAX_SEPARATE_NODES:
        return [VoterBox(name, note) for name, note in notes]
    identical = by_key((note, name) for name, note in notes)
    return [
        VoterBox(", ".join(name_ranges(names)), _group_note(len(names), note))
        for note, names in identical.items()
    ]


def _group_note(count: int, note: str) -> str:
    """Return a vote or status note for ``count`` nodes, such as ``32 nodes, 1 vote each``."""
    if count == 1:
        return note
    return f"{count} nodes, {note}{' each' if note == ONE_VOTE else ''}"


def _vote_note(state: TimelineStep, node: str) -> str:
    if node not in state.running:
        return "stopped"
    votes = state.votes
    if node not in votes.voters:
        return "no vote"
    if node not in votes.one_without:
        return ONE_VOTE
    # Dynamic quorum took the vote of one of these nodes. If there are several, it could be any.
    return "vote removed" if len(votes.one_without) == 1 else "0 or 1 vote"


def _witness(plan: Plan, state: TimelineStep) -> VoterBox | None:
    votes = state.votes
    if not votes.counting.witness:
        return None
    name = choices("Witness", "type")[plan.quorum.witness.type]
    return VoterBox(name, "1 vote" if votes.witness else "no current vote")


def _draw_card(card: SiteCard, left: int, height: int) -> ShapeGroup:
    boxes = [Box(left, MARGIN, card.width, height, "plate")]
    labels = [fitted_label(left + PAD, MARGIN + 17, card.name, NAME, card.width - 2 * PAD)]
    text_width = card.box_width - 2 * GAP
    for index, voter in enumerate(card.voters):
        row, column = divmod(index, card.columns)
        x = left + PAD + column * (card.box_width + GAP)
        y = MARGIN + HEADER_HEIGHT + row * (BOX_HEIGHT + GAP)
        boxes.append(Box(x, y, card.box_width, BOX_HEIGHT, "node"))
        labels.append(fitted_label(x + GAP, y + 16, voter.name, NAME, text_width))
        labels.append(fitted_label(x + GAP, y + 30, voter.note, NOTE, text_width))
    voters_text = "; ".join(f"{voter.name}, {voter.note}" for voter in card.voters)
    title = clean_text(f"{card.name}: {voters_text}")
    return ShapeGroup("node", title, tuple(boxes), labels=visible_labels(*labels))


def _draw_site_links(
    places: SiteTopology, card_xs: Sequence[int], top: int
) -> Iterator[ShapeGroup]:
    """Draw each site link as a horizontal line below the site cards of the quorum diagram.

    ``card_xs`` holds the x coordinate of each card, followed by the end of the row. A site's first
    link attaches furthest to the right, so that no line crosses a link's name.
    """
    for index, link in enumerate(places.lines):
        y = top + 20 + LINK_PITCH * index
        left_site, right_site = sorted(link.ends)
        later_ends = [end for later_link in places.lines[index + 1 :] for end in later_link.ends]
        x1 = card_xs[left_site] + PAD + DROP_PITCH * later_ends.count(left_site)
        x2 = card_xs[right_site] + PAD + DROP_PITCH * later_ends.count(right_site)
        lines = (
            Line(x1, y, x2, y, "bus", "cluster"),
            Line(x1, top, x1, y, "drop", "other"),
            Line(x2, top, x2, y, "drop", "other"),
        )
        dots = (Dot(x1, y, "cluster"), Dot(x2, y, "cluster"))
        text_width = card_xs[left_site + 1] - x1 - 12
        labels = visible_labels(fitted_label(x1 + 6, y - 5, link.name, NOTE, text_width))
        yield ShapeGroup("links", clean_text(link.name), lines=lines, dots=dots, labels=labels)


def _legend_items(plan: Plan, state: TimelineStep) -> Iterator[LegendItem]:
    """Yield legend entries that summarize the votes and explain the notes in the boxes."""
    if state.votes.counting.disk_only:
        yield LegendItem("Only the witness disk has a vote")
    else:
        summary = votes_text(state.votes)
        yield LegendItem(summary if state.running else f"Cluster offline ({summary})")
    if state.votes.undecided:
        yield LegendItem("The quorum witness is not set")
    if len(state.votes.one_without) > 1 and state.running:
        yield LegendItem("Dynamic quorum removed one node's vote")
    if plan.quorum.witness.type == "cloud" and len(site_topology(plan).places) > 1:
        yield LegendItem("Each site has its own connection to the cloud")


def _describe_votes(
    cards: Sequence[SiteCard], places: SiteTopology, state: TimelineStep
) -> Iterator[str]:
    yield f"{votes_text(state.votes)}."
    for card in cards:
        text = ", ".join(f"{voter.name} ({voter.note})" for voter in card.voters)
        yield f"{card.name}: {text}."
    for line in places.lines:
        yield f"Site link {line.name} is up."
