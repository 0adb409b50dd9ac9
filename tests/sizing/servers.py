"""Workloads, servers and prices to size clusters with."""

from collections import Counter
from itertools import islice
from math import ceil

from planner.engine.core.plan import Plan
from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import CapacityPolicy, Storage
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.node_count import Workload

PRICES = LicensePrices(1176, 6771)


def a_cluster(growth=0, failures=1, ratio=4, storage="fibre_channel"):
    return Plan(
        title="Servers",
        environment="production",
        windows_server="2025",
        storage=Storage(type=storage),
        capacity=CapacityPolicy(
            growth_percent=growth, node_failures_to_tolerate=failures, vcpus_per_core_limit=ratio
        ),
    )


def a_server(cores=32, memory_gib=512, price=10_000, name=""):
    name = name or f"{cores} cores, {memory_gib} GiB"
    return ServerOffer(name=name, cores=cores, memory_gib=memory_gib, price=price)


def with_windows(sizes, number):
    """Return a workload of these VM sizes in which the first ``number`` run Windows Server."""
    first = islice(Counter(sizes).elements(), number)
    return Workload(sizes, Counter(first))


def workload(sizes, windows=0):
    """Return a workload from ``sizes``, which maps (vCPUs, memory in MiB) to a number of VMs.

    Memory is rounded up as the VM import does. The first ``windows`` VMs run Windows Server.
    """
    found = Counter()
    for (vcpus, mib), count in sizes.items():
        found[ceil(mib / 128) / 8, vcpus] += count
    return with_windows(found, windows)
