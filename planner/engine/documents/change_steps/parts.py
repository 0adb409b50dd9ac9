"""Steps that fit memory, processors and cards to a drained node."""

from collections.abc import Iterator, Sequence

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import count_gpus
from planner.engine.core.text.formatting import TIMES, and_list, gib
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.networks.address_steps import new_nic_commands
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.change_steps.transition import RACK, Transition, on
from planner.engine.schema import Hba, Nic, Node


def _cards(card_ports: Sequence[Nic | Hba]) -> Iterator[str]:
    for card, names in by_key((port.card, port.name) for port in card_ports).items():
        yield f"{card or 'the card'} ({and_list(names)})"


def fit_parts(change: Transition) -> Iterator[Step]:
    visit, new = change.visit, change.new_node
    added = visit.installed_ports
    if change.is_rollback and not added:  # the new parts can stay in the server
        return
    work = [f"remove {card}" for card in _cards(visit.removed_ports)]
    work += [f"install {card}" for card in _cards(added)]
    results = ["no hardware fault"]
    if visit.changes_memory:
        work.append(f"bring the memory to {gib(new.memory_gib)}")
        results.insert(0, gib(new.memory_gib))
    if visit.changes_processors:
        work.append("fit and configure the planned processors")
        results.insert(0, "the new processors")
    if visit.added_gpus:
        gpus = f"{count_gpus(new)} {TIMES} {new.gpu_model or 'GPU'}"
        work.append(f"bring the GPUs to {gpus}")
        results.insert(0, gpus)
    if not work:
        return
    yield once(
        "Install the parts",
        RACK,
        key="fit-parts",
        how=(
            "If BitLocker protects the boot disk, suspend it, and have the recovery password "
            "ready.",
            f"Shut down {new.name}. Following the vendor's slot rules, {and_list(work)}.",
            "Start it, and install the driver and firmware that all nodes will use. Leave the "
            "new ports unplugged."
            if added
            else "Start it.",
            *(["Install the GPU driver that all nodes will use."] if visit.added_gpus else []),
        ),
        expected=f"The BMC reports {and_list(results)}, and BitLocker is on again if it was "
        "before.",
    )
    if nics := [port for port in added if isinstance(port, Nic)]:
        yield _name_ports(change.after, new, nics)


def _name_ports(plan: Plan, node: Node, nics: list[Nic]) -> Step:
    names = and_list(nic.name for nic in nics)
    listing = "getmac /v" if is_2008r2(plan) else "Get-NetAdapter -Physical"
    return on(
        node,
        "Name the new ports",
        f"Find each port's current name by comparing the MAC addresses in {listing} and the BMC.",
        run(*new_nic_commands(plan, nics)),
        key="rename-nics",
        verify=listing,
        expected=f"lists {names}, and the other ports have kept their names.",
    )
