"""The proposal's first page names the work that makes a failure worse."""

from dataclasses import replace

from planner.engine.core.paths import map_parts
from planner.engine.designer.changes.planned_changes import add_node
from tests.documents.change_steps.changes import sound
from tests.documents.proposal.owned_clusters import first_table
from tests.documents.proposal.texts import sections


def test_lost_redundancy_is_put_down_to_the_rewiring_and_not_the_added_server():
    def unplug_second_card(_, nic):
        is_kept = nic.card == "Card 1" or not nic.team
        return nic if is_kept else replace(nic, team=None, switch=None, switch_port=None)

    plan = map_parts(add_node(sound()), "nodes/*/nics/*", unplug_second_card)

    effects = first_table(sections(plan)[""])

    assert effects["A card or cable fails"][1] == "Changes to the network setup"
