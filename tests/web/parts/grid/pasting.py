"""Pastes rows into a grid."""

from django.http import QueryDict

from planner.web.parts.grid import lists
from planner.web.parts.grid.paste import paste_into_grid
from tests.support.builders import a_node, a_plan


def put(text, spec=lists.VMS, plan=None, **posted):
    """Paste ``text`` into the grid that ``spec`` defines, and return (values, messages).

    ``values`` holds the resulting non-empty form values by input name, and ``messages`` holds the
    notices for the user, except for the used columns. ``posted`` is further form data to send.
    """
    plan = plan or a_plan(a_node("HV01"))
    data = QueryDict(mutable=True)
    data.update({f"{spec.name}-total": "0", f"{spec.name}-text": text})
    data.update({key.replace("__", "-"): value for key, value in posted.items()})
    new, said = paste_into_grid(data, spec.fit_to_plan(plan), plan)
    said = [each for each in said if not each.startswith("Columns used: ")]
    start = f"{spec.name}-"
    return {key.removeprefix(start): value for key, value in new.items() if value}, said
