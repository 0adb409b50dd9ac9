"""The tab for node hardware, certification, and values recorded on site."""

from planner.web.parts.grid.section import tab_view

page = tab_view("servers", "design/details/servers.html")
