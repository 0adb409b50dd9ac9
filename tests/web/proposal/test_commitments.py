"""Tests that a proposal promises nothing that the consultant has not seen."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.proposal.english.basis import exclusions
from planner.engine.documents.proposal.english.summary import lead
from planner.engine.importers.vms.files import read_inventory
from planner.engine.offers.schema import Phase, Provider, Scope
from planner.engine.vmware.existing_vms import CountRules
from planner.services.offers.page_content import ProposalContent
from planner.services.offers.storing import current_offer, read_offer
from planner.services.teams.teams import document_branding
from planner.services.workload.moves import change_settings
from planner.web.proposal.commitments import unplanned_migrations
from tests.documents.proposal.texts import text_of
from tests.support.exports import rvtools, vm_row
from tests.support.pages import form_data
from tests.support.vm_imports import add_export
from tests.web.proposal.passages import edited

pytestmark = pytest.mark.django_db


def test_waves_are_provisional_unless_they_are_as_confirmed(sign_in, alice, moving):
    web, url = sign_in(alice), reverse("plan-proposal-send-waves", args=[moving.code])
    before = edited(moving, alice)
    seen = {"waves": before.prepared.proposal.waves_digest}
    assert seen["waves"] in web.get(reverse("plan-proposal-send", args=[moving.code])).text

    web.post(url, seen)
    confirmed = edited(moving, alice)
    postponed = edited(moving, alice, start_on="2040-01-02")
    web.post(url)
    web.post(url, seen)

    for each in (before, confirmed, postponed):
        page = ProposalContent(each.prepared.proposal).migration
        for blocks in (each.document().sections, page):
            assert ("provisional" in text_of(*blocks)) == (each is not confirmed)
    assert before.prepared.proposal.calendar == confirmed.prepared.proposal.calendar
    assert edited(moving, alice).offer.confirmed_waves is None


def test_migration_without_build_steps_is_pointed_out(sign_in, alice, row, moving):
    assert [*unplanned_migrations(edited(row, alice))] == []
    assert [*unplanned_migrations(edited(moving, alice))] == []

    (point,) = unplanned_migrations(edited(row, alice, phases=(Phase(name="VM migration"),)))

    assert point.url in sign_in(alice).get(reverse("plan-proposal-send", args=[row.code])).text


@pytest.mark.parametrize("route", ["plan-proposal-edit-text", "plan-proposal-send"])
def test_migration_in_the_scope_of_a_new_cluster_links_to_the_job(sign_in, alice, row, route):
    edited(row, alice, scope=Scope(migration=True))

    page = sign_in(alice).get(reverse(route, args=[row.code]))

    url = reverse("plan-wizard", args=[row.code, "project"])
    assert f'<a href="{url}">Change the job</a>' in page.text


def test_proposal_does_not_call_the_planned_method_undecided(alice, row, moving):
    unplanned = edited(row, alice, phases=(Phase(name="VM migration"),))

    assert "agree on the method" in text_of(*unplanned.document().sections)
    assert "agree on the method" not in text_of(*edited(moving, alice).document().sections)


@pytest.mark.parametrize("hosts", [2, 0])
def test_proposal_counts_the_vms_that_need_remediation(alice, moving, hosts):
    old = [vm_row(f"old{n}", guest="Microsoft Windows XP (32-bit)") for n in range(13)]
    inventory = read_inventory(rvtools([*old, vm_row("web00")], hosts=hosts))
    assert edited(moving, alice).prepared.proposal.offer.vms_to_remediate is None

    row = add_export(row=moving, by=alice, inventory=inventory, file_name="b.xlsx")

    assert "13 VMs need" in text_of(*edited(row, alice).document().sections)


def test_first_company_name_in_a_proposal_reaches_all_documents(
    sign_in, alice, team, row, proposal_url
):
    web = sign_in(alice)
    edited(row, alice)

    for name in ("Pennine IT", "A partner's brand"):
        web.post(proposal_url, form_data(web.get(proposal_url), "answers") | {"company": name})

        assert read_offer(current_offer(row)).provider.name == name
        assert document_branding(team)["team"] == "Pennine IT"


def test_proposal_excludes_the_clusters_that_were_not_imported(alice, moving):
    whole = edited(moving, alice).prepared.proposal
    change_settings(moving, lambda now: replace(now, count=CountRules(other_clusters=("Lab", ""))))

    part = edited(moving, alice).prepared.proposal

    assert "replace your VMware environment. It will host all " in "".join(lead(whole))
    assert "replace part of your VMware environment" in "".join(lead(part))
    assert "host all " not in "".join(lead(part))
    assert set(exclusions(part)) - set(exclusions(whole)) == {
        "Hosting and migration of the VMs in your Lab cluster and on standalone hosts"
    }


def test_send_page_asks_a_personal_team_for_its_company_name(sign_in, alice, team, row):
    team.personal = True
    team.save()
    web, url = sign_in(alice), reverse("plan-proposal-send", args=[row.code])

    edited(row, alice, provider=Provider())
    assert len(web.get(url).context["mismatches"]) == 1
    edited(row, alice, provider=Provider(name="Pennine IT"))
    assert web.get(url).context["mismatches"] == []
