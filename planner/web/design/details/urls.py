"""URL routes for the details of a plan's hardware and cluster."""

from django.urls import path

from planner.web.design.details import cluster, library, network_layout, networks, servers, storage
from planner.web.design.nodes import clusters, server_choice

urlpatterns = [
    path("servers/", servers.page, name="plan-servers"),
    path("servers/choice/", server_choice.page, name="plan-servers-choice"),
    path("servers/create/", server_choice.create_nodes, name="plan-servers-create"),
    path("servers/clusters/", clusters.page, name="plan-servers-clusters"),
    path("servers/clusters/create/", clusters.create, name="plan-servers-clusters-create"),
    path("servers/library/", library.page, name="plan-servers-library"),
    path("servers/library/add/", library.add_template, name="plan-servers-library-add"),
    path("servers/<slug:tab>/", servers.page, name="plan-servers-tab"),
    path("networks/", networks.page, name="plan-networks"),
    path("networks/layout/", network_layout.complete, name="plan-networks-layout"),
    path("networks/<slug:tab>/", networks.page, name="plan-networks-tab"),
    path("storage/", storage.page, name="plan-storage"),
    path("storage/<slug:tab>/", storage.page, name="plan-storage-tab"),
    path("cluster/", cluster.page, name="plan-cluster"),
    path("cluster/<slug:tab>/", cluster.page, name="plan-cluster-tab"),
]
