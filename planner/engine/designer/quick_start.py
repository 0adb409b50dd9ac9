"""Designs the plan for an answer file, with a warning wherever the wizard would have asked."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any
from warnings import warn

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.known_hardware.nodes import needs_socket_count
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.addresses import wrapped_series
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.answer_values import Fallback
from planner.engine.designer.questions.answers import Answers
from planner.engine.designer.questions.network_texts import unmet_sides
from planner.engine.designer.questions.question import AnswersError
from planner.engine.importers.import_report import ImportReport
from planner.engine.sizing.plan_limits import limit_fault


def quick_start(
    answers: Mapping[str, Any], folder: Path | None = None, *, stacklevel: int = 2
) -> Plan:
    """Create a complete plan from the same answers that ``clusterwright quick-start`` takes.

    The answers can name a VM export in ``folder``. Without ``folder``, no file is read. Raise
    ``AnswersError``, a ``ValueError``, which names the invalid answer. Remarks on the export and on
    the answers are each one ``UserWarning``, with the ``stacklevel`` of ``warnings.warn``.
    """
    reports: list[ImportReport] = []
    parsed_answers = read_answers(json.dumps(dict(answers)), folder, reports)
    plan, answer_remarks = derive_with_warnings(parsed_answers)
    if answer_remarks:
        warn("\n".join(["Review these answers:", *answer_remarks]), stacklevel=stacklevel)
    if remarks := [str(remark) for report in reports for remark in report.remarks]:
        text = "\n".join(["Review these remarks on the VM export:", *remarks])
        warn(text, stacklevel=stacklevel)
    return plan


def derive_with_warnings(answers: Answers) -> tuple[Plan, list[str]]:
    """Return the plan for the result of ``read_answers``, or raise ``AnswersError``."""
    plan, answers = _derive_or_fall_back(answers)
    warnings = list(dict.fromkeys(map(str, answers.warnings)))
    warnings += [f"ports: {message}" for message in unmet_sides(plan, answers.iscsi_sides)]
    for network, message in wrapped_series(plan).items():
        warnings.append(f"{'lan' if network == 'LAN' else 'networks'}: {message}")
    for model in _processors_without_cores(plan):
        key = "servers" if answers.servers else "server"
        if all(node.processor.model != model for node in other_nodes(plan)):
            key = "hosts"
        warnings.append(
            f"{key}: “{model}” is not a known processor, "
            f"so its cores were left open. Add them as in “2 x {model} (16 cores)”."
        )
    for server, processor in _servers_without_sockets(plan):
        warnings.append(
            f"{'servers' if answers.servers else 'server'}: “{server}” is not a known server, so "
            f"its sockets were assumed. Add the number of processors as in “1 x {processor}”."
        )
    if fault := limit_fault(None, plan):
        warnings.append(f"vms: {fault}")
    return plan, warnings


def _processors_without_cores(plan: Plan) -> list[str]:
    models = {
        node.processor.model for node in plan.nodes if node.processor.cores_per_socket is None
    }
    return sorted(model for model in models if model)


def _servers_without_sockets(plan: Plan) -> list[tuple[str, str]]:
    nodes = (
        node for node in plan.nodes if is_assumed(plan, "nodes", node.name, "processor", "sockets")
    )
    return sorted(
        {
            (model_name(node), node.processor.model or "")
            for node in nodes
            if needs_socket_count(node) and not node.owned
        }
    )


def _derive_or_fall_back(answers: Answers) -> tuple[Plan, Answers]:
    """Return the plan and the answers that gave it. Try each fallback alone, then all together."""
    try:
        return derive(answers), answers
    except AnswersError as error:
        attempts: list[Sequence[Fallback]] = [[fallback] for fallback in answers.fallbacks]
        if len(attempts) > 1:
            attempts.append(answers.fallbacks)
        for fallbacks in attempts:
            other_answers = _with_fallbacks(answers, fallbacks, error.message)
            try:
                return derive(other_answers), other_answers
            except AnswersError:
                continue
        raise


def _with_fallbacks(answers: Answers, fallbacks: Sequence[Fallback], reason: str) -> Answers:
    for fallback in fallbacks:
        for name, value in fallback.values.items():
            answers = (
                answers.with_defaults(name) if value is None else answers.given(**{name: value})
            )
        warnings = [warning for warning in answers.warnings if warning != fallback.outdated_warning]
        answers = replace(answers, warnings=(*warnings, fallback.warning(reason)))
    return answers
