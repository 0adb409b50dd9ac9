"""Tests for previewing and saving changes to the quick start answers of a plan.

Saving must keep manual edits, and unconfirmed values must stay marked as assumed.
"""

from dataclasses import replace
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from planner import plan_json
from planner.core.assumptions import assumed_places
from planner.core.formatting import TIMES, gib
from planner.documents.proposal.languages import LANGUAGES
from planner.models import Guest, Membership
from planner.offers.open_prices import group_of
from planner.offers.pieces import pieces
from planner.offers.schedule import with_dates
from planner.offers.schema import Offer, Option, Price
from planner.schema import Vm, VmDisk
from planner.services.offer_defaults import new_offer
from planner.services.offers.storing import create_offer, save_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.sizing.derivation import derive
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import EXAMPLES
from tests.support.deals import release
from tests.support.pages import form_data
from tests.support.stored import now

pytestmark = pytest.mark.django_db


@pytest.fixture(scope="module")
def plan():
    return derive(THREE_NODES)


@pytest.fixture
def row(team, alice, plan):
    return create_plan(team=team, plan=plan, by=alice)


def url(row):
    return reverse("plan-requirements-answers", args=[row.code])


def text(answer):
    return answer.content.decode()


def test_answers_form_is_prefilled_from_plan(web, row):
    answer = web.get(url(row))

    assert answer.context["form"].data == {
        "nodes": "3",
        "nics": "4",
        "cores": "",
        "memory": "",
        "storage": "iscsi",
        "capacity": "39.73",
        "failures": "1",
        "growth": "10",
        "vms_0": "30",
        "vms_0_vcpus": "2",
        "vms_0_memory_gib": "8",
        "vms_0_disk_gib": "80",
        "vms_1": "2",
        "vms_1_vcpus": "8",
        "vms_1_memory_gib": "64",
        "vms_1_disk_gib": "1000",
    }
    assert "These answers match the current plan" in text(answer)


def test_changed_answer_is_previewed_without_saving(web, row, plan):
    answer = web.get(url(row), {"nics": "2"})

    outlook = answer.context["outlook"]
    assert (outlook.before.verdict, outlook.after.verdict) == ("supported", "unsupported")
    assert "Assumed value" not in text(answer)
    told = answer.context["told"]
    assert told.headline.startswith(
        "2 NIC ports per node instead of 4: price change not yet known, "
    )
    assert f"{len(told.new_risks)} new risk" in told.headline
    assert told.new_risks
    assert now(row) == plan


@pytest.mark.slow
def test_preview_headline_summarizes_added_vms_nodes_and_price(web, row, team):
    answer = web.get(url(row), {"vms_0": " 35 ", "nodes": "4"})

    told = answer.context["told"]
    assert (
        told.headline
        == "5 more VMs and 4 nodes instead of 3: price change not yet known, no new risks"
    )
    (server,) = (each for each in told.added if "Server" in each and "Windows" not in each)
    assert server.startswith(f"1 {TIMES} Server")
    assert any("Server" in name for name in told.price.missing)

    assert told.price.cents is None


@pytest.mark.slow
def test_named_and_unnamed_vm_types_can_be_resized(web, row, team, alice):
    named = tuple(
        replace(kind, name=name)
        for kind, name in zip(THREE_NODES.vms, ("Small", "Large"), strict=True)
    )
    other = create_plan(team=team, plan=derive(replace(THREE_NODES, vms=named)), by=alice)
    larger = {"vms_0_memory_gib": "16", "vms_1_vcpus": "1", "vms_1_disk_gib": "2 TiB"}

    for each, names in ((row, ("VM type 1", "VM type 2")), (other, ("Small", "Large"))):
        told = web.get(url(each), larger).context["told"]
        press(web, each, larger)

        assert f"{names[0]} with {gib(16)} of memory" in told.headline
        assert f"{names[1]} with 1 vCPU and {gib(2048)} of disk space" in told.headline
        vms = now(each).vms
        assert {(vm.vcpus, vm.memory_gib, vm.disks[0].size_gib) for vm in vms} == {
            (2, 16, 80),
            (1, 64, 2048),
        }
        assert web.get(url(each)).context["form"].data["vms_0_memory_gib"] == "16"


@pytest.mark.slow
def test_changing_vcpus_keeps_sizes_of_multi_disk_vm(web, team, alice, plan):
    disks = (VmDisk(name="System", size_gib=80.125), VmDisk(name="Data", size_gib=500))
    vms = (Vm(name="SQL01", vcpus=4, memory_gib=16.125, disks=disks),)
    several = create_plan(team=team, plan=derive(replace(THREE_NODES, vms=vms)), by=alice)

    page = web.get(url(several))
    assert "These answers match the current plan" in text(page)
    assert '<td class="num">580.13</td>' in text(page)
    press(web, several, {"vms_0_vcpus": "8"})

    saved = now(several).vms[0]
    assert (saved.vcpus, saved.memory_gib) == (8, 16.125)
    assert [disk.size_gib for disk in saved.disks] == [80.125, 500]


