"""Tests that the documents of a running cluster present no assumption as a fact."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.paths import check_pattern
from planner.engine.core.plan import Plan
from planner.engine.documents.build_plan import annex, build_plan
from planner.engine.documents.build_steps import steps
from planner.engine.documents.confirmed_values import KEPT_FIELDS
from planner.engine.offers.purchases import purchases, with_cables_combined
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

TODAY = running_cluster()
ASSUMED = ("Backup interval", "Antivirus exclusions", "CHAP", "LAN-A port 1", "CSV01", "iqn.")


def text_of(plan, part=None):
    return "\n".join(texts_of(build_plan(plan, check(plan), INFO, part)))


def test_configuration_leaves_out_values_until_they_are_confirmed():
    assumed = text_of(TODAY, "build")
    confirmed = text_of(confirm(TODAY, assumed_places(TODAY)), "build")

    assert [value for value in ASSUMED if value in assumed] == []
    assert [value for value in ASSUMED if value not in confirmed] == []
    assert "192.168.13.0/24" in assumed
    assert "switch names" in assumed
    assert "have not been confirmed" not in confirmed


def test_one_confirmed_volume_is_printed_without_the_others():
    text = text_of(confirm(TODAY, ["storage/volumes/CSV01/size_gib"]), "build")

    assert "CSV01" in text
    assert "CSV02" not in text


def test_kept_fields_exist():
    for fields in KEPT_FIELDS.values():
        for field in fields:
            check_pattern(Plan, field)


def test_new_cluster_on_owned_hardware_prints_the_values_to_build():
    text = text_of(replace(TODAY, scenario=None))

    assert "CHAP" in text
    assert "As-built" not in text


def test_documentation_marks_assumed_sizes_and_untested_commands():
    text = text_of(TODAY)

    assert "The figures for the volumes are assumed." in text
    assert text.count("not been run on Windows") == 1
    assert {"Assumed values", "Design"} <= set(texts_of(annex(TODAY, check(TODAY), INFO)))


def test_recommended_changes_come_without_cabling_instructions():
    text = text_of(TODAY, "design")
    actions = [action for change in recommend(TODAY).changes for action in change.actions]

    assert "Add a second switch" in text
    assert any("cables" in action for action in actions)
    assert [action for action in actions if action in text] == []


def test_assessment_states_the_problem_and_the_outage_that_remains():
    text = text_of(TODAY, "summary")

    assert "One failed switch would stop this cluster" in text
    assert "Whole array" in text
    assert "This outage remains possible." in text
    assert "No VM has to stop for the work." in text
    assert "appendix" not in text


@pytest.mark.parametrize("scenario", [None, "existing_cluster"])
def test_summary_says_so_only_if_servers_are_erased(scenario):
    text = text_of(replace(TODAY, scenario=scenario), "summary")

    assert ("erases the client's servers" in text) == (scenario is None)


def test_new_cluster_on_owned_servers_buys_and_installs_their_new_parts():
    owned = running_cluster(scenario="new_cluster", owned="servers, storage, switches")
    improved = recommend(owned).plan
    keys = [step.key for step in steps(improved)[0].steps]
    text = text_of(improved)

    assert keys.index("vacate-servers") < keys.index("install-parts") < keys.index("rack-servers")
    assert "In HD-HV2, install 256 GiB of additional memory and the card for NIC7 and NIC8." in text
    assert "not part of this design" not in text
    assert "not part of this design" in text_of(owned, "design")
    items = set(texts_of(tuple(line.item for line in with_cables_combined(purchases(improved)))))
    assert "256 GiB memory kit for HD-HV2" in items
    assert any(item.startswith("Ethernet cable (") for item in items)
    assert items <= set(text_of(improved, "summary").splitlines())
