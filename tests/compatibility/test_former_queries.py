"""Tests that programs can query, read and assign the model fields of version 1.1.0."""

from datetime import UTC, datetime

import pytest
from django.db.models import Case, Count, F, Max, Prefetch, Q, QuerySet, When

from planner.models import Move, Node, Offer, Plan as PlanRow, Project, Revision, Team, User
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan
from tests.support.projects import a_bare_project, current_status

MARCH, APRIL, MAY = (datetime(2026, month, 2, 12, tzinfo=UTC) for month in (3, 4, 5))


@pytest.fixture
def plans(team, alice, bob):
    """Create Alice's ordered project with the options A, B and C, and Bob's single plan S."""
    plans = a_bare_project(team, alice, options=3)
    plans["S"] = create_plan(team=team, plan=a_plan(), by=alice)
    Project.objects.filter(plans=plans["A"]).update(
        accepted=plans["B"], accepted_at=MARCH, ordered_at=APRIL
    )
    Project.objects.filter(plans=plans["S"]).update(owner=bob)
    Move.objects.create(plan=plans["S"], file_name="vms.xlsx")
    for title, plan in plans.items():
        QuerySet(PlanRow).filter(pk=plan.pk).update(title=title)
        plan.refresh_from_db()
    return plans


def titles(rows):
    return "".join(sorted(plan.title for plan in rows))


def test_former_lookups_filter_and_exclude_plans(plans, alice, bob):
    for condition, expected in [
        ({"owner__email": alice.email}, "ABC"),
        ({"owner_id": bob.pk}, "S"),
        ({"option_of": None}, "AS"),
        ({"option_of": plans["A"]}, "BC"),
        ({"option_of__accepted": F("pk")}, "B"),
        ({"options__letter": "C"}, "A"),
        ({"accepted": plans["B"]}, "A"),
        ({"accepted": None}, "BCS"),
        ({"ordered_at__month": 4}, "A"),
        ({"ordered_at__gt": F("accepted_at")}, "A"),
        ({"in_operation_at__isnull": False}, ""),
        ({"offers__isnull": False}, "A"),
        ({"move__file_name": "vms.xlsx"}, "S"),
        ({"judged_anew__isnull": True}, "ABCS"),
    ]:
        assert titles(PlanRow.objects.filter(**condition)) == expected, condition
        others = set(plans) - set(expected)
        assert set(titles(PlanRow.objects.exclude(Q(**condition)))) == others, condition


def test_former_lookups_work_from_related_models(plans, team, alice, bob):
    assert Offer.objects.get(plan__code=plans["A"].code).plan == plans["A"]
    assert not Offer.objects.filter(plan_id=plans["B"].pk).exists()
    assert Node.objects.get(plan__ordered_at=APRIL).plan == plans["A"]
    assert Revision.objects.get(plan__owner=bob).plan == plans["S"]
    assert Team.objects.get(plans__owner=bob) == team
    assert alice in User.objects.filter(memberships__team__plans__owner=bob)
    assert titles(team.plans.filter(Q(owner=bob) | ~Q(accepted=None))) == "AS"


def test_offer_and_its_revisions_lead_to_first_plan(plans):
    offer = Offer.objects.get()

    assert offer.plan_id == plans["A"].pk
    assert offer.revisions.filter(offer__plan=plans["A"]).count() == 1


def test_former_lookups_sort_plans(plans):
    assert [plan.title for plan in PlanRow.objects.order_by("-owner__email", "title")] == [*"SABC"]
    assert PlanRow.objects.order_by(F("ordered_at").asc(nulls_last=True))[0] == plans["A"]
    assert PlanRow.objects.latest("owner__email") == plans["S"]
    assert PlanRow.objects.earliest("owner__email", "-title") == plans["C"]


def test_results_keep_former_keys(plans, alice, bob):
    rows = PlanRow.objects.order_by("title")
    per_owner = rows.values("owner").annotate(count=Count("pk")).order_by("-owner__email")

    assert rows.values("accepted_id", "owner__email", "ordered_at", day=F("accepted_at"))[0] == {
        "accepted_id": plans["B"].pk,
        "owner__email": alice.email,
        "ordered_at": APRIL,
        "day": MARCH,
    }
    assert list(rows.values_list("ordered_at", flat=True)) == [APRIL, None, None, None]
    assert rows.values_list("option_of", "title", named=True)[1].option_of == plans["A"].pk
    assert list(per_owner) == [{"owner": bob.pk, "count": 1}, {"owner": alice.pk, "count": 3}]
    assert Offer.objects.values("plan__code").get() == {"plan__code": plans["A"].code}
    assert titles(rows.filter(pk__in=rows.values("accepted"))) == "B"


