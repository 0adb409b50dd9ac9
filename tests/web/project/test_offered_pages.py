"""A page offers only what belongs to the plan's job."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.importers.vms.files import read_inventory
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.saving import create_plan
from planner.services.workload.moves import change_settings
from tests.support.builders import a_plan
from tests.support.exports import rvtools, vm_row
from tests.support.vm_imports import add_export


@pytest.mark.parametrize("scenario", ["new_cluster", "hyper_v_migration", "vmware_migration"])
def test_only_a_vmware_migration_is_compared_with_a_renewal(web, team, alice, scenario):
    row = create_plan(team=team, plan=replace(quick_start({}), scenario=scenario), by=alice)
    create_first_offer(row=row, by=alice)

    for route in ("plan-proposal", "plan-servers-choice"):
        page = web.get(reverse(route, args=[row.code]), follow=True).text
        assert ("Compare with VMware renewal" in page) == (scenario == "vmware_migration")


@pytest.mark.parametrize("scenario", ["new_cluster", "existing_cluster"])
def test_running_cluster_has_no_build_progress_or_waves(web, team, alice, scenario):
    row = create_plan(team=team, plan=replace(quick_start({}), scenario=scenario), by=alice)

    page = web.get(reverse("plan-documents", args=[row.code])).text

    progress = reverse("plan-steps", args=[row.code])
    assert (progress in page) == (scenario == "new_cluster")
    assert reverse("plan-waves", args=[row.code]) not in page


def test_existing_hosts_are_those_of_the_imported_clusters(web, team, alice):
    inventory = read_inventory(rvtools([vm_row("web01")], hosts=2))
    other_host = replace(inventory.hosts[0], name="esx-branch", cluster="Branch")
    inventory = replace(inventory, hosts=(*inventory.hosts, other_host))
    row = create_plan(team=team, plan=a_plan(), by=alice)
    row = add_export(row=row, by=alice, inventory=inventory, file_name="a.xlsx")
    change_settings(
        row, lambda old: replace(old, count=replace(old.count, other_clusters=("Branch",)))
    )

    page = web.get(reverse("plan-workload-existing", args=[row.code]))

    assert page.context["all_hosts"].hosts == 2
    assert "Branch" not in [cluster.name for cluster in page.context["clusters"]]
