"""Tests of project options, the alternative plans offered to a client in one proposal.

Actions on the project affect all of its options.
"""

from dataclasses import replace
from datetime import timedelta

import pytest
from django.db.models import QuerySet
from django.utils import timezone

from planner.engine.offers.options import without_options
from planner.engine.offers.schema import Offer, Option
from planner.engine.schema import Client, Requirement
from planner.models import Event, Guest, Plan as PlanRow
from planner.services.clients import clients, retention
from planner.services.clients.archive import client_archive
from planner.services.clients.client_periods import confirm_same_client
from planner.services.offers.drafts import draft
from planner.services.offers.options import CannotPlanError, add_option
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans import recycle_bin
from planner.services.plans.saving import ClosedOptionError, create_plan, save_plan
from planner.services.plans.split import split_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.transfer import move_plan
from planner.services.plans.undo import undo_save
from planner.services.releases import withdraw_release
from planner.services.search import HardwareFilter, find_hardware
from planner.services.teams import teams
from planner.services.teams.audit_verification import first_broken_revision
from tests.support.builders import a_node, a_plan
from tests.support.projects import a_bare_project, accept, plans_of, release

pytestmark = pytest.mark.django_db


@pytest.fixture
def project(team, alice):
    return a_bare_project(team, alice)


def change(row, by, **values):
    plan = replace(snapshot(row), **values)
    return save_plan(row=row, plan=plan, version=row.version, by=by)


def letters_offered(row):
    return {each.key: each.plan for each in read_offer(current_offer(row)).options}


def test_add_option_copies_plan_and_adds_it_to_offer(project, alice):
    option = add_option(row=project["B"], by=alice)

    assert (option.letter, option.project.first_plan, option.title) == (
        "C",
        project["A"],
        "Harbour",
    )
    assert snapshot(option).nodes == snapshot(project["A"]).nodes
    assert letters_offered(project["A"])["C"] == str(option.code)


def test_option_letters_are_never_reused(project, alice):
    first, stored = project["A"], current_offer(project["A"])
    removed = without_options(read_offer(stored), {"B"})
    save_offer(stored=stored, offer=removed, version=stored.version, by=alice)

    assert [add_option(row=first, by=alice).letter for _ in range(3)] == ["C", "D", "E"]
    assert list(letters_offered(first)) == ["A", "C", "D"]  # an offer holds at most three options
    assert plans_of(first)["B"] == project["B"]

    PlanRow.objects.filter(pk=project["B"].pk).update(letter="Z")
    with pytest.raises(CannotPlanError):
        add_option(row=first, by=alice)


def test_saving_offer_adds_its_plans_to_project_unless_they_belong_to_another_project(
    team, project, alice
):
    free = create_plan(team=team, plan=a_plan(title="Free"), by=alice)
    other = a_bare_project(team, alice, title="Other")
    stored, codes = current_offer(project["A"]), {"A": project["A"], "F": free, "O": other["A"]}
    options = tuple(Option(key=key, plan=str(row.code)) for key, row in codes.items())

    save_offer(stored=stored, offer=Offer(options=options), version=1, by=alice)

    assert plans_of(project["A"]) == {"A": project["A"], "B": project["B"], "F": free}
    assert plans_of(other["A"]) == other
    assert draft(project["A"], Offer(options=options), alice).rows == codes


def test_accepted_option_stays_editable_and_others_become_read_only(project, alice):
    released = release(project["A"], alice)
    accept(released, alice, "B: Way B")
    project = plans_of(project["A"])

    assert project["A"].chosen_option == project["B"]
    assert change(project["B"], alice, windows_server="2022").version == 2
    with pytest.raises(ClosedOptionError):
        change(project["A"], alice, windows_server="2022")
    with pytest.raises(CannotPlanError, match="has accepted"):
        add_option(row=project["B"], by=alice)
    assert snapshot(project["A"]).windows_server == "2019"

    withdraw_release(release=released, by=alice, because="Wrong price")
    assert change(plans_of(project["A"])["A"], alice, windows_server="2022").version == 2


def test_hardware_inventory_lists_only_accepted_option_after_acceptance(project, alice):
    def plans():
        return {each.plan for each in find_hardware(alice, HardwareFilter())}

    assert plans() == {*project.values()}
    accept(release(project["A"], alice), alice, "B")
    assert plans() == {project["B"]}


def test_guest_invited_to_one_option_still_sees_its_hardware_after_another_is_accepted(
    project, alice, mallory
):
    Guest.objects.create(plan=project["A"], user=mallory)
    accept(release(project["A"], alice), alice, "B")

    assert {each.plan for each in find_hardware(mallory, HardwareFilter())} == {project["A"]}
    (line,) = PlanRow.objects.visible_to(mallory).one_per_project()
    assert line.chosen_option == project["A"]


