"""API functions that create, read and write plans, and size servers for a VM export."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from clusterwright.arguments import require_mapping, require_number, require_plan
from clusterwright.files import FilePath, path_of, read_content, write_if_requested
from planner.engine import plan_json
from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan

if TYPE_CHECKING:
    from planner.engine.sizing.export_sizing import SizedStorage
    from planner.engine.sizing.measured_use import Basis


def quick_start(answers: Mapping[str, Any], folder: FilePath | None = None) -> Plan:
    """Create a complete plan from the answers to the wizard's questions, which are all optional.

    ``answers`` is the same input that the ``clusterwright quick-start`` command takes. The answer
    ``"vms": "file:export.xlsx"`` reads a VM export from ``folder``. If ``folder`` is not given, no
    file is read. If the import assumed, changed or skipped anything, a ``UserWarning`` lists it.
    """
    from planner.engine.designer.questions.answer_file import ANSWERS  # loads the designer
    from planner.engine.designer.questions.question import AnswersError
    from planner.engine.designer.quick_start import quick_start as design

    require_mapping("answers", answers)
    path = None if folder is None else path_of(folder, "folder")
    try:
        return design(answers, path, stacklevel=3)
    except AnswersError as error:
        raise ArgumentError(ANSWERS.get(error.field, error.field), error.message) from None


def read(file: FilePath | bytes) -> Plan:
    """Read a plan from a JSON file or a build plan PDF, given as a path or as bytes."""
    from planner.engine.importers.plan_pdf import plan_from_pdf  # imported only when needed
    from planner.services.plans.wrong_file import wrong_file_message

    data = read_content(file)
    if message := wrong_file_message(data):
        raise plan_json.InvalidPlanError([plan_json.PlanError("", message)])
    return plan_json.loads(plan_from_pdf(data) if data.startswith(b"%PDF-") else data)


def write(plan: Plan, file: FilePath | None = None) -> str:
    """Serialize a plan as deterministic JSON, and also write it to ``file`` if given."""
    text = plan_json.dumps(require_plan(plan))
    write_if_requested(text.encode(), file)
    return text


def size(
    export: FilePath | bytes,
    servers: FilePath | bytes,
    *,
    growth: float = 20,
    failures: int = 1,
    vcpus_per_core: float = 4,
    include_off: bool = False,
    basis: Basis = "allocated",
    storage: SizedStorage = "san",
) -> dict[str, Any]:
    """Choose the cheapest servers that can run the VMs in an export, such as from RVTools.

    ``export`` and the price list ``servers`` are paths or bytes. ``growth`` is in percent, and
    ``failures`` is the number of nodes that may be down at once. The result matches the output of
    ``clusterwright size --format json``, with the cheapest option first in ``choices``.
    """
    from planner.engine.sizing.export_sizing import size_export  # imported only when needed

    require_number("growth", growth)
    require_number("failures", failures, whole=True)
    require_number("vcpus_per_core", vcpus_per_core)
    return size_export(
        read_content(export, "export"),
        read_content(servers, "servers"),
        growth=growth,
        failures=failures,
        vcpus_per_core=vcpus_per_core,
        include_off=include_off,
        basis=basis,
        storage=storage,
    )
