"""URL patterns for the wizard's pages of a saved plan."""

from django.urls import path

from planner.web.design.result import new_cluster, result, upgrade_method
from planner.web.design.storage import vm_volumes
from planner.web.design.tasks import dates, migration_form, migration_step, task_editing, task_forms
from planner.web.design.waves import wave_editing
from planner.web.design.wizard import views

urlpatterns = [
    path("wizard/", views.all_steps, name="plan-wizard-all"),
    path("wizard/build-plan/", result.page, name="plan-wizard-result"),
    path("wizard/migration/", migration_step.page, name="plan-wizard-migration"),
    path("changes/", result.changes, name="plan-changes"),
    path("health/", result.health, name="plan-health"),
    path("upgrade-method/", upgrade_method.page, name="plan-upgrade-method"),
    path("vm-volumes/", vm_volumes.page, name="plan-vm-volumes"),
    path("tasks/order/", task_editing.order, name="plan-tasks-order"),
    path(
        "tasks/edit/",
        task_editing.page,
        {"form_class": task_forms.TaskEditForm},
        name="plan-tasks-edit",
    ),
    path(
        "tasks/own/",
        task_editing.page,
        {"form_class": task_forms.OwnTaskForm},
        name="plan-tasks-own",
    ),
    path(
        "tasks/omit/",
        task_editing.page,
        {"form_class": task_forms.OmissionForm},
        name="plan-tasks-omit",
    ),
    path("tasks/window/", dates.page, name="plan-tasks-window"),
    path(
        "tasks/rate/",
        task_editing.page,
        {"form_class": new_cluster.CopyRateForm},
        name="plan-tasks-rate",
    ),
    path(
        "tasks/migration/",
        task_editing.page,
        {"form_class": migration_form.MigrationForm},
        name="plan-tasks-migration",
    ),
    path("tasks/wave/", wave_editing.page, name="plan-tasks-wave"),
    path("wizard/<slug:slug>/", views.step, name="plan-wizard"),
]
