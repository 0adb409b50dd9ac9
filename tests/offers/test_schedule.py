import datetime

import pytest

from planner.engine.core.dates.working_days import MONDAY_TO_FRIDAY
from planner.engine.offers.schedule import calendar, with_dates
from planner.engine.offers.schema import CHANGE_PLAN, Migration, MoveWave, Offer, Phase
from planner.engine.offers.task_dates import TaskDays, dated_phases

TODAY = datetime.date(2026, 12, 23)
PHASES = (
    Phase(name="Design and order", days={"A": 4}),
    Phase(name="Delivery", weeks=6),
    Phase(name="Build and test", days={"A": 8, "B": 11}),
    Phase(name="Move", days={"A": 10}),
    Phase(name="Handover", days={"A": 2}),
)


def dates(phases=PHASES, waves=(), **given):
    moved = tuple(MoveWave(name="Wave", day=day, systems=1) for day in waves)
    offer = Offer(phases=phases, migration=Migration(waves=moved), **given)
    return calendar(with_dates(offer, TODAY))


def spans(found):
    return [(str(each.start), str(each.end)) for each in found.phases]


def test_project_phases_last_whole_weeks_and_run_in_sequence_after_decision_deadline():
    found = dates()

    assert (str(found.decide_by), str(found.start)) == ("2027-01-22", "2027-01-25")
    assert spans(found) == [
        ("2027-01-25", "2027-01-29"),
        ("2027-02-01", "2027-03-12"),
        ("2027-03-15", "2027-04-02"),
        ("2027-04-05", "2027-04-16"),
        ("2027-04-19", "2027-04-23"),
    ]
    assert str(found.end) == "2027-04-23"


def test_work_starts_after_the_decision_unless_a_start_is_entered():
    assert str(dates(start_on="2027-01-04").start) == "2027-01-04"
    assert str(dates(start_on="2027-03-01").start) == "2027-03-01"
    assert str(dates(valid_until="2026-12-31", start_on="2027-01-04").start) == "2027-01-04"


def test_migration_waves_are_scheduled_between_tests_and_handover():
    found = dates(waves=("2027-01-21", "2027-02-04", "2027-02-25"))

    assert [each.day for each in found.waves] == ["2027-04-08", "2027-04-22", "2027-05-13"]
    assert spans(found)[3:] == [("2027-04-05", "2027-05-14"), ("2027-05-17", "2027-05-21")]
    assert [each.day for each in dates(waves=("2027-06-10",)).waves] == ["2027-06-10"]


@pytest.mark.parametrize(
    ("names", "first"),
    [
        (("Plan", "Build", "Migration", "Test"), "2027-02-25"),  # testing comes only at the end
        (("Build and test", "Bring over"), "2027-02-04"),
        (("Everything",), "2027-02-04"),
        ((), "2027-01-28"),
    ],
)
def test_migration_waves_are_scheduled_with_custom_phase_names(names, first):
    found = dates(tuple(Phase(name=name) for name in names), waves=("2027-01-07",))

    assert [each.day for each in found.waves] == [first]
    assert str(found.end) >= first


def test_phase_start_on_weekend_moves_to_monday():
    found = dates((Phase(name="Design", weeks=0),), start_on="2027-02-06")

    assert spans(found) == [("2027-02-08", "2027-02-08")]


@pytest.mark.parametrize(
    ("source", "waves_end", "handover_start"),
    [(CHANGE_PLAN, "2027-02-09", "2027-02-10"), (None, "2027-02-19", "2027-02-22")],
)
def test_migration_ends_with_its_tasks_unless_its_days_were_entered(
    source, waves_end, handover_start
):
    phases = (
        Phase(name="Build and test", weeks=1),
        Phase(name="Migration", days={"A": 10}, source=source),
        Phase(name="Handover", days={"A": 1}),
    )
    wave = TaskDays(datetime.date(2027, 2, 8), datetime.date(2027, 2, 9), is_migration=True)

    _, waves, handover = dated_phases(
        Offer(start_on="2027-02-01", phases=phases), MONDAY_TO_FRIDAY, [wave]
    )

    assert (waves.ends_on, handover.starts_on) == (waves_end, handover_start)
