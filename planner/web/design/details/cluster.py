"""The tabs for the Windows Server version, cluster settings, quorum and operations."""

from planner.web.parts.grid.section import tab_view

page = tab_view("cluster", "design/details/cluster.html")
