"""However a plan is edited, what the client keeps plus what is bought equals what is planned.

The tests recognize the client's servers by serial number and model, instead of by name or marks.
"""

import json
import re
from collections import Counter
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from random import Random

import pytest
from django.test import Client

from planner.engine import plan_json
from planner.engine.core.paths import map_parts
from planner.engine.core.running.baseline import start_change, without_baseline
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.documents.chapters.design.summary_tables import purchase_table
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.licenses import split_packs
from planner.engine.offers.pieces import owned_pieces, priced_quantities
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation import recommend
from planner.models import Plan as PlanRow, User
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import save_with_others
from planner.services.plans.today import create_project
from tests.documents.proposal.texts import INFO
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.offers import offer_for
from tests.support.pages import form_data, tab_url
from tests.support.purchases import answered, client_hardware, for_both_jobs, ordered
from tests.support.stored import now
from tests.support.usual_changes import available_changes
from tests.web.design.pages import open_step

USUAL_CHANGES = ("add-node", "replace-servers", "replace-array", "upgrade-windows")
STORAGE = (
    "iSCSI, 16 TB, 1 controller",
    "iSCSI, 1 TB, 2 controllers",
    "FC, 16 TB, 2 controllers, 1 HBA port",
    "S2D, 4 x 480 GB SSD",
)


def hardware_by_device(plan):
    """Yield the identity of each device with what it consists of, whoever owns it."""
    for switch in plan.switches:
        yield switch.name, Counter(switches=1)
    for node in plan.nodes:
        ports = node.nics + node.hbas
        counts = Counter(servers=1, memory=node.memory_gib, cores=node.processor.cores)
        counts["drives"] = sum(drive.count for drive in node.drives)
        counts["cards"] = len({port.card for port in ports})
        counts["cables"] = sum(bool(port.switch) for port in ports)
        yield (node.serial, node.model), counts
    for array in plan.storage.arrays:
        counts = Counter(arrays=1, capacity=array.usable_gib)
        counts["controllers"] = len({port.controller for port in array.ports})
        counts["cables"] = sum(bool(port.switch) for port in array.ports)
        yield array.name, counts


def installed(plan):
    return sum((counts for _, counts in hardware_by_device(plan)), Counter())


def kept(start, plan):
    """Count the client's hardware that is still in its device."""
    before = dict(hardware_by_device(start))
    remaining = (counts & before[key] for key, counts in hardware_by_device(plan) if key in before)
    return sum(remaining, Counter())


def bought(plan):
    """Count the same things on the order list."""
    counts = Counter()
    for line in bill_of_materials(plan):
        if not line.group.startswith("Owned"):
            counts.update({kind: amount * line.quantity for kind, amount in contents(line).items()})
    return counts


def contents(line):
    piece = line.piece
    if line.group == "Cables":
        return {
            "cables": line.specification.endswith(("server to a switch", "storage to a switch"))
        }
    if piece is None or (piece.type in ("nic", "fibre_channel") and piece.kind == "upgrade"):
        return {"cards": 1}
    if line.item == "Storage array":
        controllers = int(re.search(r"(\d+) controller", line.specification)[1])
        return {"arrays": 1, "capacity": piece.size_gib, "controllers": controllers}
    if line.item == "Processor":
        return {"cores": int(piece.inside[0].split()[0])}
    return {
        "servers": line.item == "Server",
        "switches": line.group == "Switches",
        "drives": line.item == "Drive",
        "controllers": line.item == "Storage controller",
        "memory": piece.memory_gib or 0,
        "cores": piece.cores or 0,
        "capacity": piece.size_gib if line.item == "Storage expansion" else 0,
    }


