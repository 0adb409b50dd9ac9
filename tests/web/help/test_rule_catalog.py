"""Tests for the public rule catalog and its rule pages."""

import re

import pytest
from django.utils.html import escape

from planner.engine.rules import RULES, Level
from planner.engine.rules.base import Rule
from planner.engine.rules.facts import Source, fact
from planner.web.help.rule_catalog import RuleFilterForm, subjects
from tests.support.pages import markup

pytestmark = pytest.mark.everyday


def a_rule(rule_id, level, title="A title", facts=("X-01",)):
    source = Source("A document", "https://example.org/", "2026-01-01")
    return Rule(
        rule_id,
        level,
        title,
        "Why it is so.",
        "Do this.",
        source,
        facts,
        "microsoft",
        (),
        applies=lambda plan: True,
        check=lambda plan: iter(()),
    )


BY_VERSION = a_rule("storage.old-disk", {"2016": Level.RISK, "2019": Level.BLOCKER}, "Old disk")
EVERYWHERE = a_rule("nodes.few-nodes", Level.RISK, "Few nodes", facts=("N-07",))


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        ({}, [EVERYWHERE, BY_VERSION]),
        ({"q": "DISK old"}, [BY_VERSION]),
        ({"q": "disk nodes"}, []),
        ({"q": "nodes.few"}, [EVERYWHERE]),
        ({"q": "n-07"}, [EVERYWHERE]),
        ({"level": "blocker"}, [BY_VERSION]),
        ({"level": "risk"}, [EVERYWHERE, BY_VERSION]),
        ({"level": "risk", "version": "2019"}, [EVERYWHERE]),
        ({"level": "risk", "version": "2016"}, [EVERYWHERE, BY_VERSION]),
        ({"version": "2022"}, [EVERYWHERE]),
        ({"level": "none of them"}, [EVERYWHERE, BY_VERSION]),
    ],
    ids=lambda each: str(each) if isinstance(each, dict) else f"{len(each)} rules",
)
def test_rule_filter_matches_by_text_level_and_windows_server_version(query, expected):
    form = RuleFilterForm(query)

    assert [rule.id for rule in form.matching([BY_VERSION, EVERYWHERE])] == [
        rule.id for rule in expected
    ]


@pytest.mark.very_slow
def test_every_rule_has_page_with_its_id_and_source(client, db):
    pages = {rule_id: client.get(f"/rules/{rule_id}/") for rule_id in sorted(RULES)}

    assert [rule_id for rule_id, page in pages.items() if page.status_code != 200] == []
    assert [each for each, page in pages.items() if RULES[each].id not in page.text] == []
    assert [
        each
        for each, page in pages.items()
        if (
            f'href="{escape(url)}" target="_blank" rel="noopener"'
            if (url := RULES[each].source.url)
            else RULES[each].source.title
        )
        not in markup(page)
    ] == []


def test_rule_page_shows_level_for_each_windows_server_version(client, db, monkeypatch):
    monkeypatch.setitem(RULES, BY_VERSION.id, BY_VERSION)

    response = client.get(f"/rules/{BY_VERSION.id}/")

    assert dict(response.context["levels"]) == {
        "2008r2": None,
        "2012": None,
        "2012r2": None,
        "2016": Level.RISK,
        "2019": Level.BLOCKER,
        "2022": None,
        "2025": None,
    }
    assert response.context["facts"] == []


def test_rule_page_states_each_of_its_facts(client, db):
    page = client.get("/rules/resiliency.fewer-copies-than-failures/").text

    assert escape(fact("S2D-24").text) in page
    assert "Windows Server 2016 or later" in page


def test_unknown_rule_returns_404(client, db):
    assert client.get("/rules/nodes.no-such-rule/").status_code == 404


def test_catalog_links_to_every_rule(client, db):
    response = client.get("/rules/")

    assert response.context["found"] == len(RULES)
    assert [rule for rule in RULES if f'href="/rules/{rule}/"' not in response.text] == []


def test_rule_groups_are_expanded_when_few_rules_match(client, db):
    pages = [client.get("/rules/", {"q": each}).text for each in ("", "witness usb")]

    assert ['<details id="witness" open>' in page for page in pages] == [False, True]


def test_catalog_form_keeps_search_term_and_filter(client, db):
    response = client.get("/rules/", {"q": "<b>quorum", "version": "2019"})

    assert 'value="&lt;b&gt;quorum"' in response.text
    assert '<option value="2019" selected>' in response.text
    assert "Show all rules" in response.text


def test_htmx_request_gets_only_rule_list_fragment(client, db):
    fragment = client.get("/rules/", {"q": "quorum"}, headers={"HX-Request": "true"})
    restored = client.get(
        "/rules/", headers={"HX-Request": "true", "HX-History-Restore-Request": "true"}
    )

    assert "<html" not in fragment.text
    assert 'hx-swap-oob="innerHTML"' in fragment.text
    assert "<html" in restored.text
    assert "HX-Request" in fragment.headers["Vary"]


def test_catalog_is_public_and_rejects_post(client, db):
    assert client.get("/rules/").status_code == 200
    assert client.post("/rules/").status_code == 405


def test_json_catalog_lists_all_rules_sorted_by_id(client, db):
    found = client.get("/rules.json").json()

    assert [rule["id"] for rule in found["rules"]] == sorted(RULES)


def test_rule_page_example_shows_failing_value_and_finding(client, db):
    (example,) = client.get("/rules/routing.private-network-in-dns/").context["examples"]

    (difference,) = example.differences
    assert (difference.before, difference.after, difference.places) == ("No", "Yes", ("iSCSI",))
    assert example.messages == ("DNS registration is enabled for the private iSCSI network.",)


def test_catalog_filters_rules_by_origin(client, db):
    page = client.get("/rules/", {"origin": "article"})

    found = {
        rule.id
        for _, domains in page.context["subjects"]
        for domain in domains
        for rule in domain.rules
    }
    assert found == {rule.id for rule in RULES.values() if rule.origin == "article"}


def test_rule_page_describes_automatic_fix(client, db):
    page = client.get("/rules/host.balanced-power-plan/").content.decode()

    assert "Set the power plan to High performance." in page


def test_group_titles_spell_acronyms_as_rules_do():
    words = {word for rule in RULES.values() for word in re.findall(r"\w+", rule.title)}
    acronyms = {each.capitalize() for each in words if each[:2].isupper()}

    titles = [domain.title for _, domains in subjects(RULES.values()) for domain in domains]

    assert "Network ATC" in titles
    assert acronyms.intersection(titles) == set()
