from dataclasses import fields

from planner.engine.offers.schema import Offer
from planner.services.offers.storing import PARTS


def test_every_offer_field_has_label_for_messages():
    assert {each.name for each in fields(Offer)} - {"format"} == set(PARTS)
