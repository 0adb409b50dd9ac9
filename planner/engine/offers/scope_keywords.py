"""Recognizes work by the English words in an offer's phases, price lines and own texts.

An offer without a ``scope`` takes its migration and its standard exclusions from these keywords,
so changing them changes what stored offers promise. With a ``scope``, they remove no promise.
"""

import re
from dataclasses import dataclass

from planner.engine.core.text.formatting import and_list
from planner.engine.offers.clauses import Clause
from planner.engine.offers.name_keywords import PhaseKind, infer_phase_kinds
from planner.engine.offers.schema import Offer, Phase
from planner.engine.offers.stored_texts import clause_of, own_texts

NO_SERVICE = "^(?!services: ).*"  # Work on a product does not include its license.
MIGRATION_WORDS = re.compile(r"(?<!live )migrat|\b[PV]2V\b", re.IGNORECASE)
# The work itself, as opposed to ruling it out, advising on it or migrating something else
VM_MIGRATION = re.compile(
    r"(?<!\bno )(?<!without )(?<!excluding )(?<!mail )(?<!mailbox )(?<!database )"
    rf"(?:{MIGRATION_WORDS.pattern})"
    r"(?!ion (is )?(not|excluded)\b)"
    r"(?!ion (advice|assessment|planning|readiness|study|training|workshop)(?!,| and| &))",
    re.IGNORECASE,
)
# An upgrade of the software in VMs, as opposed to that of hosts or of the VMs' configuration
GUEST_UPGRADE = (
    r"(?!.*(firmware|configuration version|integration services))(?=.*upgrad)"
    r".*\b(guest|VMs?\b|virtual machine|application|SQL|exchange|sharepoint|domain controller)"
)
# Standard exclusions, and the price lines that would contradict them.
CONTRADICTED_BY: dict[Clause | None, str] = {
    Clause.NO_BACKUP: rf"{NO_SERVICE}(backup (software|licen)|veeam|commvault)",
    Clause.NO_DISPOSAL: r"disposal|recycling|decommission",
    Clause.NO_OPERATIONS: (
        r"managed service|^(?!hardware: |.*(software|licen|training)).*(operations|monitoring)"
    ),
    Clause.NO_MIGRATION: rf"^services: .*{VM_MIGRATION.pattern}",
    Clause.NO_APPLICATIONS: r"^services: .*(application|data transfer|SQL|exchange|sharepoint)",
}
# A line that matches is named as an exception, which is true even if the keywords are mistaken.
EXCEPTED_BY: dict[Clause | None, str] = {
    Clause.NO_BACKUP: CONTRADICTED_BY[Clause.NO_BACKUP],
    Clause.NO_DISPOSAL: CONTRADICTED_BY[Clause.NO_DISPOSAL],
    Clause.NO_APPLICATIONS: CONTRADICTED_BY[Clause.NO_APPLICATIONS],
    Clause.NO_OPERATIONS: (
        rf"{CONTRADICTED_BY[Clause.NO_OPERATIONS]}|facilit(y|ies) management|"
        r"^(?!hardware: |licen|.*(hardware|vendor|manufacturer)).*support (agreement|contract)"
    ),
    Clause.NO_UPGRADES: rf"^services: {GUEST_UPGRADE}",
}


@dataclass(frozen=True, slots=True)
class Work:
    """A type of work, and the three ways to recognize it in an offer.

    A phase may be marked with its ``kind``, or use one of its ``clauses`` (standard texts). A phase
    or service that a user worded may match the regular expression ``keywords``.
    """

    clauses: tuple[Clause, ...]
    keywords: str
    kind: PhaseKind | None = None

    def is_in(self, offer: Offer) -> bool:
        phases = offer.phases or ()
        texts = [text for phase in phases for text in (phase.name, phase.result)]
        user_texts = (*own_texts(texts), *_services(offer))
        return (
            any(self.kind in (phase.explicit_kinds or ()) for phase in phases)
            or any(clause_of(text) in self.clauses for text in texts)
            or any(re.search(self.keywords, text, re.IGNORECASE) for text in user_texts)
        )


MIGRATING = Work(
    (Clause.MIGRATION, Clause.MIGRATED, Clause.MIGRATED_TO_CLUSTER),
    rf"{VM_MIGRATION.pattern}|\bmov(e|ing)|cut.?over|conver(t|sion)|VMs (are )?run",
    "migration",
)
BUILDING = Work(
    (Clause.BUILD, Clause.TESTED, Clause.DEPLOYMENT, Clause.IMPLEMENTATION),
    r"\bbuil(d(?! plan)|t)|install|implement|configur|set.?up|deploy|commission|test",
    "testing",
)
DEPLOYING = Work(
    (Clause.DEPLOYMENT, Clause.DEPLOYED, Clause.DEPLOYED_ON_CLUSTER, Clause.IMPLEMENTATION),
    r"deploy|implement|provision|roll.?out|go.?live|workload|virtual machine|\bVMs?\b",
)
ASSESSING = Work((Clause.ASSESSMENT, Clause.ASSESSED), r"assess|audit|health check")
HANDING_OVER = Work(
    (Clause.HANDOVER, Clause.HANDED_OVER), r"hand.?o(ver|ff)|documentation|training"
)


def with_exceptions(offer: Offer, exclusion: str) -> str:
    """Return a standard exclusion with the sold lines that would otherwise contradict it."""
    keywords = EXCEPTED_BY.get(clause_of(exclusion))
    if keywords is None:
        return exclusion
    names = []
    for line in offer.prices or ():
        is_match = re.search(keywords, f"{line.group}: {line.name}", re.IGNORECASE)
        if is_match and any(line.quantity.values()):
            is_certain = not line.optional and all(map(line.quantity.get, offer.keys))
            names.append(f"“{line.name}”" if is_certain else f"“{line.name}” (if ordered)")
    return f"{exclusion}, except for {and_list(names)}" if names else exclusion


def names_migration(offer: Offer) -> bool:
    """Return whether a service or a phase tells the client to expect a migration."""
    has_service = any(map(VM_MIGRATION.search, _services(offer)))
    return has_service or any(map(_promises_migration, offer.phases or ()))


def own_texts_settle_migration(offer: Offer) -> bool:
    """Return whether a user's duty or exclusion takes the place of our exclusion."""
    texts = (*_own_duties(offer), *own_texts(offer.exclusions or ()))
    return offer.scope is None and any(map(VM_MIGRATION.search, texts))


def own_duties_promise_migration(offer: Offer) -> bool:
    return offer.scope is None and any(map(MIGRATION_WORDS.search, _own_duties(offer)))


def _own_duties(offer: Offer) -> list[str]:
    return own_texts(offer.duties.provider if offer.duties else ())


def _promises_migration(phase: Phase) -> bool:
    """Return whether a phase tells the client to expect a migration.

    The default migration phase is no evidence of one until it has billable days.
    """
    if (clause_of(phase.name), clause_of(phase.result)) == (Clause.MIGRATION, Clause.MIGRATED):
        return any(phase.days.values())
    if phase.is_for("migration"):
        return True
    if standard_name := clause_of(phase.name):
        return standard_name is Clause.MIGRATION
    return "migration" in infer_phase_kinds(phase.name)


def _services(offer: Offer) -> list[str]:
    """Return the names of the services that the offer's price includes."""
    lines = (
        price for price in offer.prices or () if price.group == "services" and not price.optional
    )
    return [line.name for line in lines if any(line.quantity.values()) and not line.is_side_work]
