"""Plans with cards to certify, and an export with several clusters."""

from dataclasses import replace

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.vms.inventory import Inventory, SourceHost, SourceVm

PLAN = quick_start({"nodes": 2})


def with_cards(plan):
    """Return the plan with two entered cards that have the same kind of port."""
    cards = {"NIC1": "Onboard", "NIC2": "Onboard", "NIC3": "Card 2", "NIC4": "Card 2"}
    plan = map_parts(plan, "nodes/*/nics/*", lambda _, nic: replace(nic, card=cards[nic.name]))
    return confirm(plan, assumed_places(plan), ["nodes/*/nics/*/card"])


def a_vm(row, name, cluster, power="on"):
    return SourceVm(row, name, f"vm-{row}", cluster, power, vcpus=4, memory_gib=16)


EXPORT = Inventory(
    "RVTools",
    (
        *(a_vm(at, f"app{at}", "Production") for at in range(2, 6)),
        *(a_vm(at, f"web{at}", "DMZ") for at in range(6, 8)),
        a_vm(8, "old", "DMZ", power="off"),
    ),
    hosts=(SourceHost("esx1", "Production"), SourceHost("esx2", "DMZ")),
)
