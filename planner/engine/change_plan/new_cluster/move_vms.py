"""The work of one wave: its VMs, their methods, and the times that follow from them."""

import datetime
from dataclasses import dataclass

from planner.engine.change_plan.new_cluster.wave_members import WaveMember
from planner.engine.change_plan.new_cluster.wave_names import PILOT, PILOT_STEP
from planner.engine.change_plan.new_cluster.wave_timing import (
    WAVE_MINUTES,
    StopCause,
    copy_minutes,
    rounded_minutes,
    work_minutes,
)
from planner.engine.change_plan.work import VolumeChange, Work
from planner.engine.core.step_keys import MIGRATION_STEP, MOVE_VMS
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.methods import METHODS


@dataclass(frozen=True, kw_only=True)
class MoveVms(Work):
    """A wave of VMs that move to the new cluster, while they run unless a ``cause`` stops them.

    ``data_gib`` is copied. The ``volumes`` are handed over instead, and extended if they grow.
    ``room_gib`` is the new cluster's free memory afterward, with its tolerated failures and growth.
    """

    kind = MOVE_VMS
    name: str
    gb_per_hour: int
    vms: tuple[str, ...] = ()
    cause: StopCause | None = None
    is_pilot: bool = False
    moves_last: bool = False  # The earlier waves need its VMs, such as the backup server.
    has_unnamed_vms: bool = False
    has_guessed_vms: bool = False  # Nobody has said which VMs are on the ``volumes``.
    data_gib: float = 0
    is_size_known: bool = True
    keeps_files: bool = False  # All of them are on shares that both clusters use.
    has_attachments: bool = False  # shared disks, LUNs or host devices, which move separately
    volumes: tuple[VolumeChange, ...] = ()
    retired_vms: tuple[str, ...] = ()  # The plan drops them, and they must go before a handover.
    renamed_vms: tuple[tuple[str, str], ...] = ()  # The only VM left in a row has no number.
    members: tuple[WaveMember, ...] = ()
    method: Method = "hyper_v"  # that of most members
    title: str = ""  # such as "Wave 3: ERP", in a migration
    remarks: tuple[str, ...] = ()
    not_before: datetime.date | None = None
    is_blocked: bool = False  # A member has an issue that must be resolved first.
    room_gib: float | None = None
    interim_hosts: tuple[str, ...] = ()  # Members have moved there from a host that was emptied.

    def planned_name(self, vm: str) -> str:
        return dict(self.renamed_vms).get(vm, vm)

    @property
    def key(self) -> str:
        return f"{self.kind}.{self.name}"

    @property
    def vms_by_place(self) -> str:
        return f"the VMs on {join_names(volume.name for volume, _ in self.volumes)}"

    @property
    def needs_shutdown(self) -> bool:
        return self.cause is not None

    @property
    def recreates(self) -> bool:
        """Return whether the disks get new VMs, because the nodes cannot import the old ones."""
        return self.cause == "version"

    @property
    def step_key(self) -> str:
        """Return the key of the wave's step in the build plan of a migration."""
        return PILOT_STEP if self.name == PILOT else f"{MIGRATION_STEP}{self.name}"

    @property
    def methods(self) -> tuple[Method, ...]:
        return tuple(dict.fromkeys((self.method, *(member.method for member in self.members))))

    @property
    def method_label(self) -> str:
        if self.volumes:
            return "Volume handover"
        own_tools = "Offline move with Hyper-V" if self.needs_shutdown else "Live migration"
        return and_list(
            own_tools if key == "hyper_v" else METHODS[key].title for key in self.methods
        )

    @property
    def keeps_source(self) -> bool:
        """Return whether every VM leaves a copy behind, which a rollback can start."""
        if "hyper_v" not in self.methods:
            return True
        return self.cause in ("version", "domain") and not (self.keeps_files or self.volumes)

    @property
    def copy_minutes(self) -> float:
        """Return the time for which the cutover itself copies data."""
        spared_gib = sum(member.data_gib - member.cutover_gib for member in self.members)
        return copy_minutes(self.data_gib - spared_gib, self.gb_per_hour)

    @property
    def advance_copy_minutes(self) -> int:
        return self._minutes_of_copies("in_advance")

    @property
    def background_copy_minutes(self) -> int:
        """Return the time after the cutover for which VMs still run from their backup."""
        return self._minutes_of_copies("afterward")

    def _minutes_of_copies(self, when: str) -> int:
        size_gib = sum(vm.data_gib for vm in self.members if METHODS[vm.method].copies == when)
        return rounded_minutes(copy_minutes(size_gib, self.gb_per_hour)) if size_gib else 0

    @property
    def minutes(self) -> int:
        """Return the length of the cutover."""
        return rounded_minutes(self._work_minutes + self.copy_minutes)

    @property
    def downtime_minutes(self) -> int:
        return self.minutes if self.needs_shutdown else 0

    @property
    def preparation_minutes(self) -> int:
        """Return the work on converted VMs that is done while they run."""
        converted_count = sum(member.method != "hyper_v" for member in self.members)
        return WAVE_MINUTES["Prepare a VM for its conversion"] * converted_count

    @property
    def attended_minutes(self) -> int:
        return rounded_minutes(self._work_minutes) + self.preparation_minutes

    @property
    def _work_minutes(self) -> int:
        return work_minutes(self.cause, len(self.vms), len(self.volumes))
