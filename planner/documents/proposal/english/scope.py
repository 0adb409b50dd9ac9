"""Makes sure that each side cost of a design is either priced, assumed or excluded.

Keywords find these costs in price lines and in users' own texts, but never in standard texts.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from planner.core.formatting import and_list, pluralize
from planner.core.guessed_hardware import SIZES, guessed_topics
from planner.core.guest_os import is_desktop, parse_guest_os
from planner.core.plan import Plan
from planner.core.vms import vms_by_guest
from planner.documents.proposal.english.recovery import external_recovery
from planner.documents.proposal.english.site_conditions import needs_mediator
from planner.documents.proposal.english.words import join_with_or, options_named, sentence
from planner.documents.proposal.failures import assumes_power_feeds
from planner.documents.proposal.headroom import rooms, storage_shortage
from planner.offers.bill_of_materials import bill_of_materials
from planner.offers.clauses import Clause
from planner.offers.clusters import clusters_of
from planner.offers.pieces import buys_hardware, owned_pieces
from planner.offers.schema import OWN_TERMS, Offer, Price
from planner.offers.stored_texts import clause_of, own_texts
from planner.offers.tailoring import Tailoring

APPLICATIONS = {
    "sql_server": "SQL Server",
    "sql_cluster": "SQL Server",
    "exchange": "Exchange Server",
    "sharepoint": "SharePoint Server",
}
MORE_STORAGE = (
    "The storage volumes will need to be expanded, and the price covers only the storage listed "
    "in this proposal."
)
NO_SERVICE = "^(?!services: ).*"  # Work on a product does not include its license.
# Standard exclusions, and the price lines that would contradict them.
CONTRADICTED_BY: dict[Clause | None, str] = {
    Clause.NO_BACKUP: rf"{NO_SERVICE}(backup (software|licen)|veeam|commvault)",
    Clause.NO_DISPOSAL: r"disposal|recycling|decommission",
    Clause.NO_OPERATIONS: (
        r"managed service|^(?!hardware: |.*(software|licen|training)).*(operations|monitoring)"
    ),
    Clause.NO_MIGRATION: r"^services: .*(?<!live )migrat",
    Clause.NO_APPLICATIONS: r"^services: .*(application|data transfer|SQL|exchange|sharepoint)",
}
CABLES = "Cables and optical transceivers, which you will need to order separately"
MORE_CABLES = "Any cables and optical transceivers that you do not already have"
EXTENDED_SUPPORT = "Hardware support beyond the manufacturer's standard warranty"
SUPPORT_FOR_OWNED = (
    "Support and repairs for the hardware that you provide, unless listed in the prices"
)
CABLING = (
    r"(?<!power )\bcabl(e|es|ing)\b(?! management)"
    r"|\boptics\b|transceiver|\b(DAC|AOC)s?\b"
)
AZURE = r"azure(?! edition| stack| local| backup| arc| site)|cloud witness"
CALS = r"\bCALs?\b|client access"
REMOTE_DESKTOP = r"\bRDS\b|remote desktop"
BACKUP_SETUP = (
    r"set(s|ting)? up (the )?backup|managed backup|backup (as a )?service"
    r"|^services: (?!.*backup server).*(backup|veeam|commvault)"
)
HARDWARE_SUPPORT = (
    r"(hardware|manufacturer|vendor)('s)? (support|maintenance)"
    r"|warranty extension|extended warranty"
    r"|prosupport|care ?pack|tech ?care|\bNBD\b|next business day"
    r"|^hardware: .*(support|warranty|maintenance)"
)


@dataclass(frozen=True, slots=True)
class SideCost:
    """A cost that is easily forgotten. ``text`` returns its wording, or "" if a plan lacks it.

    ``keywords`` is a regular expression that recognizes the cost in a price line or a text.
    """

    keywords: str
    text: Callable[[Plan], str]
    is_assumption: bool = False


def _plans(plan: Plan) -> list[Plan]:
    return [cluster for _, cluster in clusters_of(plan)]


def _has_role(plan: Plan, role: str) -> bool:
    return any(role in vm.roles for vm in plan.vms)


def _client_access(plan: Plan) -> str:
    """Return the exclusion for CALs, which the hosts alone do not require."""
    guests = [guest for guest in vms_by_guest(plan) if not is_desktop(guest or "")]
    if any(guest and parse_guest_os(guest).is_windows for guest in guests):
        return "Windows Server client access licenses"
    return "Client access licenses for any Windows Server VMs" if None in guests else ""


def _runs(plan: Plan, product: str) -> bool:
    if product == "SQL Server" and any(_is_sql_name(vm.name) for vm in plan.vms):
        return True
    return any(_has_role(plan, role) for role, name in APPLICATIONS.items() if name == product)


def _is_sql_name(name: str) -> bool:
    return _mentions(r"(?<!my)(?<!postgre)(?<!pg)(?<!no)sql", name)


def _application(product: str) -> SideCost:
    return SideCost(
        rf"{NO_SERVICE}\b{product.split()[0]}\b",
        lambda plan: f"{product} licenses" * _runs(plan, product),
    )


def _linux(plan: Plan) -> str:
    has_any = any(
        _mentions(r"red hat|rhel|suse linux|sles", guest or "") for guest in vms_by_guest(plan)
    )
    return "Linux subscriptions" * has_any


def _cables(plan: Plan) -> str:
    if plan.is_existing:
        return ""
    return MORE_CABLES if owned_pieces(plan) else CABLES


def _cable_counts(plans: Mapping[str, Plan], offer: Offer) -> str:
    """Return a remark on the number of cables in the bills of materials of ``plans``."""
    counts = {
        key: sum(line.quantity or 0 for line in bill_of_materials(plan) if line.group == "Cables")
        for key, plan in plans.items()
    }
    if not all(counts.values()):
        return for_options("", [*plans], offer)
    if len(counts) == len(offer.keys) and len({*counts.values()}) == 1:
        return f" (at least {pluralize(max(counts.values()), 'cable')})"
    return (
        " (at least "
        f"{and_list(f'{count} cables for option {key}' for key, count in counts.items())})"
    )


def _azure(plan: Plan) -> str:
    if not any(cluster.quorum.witness.type == "cloud" for cluster in _plans(plan)):
        return ""
    return (
        "You will provide and pay for the Azure subscription and the Internet access that the "
        "cloud witness requires."
    )


def _needs_directory(plan: Plan, *, outside: bool = False) -> bool:
    """Return whether a new cluster needs a domain, or a domain controller ``outside`` itself."""
    directories = [cluster.directory for cluster in _plans(plan) if not cluster.is_existing]
    has_domain = any(directory.mode in ("domain", "ad_detached") for directory in directories)
    return has_domain and (
        not outside or any(directory.controller_outside for directory in directories)
    )


def _directory(plan: Plan) -> str:
    text = "You will provide Active Directory and DNS"
    if _needs_directory(plan, outside=True):
        return f"{text}, with a domain controller outside the cluster."
    return f"{text}." if _needs_directory(plan) else ""


def _domain_controller(plan: Plan) -> str:
    text = "Supply and setup of a domain controller outside the cluster"
    return text if _needs_directory(plan, outside=True) else ""


def _disaster_recovery(plan: Plan) -> str:
    text = "Disaster recovery systems, licenses, links, setup and tests not listed in the prices"
    return text if external_recovery(plan) else ""


def _power(plan: Plan) -> str:
    return Clause.TWO_CIRCUITS.value * any(map(assumes_power_feeds, _plans(plan)))


def _backups(plan: Plan) -> str:
    if any(cluster.is_vmware_migration for cluster in _plans(plan)):
        return "You will set up backups on the new platform before your VMs move there."
    text = "You will set up backups on the new platform before your VMs go live there."
    return "" if plan.is_existing else text


def _site_link(plan: Plan) -> str:
    has_sites = any(
        len({node.site for node in cluster.nodes} - {None}) > 1 for cluster in _plans(plan)
    )
    return "You will provide and pay for the network links between your sites." * has_sites


def witness_site(plan: Plan) -> str:
    """Return the site of a stretched cluster's file share witness if it has no nodes, or ""."""
    witness = plan.quorum.witness
    sites = {node.site.casefold() for node in plan.nodes if node.site}
    site = (witness.site or "") if witness.type == "file_share" and len(sites) > 1 else ""
    return "" if site.casefold() in sites else site


