"""Importer that turns the Get-ClusterReport.ps1 report of a running cluster into a plan."""

from planner.engine.importers.cluster_report.as_read import (
    ClusterAsRead,
    lay_over,
    new_plan,
    without_dangling,
)
from planner.engine.importers.cluster_report.reading import Remark, RemarkKind, UnevenValue
from planner.engine.importers.cluster_report.report import (
    ClusterReport,
    NotAClusterReportError,
    check_size_and_format,
    looks_like_report,
    read_cluster_report,
)

__all__ = [
    "ClusterAsRead",
    "ClusterReport",
    "NotAClusterReportError",
    "Remark",
    "RemarkKind",
    "UnevenValue",
    "check_size_and_format",
    "lay_over",
    "looks_like_report",
    "new_plan",
    "read_cluster_report",
    "without_dangling",
]
