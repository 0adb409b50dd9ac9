"""An independent brute-force failure simulation that serves as a test oracle for small plans.

It shares no code with the failure analysis. It supports only part of the plan format: no direct
cables, no stacks of more than two switches, and one storage type. VMs always find capacity, so only
reachability decides the result.
"""

from itertools import product

WORDS = ("unnoticed", "failover", "degraded")


def answer(plan, lost, hosts, *, at_best=False):
    """Return the expected result when the components in ``lost`` fail.

    The result is a tuple of the effect (such as "failover" or "outage"), whether quorum is kept,
    the nodes that are up, the lost volumes and the VMs without a node. ``hosts`` maps each VM to
    the node it ran on before the failure. If chance decides which partition keeps running, the
    worst case is returned. Devices whose power or location is not set fail too, unless ``at_best``.
    """
    intact, now = Rest(plan, []), Rest(plan, lost, at_best=at_best)
    found = [_answer(plan, intact, now, running, hosts) for running in now.winners()]
    return max(found, key=lambda each: [*WORDS, "outage"].index(each[0]))


def _answer(plan, intact, now, running, hosts):
    there = running or set(now.nodes)
    volumes = [v.name for v in plan.storage.volumes if not now.reached(v, there)]
    if not running:
        return "outage", False, there, volumes, sorted(hosts)
    worst, stranded = _vms(plan, intact, now, running, hosts)
    isolated = all(now.misses_network(vm, n, intact) for vm in plan.vms for n in running)
    if plan.vms and (isolated or len(stranded) == len(hosts)):
        return "outage", True, there, volumes, sorted(stranded)
    worst = max(worst, running != intact.winners()[0])
    data = {v.name for v in plan.storage.volumes if v.purpose == "csv"}
    unmanaged = any(intact.managed(n) and not now.managed(n) for n in running)
    if stranded or data & set(volumes) or now.detours(running, intact) or unmanaged:
        worst = 2
    return WORDS[worst], True, there, volumes, sorted(stranded)


def _vms(plan, intact, now, running, hosts):
    """Return the worst effect of a failure on running VMs, and the VMs that can run nowhere.

    The effect is 0 (unnoticed), 1 (failover) or 2 (degraded). ``intact`` and ``now`` hold the
    working components before and after the failure. ``running`` holds the surviving nodes, and
    ``hosts`` maps each VM to the node it ran on before.
    """
    worst, stranded = 0, []
    for vm in plan.vms:
        fit = [n for n in running if now.has_disks(vm, running)]
        good = [n for n in fit if not now.misses_network(vm, n, intact)]
        may = good if good and plan.windows_server != "2008r2" else fit
        for name in [n for n in hosts if n == vm.name or n.startswith(f"{vm.name}-")]:
            if not may:
                stranded.append(name)
            elif not good or (hosts[name] in may and now.misses_network(vm, hosts[name], intact)):
                worst = 2
            elif hosts[name] not in may:
                worst = max(worst, 1)
    return worst, stranded


