"""Python API for planning Hyper-V failover clusters, with no server, database or settings.

See ``docs/api.md`` for usage. Invalid input raises ``ClusterwrightError``, whose ``faults`` give
the location of each problem and the values that are allowed there.
"""

from clusterwright.analysis import capacity, changes, check, diff, fail, failures, price, recommend
from clusterwright.documents import build_kit, pdf, registers, word
from clusterwright.plans import quick_start, read, size, write
from planner import __version__
from planner.engine.core.faults import ClusterwrightError
from planner.engine.core.plan import Plan

__all__ = [
    "ClusterwrightError",
    "Plan",
    "__version__",
    "build_kit",
    "capacity",
    "changes",
    "check",
    "diff",
    "fail",
    "failures",
    "pdf",
    "price",
    "quick_start",
    "read",
    "recommend",
    "registers",
    "size",
    "word",
    "write",
]
