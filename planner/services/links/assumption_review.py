"""Applies the assumptions that a client did not confirm to the accepted design."""

from dataclasses import replace
from typing import TypeVar

from django.db import transaction

from planner.engine.analysis.failures.components import powered_components
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, StorageArray, Switch
from planner.models import ClientReply, Plan as PlanRow, User
from planner.services.dates import date_text
from planner.services.links.acceptance_answers import not_confirmed, to_review
from planner.services.links.client_replies import settle_reply
from planner.services.offers.options import clusters_of_project
from planner.services.plans.answers import save_answered_plan

Device = TypeVar("Device", Node, Switch, StorageArray)


def with_answers(plan: Plan, reply: ClientReply) -> Plan:
    """Return the plan with the client's answers in its notes, and in its values where possible."""
    answers = not_confirmed(reply)
    if any(answer.has_one_circuit for answer in answers):
        plan = _on_one_circuit(plan)
    notes = (f"{answer} ({reply.name}, {date_text(reply.at)})" for answer in answers)
    return replace(plan, notes="\n\n".join(filter(None, (plan.notes, *notes))))


def _on_one_circuit(plan: Plan) -> Plan:
    """Return the plan with all devices of a site connected to the same power feed."""
    devices = powered_components(plan)
    feed = next((device.power_feeds[0] for device in devices if device.power_feeds), "A")
    has_several_sites = len({device.site for device in devices if device.site}) > 1

    def connect(device: Device) -> Device:
        if device not in devices:
            return device
        if has_several_sites and device.site:
            return replace(device, power_feeds=(f"{device.site} {feed}",))
        return replace(device, power_feeds=(feed,))

    arrays = tuple(connect(array) for array in plan.storage.arrays)
    return replace(
        plan,
        nodes=tuple(connect(node) for node in plan.nodes),
        switches=tuple(connect(switch) for switch in plan.switches),
        storage=replace(plan.storage, arrays=arrays),
    )


@transaction.atomic
def review_assumptions(*, row: PlanRow, reply: ClientReply, by: User, apply: bool) -> bool:
    """Mark a client's unconfirmed assumptions as reviewed, and with ``apply`` save them.

    They are saved to ``row``, the accepted option, or to every cluster of its project. Return False
    if a colleague has already reviewed them. Raise ``SharedChangeError`` if an answer about a
    running cluster cannot be saved in Today.
    """
    PlanRow.objects.of_project(row).lock()
    reply.refresh_from_db(fields=["read_at"])
    if not to_review(reply):
        return False
    if apply:
        targets = list(clusters_of_project(row).values()) or [row]
        summary = "Applied the client's answers to our assumptions"
        for target in targets:
            plan = with_answers(target.document, reply)
            save_answered_plan(
                row=target, plan=plan, version=target.version, by=by, summary=summary
            )
    settle_reply(reply=reply, answer="", by=by)
    return True