def _witness_share(plan: Plan) -> str:
    if not any(witness_site(cluster) for cluster in _plans(plan) if not cluster.is_existing):
        return ""
    return (
        "You will provide the file share for the cluster's tiebreaker at a separate site that "
        "all servers can reach."
    )


def _mediator(plan: Plan) -> str:
    if not any(needs_mediator(cluster) for cluster in _plans(plan)):
        return ""
    return (
        "You will provide a third site for the storage vendor's mediator service, which decides "
        "which array stays online if a site fails."
    )


SUPPORT_COST = SideCost(HARDWARE_SUPPORT, lambda plan: EXTENDED_SUPPORT * buys_hardware(plan))
SIDE_COSTS = (
    SideCost(rf"^(?!.*({REMOTE_DESKTOP}|SQL|exchange|sharepoint)).*({CALS})", _client_access),
    SideCost(
        rf"{NO_SERVICE}({REMOTE_DESKTOP})",
        lambda plan: "Remote Desktop Services licenses" * _has_role(plan, "remote_desktop"),
    ),
    *map(_application, dict.fromkeys(APPLICATIONS.values())),
    SideCost(rf"{NO_SERVICE}(linux|red hat|rhel|suse|sles)", _linux),
    SideCost(
        r"application licen[sc]e",
        lambda plan: "Application licenses not listed in this proposal" * bool(plan.vms),
    ),
    SideCost(CABLING, _cables),
    SUPPORT_COST,
    SideCost(
        r"(support|warranty|maintenance).*(existing|you provide)",
        lambda plan: SUPPORT_FOR_OWNED * bool(owned_pieces(plan)),
    ),
    SideCost(AZURE, _azure, is_assumption=True),
    SideCost(
        r"^(?!(hardware|licen.es): ).*(active directory|domain controller)",
        _directory,
        is_assumption=True,
    ),
    SideCost(r"domain controller", _domain_controller),
    SideCost(r"disaster recovery", _disaster_recovery),
    SideCost(r"power (circuit|feed)", _power, is_assumption=True),
    SideCost(BACKUP_SETUP, _backups, True),
    SideCost(r"(site|WAN) (link|connection)|dark fib|links? between", _site_link, True),
    SideCost(r"tiebreaker|share witness|witness share", _witness_share, is_assumption=True),
    SideCost(r"mediator", _mediator, is_assumption=True),
)


