"""Compare one cluster with splitting the exported VMs into several, and create their plans."""

from dataclasses import replace
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.vmware.clusters import DATABASES
from planner.engine.vmware.move_overview import MoveOverview
from planner.engine.vmware.move_settings import ClusterSplit, SplitBy
from planner.engine.vmware.split_hardware import hosts_no_longer_kept, kept_equipment
from planner.services.workload.clusters import create_clusters
from planner.services.workload.moves import change_settings
from planner.web.design.workload.move_overview import overview_of, page_context
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import open_plan, plan_page, recoverable_form_page

SPLITS: dict[SplitBy, str] = {
    "cluster": "Source cluster",
    "site": "Datacenter",
    "purpose": "Separate database cluster",
}
MAX_GROUPS = 30  # groups that get a field; more than this are unlikely to be clusters
MAX_CLUSTERS = 20  # limit on the plans created at once


class SplitForm(forms.Form):
    """Form for distributing the VMs to migrate across several new clusters.

    The user chooses how the VMs are grouped, and enters the name of the target cluster for each
    group.
    """

    def __init__(self, data: QueryDict | None, *, overview: MoveOverview) -> None:
        self.split = overview.split
        super().__init__(data, initial={"by": self.split.by})
        self.fields["by"] = forms.ChoiceField(
            label="Split by", choices=[(split_by, SPLITS[split_by]) for split_by in overview.splits]
        )
        groups = [(group, vms, part.name) for part in overview.parts for group, vms in part.groups]
        self.groups: dict[str, str] = {}  # by field name
        for index, (group, vms, name) in enumerate(groups[:MAX_GROUPS]):
            field = f"name_{index}"
            self.groups[field] = group
            self.fields[field] = forms.CharField(
                label=f"{group} ({pluralize(vms, 'VM')})",
                required=False,
                max_length=60,
                initial=name,
                widget=forms.TextInput(attrs={"autocomplete": "off"}),
            )

    def get_split(self) -> ClusterSplit:
        """Return the entered assignment of VM groups to clusters. Call ``is_valid()`` first.

        If a group's field is empty, its cluster is named after the group.
        """
        values = self.cleaned_data
        entered = {group: values[field] for field, group in self.groups.items()}
        names = {group: name for group, name in entered.items() if name and name != group}
        # Keep the stored names of groups that the form did not show.
        others = {group: name for group, name in self.split.names.items() if group not in entered}
        return ClusterSplit(by=values["by"], names={**others, **names})


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Compare several clusters with a single one. POST saves how the VMs are split."""
    opened = open_plan(request, code)
    overview, _ = overview_of(opened)
    is_posted = request.method == "POST"
    form = SplitForm(request.POST if is_posted else take_input(request), overview=overview)
    if is_posted and form.is_valid():
        split = form.get_split()
        change_settings(opened.row, lambda settings: replace(settings, clusters=split))
        return redirect(request.path)
    clusters = overview.clusters.apart
    context = {
        **page_context(opened, overview),
        "form": form,
        "currency": overview.settings.costs.currency,
        "databases": next((cluster for cluster in clusters if DATABASES in cluster.groups), None),
        "can_create": opened.editable and 1 < len(overview.parts) <= MAX_CLUSTERS,
    }
    return render(request, "design/nodes/clusters.html", context)


@plan_page
@require_POST
def create(request: PageRequest, code: UUID) -> HttpResponse:
    """Create a separate plan for each cluster that the VMs have been distributed to."""
    opened = open_plan(request, code, for_team=True)
    overview, _ = overview_of(opened)
    if not 1 < len(overview.parts) <= MAX_CLUSTERS:
        messages.error(
            request, "No plans were created because the VMs are not split into multiple clusters."
        )
        return redirect("plan-servers-clusters", code)
    rows = create_clusters(row=opened.row, plan=opened.plan, by=request.user)
    names = and_list(part.name for part in overview.parts)
    message = f"Created {pluralize(len(rows), 'plan')} with a shared proposal: {names}."
    messages.success(
        request, f"{message} The original plan still contains all VMs and is unchanged."
    )
    _report_kept_hardware(request, [row.document for row in rows], opened.plan)
    return redirect(rows[0])


def _report_kept_hardware(request: PageRequest, clusters: list[Plan], whole: Plan) -> None:
    equipment = kept_equipment(whole)
    if equipment and all(kept_equipment(cluster) == equipment for cluster in clusters):
        messages.info(
            request,
            "The clusters share the client's equipment, and any free space on the array was "
            "divided by their data. Enter the real names, addresses and ports in each plan.",
        )
    elif equipment:
        messages.warning(
            request,
            "The client's array or switches could not be copied to every cluster. Mark what the "
            "client owns on the Storage and Networking steps of each plan.",
        )
    if names := hosts_no_longer_kept(clusters, whole):
        messages.warning(
            request,
            f"“Becomes a node” was cleared for {join_names(names)}. A cluster can keep hosts only "
            "if its existing hosts run no other cluster's VMs. Check that, and then select the "
            "option again on the Nodes step.",
        )
