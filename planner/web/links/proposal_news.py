"""Describes what changed in a proposal release for a client who read an earlier one."""

from collections.abc import Iterator, Mapping, Sequence

from planner.engine.core.text.formatting import TIMES, and_list, date, pluralize
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.pieces import name_parts
from planner.engine.documents.proposal.english.words import excluding, money
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.prices import price_lines
from planner.engine.offers.schema import Offer, Piece
from planner.services.offers.page_content import phases_of
from planner.web.links.scope_news import scope_news

NO_CHANGES = "The options, hardware, licenses and prices have not changed."


def proposal_news(old: Proposal, new: Proposal, revised: Sequence[str] = ()) -> list[str]:
    """Return sentences about changed options, hardware, prices and scope between two releases.

    They also say whether the dates have changed, and name the ``revised`` chapters.
    """
    if old.is_assessment and new.is_change:
        return [
            "This version proposes changes to your cluster. The earlier one was for its assessment."
        ]
    if old.is_change and new.is_assessment:
        return ["This version proposes only an assessment of your cluster."]
    news = [
        *_option_changes(old.offer, new.offer),
        *_vm_count_changes(old, new),
        *_changes_by_option(old, new),
    ]
    if not news:
        news.append(NO_CHANGES)
    return [
        *news,
        *scope_news(old.offer, new.offer),
        *_date_changes(old, new),
        *_chapter_changes(revised),
    ]


def _chapter_changes(titles: Sequence[str]) -> Iterator[str]:
    if titles:
        names = and_list(f"“{title}”" for title in titles)
        yield f"You will find the changes under {names} in the PDF."


def _option_changes(old: Offer, new: Offer) -> Iterator[str]:
    names = {option.key: f"{option.key} ({option.name})" for option in new.options if option.name}
    for key in new.keys:
        if key not in old.keys:
            yield f"Option {names.get(key, key)} has been added."
    for key in old.keys:
        if key not in new.keys:
            yield f"Option {key} is no longer offered."


def _vm_count_changes(old: Proposal, new: Proposal) -> Iterator[str]:
    before, after = old.facts.get(old.offer.best), new.facts.get(new.offer.best)
    if before and after and before.vm_count != after.vm_count:
        yield (
            f"The servers are now sized for {pluralize(after.vm_count, 'virtual machine')} instead "
            f"of {before.vm_count:,}."
        )


def _changes_by_option(old: Proposal, new: Proposal) -> Iterator[str]:
    """Yield a sentence for each hardware or price change between two proposal releases.

    If the proposal has several options (alternative designs), each sentence starts with the options
    that it applies to, so a change that they share appears only once.
    """
    keys_by_sentence: dict[str, list[str]] = {}
    for key in new.offer.keys:
        if key not in old.offer.keys:
            continue
        sentences = [
            *_hardware_changes(old.offer, new.offer, key),
            *_price_changes(old, new, key),
            *_extra_changes(old.offer, new.offer, key),
            *_work_changes(old, new, key),
        ]
        for sentence in sentences:
            keys_by_sentence.setdefault(sentence, []).append(key)
    for sentence, keys in keys_by_sentence.items():
        if len(new.offer.keys) > 1:
            noun = "Options" if len(keys) > 1 else "Option"
            yield f"{noun} {and_list(keys)}: {sentence}"
        else:
            yield sentence


def _price_changes(old: Proposal, new: Proposal, key: str) -> Iterator[str]:
    before = money(old.totals[key], old.offer.currency)
    after = money(new.totals[key], new.offer.currency)
    if before != after:
        yield excluding(new.offer, f"The price has changed from {before} to {after}", ",") + "."


def _extra_changes(old: Offer, new: Offer, key: str) -> Iterator[str]:
    before, after = _extras(old, key), _extras(new, key)
    for item, price in after.items():
        if item not in before:
            yield f"We have added {item} for {price}."
        elif price != before[item]:
            yield f"The price of {item} has changed from {before[item]} to {price}."
    for item in before:
        if item not in after:
            yield f"We have removed {item}."


def _extras(offer: Offer, key: str) -> dict[str, str]:
    """Return the prices of the annual and optional items, which the total does not reflect."""
    prices = {}
    for line in price_lines(offer):
        if line.is_extra and line.quantity(key):
            kind = "monthly item" if line.period == "month" else "annual item"
            kind = "optional item" if line.is_optional else kind
            count = "" if line.quantity(key) == 1 else f"{line.quantity(key):g} {TIMES} "
            period = f" per {line.period}" if line.period else ""
            price = money(line.unit_price_cents, offer.currency)
            prices[f"the {kind} “{line.name}”"] = f"{count}{price}{period}"
    return prices


