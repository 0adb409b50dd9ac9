"""Makes sure that each side cost of a design is either priced, assumed or excluded.

A side cost is one that is easily forgotten, such as cables. Throughout, a ``key`` is an option's
letter.

Only a price line brings a cost into the scope. A user's own exclusion on the same subject stands
in for ours, and so does an assumption or a responsibility for our assumption. No other text counts.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import partial

from planner.engine.change_plan.guesses import open_guesses
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import SIZES
from planner.engine.core.text.formatting import and_list, number, pluralize
from planner.engine.documents.deal.covers import is_priced, matching_lines, mentions
from planner.engine.documents.deal.exclusions import CABLES
from planner.engine.documents.deal.kinds import PARTS, PURCHASES
from planner.engine.documents.deal.needs import needed_purchases, unpriced_purchases
from planner.engine.documents.deal.sold_goods import sold_kinds
from planner.engine.documents.proposal.english.extra_work import (
    client_extra_work,
    client_goods,
    our_extra_work,
    unless_ordered,
    unsold_kinds,
)
from planner.engine.documents.proposal.english.licenses import (
    license_assumptions,
    provided_licenses,
)
from planner.engine.documents.proposal.english.side_costs import (
    AZURE,
    SIDE_COSTS,
    SideCost,
    azure_assumption,
    directory,
)
from planner.engine.documents.proposal.english.words import (
    growth,
    join_with_or,
    options_named,
    sentence,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.headroom import ClusterLoad
from planner.engine.documents.rack_space import rack_need
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.open_prices import open_prices
from planner.engine.offers.payments import without_licenses
from planner.engine.offers.phases import are_changes, are_existing, is_assessment
from planner.engine.offers.prices import price_lines
from planner.engine.offers.schema import Duties, Offer, Price
from planner.engine.offers.scope import vm_work
from planner.engine.offers.scope_keywords import (
    CONTRADICTED_BY,
    MIGRATING,
    names_migration,
    with_exceptions,
)
from planner.engine.offers.stored_texts import clause_of, own_texts
from planner.engine.offers.tailoring import Tailoring

MORE_STORAGE = (
    "The storage volumes will need to be expanded, and the price covers only the storage listed "
    "in this proposal."
)


def _unless_ordered(text: str, keywords: str, offer: Offer, keys: list[str]) -> str:
    """Return the text with a proviso if an option in ``keys`` offers the item as an extra."""
    lines = [line for key in keys for line in matching_lines(offer, keywords, key)]
    if not lines:
        return text
    names = list(dict.fromkeys(f"“{line.name}”" for line in lines))
    return _add_before_period(text, f", unless you order the optional item {join_with_or(names)}")


def exclusion_unless_covered(text: str, keywords: str, offer: Offer, key: str) -> Iterator[str]:
    """Yield an exclusion, unless the option prices the item or the offer already excludes it."""
    is_listed = any(mentions(keywords, listed) for listed in offer.exclusions or ())
    if not (is_listed or is_priced(offer, keywords, key)):
        yield _unless_ordered(text, keywords, offer, [key])


def _add_before_period(text: str, addition: str) -> str:
    return f"{text[:-1]}{addition}." if text.endswith(".") else text + addition


def for_options(text: str, keys: list[str], offer: Offer) -> str:
    """Return the text, followed by the options that it applies to unless that is all of them."""
    if len(keys) == len(offer.keys):
        return text
    return _add_before_period(text, f" ({options_named(keys)})")


def _side_cost_assumptions(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[str]:
    costs = [cost for cost in SIDE_COSTS if cost.is_assumption]
    if all("domain_controller" in sold_kinds(offer, key) for key in plans):
        only_domain = partial(directory, with_controller=False)
        costs = [
            replace(cost, text=only_domain) if cost.text is directory else cost for cost in costs
        ]
    user_texts = own_texts((*(offer.assumptions or ()), *(offer.exclusions or ())))
    if offer.duties:
        user_texts += own_texts((*offer.duties.provider, *offer.duties.client))
    return _notes_for_unmentioned(costs, user_texts, offer, plans)


def _side_cost_exclusions(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[str]:
    costs = [
        SideCost(purchase.keywords, purchase.exclusion, is_per_option=kind == "migration_licenses")
        for kind, purchase in PURCHASES.items()
        if not (kind == "hardware_support" and offer.has_hardware_support)
    ]
    costs += (cost for cost in SIDE_COSTS if not cost.is_assumption)
    return _notes_for_unmentioned(costs, own_texts(offer.exclusions or ()), offer, plans)


def _notes_for_unmentioned(
    costs: list[SideCost], user_texts: list[str], offer: Offer, plans: Mapping[str, Plan]
) -> Iterator[str]:
    for cost in costs:
        if any(mentions(cost.keywords, text) for text in user_texts):
            continue
        keys_by_wording = by_key(
            (cost.text(plan) if cost.is_per_option else "", key) for key, plan in plans.items()
        )
        for keys in keys_by_wording.values():
            if note := _side_cost_note(cost, offer, {key: plans[key] for key in keys}):
                yield note


def _side_cost_note(cost: SideCost, offer: Offer, plans: Mapping[str, Plan]) -> str:
    """Return the text for a cost, or "" if every option that causes the cost also prices it."""
    unpriced = {
        key: plan for key, plan in plans.items() if not is_priced(offer, cost.keywords, key)
    }
    texts = {key: cost.text(plan) for key, plan in unpriced.items()}
    affected_keys = [key for key in unpriced if texts[key]]
    if not affected_keys:
        return ""
    text = _unless_ordered(texts[affected_keys[0]], cost.keywords, offer, list(unpriced))
    if text == CABLES:
        return text + _cable_counts(unpriced, offer)
    if cost.is_assumption:
        return for_options(text, affected_keys, offer)
    # An exclusion also names the options that do not need the item. Otherwise, a reader would
    # conclude that they include it.
    return for_options(text, list(unpriced), offer)


def _cable_counts(plans: Mapping[str, Plan], offer: Offer) -> str:
    """Return a remark on the number of cables in the bills of materials of ``plans``."""
    counts = {key: needed_purchases(plan).get("cables", 0) for key, plan in plans.items()}
    if not all(counts.values()):  # Without a number, the remark only names the options.
        return for_options("", list(plans), offer)
    is_same_for_all_options = len(counts) == len(offer.keys) and len(set(counts.values())) == 1
    if is_same_for_all_options:
        return f" (at least {pluralize(max(counts.values()), 'cable')})"
    per_option = and_list(f"{count} cables for option {key}" for key, count in counts.items())
    return f" (at least {per_option})"


def printed_exclusion(offer: Offer, text: str) -> str:
    """Return an exclusion as it is printed, or "" if it is not.

    Until the scope is selected, a standard one applies only to the options that lack the item.
    """
    keywords = CONTRADICTED_BY.get(clause_of(text))
    if offer.scope or keywords is None:
        return text
    keys = [key for key in offer.keys if not is_priced(offer, keywords, key)]
    return for_options(_unless_ordered(text, keywords, offer, keys), keys, offer) if keys else ""


def scope_conflicts(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[str]:
    """Yield notes on where a prepared offer's prices seem to contradict the selected scope."""
    if offer.scope is None or are_existing(plans):
        return
    is_included = vm_work(offer, plans) == "migration"
    if is_included and not MIGRATING.is_in(offer):
        yield "The scope includes the migration, but no phase or service seems to cover it"
    elif not is_included and names_migration(offer):
        yield "A phase or a service mentions a migration, but the scope does not include one"


