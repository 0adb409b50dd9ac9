"""Tests for opening the VM importer from the wizard."""

import pytest

from planner.engine.rules import check
from planner.models import Move
from tests.support.stored import now
from tests.web.design.pages import EXPORT, Page, a_file, browser_of, open_step
from tests.web.design.workload.importing import bring_in

pytestmark = pytest.mark.usefixtures("vm_lists_here")

CLUSTERS = b"Name,Count,vCPUs,RAM GB,Disk GB,Cluster\nerp,60,4,32,400,East\nlab,1,2,8,80,West"


def preview(page, data=EXPORT, **typed):
    start = page.apply("Import", **typed)
    (action,) = start.tree.xpath("//main//form[@enctype]/@action")
    return Page(page.client, page.client.post(action, {"file": a_file(data)}, follow=True))


def confirm(page, **choices):
    return Page(page.client, bring_in(page.client, page.response, **choices))


def names(row):
    return [vm.name for vm in now(row).vms]


@pytest.fixture
def page(web, row):
    return open_step(web, row, "workload")


@pytest.fixture
def typed(page):
    return {page.name_of("Small: quantity"): "7"}


def test_selected_cluster_gets_a_sound_design_within_the_wizard(page, row):
    shown = preview(page, CLUSTERS)

    done = confirm(shown, clusters="0")

    assert shown.texts("//*[@aria-current='step']/b") == ["Workload"]
    assert (done.step, names(row)) == ("workload", ["erp"])
    assert check(now(row), stage="proposal").verdict == "supported"
    confirm(preview(done, CLUSTERS), clusters="1")
    assert names(row) == ["lab"]


@pytest.mark.parametrize(
    ("choices", "kept"), [({}, []), ({"replaces": []}, ["Small", "Medium", "Large"])]
)
def test_running_vms_replace_typed_sizes_unless_those_are_kept(page, row, typed, choices, kept):
    confirm(preview(page, **typed), **choices)

    assert (names(row), now(row).powered_off_vms) == ([*kept, "SQL01", "WEB01"], 1)


def test_typed_sizes_come_back_when_the_upload_is_discarded(web, page, typed):
    (action,) = preview(page, **typed).tree.xpath("//form[@id='discard']/@action")

    back = Page(web, web.post(action, follow=True))

    assert back.answers == page.answers | typed


def test_import_on_one_page_keeps_the_other_answers(one_page):
    done = confirm(preview(one_page, client="Contoso"))

    assert (done.step, names(done.row)) == ("wizard", ["SQL01", "WEB01"])
    assert now(done.row).client.name == "Contoso"


def test_importer_opens_after_the_review_of_typed_changes(web, edited, typed):
    confirm(preview(open_step(web, edited, "workload"), **typed))

    assert names(edited) == ["SQL01", "WEB01"]


def test_import_replaces_a_colleagues_vm_changes_only_when_confirmed_again(page, row, bob, typed):
    shown = preview(page)
    open_step(browser_of(bob), row, "workload").save(**typed)

    again = confirm(shown)

    assert now(row).vms[0].count == 7
    confirm(again, replaces="on")
    assert names(row) == ["SQL01", "WEB01"]


def test_import_keeps_a_colleagues_other_changes(page, row, bob):
    shown = preview(page)
    open_step(browser_of(bob), row, "nodes").save(nodes="4")

    confirm(shown)

    assert (names(row), len(now(row).nodes)) == (["SQL01", "WEB01"], 4)


def test_newer_export_is_stored_even_if_its_vms_are_the_same(page, row):
    done = confirm(preview(page))
    Move.objects.all().delete()

    confirm(preview(done))

    assert Move.objects.get(plan=row).file_name == "vms.csv"
