"""Names a proposal's options, and gives the reason for recommending one of them.

``offer.best`` is the key of the recommended option, and ``proposal.best`` holds its facts. Every
other option is compared with it by price and by the ``DECISIVE_FAILURES``. The first of these that
the other option handles worse is its *weakness*, and the first that it handles better is its
*strength*. Either is "" if there is none.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import lower_first
from planner.engine.documents.content.blocks import Callout
from planner.engine.documents.proposal.change_scope import Measure, measures
from planner.engine.documents.proposal.english.failures import describe_line
from planner.engine.documents.proposal.english.measures import change_name
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
    money,
    options_named,
    sentence,
    storage_size,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.headroom import Shortage
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.pieces import has_pool, owned_pieces
from planner.engine.offers.schema import Option

STORAGE_TYPES = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS", "smb": "SMB"}
SHORTAGES = {
    Shortage.FREE_SPACE: "will need to be expanded to keep enough space free",
    Shortage.GROWTH: "will need to be expanded for the planned growth",
    Shortage.TODAY: "needs to be expanded from the start",
}
DECISIVE_FAILURES = {
    "server": "a server fails",
    "maintenance": "a server fails while another is under maintenance",
    "storage": "the central storage fails",
}
# A new design survives these as a matter of course, but the client's own hardware may not.
COMPONENT_FAILURES = {
    "switch": "a switch fails",
    "connection": "a cable or adapter fails",
    "controller": "a storage controller fails",
}
COMPARED_FAILURES = COMPONENT_FAILURES | DECISIVE_FAILURES


def is_recommended(proposal: Proposal) -> bool:
    """Return whether the proposal can justify recommending the offer's preferred option.

    It can if a user entered a reason, or if every cheaper option handles some failure worse or is
    shorter of storage. With a single option or no preferred one, the result is False.
    """
    offer = proposal.offer
    if len(offer.options) < 2 or not offer.recommended_key:
        return False
    best_option = next(option for option in offer.options if option.key == offer.best)
    return bool(best_option.suits) or not _is_undercut(proposal)


def _is_undercut(proposal: Proposal) -> bool:
    """Return whether an option is cheaper than the preferred one and has no drawback."""
    return any(
        (_extra_cost(proposal, key) or 0) < 0
        and not _first_weakness(proposal.facts[key], proposal.best)
        and proposal.facts[key].storage_shortage <= proposal.best.storage_shortage
        for key in proposal.offer.keys
    )


def recommendation(proposal: Proposal) -> Iterator[Callout]:
    """Yield the recommendation with its reason, if there are several options."""
    if len(proposal.offer.options) > 1:
        advice = f"We recommend option {proposal.offer.best}"
        title = advice if is_recommended(proposal) else "Your options"
        yield Callout(title, " ".join(_advice(proposal)) or "See the comparison of the options.")


def option_name(option: Option) -> str:
    """Return an option's key and name, such as "B: Balanced", or "Option B" if it has no name."""
    return f"{option.key}: {option.name}" if option.name else f"Option {option.key}"


def option_names(plans: Mapping[str, Plan]) -> Mapping[str, str]:
    """Return a short name for each option of an offer, keyed by option key.

    Changes to a running cluster are named after their work.

    Other options are named after where their storage is or, if that does not tell them all apart,
    after their number of servers and their storage type, whichever differ. If that fails too, the
    result is empty.
    """
    if len(plans) < 2:
        return {}
    names_by_location = {key: _storage_location(plan) for key, plan in plans.items()}
    for names in (_names_by_work(plans), names_by_location, _names_by_differences(plans)):
        are_distinct = len(set(names.values())) == len(names)
        if are_distinct and all(names.values()):
            return names
    return {}


def _names_by_work(plans: Mapping[str, Plan]) -> dict[str, str]:
    return {
        key: change_name(plan, [plans[other] for other in plans if other != key])
        if plan.is_change
        else ""
        for key, plan in plans.items()
    }


def _names_by_differences(plans: Mapping[str, Plan]) -> dict[str, str]:
    """Return names such as "Three servers with SAS storage", without what all options share."""
    server_counts = {len(plan.nodes) for plan in plans.values() if plan.nodes}
    storage_types = {plan.storage.type for plan in plans.values() if plan.storage.type}
    names = {}
    for key, plan in plans.items():
        servers = _servers(plan) if len(server_counts) > 1 else ""
        storage = _storage_type(plan) if len(storage_types) > 1 else ""
        name = " with ".join(filter(None, (servers, storage)))
        names[key] = name if plan.storage.type == "iscsi" else sentence(name)  # never "ISCSI"
    return names


def _storage_location(plan: Plan) -> str:
    if plan.storage.type == "storage_spaces_direct":
        return "Storage Spaces Direct"
    return "Storage array" if len(plan.storage.arrays) == 1 else ""


