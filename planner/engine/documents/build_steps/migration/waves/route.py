"""The two ends of a migration, and the commands that all steps of a wave share."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from planner.engine.change_plan.confirmations import ALL_VMS
from planner.engine.change_plan.new_cluster.old_hosts import hosts_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.build_steps.command_line import Code, Value, block, literal
from planner.engine.documents.build_steps.migration.waves.scripts import Script, ScriptCall
from planner.engine.documents.build_steps.model import EVERY_NODE, Step, as_unit, once
from planner.engine.documents.build_steps.name_lists import awaits_nodes
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Instruction
from planner.engine.vm_moves.choices import choices_of

EXISTING_HOSTS = "each existing host"
SOURCE_HOSTS = "each source host"
MAX_PLACE_CHARACTERS = 40
SELECT_WAVE = "$wave = Join-Path -Path <migration share> -ChildPath <wave>"
# Import-Clixml refuses a wildcard that matches several files, so the files are piped into it.
RECORD_FILES = "Get-ChildItem -LiteralPath $wave -Filter '*.xml'"
VOLUME_FILE = '"$wave\\volumes.clixml"'
# These set $node to the one of $nodes that has the most free memory.
CHOOSE_NODE = (
    "$systems = Get-CimInstance -ClassName Win32_OperatingSystem -ComputerName $nodes",
    "$node = @($systems | Sort-Object -Property FreePhysicalMemory)[-1].CSName",
)


@dataclass(frozen=True, slots=True)
class Route:
    """The way of the wave ``name`` to the ``new`` cluster. ``old`` is None for standalone hosts."""

    old: Plan | None
    new: Plan
    name: Value
    keeps_files: bool = False
    hands_over: bool = False
    is_rollback: bool = False

    @property
    def has_cmdlets(self) -> bool:
        if not self.old and all(host.windows_server == "2008r2" for host in hosts_of(self.new)):
            return False
        return not any(is_2008r2(plan) for plan in (self.old, self.new) if plan)

    @property
    def old_vms(self) -> str:
        return ALL_VMS if self.old else "Get-VM"

    @property
    def new_nodes(self) -> list[str]:
        return [node.name for node in self.new.nodes]

    @property
    def changes_between_waves(self) -> bool:
        """Return whether a host can become a node while others still have VMs to migrate."""
        return awaits_nodes(self.new) and len(choices_of(self.new).hosts) > 1

    @property
    def select_nodes(self) -> str:
        if self.changes_between_waves:
            return "$nodes = <nodes listed for the wave>"
        return f"$nodes = {literal(self.new_nodes, 'new nodes')}"

    def reversed(self, old: Plan) -> Route:
        """Return the way back to the ``old`` cluster."""
        return replace(self, old=self.new, new=old, is_rollback=True)

    def script(
        self, name: str, *lines: str, lead: str = "", calls: Sequence[Mapping[str, Value]] = ({},)
    ) -> ScriptCall:
        """Return the call of a script whose ``lines`` find the wave's records in ``$wave``.

        Each of the ``calls`` gives some blanks a value. Routes that need other commands get other
        names for their scripts.
        """
        if self.hands_over:
            name += "-with-volumes"
        elif self.keeps_files:
            name += "-in-place"
        script = Script(f"{name}-back" if self.is_rollback else name, (SELECT_WAVE, *lines))
        commands = tuple(script.call({"wave": self.name, **values}) for values in calls)
        return script.printed(as_unit(*commands).lines if len(commands) > 1 else commands, lead)

    @property
    def remove_role(self) -> tuple[str, ...]:
        remove = "Remove-ClusterGroup -VMId $vm.Id -RemoveResources -Force"
        return tuple(block("if ($vm.IsClustered)", [remove])) if self.old else ()

    def add_role(self, selection: str) -> Iterator[str]:
        """Yield commands that add ``$role``. The parameters in ``selection`` identify its VM."""
        yield f"Add-ClusterVirtualMachineRole {selection}"
        yield f"$role = Get-ClusterGroup {selection}"
        if self.old:
            yield "$role.Priority = $record.Priority"
            yield "$classes = New-Object -TypeName Collections.Specialized.StringCollection"
            yield "$classes.AddRange([string[]] $record.Classes)"
            yield "$role.AntiAffinityClassNames = $classes"

    def for_each_record(self, *lines: str, smallest_first: bool = False) -> Iterator[str]:
        """Yield a loop over each ``$record`` of the wave, and the ``$file`` that holds it."""
        is_empty = "-not $files"
        if self.hands_over:  # A volume may have no VMs.
            is_empty += f" -and -not (Test-Path -LiteralPath {VOLUME_FILE})"
        yield f"$files = {RECORD_FILES}"
        yield f'if ({is_empty}) {{ throw "$wave has no records." }}'
        if smallest_first:
            yield "$files = $files | Sort-Object -Property { ($_ | Import-Clixml).Size }"
        read = "$record = $file | Import-Clixml"
        yield from for_each("file", Code("$files"), read, *filter(None, lines))

    def for_each_old_vm(self, *lines: str, smallest_first: bool = False) -> Iterator[str]:
        """Yield a loop over each ``$vm`` of the wave that has not left yet."""
        find = f"$vm = {self.old_vms} | Where-Object {{ $_.Id -eq $record.Id }}"
        return self.for_each_record(
            find, "if (-not $vm) { continue }", *lines, smallest_first=smallest_first
        )

    def on_old(self, title: str, *how: Instruction, key: str, expected: str) -> Step:
        place = SOURCE_HOSTS if self.changes_between_waves else existing_hosts(self.new)
        step = once(title, place, key=key, how=how, expected=expected)
        return _on_first_node(step, self.old) if self.old else step

    def on_new(self, title: str, *how: Instruction, key: str, expected: str) -> Step:
        step = once(title, key=key, how=how, expected=expected)
        return _on_first_node(step, self.new) if self.old else step


def existing_hosts(plan: Plan) -> str:
    """Return the place of a step on each standalone host, with the names if they fit beside it."""
    names = and_list(host.name for host in choices_of(plan).hosts)
    return names if 0 < len(names) <= MAX_PLACE_CHARACTERS else EXISTING_HOSTS


def _on_first_node(step: Step, cluster: Plan) -> Step:
    return replace(step, where=EVERY_NODE, nodes=(str(cluster.nodes[0].name),), is_done_once=True)
