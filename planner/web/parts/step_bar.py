"""An entry in the bar below the header, which lists the pages of the current stage."""

from typing import NamedTuple

from planner.web.parts.stages.mark import Mark


class Stop(NamedTuple):
    """In the wizard, ``url`` is relative to the plan, which may not exist yet."""

    slug: str
    title: str
    url: str
    mark: Mark
    is_current: bool = False
