"""Tests for applying edits to a finished proposal."""

import json

import pytest

from planner.engine.documents.content.blocks import Bullets, Callout, Panel, Panels, Strong, Text
from planner.engine.documents.proposal.edits.passages import ChapterWalk, Passage
from planner.engine.documents.proposal.edits.rewriting import Edits, find_outdated, follow_rewording
from planner.engine.offers import offer_json
from planner.engine.offers.schema import Edit

SERVERS = "Each server has 256 GiB of memory."


def edited(blocks, *edits, chapter="solution"):
    return ChapterWalk(chapter, {}, Edits(edits).printed_text).blocks(blocks)


def a_passage(text):
    return Passage("solution", text, text)


def test_edit_applies_to_each_equal_passage_regardless_of_white_space():
    blocks = (Text(("Each server\nhas ", Strong("256\u00a0GiB"), " of memory.")), Text(SERVERS))
    general = Edit(replaces=f" {SERVERS}", text="General")
    specific = Edit(chapter="solution", replaces=SERVERS, text="Specific\x00")

    assert edited(blocks, specific, general) == (Text("Specific"),) * 2
    assert edited(blocks, specific, general, chapter="pricing") == (Text("General"),) * 2
    assert edited(blocks, specific, chapter="pricing") == blocks
    assert edited(blocks, general, chapter="order") == blocks


def test_omitted_passage_takes_its_title_along_but_no_calculated_one():
    calculated = (Text(SERVERS, calculated="amounts"), Callout("", SERVERS, is_warning=True))
    panels = Panels((Panel("Servers", (Bullets("Note:", (SERVERS,)),)),))

    assert edited((panels, *calculated), Edit(replaces=SERVERS, text="")) == calculated


def test_edit_in_an_omitted_chapter_is_not_outdated():
    edits = [Edit(chapter="resilience", replaces=SERVERS, text="")]

    assert find_outdated(edits, [a_passage(SERVERS)]) == edits
    assert find_outdated(edits, [], left_out=["resilience"]) == []


def test_published_edit_follows_its_passage_when_an_upgrade_rewords_it():
    passages = [a_passage("Each array has two controllers."), a_passage(f"{SERVERS} It is ECC.")]

    edits = follow_rewording([Edit(replaces=SERVERS, text="Mine")], passages)

    assert [edits.printed_text(passage) for passage in passages] == [None, "Mine"]


@pytest.mark.parametrize(
    ("edits", "place"),
    [
        ([{"replaces": "A", "text": "x" * 2_001}], "edits[0].text"),
        ([{"replaces": "A", "text": "", "chapter": "price"}], "edits[0].chapter"),
        ([{"replaces": "A", "text": ""}, {"replaces": " A", "text": "B"}], "edits[1].replaces"),
    ],
)
def test_invalid_edit_in_a_file_is_named(edits, place):
    with pytest.raises(offer_json.InvalidOfferError) as caught:
        offer_json.loads(json.dumps({"format": "cluster-offer/1", "edits": edits}))

    assert [error.place for error in caught.value.errors] == [place]
