"""Filling in details, which leave an order alone, and real changes, which do not."""

from functools import partial

from tests.second_week.order.projects import ARRAY_MODEL
from tests.second_week.person import main_form

SERVER_MODEL = "nodes/*/model"


def enter_model(year):
    """Fill in a blank model. It is often the server's, which the product asks for."""
    row = _choose_plan(year)
    paths = [path for path in year.blank_models if (row, path) not in year.models]
    path = year.choose([*paths, paths[0], paths[0]])
    model = f"Fabrikam M{year.new_number()}"
    if path == SERVER_MODEL and year.choose(["wizard", "API"]) == "wizard":
        _enter_server_in_wizard(year, row, model)
    else:
        year.edit_plan(row, partial(_set, path, model))
    year.models.add((row, path))


def enter_firmware(year):
    paths = ["storage/arrays/*/firmware"]
    if SERVER_MODEL in year.blank_models:
        paths += ["nodes/*/firmware", "nodes/*/nics/*/firmware"]
    edit = partial(_set, year.choose(paths), f"22.{year.new_number()}")
    year.edit_plan(_choose_plan(year), edit)


def enter_name(year):
    """Name the backup product, or the cluster if it is a new one."""
    paths = ["operations/backup_product"]
    if SERVER_MODEL in year.blank_models:
        paths += ["cluster/name"] * 2
    edit = partial(_set, year.choose(paths), f"NAME{year.new_number()}")
    year.edit_plan(_choose_plan(year), edit)


def make_real_change(year):
    """Order more memory or storage, or replace a model that the client has accepted."""
    row = _choose_plan(year)
    new_values = {"storage/arrays/*/usable_gib": 40_000, "nodes/*/memory_gib": 1024}
    for path in (SERVER_MODEL, ARRAY_MODEL):
        if (row, path) in year.accepted_models:
            new_values[path] = "Contoso X9"
    path = year.choose(list(new_values))
    holder, field = _fields(year.read_plan(row), path)[0]
    year.edit_plan(row, partial(_set, path, new_values[path]))
    year.real_change = row, partial(_set, path, holder[field])


def undo_real_change(year):
    year.edit_plan(*year.real_change)
    year.real_change = None


def _choose_plan(year):
    rows = year.clusters
    if not year.is_accepted:
        rows = [row for clusters in year.options.values() for row in clusters]
    return rows[year.choose(range(len(rows)))] if len(rows) > 1 else rows[0]


def _enter_server_in_wizard(year, row, model):
    form = year.open("plan-wizard", "nodes", row=row).get_element_by_id("answers")
    *_, field = (name for name in form.fields if name.endswith("_product"))
    review = year.person.submit(form, {"servers": "known", field: model}).page
    if review is not None:
        year.save(main_form(review), {})
    for node in year.read_plan(row)["nodes"]:
        assert node["model"], f"{node['name']} did not get the model"


def _set(path, value, document):
    for holder, field in _fields(document, path):
        holder[field] = value


def _fields(document, path):
    """Return each object at a path, with the name of its field. ``*`` stands for a whole list."""
    *steps, field = path.split("/")
    holders = [document]
    for step in steps:
        if step == "*":
            holders = [member for members in holders for member in members]
        else:
            holders = [holder[step] for holder in holders]
    return [(holder, field) for holder in holders]
