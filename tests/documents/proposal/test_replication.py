"""A proposal says what Hyper-V Replica achieves, and what the recovery site must provide."""

from dataclasses import replace

from planner.engine.documents.proposal.english.measures import describe_scope
from planner.engine.documents.proposal.english.replication import replication
from tests.change_plan.replicas import (
    BOOKS,
    EVERYTHING,
    beside_a_fault,
    replaced,
    today,
    with_groups,
)
from tests.documents.proposal.owned_clusters import first_table
from tests.documents.proposal.texts import sections, text_of


def rows(plan):
    table = first_table(replication(plan, ""))
    return [[" ".join(cell.split()) for cell in cells] for cells in table.values()]


@beside_a_fault
def test_objectives_and_the_needs_of_the_target_are_stated(faults):
    plan = with_groups(today(faults=faults), BOOKS)

    assert "Hyper-V Replica" in describe_scope(plan)
    assert rows(plan) == [["10 minutes", "4 hours", "16 GiB", "500 GiB", "26 Mbit/s"]]


def test_kept_replication_is_not_sold_as_new_and_gets_no_invented_figures():
    plan = replaced(today(EVERYTHING))

    ((rpo, rto, _, _, line),) = rows(plan)

    assert "Replica" not in describe_scope(plan)
    assert (rpo, rto, line) == ("To be agreed", "To be agreed", "To be measured")


def test_objectives_that_may_be_missed_are_not_promised():
    group = replace(BOOKS, method="hyper_v_replica", lost_minutes=0, down_hours=2, line_mbps=10)

    text = text_of(*replication(with_groups(today(), group), ""))

    for phrase in ("cannot meet the RPO", "longer than the RTO", "too slow"):
        assert phrase in text


def test_change_that_leaves_the_replication_alone_says_nothing():
    assert list(replication(with_groups(today(BOOKS), BOOKS), "")) == []


@beside_a_fault
def test_first_page_names_the_recovery_and_makes_no_claim_about_licenses(faults):
    chapters = sections(with_groups(today(faults=faults), BOOKS))

    page = text_of(*chapters[""])

    assert "no additional Windows Server licenses" not in page
    assert "at the recovery site" in page
    assert "Mbit/s" in text_of(*chapters["Proposed changes"])