def _mentions(keywords: str, text: str) -> bool:
    return re.search(keywords, text, re.IGNORECASE) is not None


def _lines(offer: Offer, keywords: str, key: str) -> list[Price]:
    """Return an option's price lines that match ``keywords``, including optional ones."""
    lines = (line for line in offer.prices or () if line.quantity.get(key))
    return [line for line in lines if _mentions(keywords, f"{line.group}: {line.name}")]


def _is_priced(offer: Offer, keywords: str, key: str) -> bool:
    return any(not line.optional for line in _lines(offer, keywords, key))


def _unless_ordered(text: str, keywords: str | None, offer: Offer, keys: list[str]) -> str:
    """Return the text with a proviso if an option in ``keys`` offers the item as an extra."""
    names = {
        f"“{line.name}”": None for key in keys if keywords for line in _lines(offer, keywords, key)
    }
    if not names:
        return text
    proviso = f"unless you order the optional item {join_with_or([*names])}"
    return f"{text.removesuffix('.')}, {proviso}{'.' * text.endswith('.')}"


def for_options(text: str, keys: list[str], offer: Offer) -> str:
    """Return the text, followed by the options that it applies to unless that is all of them."""
    if len(keys) == len(offer.keys):
        return text
    return f"{text.removesuffix('.')} ({options_named(keys)}){'.' * text.endswith('.')}"


def _notes(offer: Offer, plans: Mapping[str, Plan], *, assumptions: bool) -> Iterator[str]:
    """Yield the assumptions, or else the exclusions, for the costs that the offer is silent on."""
    user_texts = own_texts((*(offer.assumptions or ()), *(offer.exclusions or ())))
    user_texts += [
        f"{term.title}: {term.text}" for term in offer.terms or () if not clause_of(term.text)
    ]
    user_texts += [getattr(offer, name) or "" for name in OWN_TERMS]
    if assumptions and offer.duties:
        user_texts += own_texts((*offer.duties.provider, *offer.duties.client))
    for cost in SIDE_COSTS:
        if cost is SUPPORT_COST and offer.hardware_support_years:
            continue
        if cost.is_assumption != assumptions or any(
            _mentions(cost.keywords, text) for text in user_texts
        ):
            continue
        unpriced = {
            key: plan for key, plan in plans.items() if not _is_priced(offer, cost.keywords, key)
        }
        texts = {key: text for key, plan in unpriced.items() if (text := cost.text(plan))}
        text = next(iter(texts.values()), "")
        if text:
            text = _unless_ordered(text, cost.keywords, offer, [*unpriced])
        if text == CABLES:
            yield text + _cable_counts(unpriced, offer)
        elif text:
            # Limiting an exclusion to one option would suggest that the others include the item.
            yield for_options(text, [*(texts if assumptions else unpriced)], offer)