def test_former_lookups_work_in_expressions(plans, bob):
    rows = PlanRow.objects.all()

    assert rows.aggregate(Max("ordered_at"), bobs=Count("pk", filter=Q(owner=bob))) == {
        "ordered_at__max": APRIL,
        "bobs": 1,
    }
    assert titles(rows.annotate(Count("options")).filter(options__count__gt=1)) == "A"
    assert titles(rows.alias(rank=Case(When(owner=bob, then=1))).filter(rank=1)) == "S"
    assert [moment.month for moment in rows.datetimes("ordered_at", "month")] == [4]


def test_annotation_may_have_former_name(plans):
    plan = PlanRow.objects.annotate(deal=F("title")).get(deal="B")

    assert plan.deal == "B"


def test_former_relations_are_loaded_in_advance(plans, alice, django_assert_num_queries):
    rows = PlanRow.objects.order_by("title")
    relations = ("owner", "accepted", "option_of", "move")

    for loaded in (rows.select_related(*relations), rows.prefetch_related(*relations)):
        first, second, *_ = loaded
        with django_assert_num_queries(0):
            assert (first.owner, first.accepted, second.option_of) == (alice, second, first)
    assert rows.only("ordered_at")[0].ordered_at == rows.defer("deal")[0].ordered_at == APRIL


def test_prefetch_objects_accept_former_relations(plans):
    option_c = PlanRow.objects.filter(letter="C")
    rows = PlanRow.objects.order_by("title")

    first = rows.prefetch_related(Prefetch("options", option_c, "late"), "offers__revisions")[0]

    assert (first.late, first.offers.get().revisions.count()) == ([plans["C"]], 1)
    assert titles(rows.prefetch_related(Prefetch("options", option_c))[0].options.all()) == "C"


def test_order_counts_only_on_first_plan(plans):
    for name in ("accepted", "accepted_id", "accepted_at", "ordered_at"):
        assert titles(plan for plan in PlanRow.objects.all() if getattr(plan, name)) == "A", name
    assert [plans[title].decided.title for title in "ABC"] == ["B", "B", "C"]


def test_cached_status_has_former_names(plans):
    turn = PlanRow.Turn(current_status(plans["A"]).waiting_on)
    Project.objects.update(offer_value={"total": 5})

    first = PlanRow.objects.get(turn=turn, offers__version=1)

    assert (first.title, first.turn, first.get_turn_display()) == ("A", turn, turn.label)
    assert (first.offer_value, plans["B"].offer_value) == ({"total": 5}, None)


def test_missing_move_behaves_like_missing_related_object(plans):
    assert titles(plan for plan in plans.values() if hasattr(plan, "move")) == "S"
    with pytest.raises(Move.DoesNotExist):
        _ = plans["A"].move


@pytest.mark.parametrize(("fields", "ordered_at"), [(None, MAY), (["owner"], APRIL)])
def test_assigned_values_are_saved(plans, bob, fields, ordered_at):
    first = plans["A"]
    first.owner_id, first.ordered_at = bob.pk, MAY
    assert (first.owner, first.ordered_at) == (bob, MAY)

    first.save(update_fields=fields)

    stored = PlanRow.objects.get(pk=first.pk)
    assert (stored.owner, stored.ordered_at) == (bob, ordered_at)


def test_saving_plan_keeps_newer_values_of_project(plans, bob):
    first = plans["A"]
    first.owner = bob
    first.save()
    Project.objects.update(owner=None, ordered_at=MAY)

    first.save()

    assert Project.objects.values_list("owner", "ordered_at").get(plans=first) == (None, MAY)


@pytest.mark.parametrize("fields", [None, ["ordered_at"]])
def test_refresh_discards_assigned_value(plans, fields):
    plans["A"].ordered_at = MAY

    plans["A"].refresh_from_db(fields=fields)

    assert plans["A"].ordered_at == APRIL


def test_other_options_cannot_clear_order(plans):
    plans["C"].ordered_at = None
    plans["C"].save()
    PlanRow.objects.filter(title="B").update(ordered_at=None)

    assert titles(PlanRow.objects.filter(ordered_at=APRIL)) == "A"


def test_updates_accept_former_fields(plans, alice, bob):
    with pytest.warns(RuntimeWarning):
        assert PlanRow.objects.filter(owner=alice).update(owner=bob, client_name="Elm") == 3
    assert PlanRow.objects.filter(title="A").update(in_operation_at=F("ordered_at")) == 1
    plans["S"].owner, plans["S"].accepted_at = alice, MAY
    PlanRow.objects.bulk_update([plans["S"]], ["owner", "accepted_at"])

    assert titles(PlanRow.objects.filter(owner=bob, client_name="Elm")) == "ABC"
    assert titles(PlanRow.objects.filter(in_operation_at=APRIL)) == "A"
    assert titles(PlanRow.objects.filter(owner=alice, accepted_at=MAY)) == "S"


def test_option_of_follows_plan_between_projects(plans):
    plans["A"].project.add_plan(plans["S"], letter="D")
    Project.objects.start(plans["C"])

    assert titles(PlanRow.objects.filter(option_of=plans["A"])) == "BS"
    assert titles(PlanRow.objects.filter(option_of=None)) == "AC"