def _assumptions(offer: Offer, facts: Mapping[str, Facts]) -> Iterator[str]:
    for text in offer.assumptions or ():
        if clause_of(text) is Clause.SIZED:
            yield from _sizing_assumptions(offer, facts)
        elif clause_of(text) is Clause.SERVER_ROOM:
            yield _add_before_period(text, _rack_figures(offer, facts))
        else:
            yield text
    plans = {key: option.plan for key, option in facts.items()}
    yield from _option_notes(license_assumptions, offer, plans)


def _rack_figures(offer: Offer, facts: Mapping[str, Facts]) -> str:
    """Return the space and power of the largest option, in parentheses."""
    needs = [rack_need(option.plan, sold_kinds(offer, key)) for key, option in facts.items()]
    units = max(need.guessed_units for need in needs)
    if not units:
        return ""
    text = f"{number(units)} rack unit{'' if units == 1 else 's'}"
    if all(need.watts for need in needs):
        text += f" and {number(max(need.watts or 0 for need in needs))} W"
    if any(need.units is None for need in needs):
        text = f"about {text}"
    return f" ({text})" if len(set(needs)) == 1 else f" (up to {text})"


def _option_notes(
    write: Callable[[Offer, str, Plan], Iterator[str]], offer: Offer, plans: Mapping[str, Plan]
) -> Iterator[str]:
    """Yield each of the options' notes once, with the options that it is limited to."""
    keys_by_note: dict[str, list[str]] = {}
    for key, plan in plans.items():
        for note in dict.fromkeys(write(offer, key, plan)):
            keys_by_note.setdefault(note, []).append(key)
    for note, keys in keys_by_note.items():
        yield for_options(note, keys, offer)


