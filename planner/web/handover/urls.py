"""URL patterns for Sign-off."""

from django.urls import path

from planner.web.handover import sign_off

urlpatterns = [
    path("handover/", sign_off.page, name="plan-handover"),
]