def test_recycle_bin_moves_and_restores_all_options_together(project, alice):
    recycle_bin.move_to_recycle_bin(row=project["B"], by=alice)
    assert not PlanRow.objects.filter(deleted_at=None).exists()
    assert Event.objects.filter(kind="plan.binned").count() == 2

    recycle_bin.restore_plan(row=project["A"], by=alice)
    assert PlanRow.objects.filter(deleted_at=None).count() == 2


def test_recycle_bin_purge_spares_option_that_is_not_in_bin(project, alice):
    recycle_bin.move_to_recycle_bin(row=project["A"], by=alice)
    PlanRow.objects.filter(pk=project["B"].pk).update(deleted_at=None)
    month = timezone.now() + timedelta(days=31)

    assert recycle_bin.delete_expired(now=month) == 1
    assert PlanRow.objects.get() == project["B"]

    recycle_bin.move_to_recycle_bin(row=PlanRow.objects.get(), by=alice)
    recycle_bin.delete_expired(now=month)
    assert Event.objects.filter(kind="plan.deleted").count() == 2


def test_moving_plan_to_another_team_moves_all_options(project, alice, bob):
    to = teams.create_team(name="Storage", by=alice)

    move_plan(row=project["B"], to=to, by=alice)

    assert {each.team for each in PlanRow.objects.all()} == {to}
    assert not PlanRow.objects.visible_to(bob).exists()


def test_changing_client_updates_all_project_options_and_suspends_former_clients_acceptance(
    project, alice
):
    first = change(project["A"], alice, client=Client(name="Contoso"))
    accept(release(first, alice), alice, "B")
    change(plans_of(first)["B"], alice, client=Client(name="Fabrikam"))
    project = plans_of(first)

    assert {snapshot(each).client.name for each in project.values()} == {"Fabrikam"}
    assert project["A"].project.accepted is None  # it was accepted by the former client

    confirm_same_client(row=project["B"], by=alice)
    assert plans_of(first)["A"].project.accepted == project["B"]


def test_project_options_share_client_requirements_but_record_fulfillment_separately(
    project, alice
):
    night, audit = Requirement(name="Runs at night"), Requirement(name="Passes the audit")
    tested = replace(night, met=True, evidence="Test 4")

    def demand(letter, *requirements):
        return change(plans_of(project["A"])[letter], alice, requirements=requirements)

    def lists():
        return {
            letter: snapshot(row).requirements for letter, row in plans_of(project["A"]).items()
        }

    demand("A", night)
    assert lists() == {"A": (night,), "B": (night,)}
    demand("B", tested, audit)
    assert lists() == {"A": (night, audit), "B": (tested, audit)}

    last = demand("A", audit)
    assert lists() == {"A": (audit,), "B": (audit,)}
    undo_save(row=last, by=alice, number=last.version)
    assert lists() == {"A": (night, audit), "B": (tested, audit)}

    accept(release(plans_of(project["A"])["A"], alice), alice, "A")
    demand("A", audit)
    assert lists() == {"A": (audit,), "B": (audit,)}
    with pytest.raises(ClosedOptionError):
        demand("B", night)


def test_splitting_plan_after_client_change_leaves_former_client_a_copy_of_whole_project(
    team, project, alice
):
    first = change(project["A"], alice, client=Client(name="Contoso"))
    accept(release(first, alice), alice, "B")
    change(plans_of(first)["B"], alice, client=Client(name="Fabrikam"))

    former = plans_of(split_plan(row=first, by=alice))

    assert [former[each].client_name for each in "AB"] == ["Contoso", "Contoso"]
    assert former["A"].project.accepted == former["B"]
    offer = read_offer(current_offer(former["A"]))
    assert draft(former["A"], offer, alice).rows == former
    assert plans_of(first).keys() == {"A", "B"}
    assert not any(map(first_broken_revision, PlanRow.objects.all()))


def test_erasing_client_deletes_all_options_of_its_project(team, project, alice):
    change(project["A"], alice, client=Client(name="Contoso"))
    # as left by an older version
    QuerySet(PlanRow).filter(pk=project["B"].pk).update(client_name="Contoso Ltd")
    client = clients.client_named("Contoso")

    assert b"records/revision.json" in b"".join(client_archive(team, client, day="2026-12-23"))
    assert retention.erase_client(team=team, client=client, by=alice) == 1
    assert not PlanRow.objects.exists()


def test_client_plan_count_counts_each_project_once(team, project, alice):
    change(project["A"], alice, client=Client(name="Contoso"))
    create_plan(team=team, plan=a_plan(a_node(), client=Client(name="Contoso")), by=alice)

    (folder,) = clients.clients_with_plans(PlanRow.objects.visible_to(alice))

    assert folder.plans == 2
