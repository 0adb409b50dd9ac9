"""Tests for searching across plans and hardware without exposing other teams' plans."""

import csv
import io
from dataclasses import replace

import pytest

from planner.engine.schema import Client, Vm
from planner.models import Plan as PlanRow, SearchTerm
from planner.services.plans import searchable
from planner.services.plans.saving import create_plan, save_plan
from planner.services.plans.searchable import write_missing_terms
from tests.support.builders import a_node, a_plan, example

PLAN = example("article-fc")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


WWPN = PLAN.nodes[0].hbas[0].wwpn
ADDRESS = PLAN.nodes[0].interfaces[0].address


@pytest.mark.parametrize("query", ["FHV0", WWPN, WWPN.replace(":", ""), ADDRESS[:-1]])
def test_search_finds_only_own_plans_by_name_wwpn_or_ip_prefix(row, sign_in, alice, mallory, query):
    found = sign_in(alice).get("/search/", {"q": query})

    assert str(row.code) in found.text
    assert found.context["terms"]
    assert str(row.code) not in sign_in(mallory).get("/search/", {"q": query}).text


def test_hardware_search_by_firmware_filters_page_and_csv(row, sign_in, alice, mallory):
    node = replace(PLAN.nodes[0], model="PowerEdge R660", firmware="BIOS 2.4.4")
    save_plan(row=row, plan=replace(PLAN, nodes=(node, *PLAN.nodes[1:])), version=1, by=alice)

    page = sign_in(alice).get("/hardware/", {"q": "2.4.4"})
    file = sign_in(alice).get("/hardware.csv", {"q": "2.4.4"})

    assert [each.name for each in page.context["rows"]] == [node.name]
    assert file.content.decode("utf-8-sig").count("BIOS 2.4.4") == 1
    assert row.team.events.first().words == "downloaded “hardware.csv”"
    assert sign_in(mallory).get("/hardware/", {"q": "2.4.4"}).context["rows"] == []


def test_hardware_csv_escapes_spreadsheet_formulas(team, alice, sign_in):
    plan = a_plan(a_node(model="=1+1"), client=Client(name="=2+2"))
    create_plan(team=team, plan=plan, by=alice)

    file = sign_in(alice).get("/hardware.csv").content.decode("utf-8-sig")

    (row,) = csv.DictReader(io.StringIO(file, newline=""))
    assert (row["Client"], row["Model"]) == ("'=2+2", "'=1+1")


def test_search_terms_are_updated_on_save_and_backfilled_for_plans_without_them(row, alice):
    renamed = replace(PLAN, cluster=replace(PLAN.cluster, name="NEWNAME"))
    kept = set(SearchTerm.objects.values_list("pk", flat=True))

    saved = save_plan(row=row, plan=renamed, version=1, by=alice)
    after = set(saved.search_terms.values_list("kind", "term", "label"))

    assert ("name", "newname", "NEWNAME") in after
    assert kept & set(SearchTerm.objects.values_list("pk", flat=True))
    SearchTerm.objects.all().delete()
    PlanRow.objects.update(has_search_terms=False)
    assert (write_missing_terms(5), write_missing_terms(5)) == (1, 0)
    assert set(saved.search_terms.values_list("kind", "term", "label")) == after


def test_large_search_term_update_is_deferred_to_worker(row, alice, monkeypatch):
    """Indexing thousands of VMs during a save would keep other users waiting."""
    monkeypatch.setattr(searchable, "MAX_INLINE_VMS", 3)
    monkeypatch.setattr(searchable, "TERMS_PER_TRANSACTION", 2)
    names = [f"VM-{index}" for index in range(9)]
    more = replace(PLAN, vms=(*PLAN.vms, *(Vm(name=name) for name in names)))
    before = set(row.search_terms.values_list("pk", flat=True))

    saved = save_plan(row=row, plan=more, version=1, by=alice)
    save_plan(row=saved, plan=replace(more, title="Changed"), version=2, by=alice)
    assert set(saved.search_terms.values_list("pk", flat=True)) == before
    assert (write_missing_terms(5), write_missing_terms(5)) == (1, 0)

    found = set(saved.search_terms.values_list("kind", "term", "label"))
    assert found == searchable.search_terms(more)
    assert saved.search_terms.count() == len(found)