def _servers(plan: Plan) -> str:
    return sentence(count_with_noun(len(plan.nodes), "server")) if plan.nodes else ""


def _storage_type(plan: Plan) -> str:
    if plan.storage.type == "storage_spaces_direct":
        return "Storage Spaces Direct"
    return f"{STORAGE_TYPES[plan.storage.type]} storage" if plan.storage.type else ""


def configuration(facts: Facts) -> str:
    plans = [cluster.plan for _, cluster in facts.clusters]
    storage = and_list([*dict.fromkeys(filter(None, map(_storage_name, plans)))])
    return sentence(
        " with ".join(filter(None, (count_with_noun(facts.servers, "server"), storage)))
    )


def _storage_name(plan: Plan) -> str:
    return "Storage Spaces Direct" if has_pool(plan) else _storage_type(plan)


def _left_out_after_growth(facts: Facts) -> int:
    """Return how many VMs do not fit after the planned growth while two servers are down."""
    has_growth = facts.growth_percent and not facts.is_growth_guessed
    load = facts.load_with(servers_down=2) if has_growth else None
    return load.left_out if load and not load.is_only_slower else 0


def _extra_cost(proposal: Proposal, key: str) -> int | None:
    """Return how many cents more an option costs than the recommended one, or None if unknown."""
    price = proposal.totals[key]
    best = proposal.totals[proposal.offer.best]
    return None if price is None or best is None else price - best


def purpose(option: Option) -> str:
    """Return a phrase on when an option is best. Users enter a condition or a noun phrase."""
    text = lower_first(option.suits or "").rstrip(".")
    is_noun_phrase = text and not text.startswith(("if ", "when ", "where ", "for "))
    return f"for {text}" if is_noun_phrase else text


def _advice(proposal: Proposal) -> Iterator[str]:
    """Yield the reason for the recommendation and how each other option compares with it."""
    offer = proposal.offer
    (best_option,) = (option for option in offer.options if option.key == offer.best)
    for key in offer.keys:
        answers = proposal.answers(key)
        missed = [f"R{answered.number}" for answered in answers if answered.answer.is_met is False]
        if missed:
            noun = f"requirement{'s' if len(missed) > 1 else ''}"
            yield f"Option {key} does not meet your {noun} {and_list(missed)}."
    if best_option.suits and _is_undercut(proposal):
        yield f"Option {offer.best} is the better choice {purpose(best_option)}."
    others = [key for key in offer.keys if key != offer.best]
    if all((_extra_cost(proposal, key) or 0) > 0 for key in others):
        adjective = "lowest" if len(others) > 1 else "lower"
        yield f"Option {offer.best} has the {adjective} purchase price."
    for key in others:
        yield from _comparison(proposal, key)
        yield from _growth(proposal.facts[key], proposal.best, key)
    for shortage, text in SHORTAGES.items():
        keys = [key for key in offer.keys if proposal.facts[key].storage_shortage == shortage]
        if keys:
            yield f"The storage in {options_named(keys)} {text}."


def _comparison(proposal: Proposal, key: str) -> Iterator[str]:
    """Yield sentences that compare an option with the recommended one, if anything is known."""
    other = proposal.facts[key]
    weakness = _first_weakness(other, proposal.best)
    strength = _first_weakness(proposal.best, other)
    if text := _price_and_protection(proposal, key, weakness, strength):
        yield text
    if weakness and strength:
        # The first sentence gave the advantage of the more expensive option.
        costs_more = (_extra_cost(proposal, key) or 0) > 0
        weaker, subject = (key, weakness) if costs_more else (proposal.offer.best, strength)
        yield f"However, option {weaker} offers less protection if {COMPARED_FAILURES[subject]}."
    elif weakness:
        line = other.failure(weakness)
        if line and line.outcome.effect == OUTAGE:
            yield f"In option {key}, {describe_line(line, other)} if {COMPARED_FAILURES[weakness]}."


def _price_and_protection(proposal: Proposal, key: str, weakness: str, strength: str) -> str:
    """Weigh an option's price against the failures that it handles worse and better, if any.

    If the option has both a weakness and a strength, the sentence explains what the higher price
    buys, and at equal prices it names the weakness.
    """
    offer = proposal.offer
    other = proposal.facts[key]
    extra_cents = _extra_cost(proposal, key) or 0
    advantages = list(_renewals(proposal.best, other))
    # Beside a renewal, a milder double failure is not what the price buys.
    if weakness and not (advantages and weakness == "maintenance"):
        advantages.append(_advantage(proposal.best, weakness))
    if advantages and extra_cents < 0 and (weakness or not strength):
        return (
            f"Option {offer.best} costs {money(-extra_cents, offer.currency)} more than "
            f"option {key} but {and_list(advantages)}."
        )
    costs_more = extra_cents > 0
    protection = ""
    if strength and (costs_more or not weakness):
        protection = _advantage(other, strength)
    elif weakness:
        protection = f"offers less protection if {COMPARED_FAILURES[weakness]}"
    elif storage := _other_storage(other, proposal.best):
        protection = storage
    elif _are_comparable(other, proposal.best):
        protection = "offers the same protection if one server or the storage fails"
        if kept_hosts(other.plan) or kept_hosts(proposal.best.plan):
            protection += " after the migration"
    clauses = [clause for clause in (_relative_price(proposal, key), protection) if clause]
    conjunction = " but " if weakness and not costs_more else " and "
    return f"Option {key} {conjunction.join(clauses)}." if clauses else ""


