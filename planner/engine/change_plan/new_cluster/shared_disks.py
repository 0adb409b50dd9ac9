"""Finds VMs that share a disk but are in different waves."""

from collections import Counter
from collections.abc import Iterator, Mapping

from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.vm_moves.rows import shared_files


def separated_vms(origin: Plan, wave_by_vm: Mapping[str, str]) -> list[tuple[str, ...]]:
    """Return each set of VMs that the waves divide although they share a disk."""
    sets = dict.fromkeys(map(tuple, _sharing_sets(origin, wave_by_vm)))
    return [names for names in sets if len({wave_by_vm[name] for name in names}) > 1]


def _sharing_sets(origin: Plan, wave_by_vm: Mapping[str, str]) -> Iterator[list[str]]:
    by_file: dict[str, list[str]] = {}
    unpaired = []
    for vm in origin.vms:
        names = [name for name in instance_names(vm) if name in wave_by_vm]
        files = shared_files(vm)
        for file in files:
            by_file.setdefault(file, []).extend(names)
        if has_shared_disk(vm) and not files:
            if vm.count > 1:
                yield names
            else:
                unpaired += names
    yield from by_file.values()
    # These may form several guest clusters, so only one that is alone is known to lack a partner.
    if 1 in Counter(wave_by_vm[name] for name in unpaired).values():
        yield unpaired


def separation_message(names: tuple[str, ...]) -> str:
    return (
        f"{join_names(names)} use a shared disk, which cannot move while any of its VMs runs. Put "
        "the VMs that share a disk in the same wave."
    )
