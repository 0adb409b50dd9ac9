"""URL patterns for the wizard's pages of a saved plan."""

from django.urls import path

from planner.web.wizard import views

urlpatterns = [
    path("wizard/", views.all_steps, name="plan-wizard-all"),
    path("wizard/build-plan/", views.build_plan, name="plan-wizard-result"),
    path("wizard/<slug:slug>/", views.step, name="plan-wizard"),
]
