"""Describes what a proposal covers besides the cluster and the VMs that exist today."""

from collections.abc import Iterator

from planner.engine.analysis.backup_storage import backup_tb, second_copy_tb
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.backup import sold_protection, sold_retention, without_backup_vm
from planner.engine.core.workload.vm_origins import new_rows, new_vm_count, rows_of
from planner.engine.documents.content.blocks import Block, Definitions, Text
from planner.engine.documents.proposal.english.extra_work import (
    client_goods,
    unless_ordered,
    unsold_kinds,
)
from planner.engine.documents.proposal.english.pieces import WORK
from planner.engine.documents.proposal.english.recovery import recovery_conditions
from planner.engine.documents.proposal.english.replication import recovery_hosts, replication
from planner.engine.documents.proposal.english.words import count_with_noun, options_named
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.schema import Offer, SidePurchase

MAX_NAMES = 8
BACKUP_GOODS: tuple[SidePurchase, ...] = ("backup_server", "backup_copy", "backup_licenses")


def other_items(proposal: Proposal) -> Iterator[Block]:
    """Yield a row for each kind of item in the recommended option."""
    offer, plan = proposal.offer, proposal.best.plan
    rows = [
        ("Physical servers", _physical_servers(plan)),
        ("New VMs", _new_vms(offer, plan)),
        *_backups(offer, plan),
        ("Other items", _own_lines(offer)),
    ]
    if filled := tuple((label, text) for label, text in rows if text):
        yield Definitions(filled, calculated="scope")


def _physical_servers(plan: Plan) -> str:
    count = sum(vm.count for _, cluster in clusters_of(plan) for vm in rows_of(cluster, "physical"))
    if not count:
        return ""
    servers = count_with_noun(count, "physical server")
    return f"The workload includes {servers} that will become {'VMs' if count > 1 else 'a VM'}."


def _new_vms(offer: Offer, plan: Plan) -> str:
    clusters = [without_backup_vm(cluster) for _, cluster in clusters_of(plan)]
    count = sum(map(new_vm_count, clusters))
    if not count:
        return ""
    names = join_names((vm.name for cluster in clusters for vm in new_rows(cluster)), MAX_NAMES)
    vms = count_with_noun(count, "new VM") + (f" ({names})" if names else "")
    if "new_vms" in unsold_kinds(offer, offer.best, plan):
        duty = f"You will create {vms}{unless_ordered(offer, offer.best, ['new_vms'])}"
    else:
        duty = f"We will create {vms}"
    return f"{duty}. Applications are installed only if listed in the prices."


def _backups(offer: Offer, plan: Plan) -> Iterator[tuple[str, str]]:
    goods = client_goods(offer, offer.best, plan, BACKUP_GOODS)
    for name, cluster in clusters_of(plan):
        if retention := sold_retention(cluster):
            text = (
                "We will set up backups of all VMs and test a restore. A server outside the "
                f"cluster will keep {retention}, for which we estimate {backup_tb(cluster):,} TB "
                "of storage."
            )
            text += "".join(_protection(cluster))
            if goods:
                text += f" You will provide {goods}."
            yield f"Backup of {name}" if name else "Backup", text


def _protection(plan: Plan) -> Iterator[str]:
    protection = sold_protection(plan)
    if protection.copy_site:
        yield (
            f" A second server at {protection.copy_site} will keep a copy, for which we estimate "
            f"{second_copy_tb(plan):,} TB."
        )
    if protection.immutable_days:
        backups = "that copy" if protection.copy_site else "the backups"
        days = count_with_noun(protection.immutable_days, "day")
        yield f" For {days}, not even a backup administrator can change or delete {backups}."
    if protection.needs_vm:
        yield " The backup software will run in a VM of its own."


def _own_lines(offer: Offer) -> str:
    """Name the lines that a user added, unless the design already describes them."""
    names = []
    for line in offer.prices or ():
        is_sold = line.quantity.get(offer.best) and not line.optional
        if is_sold and not (line.piece or line.supplies or line.counts or line.name == WORK):
            period = "monthly" if line.period else "annual"
            names.append(f"{line.name} ({period} cost)" if line.group == "yearly" else line.name)
    return "; ".join(names)


def second_site(proposal: Proposal) -> Iterator[Block]:
    """Yield the disaster recovery of new clusters. A change describes it with its tasks."""
    offer = proposal.offer
    keys_by_section = by_key((_recovery(proposal, key, ""), key) for key in proposal.facts)
    for keys in keys_by_section.values():
        options = f" in {options_named(keys)}" if len(keys) < len(offer.keys) else ""
        yield from _recovery(proposal, keys[0], options)


def _recovery(proposal: Proposal, key: str, options: str) -> tuple[Block, ...]:
    plan = proposal.plans[key]
    is_our_work = "recovery_setup" not in unsold_kinds(proposal.offer, key, plan)
    host = recovery_hosts(proposal).get(key, "")
    blocks: list[Block] = []
    for name, cluster in clusters_of(plan):
        if cluster.is_existing:
            continue
        subject = f" for {name}{options}" if name else options
        if section := tuple(replication(cluster, subject, host, is_our_work=is_our_work)):
            blocks += section
            host = ""  # The clusters share it.
        elif conditions := recovery_conditions(cluster):
            blocks.append(Text(f"Disaster recovery{subject}", "heading"))
            blocks.append(Text(f"If the whole cluster is lost, {conditions}", calculated="risks"))
    return tuple(blocks)
