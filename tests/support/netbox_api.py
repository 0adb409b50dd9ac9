"""A fake NetBox REST API that mimics the responses and errors observed on NetBox 4.6.8."""

import json
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from urllib.parse import parse_qsl, urlsplit

from planner.engine.documents.netbox.removal import COMPONENTS

TOKEN = "nbt_key.secret"
NOW, LATER = "2026-08-01T10:00:00Z", "2026-08-02T10:00:00Z"
MAX_PAGE_SIZE = 40  # page size, which NetBox also limits
LINKS = {
    "manufacturer": "dcim/manufacturers",
    "device_type": "dcim/device-types",
    "role": "dcim/device-roles",
    "tenant": "tenancy/tenants",
    "site": "dcim/sites",
    "rack": "dcim/racks",
    "group": "ipam/vlan-groups",
    "vrf": "ipam/vrfs",
    "vlan": "ipam/vlans",
    "untagged_vlan": "ipam/vlans",
    "tagged_vlans": "ipam/vlans",
    "cluster": "virtualization/clusters",
    "device": "dcim/devices",
    "lag": "dcim/interfaces",
    "virtual_machine": "virtualization/virtual-machines",
    "primary_ip4": "ipam/ip-addresses",
    "oob_ip": "ipam/ip-addresses",
}
CHOICES = {"status", "mode", "face", "width", "length_unit"}
NAMED = [("name",), ("slug",)]
IN_VM = [("virtual_machine", "name")]
UNIQUE = {
    **dict.fromkeys(["dcim/manufacturers", "dcim/device-roles", "dcim/sites"], NAMED),
    **dict.fromkeys(["tenancy/tenants", "virtualization/cluster-types", "extras/tags"], NAMED),
    "dcim/device-types": [("manufacturer", "model"), ("manufacturer", "slug")],
    "ipam/vlans": [("group", "vid"), ("group", "name")],
    "ipam/prefixes": [("vrf", "prefix")],
    "ipam/ip-addresses": [("vrf", "address")],
    "dcim/devices": [("site", "tenant", "name"), ("rack", "position", "face")],
    "dcim/interfaces": [("device", "name")],
    "virtualization/virtual-machines": [("cluster", "tenant", "name")],
    "virtualization/interfaces": IN_VM,
    "virtualization/virtual-disks": IN_VM,
}


class RefusalError(Exception):
    pass