class Rest:
    """The components of a plan that still work after a failure, and their connectivity."""

    def __init__(self, plan, lost, *, at_best=False):
        self.plan = plan
        self.at_best = at_best
        self.lost = [tuple(text.split(":", 1)) for text in lost]
        feeds = {name for kind, name in self.lost if kind == "feed"}
        things = (*plan.nodes, *plan.switches, *plan.storage.arrays)
        dead = set()
        for thing in things:
            kind = {"Node": "node", "Switch": "switch"}.get(type(thing).__name__, "array")
            dead |= {thing.name} if (kind, thing.name) in self.lost else set()
            unfed = thing.power_feeds and set(thing.power_feeds) <= feeds
            dead |= {thing.name} if unfed or (not at_best and self._might_fail(thing)) else set()
            racks = {("rack", thing.rack), ("rack", f"{thing.site}/{thing.rack}")}
            dead |= {thing.name} if racks & set(self.lost) else set()
            dead |= {thing.name} if ("site", thing.site) in self.lost else set()
            inside = (getattr(thing, "chassis", None), thing.rack, thing.site)
            chassis = {("chassis", "/".join(map(str, inside[n::-1]))) for n in range(3)}
            dead |= {thing.name} if inside[0] and chassis & set(self.lost) else set()
            if getattr(thing, "fabric", None) and ("fabric", thing.fabric) in self.lost:
                dead.add(thing.name)
        for one, other in product(plan.switches, repeat=2):
            if other.name in dead and other.name in (one.stacked_with, one.name):
                dead |= {one.name, other.name}
            if other.name in dead and other.stacked_with == one.name:
                dead.add(one.name)
        self.dead = dead
        self.nodes = [node.name for node in plan.nodes if node.name not in dead]
        self.by_name = {thing.name: thing for thing in things}

    def _might_fail(self, thing):
        """Return whether a device could be on a failed feed or in a failed rack or site."""
        kinds = {kind for kind, _ in self.lost}
        sites_of_racks = {
            each.site
            for each in (*self.plan.nodes, *self.plan.switches)
            if self.has("rack", each.rack) or self.has("rack", f"{each.site}/{each.rack}")
        }
        near_rack = sites_of_racks and (not thing.site or sites_of_racks & {thing.site, None})
        return (
            ("feed" in kinds and not thing.power_feeds)
            or ("site" in kinds and not thing.site)
            or (near_rack and not thing.rack)
        )

    def has(self, kind, name):
        return (kind, name) in self.lost

    def port_works(self, node, port):
        gone = self.has("nic", f"{node.name}/{port.name}") or self.has(
            "hba", f"{node.name}/{port.name}"
        )
        return (
            node.name not in self.dead
            and not gone
            and not self.has("card", f"{node.name}/{port.card}")
            and port.switch not in self.dead
            and self.same_place(node, self.by_name[port.switch])
        )

    def same_place(self, one, other):
        """Return whether two devices are in the same site or in sites that are still linked."""
        if one.site is None or other.site is None or one.site == other.site:
            return True
        ends = {one.site, other.site}
        links = [link for link in self.plan.site_links if {link.a, link.b} == ends]
        return not links or any(not self.has("link", link.name) for link in links)

    def linked(self, start, goal, carriers):
        """Return whether the switch ``goal`` can be reached from the switch ``start``.

        The search follows the plan's links between switches. Where the plan has no links, the
        switches in ``carriers`` (those that carry the network in question) count as connected to
        each other.
        """
        found, fresh = set(), [start]
        while fresh:
            here = fresh.pop()
            if here not in found:
                found.add(here)
                fresh += [s.name for s in self.plan.switches if self._next(here, s, carriers)]
        return goal in found

    def _next(self, here, there, carriers):
        planned = {frozenset((s.name, t)) for s in self.plan.switches for t in s.connected_to}
        known = {name for link in planned for name in link}
        both = {here, there.name}
        if there.name in self.dead or not self.same_place(self.by_name[here], there):
            return False
        stacked = self.by_name[here].stacked_with == there.name or there.stacked_with == here
        return stacked or both in planned or (both <= carriers and not both <= known)

    def ports_below(self, node, via):
        switch = next((s for s in self.plan.virtual_switches if s.name == via), None)
        below = switch.via if switch else via
        return [nic for nic in node.nics if below in (nic.team, nic.name)]

    def on(self, node, network):
        """Return the node's working NICs that carry the network."""
        via = [i.via for i in node.interfaces if i.network == network]
        return [n for v in via for n in self.ports_below(node, v) if self.port_works(node, n)]

    def carriers(self, network):
        """Return the names of the switches that connect a node or array to the network."""
        nics = [
            nic.switch
            for node in self.plan.nodes
            for i in node.interfaces
            if i.network == network
            for nic in self.ports_below(node, i.via)
        ]
        ports = [
            p.switch for a in self.plan.storage.arrays for p in a.ports if p.network == network
        ]
        return {*nics, *ports}

    def talk(self, one, other):
        for network in self.plan.networks:
            if network.cluster_use == "none":
                continue
            carriers = self.carriers(network.name)
            pairs = product(self.on(one, network.name), self.on(other, network.name))
            if any(self.linked(a.switch, b.switch, carriers) for a, b in pairs):
                return True
        return False

    def sides(self):
        left = [node for node in self.plan.nodes if node.name not in self.dead]
        sides = []
        while left:
            side, fresh = [], [left[0]]
            while fresh:
                here = fresh.pop()
                if here in side:
                    continue
                side.append(here)
                fresh += [n for n in left if n not in side and self.talk(here, n)]
            left = [node for node in left if node not in side]
            sides.append({node.name for node in side})
        return sides

    def sees_witness(self, side):
        witness = self.plan.quorum.witness
        if self.has("witness", "") or witness.type == "none":
            return False
        nodes = [self.by_name[name] for name in side]
        if witness.type == "disk":
            disk = next(v for v in self.plan.storage.volumes if v.name == witness.volume)
            return any(self.direct(node, disk) for node in nodes)
        if witness.site and self.has("site", witness.site):
            return False
        if not witness.site and not self.at_best and any(k == "site" for k, _ in self.lost):
            return False
        return any(self.managed(node.name) and self._links_to(node, witness.site) for node in nodes)

    def _links_to(self, node, site):
        links = [link for link in self.plan.site_links if site in (link.a, link.b)]
        if not site or not node.site or not links or node.site == site:
            return True
        ways = [link for link in links if not self.has("link", link.name)]
        between = [s for s in self.plan.sites if not s.witness_only]
        ends = {end for link in ways for end in (link.a, link.b)} - {site}
        here = {s.name for s in between if self.same_place(node, _At(s.name))}
        return bool(ends & here)

    def managed(self, name):
        return bool(self.on(self.by_name[name], "LAN"))

    def winners(self):
        """Return the cluster partitions that may keep quorum, smallest first.

        Each partition is a set of node names. If the whole cluster may stop, the list holds only an
        empty set.
        """
        sides = [(side, self.sees_witness(side)) for side in self.sides()]
        names = [node.name for node in self.plan.nodes]
        static = self.plan.windows_server == "2008r2"
        witness = self.plan.quorum.witness.type != "none"
        without = [None]
        if not static and len(names) % 2:
            witness = False
        elif not static and not witness:
            preferred = self.plan.storage.arrays[0].site or "East"
            without = [node.name for node in self.plan.nodes if node.site != preferred]
        winners = []
        for silent in without:
            voters = set(names) - {silent}
            total = len(voters) + witness
            sure = [side for side, _ in sides if 2 * len(side & voters) > total]
            race = [
                side
                for side, sees in sides
                if witness and sees and side & voters and 2 * (len(side & voters) + 1) > total
            ]
            winners += sure or race or [None]
        if None in winners or not winners:
            return [set()]
        return sorted([side for side, _ in sides if side in winners], key=len)

    def direct(self, node, volume):
        """Return whether the node has a working storage path of its own to the volume."""
        array = self.by_name[volume.array]
        if {node.name, array.name} & self.dead or not self.same_place(node, array):
            return False
        used = self.plan.quorum.witness.type == "disk"
        if self.has("witness", "") and used and volume.purpose == "witness":
            return False
        open_, every = 0, 0
        for port, target, network in self._pairs(node, array):
            every += 1
            controller = self.has("controller", f"{array.name}/{target.controller}")
            fabric = self.by_name[port.switch].fabric
            carriers = (
                self.carriers(network)
                if network
                else {s.name for s in self.plan.switches if s.fabric == fabric}
            )
            open_ += (
                not controller
                and self.port_works(node, port)
                and target.switch not in self.dead
                and self.linked(port.switch, target.switch, carriers)
            )
        return open_ > 0 if self.plan.storage.mpio.enabled else open_ == every > 0

    def _pairs(self, node, array):
        if self.plan.storage.type == "fibre_channel":
            for port, target in product(node.hbas, array.ports):
                if self.by_name[port.switch].fabric == self.by_name[target.switch].fabric:
                    yield port, target, None
            return
        for interface, target in product(node.interfaces, array.ports):
            if interface.network == target.network:
                for nic in self.ports_below(node, interface.via):
                    yield nic, target, target.network

    def reached(self, volume, names):
        return any(self.direct(self.by_name[name], volume) for name in names)

    def detours(self, running, intact):
        return any(
            intact.direct(intact.by_name[name], volume)
            and not self.direct(self.by_name[name], volume)
            for name in running
            for volume in self.plan.storage.volumes
            if volume.purpose == "csv" and self.reached(volume, running)
        )

    def has_disks(self, vm, running):
        volumes = {volume.name: volume for volume in self.plan.storage.volumes}
        return all(self.reached(volumes[disk.volume], running) for disk in vm.disks)

    def misses_network(self, vm, name, intact):
        for nic in vm.nics:
            below = self.ports_below(self.by_name[name], nic.virtual_switch)
            if not any(self.port_works(self.by_name[name], each) for each in below):
                return any(intact.port_works(self.by_name[name], each) for each in below)
        return False


class _At:
    def __init__(self, site):
        self.site = site
