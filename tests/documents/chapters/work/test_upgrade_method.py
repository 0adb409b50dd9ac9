"""The documents of an upgrade follow its method."""

import pytest

from tests.change_plan.running_clusters import upgrade
from tests.documents.change_steps.changes import sound
from tests.documents.chapters.work.reading import text_of
from tests.documents.proposal.texts import sections, whole

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("method", "erases"), [("in_place", False), (None, True)])
def test_signed_pages_and_team_sheets_follow_the_method(method, erases):
    plan = upgrade(sound(storage="Fibre Channel, 12 TB"), "2025", method)

    for text in (text_of(plan, "summary"), whole(sections(plan))):
        assert ("system disk is erased" in text) == erases
        assert ("upgraded in place" in text) != erases
    assert ("No LUNs during Setup" in text_of(plan, "preparation")) == erases


def test_order_of_licenses_has_no_empty_certification_column():
    text = text_of(upgrade(sound(), "2025"), "preparation")

    assert "Specification" in text
    assert "Certification" not in text