@pytest.mark.slow
def test_preview_calculates_price_difference_using_team_price_list(web, row, team, plan):
    piece = next(each for each in pieces(plan) if each.kind == "server")
    size = {"cores": piece.cores, "memory_gib": piece.memory_gib, "currency": "EUR"}
    team.prices.create(position=0, kind="server", name="R660", cents=1_000_000, **size)
    licence = {"name": "Windows Server Datacenter", "cents": 600_000, "currency": "EUR"}
    team.prices.create(position=1, kind="licences", **licence)

    page = web.get(url(row), {"nodes": "4"})

    assert page.context["told"].headline == "4 nodes instead of 3: EUR 16,000 more, no new risks"
    assert "EUR 16,000 more" in page.text


@pytest.mark.slow
def test_zero_price_does_not_apply_to_additional_servers(web, row, plan, alice):
    """A price of 0 marks items that the client already owns."""
    lines = [
        Price(
            group=group_of(piece),
            name=str(index),
            unit_price_cents=0,
            quantity={"A": count},
            piece=piece,
        )
        for index, (piece, count) in enumerate(pieces(plan).items())
    ]
    offer = Offer(
        currency="EUR", options=(Option(key="A", plan=str(row.code)),), prices=tuple(lines)
    )
    create_offer(row=row, offer=offer, by=alice)

    price = web.get(url(row), {"nodes": "4"}).context["told"].price

    assert price.cents is None
    assert len(price.missing) == 2


def test_preview_finds_prices_in_legacy_proposal_by_item_name(web, row, plan, alice):
    names = LANGUAGES["en"].texts.price_names(pieces(plan))
    lines = [
        Price(group=group_of(piece), name=name, unit_price_cents=100_000, quantity={"A": 1})
        for piece, name in names.items()
    ]
    offer = Offer(
        currency="EUR", options=(Option(key="A", plan=str(row.code)),), prices=tuple(lines)
    )
    create_offer(row=row, offer=offer, by=alice)

    told = web.get(url(row), {"nodes": "4"}).context["told"]

    assert told.price.cents == 200_000  # one server and its licenses


@pytest.mark.slow
def test_saving_answers_keeps_manual_edits_and_assumptions(web, row, plan, alice):
    edited = replace(plan, host=replace(plan.host, time_source="ntp.fabrikam.com"))
    save_plan(row=row, plan=edited, version=1, by=alice)

    answer = web.post(url(row), form_data(web.get(url(row), {"nodes": "4"}), "apply"))

    assert answer["Location"] == reverse("plan", args=[row.code])
    saved = now(row)
    assert (len(saved.nodes), saved.host.time_source) == (4, "ntp.fabrikam.com")
    assumed = assumed_places(saved)
    assert {"nodes/HV01/memory_gib", "nodes/HV04/memory_gib"} <= assumed.keys()
    assert "host/time_source" not in assumed
    assert "answers changed: Nodes." in text(web.get(answer["Location"]))


def test_entered_memory_size_is_no_longer_marked_as_assumed(web, row):
    web.post(url(row), {"version": "1", "memory": "1024"})

    saved = now(row)
    assert {node.memory_gib for node in saved.nodes} == {1024}
    assert "nodes/HV01/memory_gib" not in assumed_places(saved)


@pytest.mark.sampled(2)
@pytest.mark.parametrize(
    ("sent", "field"),
    [
        ({"nodes": "many"}, "nodes"),
        ({"failures": "3"}, "failures"),
        ({"nodes": "17", "storage": "storage_spaces_direct"}, "nodes"),
        ({"storage": "floppy"}, "storage"),
        ({"vms_0_memory_gib": ""}, "vms_0_memory_gib"),
    ],
    ids=str,
)
def test_invalid_answer_shows_field_error_and_saves_nothing(web, row, plan, sent, field):
    for answer in (web.get(url(row), sent), web.post(url(row), {"version": "1", **sent})):
        assert list(answer.context["form"].errors) == [field]
        assert f'<a href="#id_{field}">' in text(answer)
    assert now(row) == plan


def test_answers_page_shows_notice_for_plan_without_quick_start(web, team, alice):
    example = plan_json.loads((EXAMPLES / "iscsi-6node-2022.json").read_bytes())
    row = create_plan(team=team, plan=example, by=alice)

    assert "does not have any quick start answers" in text(web.get(url(row)))


def test_viewer_can_preview_but_not_save_answers(sign_in, row, team, mallory):
    Membership.objects.create(team=team, user=mallory, role=Membership.Role.VIEWER)
    web = sign_in(mallory)

    answer = web.get(url(row), {"nodes": "4"})

    assert answer.context["outlook"].after.verdict == "supported"
    assert "Save changes" not in text(answer)
    assert web.post(url(row), {"nodes": "4", "version": "1"}).status_code == 404


