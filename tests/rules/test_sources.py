"""What every rule's source and every fact must have, so that a consultant can quote them."""

import re
from typing import get_args

import pytest

from planner.engine.documents.chapters.reasoning.findings import ORIGINS
from planner.engine.rules import RULES, Level
from planner.engine.rules.facts import Origin, facts
from planner.web.help.rule_catalog import ORIGIN_CHOICES, ORIGIN_WORDS
from tests.support.commands import ROOT


def rules_where(condition):
    return sorted(rule.id for rule in RULES.values() if condition(rule))


def test_unsupported_finding_needs_a_published_source():
    assert rules_where(lambda r: Level.UNSUPPORTED in r.levels.values() and not r.source.url) == []


def test_rule_is_attributed_to_the_publisher_of_its_source():
    def is_misattributed(rule):
        is_microsoft_check = rule.origin in ("bpa", "test_cluster") and rule.cites_microsoft
        return rule.origin != rule.source.origin and not is_microsoft_check

    assert rules_where(is_misattributed) == []


def test_rule_without_a_publication_does_not_speak_for_microsoft():
    assert rules_where(lambda r: not r.source.url and "Microsoft" in r.why + r.remedy) == []


def test_rule_cites_a_page_and_not_an_index_of_cmdlets():
    index = re.compile(r"/powershell/module/(failoverclusters|hyper-v|mpio)/?$")

    assert rules_where(lambda rule: index.search(rule.source.url)) == []


def test_rules_that_are_based_on_practice_or_arithmetic_cite_no_page():
    assert RULES["survival.one-feed"].origin == "practice"
    assert RULES["space.fixed-disks-beyond-volume"].origin == "derived"
    assert RULES["fitting.no-place-after-failures"].origin == "derived"
    assert RULES["sites.no-network-for-a-site"].origin == "derived"


def test_every_origin_has_a_name_on_pages_and_in_documents():
    assert set(get_args(Origin)) == set(ORIGINS) == set(ORIGIN_WORDS)
    assert set(get_args(Origin)) <= dict(ORIGIN_CHOICES).keys()


def test_every_fact_is_one_sentence():
    sentence = re.compile(r"(?!.*[a-z)]\. [A-Z]).{20,}[.]”?")

    assert [fact.id for fact in facts().values() if not sentence.fullmatch(fact.text)] == []


@pytest.mark.slow
def test_every_fact_id_in_the_source_code_is_in_the_index():
    prefixes = "|".join({key.rpartition("-")[0] for key in facts()} | {"U"})
    files = (ROOT / "planner").rglob("*.py")
    pattern = re.compile(rf"(?<![\w-])(?:{prefixes})-\d\d\b")

    cited = {each for file in files for each in pattern.findall(file.read_text("utf-8"))}

    assert cited - facts().keys() == set()
