"""Reads and writes which switches the client keeps, and their model and port speed."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import common
from planner.engine.core.paths import Names, find_value, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import differs
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text import quantities
from planner.engine.designer.assumptions import with_entered
from planner.engine.designer.questions.answer_texts import amount
from planner.engine.designer.questions.question import Turn, question
from planner.engine.designer.stages.switches import storage_switches, with_twins
from planner.engine.schema import Switch

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


def switch_group(plan: Plan, *, for_storage: bool) -> list[Switch]:
    """Return either the switches that carry only storage traffic, or all the others."""
    storage_names = with_twins(plan, storage_switches(plan))
    return [
        switch
        for switch in plan.switches
        if for_storage == (switch.kind == "fibre_channel" or switch.name in storage_names)
    ]


def kept_switches(plan: Plan, *, for_storage: bool) -> list[Switch]:
    group = switch_group(plan, for_storage=for_storage)
    return [switch for switch in group if is_client_hardware(plan, switch)]


def ownership_question(name: str, *, for_storage: bool = False) -> Any:
    """Ask about the switches that the plan has at the time. Those added later are new."""

    def places(plan: Plan) -> list[Names]:
        group = switch_group(plan, for_storage=for_storage)
        return [("switches", switch.name, "owned") for switch in group]

    def read(plan: Plan) -> bool | None:
        entered = (names for names in places(plan) if not is_assumed(plan, *names))
        return any(find_value(plan, names) for names in entered) or None

    def write(plan: Plan, answers: Answers) -> Plan:
        return with_entered(plan, dict.fromkeys(places(plan), getattr(answers, name)))

    return question(read=read, write=write, turn=Turn.AFTER_DESIGN, key="owned")


def model_question(name: str, *, for_storage: bool = False) -> Any:
    return _question(name, "model", for_storage=for_storage, parse=lambda text: {name: text})


def speed_question(name: str, *, for_storage: bool = False) -> Any:
    def check(_: Plan, answers: Answers) -> str | None:
        speed_gbps = getattr(answers, name)
        return None if speed_gbps is None or speed_gbps > 0 else f"{quantities.SPEED.advice}."

    parse = amount(name, quantities.SPEED)
    return _question(name, "port_speed_gbps", for_storage=for_storage, parse=parse, check=check)


def _question(name: str, field: str, *, for_storage: bool, **declaration: Any) -> Any:
    def read(plan: Plan) -> Any:
        switches = kept_switches(plan, for_storage=for_storage)
        return common(getattr(switch, field) for switch in switches)

    def write(plan: Plan, answers: Answers) -> Plan:
        value = getattr(answers, name)
        switches = kept_switches(plan, for_storage=for_storage)
        if not switches and value is None:  # They were the client's until this edit.
            switches = switch_group(plan, for_storage=for_storage)

        def describe(_: Names, switch: Switch) -> Switch:
            if switch not in switches:
                return switch
            described = replace(switch, **{field: value})
            corrects_model = plan.is_change and differs(switch.model, described.model)
            return replace(described, replacement=False) if corrects_model else described

        return map_parts(plan, "switches/*", describe)

    kind = "separate storage switches" if for_storage else "switches"
    return question(
        read=read,
        write=write,
        turn=Turn.AFTER_DESIGN,
        rewrite_after=("switches", "fabrics", "rooms"),
        key=name,
        only_for=f"{kind} that the client owns",
        **declaration,
    )
