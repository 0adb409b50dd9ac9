"""Tracks the values that VM imports set in a plan, even after users rename the VMs."""

from collections.abc import Iterable, Iterator, Sequence, Set
from dataclasses import dataclass, replace

from planner.engine.schema import Vm


@dataclass(frozen=True, slots=True)
class ImportedVm:
    """An entry in the import history: one VM with the values that the last import gave it.

    ``key`` identifies the VM across exports. ``called`` is the VM's current name in the plan if a
    user has renamed it since, and "" otherwise.
    """

    key: str
    vm: Vm
    called: str = ""

    @property
    def name(self) -> str:
        return self.called or self.vm.name


def follow_renames(
    history: Iterable[ImportedVm], old_vms: Sequence[Vm], new_vms: Sequence[Vm]
) -> tuple[ImportedVm, ...]:
    """Return the import history, updated with the new names of VMs that an edit renamed."""
    new_names = dict(_detect_renames(old_vms, new_vms))
    entries = []
    for entry in history:
        new_name = new_names.get(entry.name.casefold())
        entries.append(entry if new_name is None else replace(entry, called=new_name))
    return tuple(entries)


def _detect_renames(old_vms: Sequence[Vm], new_vms: Sequence[Vm]) -> Iterator[tuple[str, str]]:
    """Yield (casefolded old name, new name) for each VM that appears to have been renamed.

    A removed VM and an added VM count as the same if they have the same neighbors in the list and a
    similar size.
    """
    common = {vm.name.casefold() for vm in old_vms} & {vm.name.casefold() for vm in new_vms}
    added_by_neighbor = _group_by_neighbor(new_vms, common)
    for neighbor, removed_vms in _group_by_neighbor(old_vms, common).items():
        added_vms = added_by_neighbor.get(neighbor, [])
        if len(added_vms) == len(removed_vms):
            for old_vm, vm in zip(removed_vms, added_vms, strict=True):
                if _is_similar(old_vm, vm):
                    yield old_vm.name.casefold(), vm.name


def _group_by_neighbor(vms: Sequence[Vm], common: Set[str]) -> dict[str, list[Vm]]:
    """Group the VMs that are in only one of two VM lists by their position in ``vms``.

    ``vms`` is the old or the new list, and ``common`` holds the casefolded names that are in both.
    Each group's key is the nearest preceding name from ``common``, or "" at the start of the list.
    """
    vms_between: dict[str, list[Vm]] = {}
    neighbor = ""
    for vm in vms:
        name = vm.name.casefold()
        if name in common:
            neighbor = name
        else:
            vms_between.setdefault(neighbor, []).append(vm)
    return vms_between


def _is_similar(old_vm: Vm, new_vm: Vm) -> bool:
    """Return whether two VMs match in at least two of memory, vCPUs and disk sizes."""
    sizes = [[disk.size_gib for disk in vm.disks] for vm in (old_vm, new_vm)]
    matches = (
        old_vm.memory_gib == new_vm.memory_gib,
        old_vm.vcpus == new_vm.vcpus,
        sizes[0] == sizes[1],
    )
    return sum(matches) >= 2