# Two typical change requests: local NVMe instead of the array, and 5 more VMs.
NVME, MORE_VMS = {"storage": "storage_spaces_direct"}, {"vms_0": "35"}


def press(web, row, sent, button="", **changed):
    """Preview the quick start answers in ``sent``, submit the preview and return the response.

    ``button`` is the name of the submit button to press, and ``changed`` overrides values of the
    preview form.
    """
    data = form_data(web.get(url(row), sent), "apply") | changed
    return web.post(url(row), data | ({button: "B"} if button else {}), follow=True)


def vms_of(row):
    return sum(vm.count for vm in now(row).vms)


@pytest.mark.slow
def test_saving_changed_answers_as_new_deal_option_leaves_original_plan_unchanged(web, row, plan):
    page = press(web, row, NVME, "as_option")

    option = page.context["row"]
    assert (option.letter, option.option_of) == ("B", row)
    assert now(option).storage.type == "storage_spaces_direct"
    assert now(row) == plan
    assert [each.row.letter for each in page.context["options"]] == ["A", "B"]
    assert "Saved as option B." in page.text


@pytest.mark.slow
def test_new_option_includes_concurrently_saved_changes(web, row, plan, bob):
    data = form_data(web.get(url(row), NVME), "apply")
    edited = replace(plan, host=replace(plan.host, time_source="ntp.fabrikam.com"))
    save_plan(row=row, plan=edited, version=1, by=bob)

    option = web.post(url(row), data | {"as_option": "B"}, follow=True).context["row"]

    saved = now(option)
    assert saved.host.time_source == "ntp.fabrikam.com"
    assert saved.storage.type == "storage_spaces_direct"


@pytest.mark.slow
def test_added_vms_are_also_added_to_other_deal_options_unless_user_clears_checkbox(web, row, plan):
    page = press(web, row, NVME | MORE_VMS, "as_option")
    option = page.context["row"]
    assert (vms_of(option), vms_of(row)) == (37, 37)  # so that the client can compare
    assert now(row).storage.type == plan.storage.type
    assert "The VM changes were also applied to option A." in page.text

    preview = web.get(url(row), {"vms_0": "40"})
    ((other, effect),) = preview.context["options"]
    assert (other.row, effect) == (option, "no price change, no new risks")
    press(web, row, {"vms_0": "40"})
    assert (vms_of(option), vms_of(row)) == (42, 42)

    press(web, row, {"vms_0": "45"}, also="")
    assert (vms_of(option), vms_of(row)) == (42, 47)


@pytest.mark.slow
def test_applying_vm_change_to_all_deal_options_is_refused_if_one_has_manually_edited_vms(
    web, row, alice, plan
):
    option = press(web, row, NVME, "as_option").context["row"]
    data = form_data(web.get(url(row), MORE_VMS), "apply")
    edited = now(option)
    edited = replace(edited, vms=(*edited.vms, replace(edited.vms[0], name="Edited")))
    save_plan(row=option, plan=edited, version=option.version, by=alice)

    page = web.post(url(row), data)

    assert (
        "Nothing was saved because the VM changes cannot be applied to option B. The VMs in "
        "that option were edited manually."
    ) in page.text
    assert now(row) == plan
    assert vms_of(option) == sum(vm.count for vm in edited.vms)
    assert "also" not in form_data(web.get(url(row), MORE_VMS), "apply")


@pytest.mark.slow
def test_guest_can_change_answers_of_plan_they_were_invited_to_but_cannot_add_deal_option(
    sign_in, web, row, mallory
):
    option = press(web, row, NVME, "as_option").context["row"]
    Guest.objects.create(plan=row, user=mallory, role="editor")
    guest = sign_in(mallory)

    assert "Save as option" not in guest.get(url(row), MORE_VMS).text
    assert guest.post(url(row), {"version": "1", "as_option": "C", **NVME}).status_code == 404
    assert guest.get(reverse("plan", args=[option.code])).status_code == 404
    press(guest, row, MORE_VMS)
    assert (vms_of(row), vms_of(option)) == (37, 32)


@pytest.mark.slow
def test_preview_reports_delay_compared_with_released_schedule(web, row, alice, plan):
    offer = new_offer(
        team=row.team, plans={"A": plan}, options=(Option(key="A", plan=str(row.code)),)
    )
    stored = create_offer(row=row, offer=offer, by=alice)
    assert web.get(url(row), MORE_VMS).context["told"].dates is None

    dated = with_dates(offer, timezone.localdate() - timedelta(days=14))
    save_offer(stored=stored, offer=dated, version=1, by=alice)
    release(row, alice)
    assert web.get(url(row), MORE_VMS).context["told"].dates is None

    save_offer(stored=stored, offer=offer, version=2, by=alice)
    told = web.get(url(row), MORE_VMS).context["told"]
    assert told.headline.endswith("no new risks, project ends 14 days later")
