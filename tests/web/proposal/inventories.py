"""RVTools inventories, which are cached because reading one starts a subprocess."""

from functools import cache

from planner.engine.importers.vms.files import read_inventory
from tests.support.exports import rvtools, vm_row


@cache
def web_servers(count):
    return read_inventory(rvtools([vm_row(f"web{number:02}") for number in range(count)]))
