"""URL routes for the Waves page and its downloads."""

from django.urls import path

from planner.web.design.waves import waves

urlpatterns = [
    path("move/", waves.page, name="plan-waves"),
    path("move/waves.xlsx", waves.download, {"form": "xlsx"}, name="plan-waves-workbook"),
    path("move/waves.ics", waves.download, {"form": "ics"}, name="plan-waves-calendar"),
]