class StandIn(ThreadingHTTPServer):
    """A fake NetBox server that stores its objects in ``rows`` by API path and ID.

    ``asked`` records the method and path of each request.
    """

    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.rows = defaultdict(dict)
        self.numbers = count(1)
        self.asked = []
        self.is_silent = False
        self.moved_to = ""  # if set, every request is redirected to this URL
        self.templates = []  # interface names that the device type adds to new devices

    def add(self, path, **values):
        """Add an object as if another NetBox user had created it, and return its ID."""
        return self.create(path, [values])[0]["id"]

    def create(self, path, sent):
        made = {}
        for values in sent:
            row = {"id": next(self.numbers), "tags": [], "created": NOW, **values}
            self.check(path, row, made)
            made[row["id"]] = row
        self.rows[path] |= made
        if path == "dcim/devices":
            for device in made:
                for name in self.templates:
                    self.add("dcim/interfaces", device=device, name=name, type="other")
        return [self.shown(path, row) for row in made.values()]

    def change(self, path, sent):
        changed = {}
        for values in sorted(sent, key=lambda each: each["id"]):
            old = self.rows[path][values["id"]]
            loose = {name for name in ("a_terminations", "b_terminations") if not values.get(name)}
            row = old | {name: each for name, each in values.items() if name not in loose}
            self.check(path, row, changed)
            if path == "ipam/ip-addresses" and self.is_elsewhere(old, row):
                raise RefusalError(
                    "Cannot reassign IP address while it is designated as the primary IP"
                )
            changed[row["id"]] = row
        self.rows[path] |= changed

    def delete(self, path, numbers):
        """Delete objects, clear references to them, and delete the components of devices."""
        for there, rows in self.rows.items():
            for number, row in list(rows.items()):
                named = {name for name, link in LINKS.items() if link == path}
                gone = {
                    name
                    for name in named & row.keys()
                    if name != "tagged_vlans" and row[name] in numbers
                }
                if (there == path and number in numbers) or "device" in gone:
                    del rows[number]
                row |= dict.fromkeys(gone)

    def is_elsewhere(self, old, row):
        owners = (*self.rows["dcim/devices"].values(),)
        is_primary = any(old["id"] in (e.get("primary_ip4"), e.get("oob_ip")) for e in owners)
        return is_primary and old["assigned_object_id"] != row["assigned_object_id"]

    def check(self, path, row, now):
        """Raise ``RefusalError`` if the object ``row`` duplicates another one at this API path.

        ``row`` is compared with the stored objects and with ``now``, which holds the objects of the
        current request by ID.
        """
        others = [e for e in (self.rows[path] | now).values() if e["id"] != row["id"]]
        for fields in UNIQUE.get(path, ()):
            key = [folded(row.get(name)) for name in fields]
            if None not in key and key in ([folded(e.get(n)) for n in fields] for e in others):
                raise RefusalError({fields[-1]: [f"{path} with this {fields[-1]} already exists."]})
        if path == "dcim/cables" and set(ends(row)) & {end for e in others for end in ends(e)}:
            raise RefusalError({"__all__": ["Duplicate termination found"]})

    def shown(self, path, row):
        """Serialize a row as NetBox does, with nested related objects and labeled choices."""
        shown = {"display": display(row), **row}
        if path == "dcim/interfaces":
            cables = self.rows["dcim/cables"]
            cable = next((each for each, e in cables.items() if row["id"] in ends(e)), None)
            shown["cable"] = cable and self.brief("dcim/cables", cable)
        if path == "dcim/devices":
            shown |= {f"{part[:-1].replace('-', '_')}_count": 1 for part in COMPONENTS}
        if row.get("assigned_object_type") == "dcim.interface":
            port = self.brief("dcim/interfaces", row["assigned_object_id"])
            device = self.rows["dcim/interfaces"][port["id"]]["device"]
            shown["assigned_object"] = {**port, "device": self.brief("dcim/devices", device)}
        for name, value in row.items():
            if name in LINKS and isinstance(value, int):
                shown[name] = self.brief(LINKS[name], value)
            elif name == "tagged_vlans":
                shown[name] = [self.brief(LINKS[name], each) for each in value]
            elif name in CHOICES and value:
                shown[name] = {"value": value, "label": str(value).title()}
        return shown

    def brief(self, path, number):
        return {"id": number, "display": display(self.rows[path][number])}

    def found(self, path, terms):
        rows = list(self.rows[path].values())
        for name in {name for name, _ in terms} - {"limit", "offset", "ordering", "fields"}:
            wanted = {value.casefold() for term, value in terms if term == name}
            if name == "tag":
                if not wanted <= {each["slug"] for each in self.rows["extras/tags"].values()}:
                    raise RefusalError({"tag": ["Select a valid choice."]})
                rows = [e for e in rows if wanted & {tag["slug"] for tag in e["tags"]}]
            else:
                rows = [e for e in rows if wanted & set(self.filtered(path, e, name))]
        return rows

    def filtered(self, path, row, name):
        if path == "dcim/cables":
            return [str(self.rows["dcim/interfaces"][end]["device"]) for end in ends(row)]
        if name == "vlan_id" and path.endswith("/interfaces"):
            return [str(each) for each in (row.get("untagged_vlan"), *row.get("tagged_vlans", ()))]
        fields = {"interface_id": "assigned_object_id", "vminterface_id": "assigned_object_id"}
        field = fields.get(name) or name.removesuffix("__ie").removesuffix("_id")
        return [str(row.get(field)).casefold()]


class Handler(BaseHTTPRequestHandler):
    def answer(self):
        server, parts = self.server, urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, sent, terms = parts.path[5:-1], json.loads(body or "null"), parse_qsl(parts.query)
        server.asked.append(f"{self.command} {path}")
        if server.is_silent:
            return None
        if server.moved_to:
            return self.send(302, None, ("Location", f"{server.moved_to}{self.path}"))
        scheme, token = self.headers["Authorization"].split()
        if (scheme, token) != ("Bearer", TOKEN):
            version = {"Token": 1, "Bearer": 2}[scheme]
            return self.send(403, {"detail": f"Invalid v{version} token"})
        if path == "status":
            return self.send(200, {"netbox-version": "4.6.8"})
        try:
            if self.command == "GET":
                rows, offset = server.found(path, terms), int(dict(terms)["offset"])
                page = [server.shown(path, row) for row in rows[offset : offset + MAX_PAGE_SIZE]]
                return self.send(200, {"count": len(rows), "next": "http://x/", "results": page})
            if self.command == "POST":
                return self.send(201, server.create(path, sent))
            if self.command == "PATCH":
                return self.send(200, server.change(path, sent))
            return self.send(204, server.delete(path, {row["id"] for row in sent}))
        except RefusalError as refusal:
            return self.send(400, [{}, refusal.args[0]])

    do_GET = do_POST = do_PATCH = do_DELETE = answer  # noqa: N815 - names of http.server

    def send(self, status, content, *headers):
        body = b"" if status == 204 else json.dumps(content).encode()
        self.send_response(status)
        for name, value in (("Content-Length", str(len(body))), *headers):
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *args):
        pass


def display(row):
    return row.get("name") or row.get("address") or f"#{row['id']}"


def folded(value):
    return value.casefold() if isinstance(value, str) else value


def ends(row):
    return [e["object_id"] for n in ("a_terminations", "b_terminations") for e in row[n]]