@dataclass
class Consultant:
    row: PlanRow
    user: User
    web: Client
    random: Random

    def save(self, plan):
        self.row.refresh_from_db()
        save_with_others(
            row=self.row, plan=plan, version=self.row.version, by=self.user, is_derived=True
        )

    def step(self, slug):
        return open_step(self.web, self.row, slug)

    def count_servers_in_the_wizard(self):
        page, nodes = self.step("nodes"), len(now(self.row).nodes)
        count = int(page.values["server_1_count"])
        added = -1 if count > 2 else 1
        page.apply(server_1_count=count + added)
        assert len(now(self.row).nodes) == nodes + added

    def add_a_card_in_the_wizard(self):
        cards = installed(now(self.row))["cards"]
        self.step("networking").submit("Add a card").apply()
        assert installed(now(self.row))["cards"] > cards

    def rename_in_the_wizard(self):
        self.step("addresses").apply(node_names="SRV1")
        assert now(self.row).nodes[0].name == "SRV1"

    def resize_in_the_wizard(self):
        memory_gib = self.random.choice([32, 1024])
        self.step("nodes").apply(server_1_memory=memory_gib)
        assert now(self.row).nodes[0].memory_gib == memory_gib

    def replace_in_the_wizard(self):
        origin = {"server_1_origin": "new"} if now(self.row).is_change else {}
        self.step("nodes").apply(server_1_product="Fabrikam R9", **origin)
        assert now(self.row).nodes[0].model.endswith("R9")

    def plan_a_usual_change(self, key):
        plan = now(self.row)
        for change in available_changes(plan):
            if change.key == key:
                self.save(change.apply(plan))

    def plan_an_upgrade(self):
        plan = now(self.row)
        answers = self.random.choice([{"memory_gib": 768}, {"sockets": 2}])
        self.save(with_upgrades_marked(plan, answered(plan, **answers)))

    def copy_in_a_grid(self):
        kind, tab = self.random.choice(
            [("nodes", "nodes/nodes"), ("switches", "networks/switches")]
        )
        devices = getattr(now(self.row), kind)
        url = tab_url(self.row.code, tab)
        button = {"like": kind, f"like-{kind}-of": devices[0].name, f"like-{kind}-count": "1"}
        self.web.post(url, form_data(self.web.get(url)) | button)
        assert len(getattr(now(self.row), kind)) == len(devices) + 1

    @contextmanager
    def nodes_in_rest(self):
        _, token = create_token(user=self.user, name="Test", scope="write", days=1)
        api = Client(headers={"Authorization": f"Bearer {token}"})
        url = f"/api/plans/{self.row.code}/"
        response = api.get(url)
        document = response.json()
        yield document["nodes"]
        saved = api.put(
            url, json.dumps(document), "application/json", headers={"If-Match": response["ETag"]}
        )
        assert saved.status_code == 200

    def add_a_card_through_rest(self):
        spare = {"name": "Spare", "card": "Riser", "speed_gbps": 25, "rdma": "none"}
        with self.nodes_in_rest() as nodes:
            for node in nodes:
                node["nics"].append(spare)

    def remove_through_rest(self):
        with self.nodes_in_rest() as nodes:
            if len(nodes) > 2:
                nodes.remove(self.random.choice(nodes))
            if not now(self.row).is_change:  # Fewer drives would correct the description.
                return
            for node in nodes:
                for drive in node.get("drives", ()):
                    drive["count"] -= 1

    def replace_through_rest(self):
        with self.nodes_in_rest() as nodes:
            self.random.choice(nodes).update(replacement=True, serial="NEW")

    def apply_the_advice(self):
        self.save(checked_advice(now(self.row)))

    def edits(self, usual_change):
        edits = [
            self.count_servers_in_the_wizard,
            self.add_a_card_in_the_wizard,
            self.rename_in_the_wizard,
            self.remove_through_rest,
            self.plan_an_upgrade,
            self.copy_in_a_grid,
            self.add_a_card_through_rest,
            self.apply_the_advice,
        ]
        if not now(self.row).is_change:  # Here, another size or model corrects the description.
            return self.random.sample(edits, 4)
        edits += [self.resize_in_the_wizard, self.replace_in_the_wizard, self.replace_through_rest]
        edits = self.random.sample(edits, 4)
        edits.insert(self.random.randrange(5), partial(self.plan_a_usual_change, usual_change))
        return edits


def checked_advice(plan):
    """Return the improved plan. If no hardware was on order, the advice must equal the order."""
    result = recommend(plan)
    advice = Counter()
    for change in result.changes:
        advice += by_item(change.purchases)
    if set(ordered(plan)) <= {"Licenses"}:
        before, after = by_item(purchases(plan)), by_item(purchases(result.plan))
        assert (
            by_license_size(advice).total()
            == (by_license_size(after) - by_license_size(before)).total()
        )
    return result.plan


def by_license_size(counts):
    """Count a 2-core pack as an eighth of a 16-core pack."""
    result = Counter()
    for item, count in counts.items():
        result[item.replace("(2-core", "(16-core")] += count / 8 if "(2-core" in item else count
    return result


def by_item(items):
    return Counter({item: quantity for quantity, item in items})


@pytest.mark.django_db
@for_both_jobs
@for_any_cluster(100, sample=5)
def test_kept_plus_bought_equals_planned(web, team, alice, is_running, seed):
    random = seeded(seed)
    start = client_hardware(
        is_running=False,
        windows_server="2022 Datacenter",
        nodes=random.choice([2, 3]),
        server=f"Fabrikam R2, Intel, 1 x 16 cores, {random.choice([48, 256])} GB",
        storage=random.choice(STORAGE),
        switches=random.choice([1, 2]),
    )
    start = map_parts(start, "nodes/*", lambda _, node: replace(node, serial=f"CZ-{node.name}"))
    if is_running:
        start = start_change(replace(start, scenario="existing_cluster"))
    row = create_project(team=team, plan=start, by=alice)

    for edit in Consultant(row, alice, web, random).edits(USUAL_CHANGES[seed % 4]):
        edit()
        plan = now(row)
        order = ordered(plan)
        assert kept(start, plan) + bought(plan) == pytest.approx(installed(plan)), edit
        keeps_licenses = is_running and plan.windows_server == start.windows_server
        cores_to_license = (bought if keeps_licenses else installed)(plan)["cores"]
        assert order["Licenses"] == cores_to_license / 16
        order["Licenses"] = sum(split_packs(order["Licenses"]))
        summary = [cells for table in purchase_table(plan) for cells in table.rows]
        assert sum(int(cells[0].text) for cells in summary) == order.total()
        assert plan.baseline == start.baseline
        if is_running:
            assert now(row.project.first_plan) == start.baseline
        if kept(start, plan) == installed(start):
            assert owned_pieces(plan) == owned_pieces(start)

    offer = prepare(offer_for({"A": plan}), {"A": plan}, INFO).proposal.offer
    lines = [line for line in offer.prices if line.piece and not line.piece.owned]
    assert {line.piece: line.quantity["A"] for line in lines} == priced_quantities(plan)


@for_any_cluster(200, sample=5)
def test_advice_for_any_running_cluster_is_what_gets_ordered(seed):
    delivered = without_baseline(any_cluster(seed))
    today = replace(delivered, scenario="existing_cluster")

    plan = plan_json.loads(plan_json.dumps(checked_advice(today)))

    assert plan.baseline == today
    order = ordered(plan)
    order["Licenses"] = sum(split_packs(order["Licenses"]))
    assert by_item(purchases(plan)).total() == order.total()
