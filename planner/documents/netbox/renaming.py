"""Updates NetBox after a plan's title has changed."""

from collections.abc import Mapping

from planner.documents.netbox.objects import KINDS, Objects, Value, slug
from planner.documents.netbox.rest import TAGS, NetBox


def rename(netbox: NetBox, old: Objects, new: Objects) -> None:
    """Rename the NetBox tag and objects that are named after a plan's former title."""
    pairs: list[tuple[str, Mapping[str, Value], Mapping[str, Value]]] = [
        (TAGS, {"name": old.tag}, {"name": new.tag, "slug": slug(new.tag)})
    ]
    for kind, model in KINDS.items():
        if model.common:
            items = zip(old.items[kind].values(), new.items[kind].values(), strict=True)
            pairs += [(model.path, before.values, after.values) for before, after in items]
    for path, before, after in pairs:
        if before.get("name") != after.get("name"):
            names = {name: after[name] for name in ("name", "slug") if name in after}
            rows = list(netbox.read(path, "name", [before["name"]], ("id",)))
            if rows:
                netbox.change(path, [{"id": row["id"], **names} for row in rows])
