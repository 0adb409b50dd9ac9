"""Records what a proposal says at the moment when it is published."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.core.workload.backup import sold_protection, sold_retention
from planner.engine.documents.proposal.change_effects import faster_storage
from planner.engine.documents.proposal.english.basis import plan_questions
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.opening import suggested_opening
from planner.engine.documents.proposal.english.replication import recovery_hosts
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.published import OfferedBackup, PublishedTexts
from planner.engine.offers.schema import Offer


def offer_to_publish(proposal: Proposal) -> Offer:
    texts = PublishedTexts(
        opening=suggested_opening(proposal),
        work={key: offered_work(proposal, key) for key in proposal.work},
        task_dates=proposal.task_dates,
        drains_before_delivery=True,
        eases_guesses=True,
        describes_extras=True,
        backups=tuple(_backups(proposal)),
        questions=plan_questions(proposal),
        recovery_hosts=recovery_hosts(proposal),
        storage_gbps=faster_storage(proposal),
    )
    return replace(proposal.offer, published=texts)


def _backups(proposal: Proposal) -> Iterator[OfferedBackup]:
    for key, plan in proposal.plans.items():
        for name, cluster in clusters_of(plan):
            if retention := sold_retention(cluster):
                protection = sold_protection(cluster)
                yield OfferedBackup(
                    key=key,
                    cluster=name or None,
                    **retention._asdict(),
                    has_copy=bool(protection.copy_site),
                    immutable_days=protection.immutable_days,
                )