def _work_changes(old: Proposal, new: Proposal, key: str) -> Iterator[str]:
    if key in old.facts and key in new.facts and new.facts[key].plan.is_change:
        before, after = offered_work(old, key), offered_work(new, key)
        differs = (before.downtime, before.stopped_vms) != (after.downtime, after.stopped_vms)
        if before.downtime and after.downtime and differs:
            yield f"The downtime has changed. {after.statement}"
        yield from (test for test in after.omitted_tests if test not in before.omitted_tests)
        for duty in after.client_duties:
            if duty not in before.client_duties:
                yield f"We have added to your responsibilities: {duty}."


def _quantities(offer: Offer, key: str) -> dict[str, float]:
    """Map the name of each hardware item, license and service in an offer to its quantity.

    ``key`` is the letter of the option (alternative design) to count. Lines that are not part of
    the total are ignored.
    """
    quantities: dict[str, float] = {}
    for line in price_lines(offer):
        if not line.phase and not line.is_extra and line.quantity(key):
            quantities[line.name] = quantities.get(line.name, 0) + line.quantity(key)
    return quantities


def _hardware_changes(old: Offer, new: Offer, key: str) -> Iterator[str]:
    old_counts, new_counts = _quantities(old, key), _quantities(new, key)
    pieces = _pieces_by_name(old) | _pieces_by_name(new)
    removed_names = [name for name in old_counts if name not in new_counts]
    for name, count in new_counts.items():
        old_name = name if name in old_counts else _find_replaced_item(name, removed_names, pieces)
        if not old_name:
            yield f"We have added {count:g} {TIMES} {name}."
            continue
        if old_name != name:
            removed_names.remove(old_name)
            resizing = _describe_resizing(pieces[old_name], pieces[name])
            yield resizing or f"{name} replaces {old_name}."
        if count != old_counts[old_name]:
            yield f"The quantity of {name} has changed from {old_counts[old_name]:g} to {count:g}."
    for name in removed_names:
        yield f"We have removed {old_counts[name]:g} {TIMES} {name}."


def _pieces_by_name(offer: Offer) -> dict[str, Piece]:
    """Map the names of an offer's price lines to the specifications of what they price."""
    return {line.name: line.piece for line in offer.prices or () if line.piece}


def _find_replaced_item(name: str, removed_names: list[str], pieces: Mapping[str, Piece]) -> str:
    """Return the item in ``removed_names`` that ``name`` replaces, or "" if none.

    An item of the same model is preferred, followed by an item of the same type.
    """
    if name not in pieces:
        return ""
    new = pieces[name]
    same_type_names = []
    for removed_name in removed_names:
        old = pieces.get(removed_name)
        if old and old.kind == new.kind and old.cluster == new.cluster:
            if old.model == new.model:
                return removed_name
            same_type_names.append(removed_name)
    return same_type_names[0] if same_type_names else ""


def _describe_resizing(old: Piece, new: Piece) -> str:
    """Describe how an item's sizes changed, or return "" if it changed in another way."""
    old_model, *old_sizes = name_parts(old)
    new_model, *new_sizes = name_parts(new)
    if new_model != old_model or new_sizes == old_sizes:
        return ""
    added_sizes = [size for size in new_sizes if size not in old_sizes]
    removed_sizes = [size for size in old_sizes if size not in new_sizes]
    subject = f"{new.cluster}: {new_model}" if new.cluster else new_model
    if added_sizes and removed_sizes:
        return f"{subject} now has {and_list(added_sizes)} instead of {and_list(removed_sizes)}."
    if added_sizes:
        return f"{subject} now includes {and_list(added_sizes)}."
    return f"{subject} no longer includes {and_list(removed_sizes)}."


def _date_changes(old: Proposal, new: Proposal) -> Iterator[str]:
    before, after = _completion_date(old), _completion_date(new)
    if before == after:
        yield "The completion date has not changed."
    elif before and after:
        yield f"The completion date has changed from {before} to {after}."
    valid_until = new.offer.valid_until
    if valid_until and valid_until != old.offer.valid_until:
        yield f"The proposal is now valid until {date(valid_until)}."


def _completion_date(proposal: Proposal) -> str | None:
    phases = phases_of(proposal)
    return date(phases[-1].end) if phases else None
