"""Brings NetBox in line with a plan's objects, or previews the changes in a dry run."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import count

from planner.documents.netbox.batches import Write, send_in_batches
from planner.documents.netbox.identities import IDENTITIES
from planner.documents.netbox.objects import (
    KINDS,
    SHORT,
    TAG_COLOUR,
    Item,
    Objects,
    format_object_count,
    slug,
    truncate_with_hash,
)
from planner.documents.netbox.payloads import referenced_items, to_payload
from planner.documents.netbox.rest import TAGS, NetBox, Row
from planner.documents.netbox.result import ObjectChange, Result, describe_change
from planner.documents.netbox.rows import ENDS, by_key, current, differences, keys, marks, text

PRIMARY = ("primary_ip4", "primary_ip6", "oob_ip")
ADDRESSED = ("devices", "virtual-machines")  # kinds that have the PRIMARY fields
COMMON_FIELDS = ("id", "display", "tags", "device")  # fields read for every object


class Sync:
    """Compares a plan with NetBox one model at a time, applying changes if ``writes`` is true."""

    def __init__(
        self,
        netbox: NetBox,
        objects: Objects,
        *,
        writes: bool = False,
        on_progress: Callable[[str], object] = lambda _: None,
    ) -> None:
        self.netbox = netbox
        self.objects = objects
        self.writes = writes
        self.on_progress = on_progress
        self.result = Result(refused=list(objects.left_out))
        self.ids: dict[Item, int] = {}  # in a dry run, new objects get negative IDs
        self.rows: dict[str, dict[int, Row]] = {kind: {} for kind in KINDS}
        self.new_device_ids: set[int] = set()  # NetBox adds their ports from templates
        self.unread_kinds: set[str] = set()  # kinds with objects that could not be looked up
        self.blocked: set[Item] = set()
        self.new: set[Item] = set()
        self.assigned_elsewhere: set[Item] = set()  # IP addresses of another interface
        self.dry_run_ids = count(-1, -1)
        self.is_site_pending = False  # whether the cluster's site still has to be set
        self.tag_exists = False  # whether NetBox has the plan's tag
        self.tag = slug(objects.tag)

    def run(self) -> Result:
        self.tag_exists = any(self.netbox.read(TAGS, "slug", [self.tag], ("id",)))
        if self.writes and not self.tag_exists:
            tag = {"name": self.objects.tag, "slug": self.tag, "color": TAG_COLOUR}
            self.netbox.create(TAGS, [tag])
        for kind in KINDS:
            self._sync_model(kind, list(self.objects.items[kind].values()))
        if self.is_site_pending:
            self._sync_model("clusters", list(self.objects.items["clusters"].values()))
        self._set_primary()
        return self.result

    def _sync_model(self, kind: str, items: list[Item]) -> None:
        """Update or create the NetBox objects for the planned ``items`` of the model ``kind``.

        This takes several passes, because an item may refer to another item of the same model that
        has to be created first.
        """
        items = [item for item in items if self._check_dependencies(item)]
        existing_rows = self._find(kind, items)
        new = {item for item in items if item not in existing_rows and item not in self.blocked}
        while True:
            updatable = [item for item in existing_rows if self._can_refer(item)]
            self._change(kind, [(item, existing_rows.pop(item)) for item in updatable])
            creatable = [item for item in items if item in new and self._can_refer(item)]
            new.difference_update(creatable)
            self._create(kind, creatable)
            if not updatable and not creatable:
                break
        for item in (*existing_rows, *new):
            self._refuse(item, "depends on an object that is missing from NetBox")

    def _check_dependencies(self, item: Item) -> bool:
        """Return whether all objects that a planned item refers to exist in NetBox.

        References to objects of the same NetBox model as the item are not checked. If an object is
        missing, the item is listed as refused in the sync result.
        """
        missing = [
            reference
            for reference in referenced_items(item)
            if reference.kind != item.kind and reference not in self.ids
        ]
        if missing:
            self.unread_kinds.add(item.kind)
            self._refuse(
                item,
                f"depends on {KINDS[missing[0].kind].one} {missing[0].name}, which is missing "
                "from NetBox",
            )
        return not missing

    def _can_refer(self, item: Item) -> bool:
        return all(reference in self.ids for reference in referenced_items(item))

    def _refuse(self, item: Item, reason: str) -> None:
        self.result.refused.append(f"{KINDS[item.kind].one} {item.name}: {reason}")

    def _find(self, kind: str, items: list[Item]) -> dict[Item, Row]:
        """Map each planned item of the model ``kind`` to its existing NetBox object, if any.

        Objects that have this plan's tag but match no item are recorded in ``result.obsolete``.
        """
        payloads = {item: to_payload(item.values, self.ids) for item in items}
        rows = self._read(kind, payloads)
        row_by_item: dict[Item, Row] = {}
        for key in IDENTITIES[kind].keys:
            free = [row for row in rows.values() if not key.own or self._is_own(row)]
            existing = by_key(free, ENDS if kind == "cables" else key.fields)
            for item, payload in payloads.items():
                row = next(
                    (
                        existing[lookup]
                        for lookup in keys(payload, key.fields)
                        if lookup in existing
                    ),
                    None,
                )
                if row and item not in row_by_item and row["id"] in rows:
                    row_by_item[item] = rows.pop(row["id"])
        self.ids |= {item: row["id"] for item, row in row_by_item.items()}
        self.rows[kind] |= {row["id"]: row for row in row_by_item.values()}
        self._resolve_conflicts(kind, payloads, list(rows.values()))
        if kind not in self.unread_kinds:
            self.result.obsolete[kind] += [row for row in rows.values() if self.tag in marks(row)]
        return {item: row for item, row in row_by_item.items() if item not in self.blocked}

    def _read(self, kind: str, payloads: Mapping[Item, Row]) -> dict[int, Row]:
        """Fetch the NetBox objects of the model ``kind`` that may belong to the plan, by ID.

        These are the objects that could match a planned item or that have this plan's tag.
        ``payloads`` maps each planned item to its API payload.
        """
        identity = IDENTITIES[kind]
        values = {payload.get(identity.by) for payload in payloads.values()}
        if kind == "cables":
            devices = (end.values["device"] for item in payloads for end in referenced_items(item))
            values = {self.ids[device] for device in devices if isinstance(device, Item)}
        filter_values = [value for value in values if isinstance(value, str) or (value or 0) > 0]
        fields = {name for item, payload in payloads.items() for name in (*item.values, *payload)}
        fields |= {*COMMON_FIELDS, *(PRIMARY if kind in ADDRESSED else ())}
        path = KINDS[kind].path
        rows = {
            row["id"]: row for row in self.netbox.read(path, identity.filter, filter_values, fields)
        }
        if self.tag_exists and not KINDS[kind].common:
            rows |= {row["id"]: row for row in self.netbox.read(path, "tag", [self.tag], fields)}
        return rows

    def _resolve_conflicts(
        self, kind: str, payloads: Mapping[Item, Row], others: Sequence[Row]
    ) -> None:
        """Adjust planned items whose port, rack unit or VLAN name is already taken in NetBox.

        ``payloads`` maps the planned items to their API payloads, and ``others`` are the NetBox
        objects that match no item. A conflicting cable is skipped, a device loses its rack
        position, and a VLAN gets its ID appended to its name.
        """
        fields = {"cables": ENDS, "devices": ("rack", "position"), "vlans": ("group", "name")}
        occupants = by_key(others, fields[kind]) if kind in fields else {}
        for item, payload in payloads.items() if occupants else ():
            row = next(
                (occupants[key] for key in keys(payload, fields[kind]) if key in occupants), None
            )
            if row is None:
                continue
            if kind == "cables":
                self.blocked.add(item)
                self._refuse(
                    item,
                    f"the port is already connected to another cable in NetBox ({row['display']})",
                )
            elif kind == "devices":
                unit = f"rack unit {item.values.pop('position'):g} for {item.name}"
                self.result.refused.append(
                    f"{unit}: already occupied by {row['display']} in NetBox"
                )
                del item.values["face"]
            else:  # two plans may use the same VLAN name, so append the VLAN ID
                item.values["name"] = truncate_with_hash(
                    f"{item.values['name']} {item.values['vid']}", SHORT
                )

    def _change(self, kind: str, pairs: Sequence[tuple[Item, Row]]) -> None:
        if KINDS[kind].common:
            self.result.unchanged += len(pairs)
            return
        patches: list[tuple[Item, Row]] = []
        for item, row in pairs:
            new = differences(row, to_payload(item.values, self.ids))
            is_from_template = not marks(row) and current(row.get("device")) in self.new_device_ids
            patch: Row = {}
            if not new:
                self.result.unchanged += 1
            elif self._is_own(row) or is_from_template:
                patch = dict(new)
                self.result.changed.append(describe_change(item, row, new))
            elif "assigned_object_id" in new:
                self.assigned_elsewhere.add(item)
                self._refuse(item, f"already exists in NetBox and is assigned to {_owner(row)}")
                continue
            else:
                self.result.others.append(describe_change(item, row, new))
            is_shared = bool(marks(row)) and self.tag not in marks(row)
            self.result.shared += is_shared
            if is_from_template or is_shared:
                patch["tags"] = [
                    *({"slug": tag["slug"]} for tag in row["tags"]),
                    {"slug": self.tag},
                ]
            if patch:
                patches.append((item, {"id": row["id"], **patch}))
        if self.writes:
            self._clear_blocking_values(kind, [patch for _, patch in patches])
            self._send(self._recreate_moved_cables(kind, patches), partial(self._patch, kind))

    def _clear_blocking_values(self, kind: str, patches: Sequence[Row]) -> None:
        """Temporarily clear the NetBox values that would make the given updates fail.

        For example, two devices cannot swap rack units until their positions have been cleared.
        """
        if kind == "clusters" and not self.is_site_pending:  # its nodes change site afterward
            for patch in patches:
                if "scope_id" in patch:
                    patch |= {"scope_type": None, "scope_id": None}
                    self.is_site_pending = True
        if kind == "devices":  # two devices may swap rack units
            moved = [
                {"id": patch["id"], "position": None} for patch in patches if "position" in patch
            ]
            if len(moved) > 1:
                self._patch(kind, moved)
        if kind == "ip-addresses":  # NetBox cannot reassign a primary IP address
            ids = {patch["id"] for patch in patches if "assigned_object_id" in patch}
            for owner in ADDRESSED:
                for row in self.rows[owner].values():
                    cleared_fields = {
                        name: None for name in PRIMARY if current(row.get(name)) in ids
                    }
                    if cleared_fields:
                        self._patch(owner, [{"id": row["id"], **cleared_fields}])
                        row |= cleared_fields

    def _recreate_moved_cables(
        self, kind: str, patches: Sequence[tuple[Item, Row]]
    ) -> Sequence[tuple[Item, Row]]:
        """Delete and recreate cables if several change ports, and return the other updates.

        ``patches`` holds (planned item, update payload) pairs. Cables cannot swap ports through
        updates, because NetBox does not allow a cable to be disconnected temporarily.
        """
        moved = [(item, patch) for item, patch in patches if patch.keys() & set(ENDS)]
        if kind != "cables" or len(moved) < 2:
            return patches
        self.netbox.delete(KINDS[kind].path, [patch for _, patch in moved])
        for item, row in self._send_new(kind, [item for item, _ in moved]).items():
            self.ids[item] = row["id"]
            self.rows[kind][row["id"]] = row
        return [patch for patch in patches if patch not in moved]

    def _create(self, kind: str, items: Sequence[Item]) -> None:
        if self.writes:
            created_rows = self._send_new(kind, items)
        else:
            created_rows = {item: {"id": next(self.dry_run_ids)} for item in items}
        for item, row in created_rows.items():
            self.new.add(item)
            self.ids[item] = row["id"]
            self.rows[kind][row["id"]] = row
            self.result.created[kind].append(item.name)
        if kind == "devices" and self.writes:
            self.new_device_ids |= {row["id"] for row in created_rows.values()}
        if created_rows and self.writes:
            self.on_progress(f"Created {format_object_count(kind, len(created_rows))}")

    def _send_new(self, kind: str, items: Sequence[Item]) -> dict[Item, Row]:
        tags = {} if KINDS[kind].common else {"tags": [{"slug": self.tag}]}
        rows = [(item, to_payload(item.first | item.values, self.ids) | tags) for item in items]
        return self._send(rows, partial(self.netbox.create, KINDS[kind].path))

    def _send(self, rows: Sequence[tuple[Item, Row]], write: Write) -> dict[Item, Row]:
        """Write the rows, record those that NetBox refuses, and return its other responses."""
        responses, refused = send_in_batches(rows, write)
        for item, reason in refused.items():
            self._refuse(item, reason)
        return responses

    def _set_primary(self) -> None:
        """Set the primary and out-of-band IP addresses of devices and VMs.

        This runs last, because NetBox requires the addresses to be assigned to an interface first.
        """
        patches: dict[str, dict[Item, Row]] = defaultdict(lambda: defaultdict(dict))
        for owner, name, address in self.objects.primary:
            row = self.rows[owner.kind].get(self.ids.get(owner, 0))
            if row is None or address not in self.ids or address in self.assigned_elsewhere:
                continue
            if owner in self.new:
                patches[owner.kind][owner][name] = self.ids[address]
            elif self._is_own(row) and current(row.get(name)) != self.ids[address]:
                patches[owner.kind][owner][name] = self.ids[address]
                texts = {name: (text(row.get(name)), address.name)}
                self.result.changed.append(ObjectChange(owner.kind, owner.name, texts))
        for kind, changes in patches.items():
            rows = [(owner, {"id": self.ids[owner], **patch}) for owner, patch in changes.items()]
            if self.writes:
                self._send(rows, partial(self._patch, kind))

    def _patch(self, kind: str, rows: list[Row]) -> None:
        self.netbox.change(KINDS[kind].path, rows)

    def _is_own(self, row: Row) -> bool:
        """Return whether a NetBox object is tagged as belonging to this plan and no other plan."""
        return marks(row) == {self.tag}


def _owner(address: Row) -> str:
    """Return the device or VM and the interface that an IP address is assigned to, as text."""
    port = address.get("assigned_object") or {}
    owner = port.get("device") or port.get("virtual_machine") or {"display": "no interface"}
    return f"{owner['display']} {port.get('display', '')}".strip()