def _uncontradicted(offer: Offer) -> Iterator[str]:
    """Yield the offer's exclusions, limiting standard ones to the options that lack the item."""
    for text in offer.exclusions or ():
        keywords = CONTRADICTED_BY.get(clause_of(text))
        keys = [key for key in offer.keys if not (keywords and _is_priced(offer, keywords, key))]
        if keys:
            yield for_options(_unless_ordered(text, keywords, offer, keys), keys, offer)


def _assumptions(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[str]:
    """Yield the offer's assumptions, with the claim about the sizing only as far as it holds."""
    for text in offer.assumptions or ():
        if clause_of(text) is not Clause.SIZED:
            yield text
        elif fitting := [key for key, plan in plans.items() if _is_sized(plan)]:
            keys = [key for key in fitting if _is_too_small(plans[key], 1)]
            prefix = f"in {options_named(keys)}, "
            start = "" if len(keys) == len(offer.keys) else prefix
            limit = f" {sentence(start + _limit([plans[key] for key in keys]))}."
            short = [key for key in fitting if any(map(storage_shortage, _plans(plans[key])))]
            sized = Clause.SERVERS_SIZED if short else Clause.SIZED
            yield for_options(sized.value, fitting, offer) + limit * bool(keys)
            if short:
                yield for_options(MORE_STORAGE, short, offer)


def _limit(plans: list[Plan]) -> str:
    """Return a clause on what the plans, which are too small with one server down, then lack."""
    one_down = [room for plan in plans for cluster in _plans(plan) for room in rooms(cluster)[1:2]]
    subject = "this capacity"
    if all(room.is_enough_today for room in one_down):
        if all(room.is_only_slower for room in one_down if room.left_out):
            return "VMs may run more slowly after this growth if a server is down"
        subject = "the full allowance for growth"
    return f"{subject} is available only while every server is running"


def _is_sized(plan: Plan) -> bool:
    has_sizes = all(vm.vcpus and vm.memory_gib for cluster in _plans(plan) for vm in cluster.vms)
    is_guess = any(guessed_topics(cluster) & SIZES for cluster in _plans(plan))
    return has_sizes and not is_guess and not _is_too_small(plan, 0)


def _is_too_small(plan: Plan, down: int) -> bool:
    return any(
        room.down == down and room.left_out for cluster in _plans(plan) for room in rooms(cluster)
    )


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

    def lacking(keywords: str, need: Callable[[Plan], str]) -> list[str]:
        return [
            key
            for key, plan in plans.items()
            if need(plan) and not _is_priced(offer, keywords, key)
        ]

    promises = (
        *(offer.assumptions or ()),
        *(offer.duties.provider if offer.duties else ()),
        *(term.text for term in offer.terms or ()),
    )
    if (keys := lacking(CABLING, _cables)) and not _mentions(
        CABLING, " ".join(own_texts(promises))
    ):
        yield for_options("The price excludes cables and optical transceivers.", keys, offer)
    if keys := lacking(AZURE, _azure):
        prefix = f"with {options_named(keys)}, " if len(keys) < len(offer.keys) else ""
        yield sentence(f"{prefix}you also need an Azure subscription, which is billed separately.")


def with_scope(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Return the offer with an assumption or exclusion for each side cost that it does not cover.

    They become part of the offer so that a published version keeps the scope that was signed.
    """
    offer = _with_client_items(offer)
    assumptions = (*_assumptions(offer, plans), *_notes(offer, plans, assumptions=True))
    return replace(
        offer,
        price_notes=tuple(_price_notes(offer, plans)) or None,
        assumptions=tuple(dict.fromkeys(assumptions)),
        exclusions=(*_uncontradicted(offer), *_notes(offer, plans, assumptions=False)),
    )
