"""Exports a plan as CSV files for NetBox 4 bulk import, one per model, numbered in import order.

The set in ``REDUCED_FILES`` is enough for a NetBox instance with a single client, and external
programs rely on its file names. The columns match NetBox's import forms (``forms/bulk_import.py``
in each of its apps).
"""

import io
from collections.abc import Collection
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from planner.engine.core.plan import Plan
from planner.engine.documents.content.document import NO_BREAK
from planner.engine.documents.netbox.mapping import BASE_UNIT, netbox_objects
from planner.engine.documents.netbox.objects import KINDS, TAG_COLOR, Item, Value, slug
from planner.engine.importers.table_export import csv_text
from planner.engine.importers.text_tables import escape_formula

Row = dict[str, str]
ZIP_TIMESTAMP = (1980, 1, 1, 0, 0, 0)  # fixed timestamp, so that the ZIP file is reproducible
FILES = {kind: f"{number:02}-{kind}" for number, kind in enumerate(("tags", *KINDS), 1)}
# Other clients may use the same names for these objects, so the files refer to them by their unique
# description.
KINDS_BY_DESCRIPTION = ("clusters", "devices", "virtual-machines", "vlans")
REDUCED_FILES = {  # the kind and the columns of each file
    "01-sites": ("sites", "name slug status"),
    "02-manufacturers": ("manufacturers", "name slug"),
    "03-device-types": ("device-types", "manufacturer model slug u_height"),
    "04-device-roles": ("device-roles", "name slug color"),
    "05-devices": ("devices", "name role manufacturer device_type site status serial"),
    "06-interfaces": ("interfaces", "device name type wwn lag"),
    "07-cables": (
        "cables",
        "side_a_device side_a_type side_a_name side_b_device side_b_type side_b_name status "
        "label color length length_unit",
    ),
    "08-vlans": ("vlans", "vid name status site"),
    "09-prefixes": ("prefixes", "prefix status vlan vlan_site description"),
    "10-ip-addresses": ("ip-addresses", "address status device interface description"),
}
SIDES = {"a_terminations": "side_a", "b_terminations": "side_b"}
OWNERS = {"interfaces": "device", "vm-interfaces": "virtual_machine"}


def netbox_files(plan: Plan, base_unit: int = BASE_UNIT) -> dict[str, list[Row]]:
    """Return the rows of every NetBox import file by file name, in import order."""
    objects = netbox_objects(plan, base_unit)
    tag = slug(objects.tag)
    tag_row = {"name": objects.tag, "slug": tag, "color": TAG_COLOR, "weight": "1000"}
    files = {FILES["tags"]: [tag_row]}
    flag_by_address = {}
    for _, field, address in objects.primary:
        flag_by_address[address] = "is_oob" if field == "oob_ip" else "is_primary"
    for kind, items in objects.items.items():
        rows = []
        for item in items.values():
            row = _row(item)
            if flag := flag_by_address.get(item):
                row[flag] = "true"
            if not KINDS[kind].common:  # Common objects, such as manufacturers, belong to no plan.
                row["tags"] = tag
            rows.append(row)
        files[FILES[kind]] = rows
    return files


def few_netbox_files(plan: Plan) -> dict[str, list[Row]]:
    """Return the rows of the import files in ``REDUCED_FILES``, keyed by file name.

    These files are suitable only for a NetBox instance that holds a single client's data, because
    they identify devices and VLANs by values that another client could also use.
    """
    items = netbox_objects(plan).items
    files = {}
    for name, (kind, columns) in REDUCED_FILES.items():
        rows = []
        for item in items[kind].values():
            cells = _row(item, by_description=()) | _site_of_vlan(item)
            if kind == "ip-addresses" and not cells.get("device"):
                continue  # the address of a VM or of the cluster
            rows.append({column: cells.get(column, "") for column in columns.split()})
        files[name] = rows
    return files


def _site_of_vlan(item: Item) -> Row:
    """Return the CSV column that names the site of a VLAN, given the VLAN or its IP prefix.

    A VLAN's site is the scope of its group. Return {} if the VLAN is shared by all sites, and for
    any other kind of item.
    """
    vlan = item.values.get("vlan") if item.kind == "prefixes" else item
    group = vlan.values.get("group") if isinstance(vlan, Item) else None
    site = group.values.get("scope") if isinstance(group, Item) else None
    column = "vlan_site" if item.kind == "prefixes" else "site"
    return {column: _text(site)} if isinstance(site, Item) else {}


