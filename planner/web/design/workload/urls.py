"""URL patterns for a plan's requirements, existing hosts and VM import."""

from django.urls import path

from planner.web.design.details import requirements
from planner.web.design.workload import existing, import_vms

VM_IMPORT = "requirements/import-vms/<uuid:vm_import>/"

urlpatterns = [
    path("requirements/", requirements.page, name="plan-workload"),
    path("requirements/existing/", existing.page, name="plan-workload-existing"),
    path("requirements/existing/totals/", existing.enter_totals, name="plan-workload-totals"),
    path(
        "requirements/existing/physical/",
        existing.add_physical,
        name="plan-workload-physical",
    ),
    path("requirements/import-vms/", import_vms.start, name="plan-workload-import"),
    path(
        "requirements/import-vms/reading/<uuid:reading>/",
        import_vms.reading,
        name="plan-workload-reading",
    ),
    path(VM_IMPORT, import_vms.choose, name="plan-workload-import-review"),
    path(f"{VM_IMPORT}give-up/", import_vms.discard, name="plan-workload-import-discard"),
    path("requirements/<slug:tab>/", requirements.page, name="plan-workload-tab"),
]
