"""The Storage page: arrays, volumes and the drives of the nodes."""

from planner.web.grid.section import tab_view

page = tab_view("storage", "design/storage.html")
