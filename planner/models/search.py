"""The model for the terms by which the search across plans finds a plan."""

from django.db import models

from planner.models.plans import Plan


class SearchTerm(models.Model):
    """A lowercase name, IP address, WWPN or serial number by which a plan can be found.

    ``label`` names the object that the term belongs to.
    """

    class Kind(models.TextChoices):
        NAME = "name", "Name"
        ADDRESS = "address", "IP address"
        WWPN = "wwpn", "WWPN"
        SERIAL = "serial", "Serial number"

    plan = models.ForeignKey(Plan, on_delete=models.CASCADE, related_name="search_terms")
    kind = models.CharField(max_length=10, choices=Kind)
    term = models.CharField(max_length=200, db_index=True)
    label = models.CharField(max_length=200)

    class Meta:
        ordering = ["term", "label", "pk"]
        indexes = [models.Index(fields=["plan", "term"], name="search_in_plan")]

    def __str__(self) -> str:
        return self.term
