"""The model for uploaded reports of running clusters and their comparison with the plan."""

from django.db import models
from django.urls import reverse

from planner.models.jobs import BackgroundJob
from planner.models.plans import Plan


class ClusterReport(BackgroundJob):
    """An uploaded Get-ClusterReport.ps1 file, which a worker compares with the plan.

    ``original`` is the compressed file, and ``compared_with`` is the plan revision used. ``result``
    is an ``as_built.AsBuilt`` as JSON. ``counts`` holds the number of deviations by level, for list
    pages.
    """

    plan = models.ForeignKey(Plan, on_delete=models.CASCADE, related_name="cluster_reports")
    plan_version = models.PositiveIntegerField()
    file_name = models.CharField(max_length=200)
    sha256 = models.CharField(max_length=64)
    original = models.BinaryField()
    stored_bytes = models.PositiveBigIntegerField()
    read_at = models.DateTimeField()
    compared_with = models.PositiveIntegerField(null=True)
    rule_pack = models.CharField(max_length=40, blank=True)
    counts = models.JSONField(default=dict)
    result = models.JSONField(default=dict)

    class Meta(BackgroundJob.Meta):
        ordering = ["-read_at", "-pk"]
        constraints = [
            *BackgroundJob.Meta.constraints,
            models.UniqueConstraint(fields=["plan", "sha256"], name="clusterreport_once"),
        ]

    def __str__(self) -> str:
        return self.file_name

    def get_absolute_url(self) -> str:
        return reverse("plan-validation-as-built-report", args=[self.plan.code, self.code])