def _sizing_assumptions(offer: Offer, facts: Mapping[str, Facts]) -> Iterator[str]:
    """Yield the claim that the design is sized for the VMs, only as far as it holds."""
    sized = {key: option for key, option in facts.items() if _is_sized(option)}
    short_of_storage = [key for key, option in sized.items() if option.storage_shortage]
    claims = (
        (_claim(option, facts[offer.best], bool(short_of_storage)), key)
        for key, option in sized.items()
    )
    for claim, keys in by_key(claims).items():
        text = for_options(claim, keys, offer)
        if without_spare_server := [key for key in keys if _is_too_small(facts[key], down=1)]:
            limit = _capacity_limit([facts[key] for key in without_spare_server])
            if len(without_spare_server) != len(offer.keys):
                limit = f"in {options_named(without_spare_server)}, {limit}"
            text += f" {sentence(limit)}."
        yield text
    if short_of_storage:
        yield for_options(MORE_STORAGE, short_of_storage, offer)


def _claim(option: Facts, best: Facts, lacks_storage: bool) -> str:
    """Return the clause for an option. The placeholder stands for the recommended one's growth."""
    clause = Clause.SERVERS_SIZED if lacks_storage else Clause.SIZED
    if not option.growth_percent:
        clause = Clause.SERVERS_SIZED_TODAY if lacks_storage else Clause.SIZED_TODAY
    text: str = clause.value
    if growth(option) == growth(best):
        return text
    return text.format(systems="{systems}", growth=growth(option))


def _capacity_limit(options: list[Facts]) -> str:
    """Return a clause on what the options, which are too small with one server down, then lack."""
    loads = [load for option in options for load in _loads(option, down=1)]
    if not all(load.is_enough_today for load in loads):
        return "this capacity is available only while every server is running"
    if all(load.is_only_slower for load in loads if load.left_out):
        return "VMs may run more slowly after this growth if a server is down"
    return "the full allowance for growth is available only while every server is running"


def _is_sized(option: Facts) -> bool:
    is_unknown = (
        any(cluster.unsized_vms for _, cluster in option.clusters) or option.guessed & SIZES
    )
    return not is_unknown and not _is_too_small(option, 0)


def _is_too_small(option: Facts, down: int) -> bool:
    return any(load.left_out for load in _loads(option, down))


def _loads(option: Facts, down: int) -> Iterator[ClusterLoad]:
    """Yield the load of each cluster that survives with ``down`` servers down."""
    for _, cluster in option.clusters:
        if load := cluster.load_with(servers_down=down):
            yield load


def free_lines(offer: Offer) -> list[Price]:
    """Return the hardware and licenses in the total that have a price of 0."""
    lines = (price for price in offer.prices or () if price.group in ("hardware", "licences"))
    return [
        price
        for price in lines
        if price.unit_price_cents == 0 and any(price.quantity.values()) and not price.is_extra
    ]


def client_hardware(offer: Offer) -> list[Price]:
    """Return the devices that are the client's according to the plans, or to a price of 0.

    That price says nothing about drives and licenses, which are often part of a server's price.
    """
    return [
        line
        for line in free_lines(offer)
        if line.is_client_hardware
        or line.is_client_server
        or (line.piece and line.piece.kind in ("server", "storage", "switch") and not line.bundled)
    ]


