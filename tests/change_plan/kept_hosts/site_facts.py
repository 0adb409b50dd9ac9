"""What the independent checker knows about a site. It reads only the plan's stored fields.

Memory is judged twice. A promise is false if it fails with the least overhead that a server can
have, and a refusal is false if the VMs would fit with more overhead than the product reserves.
"""

from fnmatch import fnmatch

MIN_RESERVE_GIB = 4
AMPLE_RESERVE_SHARE = 0.13
VCENTER = "vcenter"


class Site:
    def __init__(self, plan):
        self.plan = plan
        self.is_vmware = plan.scenario == "vmware_migration"
        self.nodes = {node.name: node for node in plan.nodes}
        self.hosts = {host.name: host for host in plan.migration.hosts}
        self.kept = {
            host.name: host.becomes_node for host in self.hosts.values() if host.becomes_node
        }
        self.vms = {}
        for vm in (*plan.vms, *plan.migration.retired_vms):
            numbered = [f"{vm.name}-{number + 1}" for number in range(vm.count or 1)]
            self.vms |= dict.fromkeys(numbered if len(numbered) > 1 else [vm.name], vm)
        self.controllers = {
            name
            for name, vm in self.vms.items()
            if vm in plan.vms and "domain_controller" in vm.roles
        }
        self.has_luns = plan.storage.type != "smb"

    def hardware(self, name):
        return self.nodes.get(self.kept.get(name, name)) or self.hosts[name]

    def generation(self, name):
        """Return the second digit of a Xeon's model number."""
        return self.hardware(name).processor.model[-3]

    def version(self, name):
        return self.hosts[name].windows_server if name in self.hosts else self.plan.windows_server

    def memory_gib(self, vms):
        return sum(self.vms[name].memory_gib for name in vms)

    def may_hold(self, servers, vms):
        room_gib = sum(self.hardware(name).memory_gib - MIN_RESERVE_GIB for name in servers)
        return self.memory_gib(vms) <= room_gib

    def surely_holds(self, servers, vms, extra_gib=0):
        """Leave room for the largest VM on all servers but one, so that any placement works."""
        room_gib = sum(self.hardware(name).memory_gib for name in servers)
        wasted_gib = max(self.vms[name].memory_gib for name in vms) * max(0, len(servers) - 1)
        return self.memory_gib(vms) + extra_gib + wasted_gib <= room_gib * (1 - AMPLE_RESERVE_SHARE)

    def without_largest(self, servers):
        return sorted(servers, key=lambda name: self.hardware(name).memory_gib)[:-1]

    def lacks_space(self):
        (array,) = self.plan.storage.arrays
        needed_gib = sum(volume.size_gib for volume in self.plan.storage.volumes)
        return needed_gib > (array.usable_gib if array.free_gib is None else array.free_gib)

    def is_surely_possible(self):
        """Return whether the other servers can take all VMs, whichever host is being rebuilt."""
        if self.lacks_space() or not self.surely_holds(self.nodes, self.vms):
            return False
        groups = [wave.vms for wave in self.plan.work.waves]
        for application in self.plan.migration.applications:
            groups += [[vm for vm in self.vms if fnmatch(vm, each)] for each in application.vms]
        # VMs that move together can leave that much memory unused on the nodes.
        unused_gib = max(map(self.memory_gib, groups), default=0)
        servers = {*self.hosts, *self.nodes} - set(self.kept.values())
        return all(self.surely_holds(servers - {host}, self.vms, unused_gib) for host in self.kept)


def homes(*sides):
    return {vm: server.name for side in sides for server in side.servers for vm in server.vms}


def names(side):
    return {server.name for server in side.servers}
