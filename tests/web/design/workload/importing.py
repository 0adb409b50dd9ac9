"""Imports VMs through the pages, and reads the stored workload."""

from planner import models
from planner.services.background.worker import run_batch
from planner.services.plans.stored_plan import snapshot
from tests.support.pages import form_data


def upload(web, row, **sent):
    """Submit the VM import form, run the background worker and return the resulting page.

    ``sent`` is the form data, with either a file or pasted rows.
    """
    page = web.post(f"/plans/{row.code}/requirements/import-vms/", sent, follow=True)
    run_batch()
    return web.get(page.request["PATH_INFO"], follow=True) if page.redirect_chain else page


def bring_in(web, page, **choices):
    """Submit the import review form, overriding its values with ``choices``."""
    data = {**form_data(page, "apply"), **choices}
    return web.post(page.request["PATH_INFO"], data, follow=True)


def stored():
    return snapshot(models.Plan.objects.get())


def backup_of(plan):
    operations = plan.operations
    return operations.backup_days, operations.backup_months, operations.backup_change_percent