def _with_client_items(offer: Offer) -> Offer:
    """Return the offer without a promise to supply what the client already has."""
    if free_lines(offer):
        offer = Tailoring(({Clause.SUPPLIES: Clause.SUPPLIES_THE_REST},)).apply(offer)
    if client_hardware(offer):
        return replace(
            offer, assumptions=(*(offer.assumptions or ()), Clause.CLIENT_HARDWARE.value)
        )
    return offer


def _price_notes(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[str]:
    """Yield what the client must buy elsewhere before the cluster can run at all."""
    yield from _option_notes(_unsold_purchases, offer, plans)
    needing = (key for key, plan in plans.items() if azure_assumption(plan))
    if keys := [key for key in needing if not is_priced(offer, AZURE, key)]:
        prefix = f"with {options_named(keys)}, " if len(keys) < len(offer.keys) else ""
        yield sentence(f"{prefix}you also need an Azure subscription, which is billed separately.")


def _unsold_purchases(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    sold = sold_kinds(offer, key)
    for kind, purchase in PURCHASES.items():
        if purchase.note and kind not in sold and (exclusion := purchase.exclusion(plan)):
            yield purchase.note.format(exclusion=exclusion)
    if goods := client_goods(offer, key, plan):
        yield f"You will provide {goods}."
    if "recovery_setup" in unsold_kinds(offer, key, plan):
        proviso = unless_ordered(offer, key, ["recovery_setup"])
        yield f"Setting up the replication is not included{proviso}."
    unpriced = unpriced_purchases(offer, key, plan)
    if parts := and_list(PARTS[kind].phrase for kind in unpriced if kind in PARTS):
        yield f"Any {parts} that the design needs cost extra."


def _with_extra_duties(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Add the work on a backup, a recovery site and new VMs to the side that does it."""
    if offer.duties is None:
        return offer
    duties = Duties(
        provider=(*offer.duties.provider, *_option_notes(our_extra_work, offer, plans)),
        client=(*offer.duties.client, *_option_notes(client_extra_work, offer, plans)),
    )
    return replace(offer, duties=duties)


def _conditions(offer: Offer, plans: Mapping[str, Plan]) -> tuple[str, ...] | None:
    """Return the open guesses of all options. A change stores the list even if it is empty."""
    keys_by_text: dict[str, list[str]] = {}
    for key, plan in plans.items():
        clusters = clusters_of(plan)
        for name, cluster in clusters:
            for guess in (guess for guess in open_guesses(cluster) if guess.fact.is_condition):
                text = f"{name}: {guess.statement}" if len(clusters) > 1 else guess.statement
                keys_by_text.setdefault(text, []).append(key)
    if not keys_by_text and not any(plan.is_change for plan in plans.values()):
        return None
    return tuple(for_options(text, keys, offer) for text, keys in keys_by_text.items())


def _sells_licenses(offer: Offer, plans: Mapping[str, Plan]) -> bool:
    if any(line.group == "licences" for line in price_lines(offer)):
        return True
    return any(
        price.piece and price.piece.kind == "licences" for price in open_prices(offer, plans)
    )


def with_scope(offer: Offer, facts: Mapping[str, Facts]) -> Offer:
    """Return the offer with an assumption or exclusion for each side cost that it does not cover.

    They become part of the offer so that a published version keeps the scope that was signed.
    """
    plans = {key: option.plan for key, option in facts.items()}
    if is_assessment(offer, plans):
        return offer
    if not are_changes(plans):
        offer = _with_client_items(offer)
    assumptions = (*_assumptions(offer, facts), *_side_cost_assumptions(offer, plans))
    exclusions = (
        with_exceptions(offer, printed_exclusion(offer, text)) for text in offer.exclusions or ()
    )
    provided = tuple(_option_notes(provided_licenses, offer, plans))
    if provided and offer.payments and not _sells_licenses(offer, plans):
        offer = replace(offer, payments=without_licenses(offer.payments))
    return replace(
        _with_extra_duties(offer, plans),
        price_notes=(*_price_notes(offer, plans), *provided) or None,
        assumptions=tuple(dict.fromkeys(assumptions)),
        conditions=_conditions(offer, plans),
        exclusions=(*filter(None, exclusions), *_side_cost_exclusions(offer, plans)),
    )
