"""Tests for the sample build plan, and for the sign-in page that links to it."""

import pytest
from django.urls import reverse

from planner.web.help import sample

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


def test_visitor_gets_the_example_build_plan_without_queries_or_cookies(
    client, django_assert_num_queries
):
    with django_assert_num_queries(0):
        answer = client.get(reverse("sample-build-plan"))

    assert sample.sample_plan().title in answer.text
    assert "a fictitious client" in answer.text
    assert "Stage 6: Test" in answer.text
    assert not answer.cookies


def test_sample_is_rendered_once_and_is_the_same_for_a_team_member(client, web, monkeypatch):
    url = reverse("sample-build-plan")
    signed_in = web.get(url)
    monkeypatch.delattr(sample, "build_plan_document")
    client.logout()

    assert client.get(url).content == signed_in.content
    assert client.get(url, headers={"If-None-Match": signed_in["ETag"]}).status_code == 304


def test_sign_in_page_describes_the_product_and_shows_the_sample(client, alice):
    page = client.get(reverse("account_login")).text

    assert "Hyper-V failover cluster" in page.partition("<main")[2].partition("</main>")[0]
    assert f'href="{reverse("sample-build-plan")}"' in page
    assert sample.sample_plan().nodes[0].name in page