def _other_storage(facts: Facts, other: Facts) -> str:
    """Compare an option's usable capacity with another's, or return "" if it is no difference."""
    if facts.states_volumes or not (facts.usable_gib and other.usable_gib):
        return ""
    size, other_size = storage_size(facts.usable_gib), storage_size(other.usable_gib)
    return "" if size == other_size else f"has {size} of usable storage instead of {other_size}"


def _renewals(facts: Facts, other: Facts) -> Iterator[str]:
    """Yield what one change to a running cluster renews that another does not."""
    if not (facts.plan.is_change and other.plan.is_change):
        return
    extra_measures = measures(facts.plan).keys() - measures(other.plan).keys()
    if Measure.REPLACE_SERVERS in extra_measures:
        yield "gives you new servers"
    if Measure.REPLACE_ARRAYS in extra_measures:
        yield "replaces your storage"
    if facts.updates_until.year > other.updates_until.year:
        yield (
            f"extends security updates from {other.updates_until.year} to "
            f"{facts.updates_until.year}"
        )


def _relative_price(proposal: Proposal, key: str) -> str:
    offer = proposal.offer
    cents = _extra_cost(proposal, key)
    if cents is None:
        return ""
    if cents == 0:
        return f"costs the same as option {offer.best}"
    direction = "more" if cents > 0 else "less"
    return f"costs {money(abs(cents), offer.currency)} {direction} than option {offer.best}"


def _are_comparable(facts: Facts, other: Facts) -> bool:
    """Return whether growth affects both options alike, and all their failure results are known."""
    if facts.outgrows_spare_server != other.outgrows_spare_server:
        return False
    return not any(
        _is_unknown(facts, subject) or _is_unknown(other, subject) for subject in DECISIVE_FAILURES
    )


def _growth(other: Facts, best: Facts, key: str) -> Iterator[str]:
    if not best.has_spare_server:
        return
    load = other.load_with(servers_down=1)
    if other.outgrows_spare_server:
        yield f"After the planned growth, option {key} could not run all VMs with one server down."
    elif load and load.is_only_slower:
        when = " after the planned growth" if load.is_enough_today else ""
        yield f"With one server down, VMs may run more slowly in option {key}{when}."


def _advantage(facts: Facts, failure: str) -> str:
    """Describe how an option is better in ``failure``, which is a key of ``COMPARED_FAILURES``."""
    if failure == "storage" and all(has_pool(cluster.plan) for _, cluster in facts.clusters):
        return "does not depend on central storage"
    is_outgrown = any(line.is_outgrown and line.subjects[0] == failure for line in facts.failures)
    limit = ", although some VMs would stay offline after the planned growth" if is_outgrown else ""
    return f"offers better protection if {COMPARED_FAILURES[failure]}{limit}"


def _is_unknown(facts: Facts, subject: str) -> bool:
    line = facts.failure(subject)
    return line is not None and line.outcome.is_open


def _first_weakness(facts: Facts, other: Facts) -> str:
    """Return the first decisive failure that ``facts`` handles worse than ``other``, or ""."""
    reuses_hardware = owned_pieces(facts.plan) or owned_pieces(other.plan)
    for subject in COMPARED_FAILURES if reuses_hardware else DECISIVE_FAILURES:
        is_known = not (_is_unknown(facts, subject) or _is_unknown(other, subject))
        if is_known and harm(facts, subject) > harm(other, subject):
            return subject
    return ""


class Harm(NamedTuple):
    """A sort key for how much a failure harms users, where larger is worse."""

    effect_rank: int = 0
    stopped_vms: int = 0
    lacks_replica: bool = False

    def affects_fewer_vms(self, other: Harm) -> bool:
        return (self.effect_rank, self.stopped_vms) < (other.effect_rank, other.stopped_vms)


def harm(facts: Facts, subject: str) -> Harm:
    """Rate a type of failure, such as "server" or "storage"."""
    line = facts.failure(subject)
    if line is None:
        return Harm()
    outcome = line.outcome
    stopped_after_growth = _left_out_after_growth(facts) if subject == "maintenance" else 0
    return Harm(
        effect_rank=outcome.harm,
        stopped_vms=0 if outcome.effect == OUTAGE else max(outcome.stopped, stopped_after_growth),
        lacks_replica=bool(outcome.stopped) and not line.has_copy,
    )
