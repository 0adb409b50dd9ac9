"""A proposal says what direct cables between two servers are for."""

from planner.engine.core.text.formatting import gbps
from planner.engine.recommendation import recommend
from tests.documents.proposal.owned_clusters import first_table
from tests.documents.proposal.texts import sections
from tests.recommendation.running_clusters import pair


def test_first_page_compares_the_live_migration_speeds():
    rows = first_table(sections(recommend(pair()).plan)[""])

    assert [gbps(1), "Direct cables", gbps(10)] in rows.values()
