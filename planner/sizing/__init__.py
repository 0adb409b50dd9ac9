"""Entry points for other programs: derive a plan from answers, and size servers for a VM export."""

from __future__ import annotations

import json
import warnings
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pathlib import Path

    from planner.core.plan import Plan
    from planner.importers.import_report import ImportReport


def quick_start(
    answers: Mapping[str, Any], folder: Path | None = None, *, stacklevel: int = 2
) -> Plan:
    """Create a complete plan from the same answers that ``clusterwright quick-start`` takes.

    The answers can name a VM export in ``folder``. Without ``folder``, no file is read. Raise
    ``AnswersError``, a ``ValueError``, which names the invalid answer. Remarks on the export and on
    the answers are each one ``UserWarning``, with the ``stacklevel`` of ``warnings.warn``.
    """
    # These imports are lazy, because the designer imports this package.
    from planner.designer.questions.answer_file import read_answers
    from planner.designer.quick_start import derive_with_warnings

    reports: list[ImportReport] = []
    parsed_answers = read_answers(json.dumps(dict(answers)), folder, reports)
    plan, answer_remarks = derive_with_warnings(parsed_answers)
    if answer_remarks:
        warnings.warn("\n".join(["Review these answers:", *answer_remarks]), stacklevel=stacklevel)
    if remarks := [str(remark) for report in reports for remark in report.remarks]:
        text = "\n".join(["Review these remarks on the VM export:", *remarks])
        warnings.warn(text, stacklevel=stacklevel)
    return plan


def size(export: bytes, servers: bytes, **options: Any) -> dict[str, Any]:
    """Choose servers for the VMs in a VM export, and return the result as a dict.

    ``export`` is the export file, and ``servers`` is a .csv file of candidate servers. See
    ``export_sizing.size_export`` for the options.
    """
    from planner.sizing.export_sizing import size_export

    return size_export(export, servers, **options)
