"""Updates NetBox after a plan's title has changed."""

from planner.engine.documents.netbox.objects import KINDS, Item, Objects, Value, Values, slug
from planner.engine.documents.netbox.rest import TAGS, NetBox


def rename(netbox: NetBox, old: Objects, new: Objects) -> None:
    """Rename the NetBox tag and objects that are named after a plan's former title.

    ``old`` and ``new`` come from the same plan under its two titles, so their items pair up in
    order. Only the common models need this, because the sync updates all others.
    """
    item_pairs: list[tuple[Item, Item]] = []
    for kind, model in KINDS.items():
        if model.common:
            item_pairs += zip(old.items[kind].values(), new.items[kind].values(), strict=True)
    _rename_object(netbox, TAGS, old.tag, {"name": new.tag, "slug": slug(new.tag)})
    for old_item, new_item in item_pairs:
        path = KINDS[old_item.kind].path
        _rename_object(netbox, path, old_item.values.get("name"), new_item.values)


def _rename_object(netbox: NetBox, path: str, old_name: Value, new_values: Values) -> None:
    if old_name == new_values.get("name"):
        return
    changes: Values = {
        field: new_values[field] for field in ("name", "slug") if field in new_values
    }
    rows = list(netbox.read(path, "name", [old_name], ("id",)))
    if rows:
        netbox.change(path, [{"id": row["id"], **changes} for row in rows])
