"""How an analysis refers to a value that it needs from the plan."""

PlanField = tuple[str, str]  # the path of an object in the plan, and the name of its field
