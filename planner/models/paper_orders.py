"""The model for an order that the client signed outside the application."""

from django.db import models

from planner.models.releases import Release


class PaperOrder(models.Model):
    """What the signed order form of a published proposal says, as the team recorded it.

    ``optional_items`` holds indexes into the ``prices`` of the release's offer.
    """

    release = models.OneToOneField(Release, on_delete=models.CASCADE, related_name="paper_order")
    option_key = models.CharField(max_length=10, blank=True)
    signed_on = models.DateField()
    name = models.CharField(max_length=100, blank=True)
    role = models.CharField(max_length=100, blank=True)
    purchase_order = models.CharField(max_length=60, blank=True)
    optional_items = models.JSONField(default=list, blank=True)

    def __str__(self) -> str:
        """Return the signatory's name, followed by their role if given."""
        return f"{self.name} ({self.role})" if self.name and self.role else self.name or self.role
