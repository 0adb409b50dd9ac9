"""Brings NetBox in line with a plan's objects, or previews the changes in a dry run.

An *item* is an object that the plan calls for, a *row* is an object in NetBox, and a *kind* is a
NetBox model. For each kind in dependency order, the sync matches items with rows, adjusts the items
that conflict with other rows, and then updates or creates what differs. Rows are tagged with the
plans that they belong to, and a row is the plan's *own* if it has only this plan's tag.
"""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import count

from planner.engine.documents.netbox.batches import Write, send_in_batches
from planner.engine.documents.netbox.identities import IDENTITIES
from planner.engine.documents.netbox.objects import (
    KINDS,
    MAX_SHORT_NAME,
    TAG_COLOR,
    Item,
    Objects,
    format_object_count,
    slug,
    truncate_with_hash,
)
from planner.engine.documents.netbox.payloads import referenced_items, to_payload
from planner.engine.documents.netbox.rest import TAGS, NetBox, Row
from planner.engine.documents.netbox.result import ObjectChange, Result, describe_change
from planner.engine.documents.netbox.rows import (
    CABLE_END_FIELDS,
    as_payload_value,
    differences,
    find_row,
    index_rows,
    plan_tags,
    text,
)

PRIMARY_IP_FIELDS = ("primary_ip4", "primary_ip6", "oob_ip")
KINDS_WITH_PRIMARY_IP = ("devices", "virtual-machines")
# The fields in which two objects of a kind must differ.
UNIQUE_FIELDS = {
    "cables": CABLE_END_FIELDS,
    "devices": ("rack", "position"),
    "vlans": ("group", "name"),
}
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
        self.created: set[Item] = set()
        self.assigned_elsewhere: set[Item] = set()  # IP addresses of another interface
        self.dry_run_ids = count(-1, -1)
        self.is_site_pending = False  # whether the cluster's site still has to be set
        self.tag_exists = False  # whether NetBox has the plan's tag
        self.tag = slug(objects.tag)

    def run(self) -> Result:
        self.tag_exists = any(self.netbox.read(TAGS, "slug", [self.tag], ("id",)))
        if self.writes and not self.tag_exists:
            tag = {"name": self.objects.tag, "slug": self.tag, "color": TAG_COLOR}
            self.netbox.create(TAGS, [tag])
        for kind in KINDS:
            self._sync_model(kind, list(self.objects.items[kind].values()))
        if self.is_site_pending:  # The nodes have moved by now, so the cluster can follow them.
            self._sync_model("clusters", list(self.objects.items["clusters"].values()))
        self._set_primary()
        return self.result

    def _sync_model(self, kind: str, items: list[Item]) -> None:
        """Update or create the NetBox objects for the planned ``items`` of the model ``kind``.

        This takes several passes, because an item may refer to another item of the same model that
        has to be created first.
        """
        items = [item for item in items if self._check_dependencies(item)]
        payloads = {item: to_payload(item.values, self.ids) for item in items}
        row_by_item, other_rows = self._match(kind, payloads)
        if kind not in self.unread_kinds:  # Otherwise, a row may belong to a refused item.
            self.result.obsolete[kind] += [row for row in other_rows if self.tag in plan_tags(row)]
        skipped = self._resolve_conflicts(kind, payloads, other_rows)
        existing_rows = {item: row for item, row in row_by_item.items() if item not in skipped}
        new = {item for item in items if item not in row_by_item and item not in skipped}
        while True:
            updatable = [item for item in existing_rows if self._references_exist(item)]
            self._change(kind, [(item, existing_rows.pop(item)) for item in updatable])
            creatable = [item for item in items if item in new and self._references_exist(item)]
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

    def _references_exist(self, item: Item) -> bool:
        return all(reference in self.ids for reference in referenced_items(item))

    def _refuse(self, item: Item, reason: str) -> None:
        self.result.refused.append(f"{KINDS[item.kind].one} {item.name}: {reason}")

    def _match(self, kind: str, payloads: Mapping[Item, Row]) -> tuple[dict[Item, Row], list[Row]]:
        """Find and remember the existing row of each item. Also return the rows that match none."""
        unmatched = self._read(kind, payloads)
        row_by_item: dict[Item, Row] = {}
        for key in IDENTITIES[kind].keys:
            candidates = list(unmatched.values())
            if key.own:
                candidates = [row for row in candidates if self._is_own(row)]
            # An existing cable matches with either of its ends.
            index = index_rows(candidates, CABLE_END_FIELDS if kind == "cables" else key.fields)
            for item, payload in payloads.items():
                match = find_row(index, payload, key.fields)
                if match and item not in row_by_item and match["id"] in unmatched:
                    row_by_item[item] = unmatched.pop(match["id"])
        for item, row in row_by_item.items():
            self._remember(item, row)
        return row_by_item, list(unmatched.values())

    def _remember(self, item: Item, row: Row) -> None:
        """Record which NetBox object a planned item is, so that other items can refer to it."""
        self.ids[item] = row["id"]
        self.rows[item.kind][row["id"]] = row

    def _read(self, kind: str, payloads: Mapping[Item, Row]) -> dict[int, Row]:
        """Fetch the objects that could match a planned item or have the plan's tag, by ID."""
        fields = set(COMMON_FIELDS)
        for item, payload in payloads.items():
            fields.update(item.values.keys(), payload.keys())
        if kind in KINDS_WITH_PRIMARY_IP:
            fields.update(PRIMARY_IP_FIELDS)
        path = KINDS[kind].path
        filter_values = self._filter_values(kind, payloads)
        rows = list(self.netbox.read(path, IDENTITIES[kind].filter, filter_values, fields))
        if self.tag_exists and not KINDS[kind].common:
            rows += self.netbox.read(path, "tag", [self.tag], fields)
        return {row["id"]: row for row in rows}

    def _filter_values(self, kind: str, payloads: Mapping[Item, Row]) -> list[object]:
        """Return the names, or the IDs of parent objects, by which to search for planned items."""
        values = {payload.get(IDENTITIES[kind].by) for payload in payloads.values()}
        if kind == "cables":
            devices = [end.values["device"] for item in payloads for end in referenced_items(item)]
            values = {self.ids[device] for device in devices if isinstance(device, Item)}
        # A negative ID belongs to an object that exists only in a dry run.
        return [value for value in values if isinstance(value, str) or (value or 0) > 0]

    def _resolve_conflicts(
        self, kind: str, payloads: Mapping[Item, Row], other_rows: Sequence[Row]
    ) -> set[Item]:
        """Adjust planned items whose port, rack unit or VLAN name is taken by ``other_rows``.

        A device loses its rack position, and a VLAN gets its ID appended to its name. Return the
        conflicting cables, which have to be skipped.
        """
        if kind not in UNIQUE_FIELDS:
            return set()
        skipped_cables = set()
        occupants = index_rows(other_rows, UNIQUE_FIELDS[kind])
        for item, payload in payloads.items():
            row = find_row(occupants, payload, UNIQUE_FIELDS[kind])
            if row is None:
                continue
            occupant = row["display"]
            if kind == "cables":
                skipped_cables.add(item)
                reason = f"the port is already connected to another cable in NetBox ({occupant})"
                self._refuse(item, reason)
            elif kind == "devices":
                unit = item.values.pop("position")
                del item.values["face"]
                self.result.refused.append(
                    f"rack unit {unit:g} for {item.name}: already occupied by {occupant} in NetBox"
                )
            else:
                unique_name = f"{item.values['name']} {item.values['vid']}"
                item.values["name"] = truncate_with_hash(unique_name, MAX_SHORT_NAME)
        return skipped_cables

    def _change(self, kind: str, pairs: Sequence[tuple[Item, Row]]) -> None:
        if KINDS[kind].common:
            self.result.unchanged += len(pairs)
            return
        patches: list[tuple[Item, Row]] = []
        for item, row in pairs:
            if patch := self._compare(item, row):
                patches.append((item, {"id": row["id"], **patch}))
        if self.writes:
            self._clear_blocking_values(kind, [patch for _, patch in patches])
            remaining_patches = self._recreate_moved_cables(kind, patches)
            self._send(remaining_patches, partial(self._patch, kind))

    def _compare(self, item: Item, row: Row) -> Row:
        """Record how a NetBox object differs from its item, and return the fields to update.

        Values are updated only on the plan's own objects, and on the ports that NetBox has just
        created from a device type's template. Another plan's object only gets this plan's tag.
        """
        changes = differences(row, to_payload(item.values, self.ids))
        tags = plan_tags(row)
        is_from_template = not tags and as_payload_value(row.get("device")) in self.new_device_ids
        patch: Row = {}
        if not changes:
            self.result.unchanged += 1
        elif self._is_own(row) or is_from_template:
            patch = dict(changes)
            self.result.changed.append(describe_change(item, row, changes))
        elif "assigned_object_id" in changes:
            self.assigned_elsewhere.add(item)
            self._refuse(item, f"already exists in NetBox and is assigned to {_owner(row)}")
            return {}
        else:
            self.result.others.append(describe_change(item, row, changes))
        is_newly_shared = bool(tags) and self.tag not in tags
        if is_newly_shared:
            self.result.shared += 1
        if is_from_template or is_newly_shared:
            existing_tags = [{"slug": tag["slug"]} for tag in row["tags"]]
            patch["tags"] = [*existing_tags, {"slug": self.tag}]
        return patch

    def _clear_blocking_values(self, kind: str, patches: Sequence[Row]) -> None:
        """Temporarily clear the NetBox values that would make the given updates fail."""
        if kind == "clusters" and not self.is_site_pending:
            # A cluster can get its new site only after its nodes have moved there. The first pass
            # therefore clears the site, and ``run`` sets it in a second pass.
            for patch in patches:
                if "scope_id" in patch:
                    patch.update(scope_type=None, scope_id=None)
                    self.is_site_pending = True
        elif kind == "devices":
            # Two devices cannot swap rack units until their positions have been cleared.
            device_ids = [patch["id"] for patch in patches if "position" in patch]
            if len(device_ids) > 1:
                self._patch(kind, [{"id": device_id, "position": None} for device_id in device_ids])
        elif kind == "ip-addresses":
            # NetBox cannot reassign an address while it is a primary IP address.
            self._unset_primary({patch["id"] for patch in patches if "assigned_object_id" in patch})

    def _unset_primary(self, address_ids: set[int]) -> None:
        for kind in KINDS_WITH_PRIMARY_IP:
            for row in self.rows[kind].values():
                cleared_fields = {
                    name: None
                    for name in PRIMARY_IP_FIELDS
                    if as_payload_value(row.get(name)) in address_ids
                }
                if cleared_fields:
                    self._patch(kind, [{"id": row["id"], **cleared_fields}])
                    row.update(cleared_fields)

    def _recreate_moved_cables(
        self, kind: str, patches: Sequence[tuple[Item, Row]]
    ) -> Sequence[tuple[Item, Row]]:
        """Delete and recreate cables if several change ports, and return the other updates.

        ``patches`` holds (planned item, update payload) pairs. Cables cannot swap ports through
        updates, because NetBox does not allow a cable to be disconnected temporarily.
        """
        moved = [(item, patch) for item, patch in patches if patch.keys() & set(CABLE_END_FIELDS)]
        if kind != "cables" or len(moved) < 2:
            return patches
        self.netbox.delete(KINDS[kind].path, [patch for _, patch in moved])
        for item, row in self._send_new(kind, [item for item, _ in moved]).items():
            self._remember(item, row)
        return [patch for patch in patches if patch not in moved]

    def _create(self, kind: str, items: Sequence[Item]) -> None:
        if self.writes:
            created_rows = self._send_new(kind, items)
        else:
            created_rows = {item: {"id": next(self.dry_run_ids)} for item in items}
        for item, row in created_rows.items():
            self.created.add(item)
            self._remember(item, row)
            self.result.created[kind].append(item.name)
        if kind == "devices" and self.writes:
            self.new_device_ids |= {row["id"] for row in created_rows.values()}
        if created_rows and self.writes:
            self.on_progress(f"Created {format_object_count(kind, len(created_rows))}")

    def _send_new(self, kind: str, items: Sequence[Item]) -> dict[Item, Row]:
        tags = {} if KINDS[kind].common else {"tags": [{"slug": self.tag}]}
        rows = [(item, to_payload(item.initial | item.values, self.ids) | tags) for item in items]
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
            if owner in self.created:
                patches[owner.kind][owner][name] = self.ids[address]
            elif self._is_own(row) and as_payload_value(row.get(name)) != self.ids[address]:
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
        return plan_tags(row) == {self.tag}


def _owner(address: Row) -> str:
    """Return the device or VM and the interface that an IP address is assigned to, as text."""
    port = address.get("assigned_object") or {}
    owner = port.get("device") or port.get("virtual_machine") or {"display": "no interface"}
    return f"{owner['display']} {port.get('display', '')}".strip()