def netbox_zip(plan: Plan, *, every: bool = False, base_unit: int = BASE_UNIT) -> bytes:
    """Return the non-empty import files as a ZIP file.

    The ZIP file has the reduced set in ``REDUCED_FILES`` unless ``every`` is true.
    """
    files = netbox_files(plan, base_unit) if every else few_netbox_files(plan)
    buffer = io.BytesIO()
    with ZipFile(buffer, "w", ZIP_DEFLATED) as archive:
        for name, rows in files.items():
            if rows:
                archive.writestr(ZipInfo(f"{name}.csv", ZIP_TIMESTAMP), _csv(rows))
    return buffer.getvalue()


def _csv(rows: list[Row]) -> str:
    columns = list(dict.fromkeys(column for row in rows for column in row))
    cells = ([row.get(column, "") for column in columns] for row in rows)
    return csv_text([columns, *cells], _escape_for_netbox)


def _escape_for_netbox(text: str) -> str:
    """Prefix text with a non-breaking space if a spreadsheet would treat it as a formula.

    NetBox strips whitespace from each cell (``parse_csv``), whereas the apostrophe used in our
    other CSV files would become part of the name.
    """
    return text if escape_formula(text) == text else f"{NO_BREAK}{text}"


def _row(item: Item, by_description: Collection[str] = KINDS_BY_DESCRIPTION) -> Row:
    """Return the CSV row for a NetBox item.

    ``by_description`` lists the NetBox models whose objects the row refers to by description
    instead of by name.
    """
    row: Row = {}
    for name, value in (item.initial | item.values).items():
        if name in SIDES and isinstance(value, tuple):
            side = SIDES[name]
            row |= _interface_cells(value[0], f"{side}_", f"{side}_name", by_description)
            row[f"{side}_type"] = "dcim.interface"
        elif name == "assigned_object" and isinstance(value, Item):
            row |= _interface_cells(value, "", "interface", by_description)
        elif name == "scope" and isinstance(value, Item):
            row |= {"scope_type": "dcim.site", "scope_name": _text(value)}
        elif name == "device_type" and isinstance(value, Item):
            row |= {"manufacturer": _text(value.values["manufacturer"]), name: _text(value)}
        elif name == "vlan" and isinstance(value, Item):
            row |= {"vlan_group": _text(value.values["group"]), name: _text(value.values["vid"])}
        elif name not in ("assigned_object", "scope"):  # These two have no column while empty.
            row[_column(name, value, by_description)] = _text(value, by_description)
    return row


def _interface_cells(
    interface: Item, owner_prefix: str, name_column: str, by_description: Collection[str]
) -> Row:
    """Return the two CSV cells that identify an interface: its owner (device or VM) and name."""
    owner_field = OWNERS[interface.kind]
    owner = interface.values[owner_field]
    owner_column = _column(owner_prefix + owner_field, owner, by_description)
    return {owner_column: _text(owner, by_description), name_column: _text(interface)}


def _column(name: str, value: Value, by_description: Collection[str]) -> str:
    """Return the CSV column name for a field.

    The name gets the suffix ".description" if the field refers to objects of a model in
    ``by_description``, which NetBox then looks up by their description.
    """
    is_vlan = name in ("untagged_vlan", "tagged_vlans") and "vlans" in by_description
    is_described = isinstance(value, Item) and value.kind in by_description
    return f"{name}.description" if is_vlan or is_described else name


def _text(value: Value, by_description: Collection[str] = KINDS_BY_DESCRIPTION) -> str:
    if isinstance(value, tuple):
        return ",".join(_text(item, by_description) for item in value)
    if isinstance(value, Item):
        if value.kind in by_description:
            return str(value.initial["description"])
        field = "model" if value.kind == "device-types" else "name"
        return str(value.values[field])
    if isinstance(value, bool):
        return str(value).lower()
    if value is None:
        return ""
    return value if isinstance(value, str) else f"{value:.12g}"
