"""Tests for a team's reusable proposal texts and company details, and their use in new offers."""

import pytest
from django.test import Client
from django.urls import reverse

from planner.engine.schema import CapacityPolicy
from planner.models import StandardText
from planner.services.offers.offer_defaults import new_offer
from tests.support.builders import a_node, a_plan
from tests.support.pages import form_data

pytestmark = pytest.mark.django_db


@pytest.fixture
def web(alice):
    web = Client()
    web.force_login(alice)
    return web


def send(web, name, team, **sent):
    """Submit the form on the team page with the URL name ``name`` and return the response.

    The form keeps its current values, except for those given in ``sent``.
    """
    address = reverse(name, args=[team.pk])
    return web.post(address, form_data(web.get(address)) | sent, follow=True)


def test_saved_standard_texts_replace_examples_in_new_offers(team, web):
    plans = {"A": a_plan(a_node("HV01"), capacity=CapacityPolicy(growth_percent=0))}
    examples = new_offer(team=team, plans=plans)
    assert "Have a lawyer review the terms" in web.get(reverse("team-texts", args=[team.pk])).text
    assert not any("{growth}" in text for text in examples.assumptions)  # the plan has no growth

    wrong = send(web, "team-texts", team, **{"term-0-text": "Valid to {valid_to}."})
    assert (
        "Validity: {valid_to} is not a valid placeholder. Use one of the following: {client},"
        in wrong.text
    )
    assert not StandardText.objects.exists()

    saved = send(web, "team-texts", team, **{"term-0-text": "Order by {valid_until}."})
    assert "Have a lawyer review the terms" not in saved.text
    offer = new_offer(team=team, plans=plans)
    assert offer.terms[0].text == "Order by {valid_until}."
    assert (offer.terms[1:], offer.goals) == (examples.terms[1:], examples.goals)


def test_payment_schedule_must_total_100_percent(team, web):
    filled = {
        "address": "Elm Street 1",
        "currency": "chf",
        "vat_percent": "8,1",
        "contacts-0-name": "Ina Berg",
        "payments-2-percent": "50",
    }

    wrong = send(web, "team-company", team, **filled)
    assert "the payments add up to 90% for services." in wrong.text

    send(web, "team-company", team, **filled | {"payments-2-percent": "60"})
    offer = new_offer(team=team, plans={"A": a_plan(a_node("HV01"))})
    assert (offer.currency, offer.vat_percent) == ("CHF", 8.1)
    assert [each.name for each in offer.provider.contacts] == ["Ina Berg"]
    assert [each.percent for each in offer.payments] == [100, 40, 60]
