"""Prepares offers with one or two options, and reads their lines and scope."""

from dataclasses import replace

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.proposal.english.scope import with_scope
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.schema import Offer, Option, Price
from tests.support.builders import example
from tests.support.guessed_jobs import facts_of
from tests.support.offers import offer_for

INFO = DocumentInfo(made_on="2026-12-22")
ONE = {"A": example("iscsi-2node-2025")}


TWO = {**ONE, "B": example("s2d-4node-2022")}


def line(name, group="hardware", cents=100_000, keys="A", **more):
    quantity = dict.fromkeys(keys, 1)
    return Price(group=group, name=name, unit_price_cents=cents, quantity=quantity, **more)


def prepared(plans, *lines, **changes):
    offer = offer_for(plans)
    return prepare(replace(offer, prices=(*offer.prices, *lines), **changes), plans, INFO)


def scope(plans, *lines, **changes):
    options = tuple(Option(key=key) for key in plans)
    offer = Offer(**{"options": options, "prices": lines, "exclusions": TEXTS.exclusions} | changes)
    offer = with_scope(offer, facts_of(plans))
    return [*offer.assumptions, *offer.exclusions]
