"""Names the parts on the order list that get no price line by themselves.

Most are needed only if the client's device lacks them, which a plan does not say.
"""

from collections.abc import Iterator

from planner.core.plan import Plan
from planner.documents.proposal.english.side_costs import mentions
from planner.offers.bill_of_materials import bill_of_materials
from planner.offers.materials import OWNED
from planner.offers.schema import Offer

# By ``Material.item``: the name for the client, and the keywords of a line that supplies the part.
PARTS = {
    "Chassis": ("server chassis", r"chassis|enclosure"),
    "Drive": ("additional local drives", r"\b(drive|disk|SSD|HDD|NVMe)s?\b(?! controller)"),
    "Power supply": ("additional power supplies", r"(?<!uninterruptible )power suppl|\bPSU"),
    "TPM module": ("TPM modules", r"\bTPM"),
    "ECC memory kit": ("ECC memory kits", r"\bECC\b"),
    "Drive controller": ("drive controllers", r"(drive|disk|SAS) controller|pass.?through"),
    "Host port module": ("storage host port modules", r"host port|(port|I/O) module"),
    "Memory upgrade": ("further memory upgrades", r"memory|\bRAM\b|DIMM"),
    "Processor upgrade": ("further processor upgrades", r"processor|\bCPU"),
    "GPU": ("further GPUs", r"\bGPU"),
    "Drive upgrade": ("further drive upgrades", r"drive upgrade|\b(disk|SSD|HDD|NVMe)"),
    "Storage expansion": ("further storage expansions", r"expansion|shelf"),
}


def unpriced_parts(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    """Yield the parts of the option ``key`` that no line item of the consultant's supplies."""
    items = {
        line.item for line in bill_of_materials(plan) if line.group != OWNED and not line.piece
    }
    custom_names = [
        line.name
        for line in offer.prices or ()
        if line.group == "hardware" and line.quantity.get(key) and not (line.piece or line.optional)
    ]
    for item, (name, keywords) in PARTS.items():
        if item in items and not any(mentions(keywords, custom) for custom in custom_names):
            yield name
