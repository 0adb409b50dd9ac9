"""The guesses about the client's networks that a new cluster takes over from the running one."""

from collections.abc import Iterator

from planner.engine.change_plan.model import Confirmation
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.paths import Names, find_value, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.core.text.formatting import and_list

SUBJECTS = {
    "networks/*/vlan": "VLANs",
    "networks/*/subnet": "subnets",
    "networks/*/gateway": "gateways",
    "directory/dns_servers": "DNS servers",
    "storage/arrays/*/ports/*/address": "storage addresses",
}


def inherited_guesses(plan: Plan, pattern: str) -> set[Names]:
    """Return the places of the values that are the same as today, where they are only assumed."""
    today = renamed_baseline(plan)
    return {
        names
        for names, value in parts_at(plan, pattern)
        if value and value == find_value(today, names) and is_assumed(today, *names)
    }


def network_confirmations(plan: Plan) -> Iterator[Confirmation]:
    subjects = [subject for field, subject in SUBJECTS.items() if inherited_guesses(plan, field)]
    if subjects:
        yield Confirmation(
            "current-networks",
            f"Today's {and_list(subjects)} are as assumed.",
            "Ask the teams. If any differ, correct the plan, and generate this document and its "
            "scripts again.",
        )
