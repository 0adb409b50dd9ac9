"""The proposal's first page, an executive summary for nontechnical readers."""

from collections.abc import Collection, Iterator

from planner.engine.core.hardware.rooms import rooms_of, site_noun
from planner.engine.core.running.kept_hosts import kept_node_names
from planner.engine.core.text.formatting import and_list, date
from planner.engine.core.text.labels import system_name, version_name
from planner.engine.core.workload.backup import sells_backup
from planner.engine.core.workload.vm_origins import has_only_physical, rows_of
from planner.engine.documents.chapters.design.approval import erased_servers
from planner.engine.documents.content.blocks import (
    Block,
    Callout,
    Figure,
    KeyFigures,
    Line,
    Panel,
    Panels,
    Strong,
    Text,
)
from planner.engine.documents.content.document import NO_BREAK
from planner.engine.documents.proposal.english import client_request
from planner.engine.documents.proposal.english.deadlines import retired_windows
from planner.engine.documents.proposal.english.failure_summaries import (
    if_one_fails,
    if_site_fails,
    main_failure,
    survives_either_room,
    when_one_fails,
)
from planner.engine.documents.proposal.english.migration import source_platform
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.documents.proposal.english.options import recommendation
from planner.engine.documents.proposal.english.replication import recovery_statement
from planner.engine.documents.proposal.english.schedule import (
    has_support_gap,
    timeline,
)
from planner.engine.documents.proposal.english.site_conditions import site_proviso
from planner.engine.documents.proposal.english.total_outages import outage_warning
from planner.engine.documents.proposal.english.words import (
    count_with_noun,
    growth,
    has_cents,
    money,
    number,
    recurring,
    sentence,
    titles,
    vms,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.failures import first_room_failure
from planner.engine.documents.proposal.pictures import MAX_IN_A_ROW, ServerLoad, failure_picture
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clauses import Clause
from planner.engine.offers.prices import annual_total
from planner.engine.offers.schema import Offer
from planner.engine.offers.scope_keywords import own_duties_promise_migration
from planner.engine.offers.stored_texts import clause_of
from planner.engine.rules import Level

MAX_SERVERS = 32  # with more servers, the diagram is omitted
# With more VMs to draw or more characters in its reason, a recommendation displaces the timeline.
MAX_VMS, MAX_REASON = 40, 180
MAX_OPENING = 300  # A rewritten opening with more characters also displaces it.
MAX_ANSWER = 300  # A longer answer to the client's request displaces the picture.
MAX_OPTION_NAME = 32  # characters that fit below a price on the first page
MAX_OPTION_NAMES = 96  # A longer name fits if all names together have no more characters.
GUESSED = {
    "cores": "processors",
    "memory": "memory",
    "cards": "network adapters",
    "hbas": "storage adapters",
    "drives": "drives",
    "switches": "switches",
    "capacity": "storage capacity",
}


def summary(proposal: Proposal, accent: str, left_out: Collection[str]) -> tuple[Block, ...]:
    """Return the blocks of the executive summary, for readers who read only the first page."""
    warnings = list(warning(proposal.best))
    advice = list(recommendation(proposal))
    topic, details = main_failure(proposal.best)
    answer = client_request.request_answer(proposal, left_out)
    texts: dict[str, Line] = {
        "Key benefits": "" if answer else benefits(proposal),
        "Why now": why_now(proposal),
        topic: details,
    }
    panels = [Panel(client_request.TITLE, (answer,))] if answer else []
    panels += [Panel(title, (Text(text),)) for title, text in texts.items() if text]
    has_long_answer = answer and len(answer.text) > MAX_ANSWER
    picture = () if has_long_answer else _failure_figure(proposal.best, accent)
    blocks: list[Block] = [
        *warnings,
        # It displaces only the picture, which has no passage that may have been edited.
        *(outage_warning(proposal) or picture),
        Panels(tuple(panels[:2] if advice else panels)),
        *advice,
        KeyFigures(tuple(key_figures(proposal))),
    ]
    notes = " ".join(proposal.offer.price_notes or ())
    if result := client_request.other_cost_result(proposal, left_out):
        blocks.append(Text((Strong(result), f" {notes}"), calculated="amounts"))
    elif notes:
        blocks.append(Text(notes, calculated="amounts"))
    is_large = proposal.best.vm_count > MAX_VMS or proposal.best.servers > MAX_IN_A_ROW
    has_long_advice = any(len(callout.text) > MAX_REASON for callout in advice)
    has_long_opening = len(proposal.offer.opening or "") > MAX_OPENING
    is_crowded = (
        warnings or has_long_opening or has_long_advice or (advice and (is_large or result))
    )
    if not is_crowded:
        blocks += timeline(proposal, accent)
    closing = next_steps(proposal)
    if advice:
        blocks.append(Text(closing, calculated="dates"))
    else:
        blocks.append(Callout("Next steps", closing, calculated="dates"))
    return tuple(blocks)


def title(proposal: Proposal) -> str:
    """Return the default title of a proposal for a whole platform."""
    if proposal.best.plan.is_existing:
        return "Your Hyper-V platform"
    if source_platform(proposal) == "VMware":
        return "Replacing VMware with Hyper-V"
    if all(map(survives_either_room, proposal.facts.values())):
        return "A Hyper-V platform in two server rooms"
    if proposal.best.is_highly_available:
        return "A highly available Hyper-V platform"
    return "A new Hyper-V platform"


def lead(proposal: Proposal) -> tuple[str, ...]:
    """Return the opening: the platform, what it replaces, and the effect of a server failure."""
    facts = proposal.best
    article, platform = platform_name(facts)
    opening = "This proposal covers your " if facts.plan.is_existing else f"We propose {article}"
    if not (proposal.offer.recommended_key or facts.plan.is_existing):
        opening = f"In option {proposal.offer.best}, we propose {article}"
    failures = if_one_fails(facts) + if_site_fails(facts)
    if survives_either_room(facts):
        failures = f"It survives the loss of a server or an entire room{site_proviso(facts.plan)}."
    if terms := offered_work(proposal, proposal.offer.best).kept_hosts:
        failures = f"{failures} {terms.servers}"
    text = f"{_platform_details(facts)}{_purpose(proposal)}. {failures}"
    if any(sells_backup(cluster.plan) for _, cluster in facts.clusters):
        text += " We will also set up daily backups."
    if not facts.plan.is_existing and (recovery := recovery_statement(facts.plan)):
        text += f" {recovery}"
    if limit := _migration_limit(proposal.offer):
        text += f" {limit}."
    return opening, Strong(platform), text


def platform_name(facts: Facts) -> tuple[str, str]:
    """Return the indefinite article, if one is needed, and a name that gives the size."""
    size = number(facts.servers)
    if len(facts.clusters) > 1:
        count = number(len(facts.clusters))
        return "", f"{count} Microsoft Hyper-V clusters with a total of {size} servers"
    if facts.servers == 1:
        return "a ", "single Microsoft Hyper-V server"
    name = f"{size}-server Microsoft Hyper-V cluster"
    article = "an " if name.startswith(("eight", "eleven", "8", "18-")) else "a "
    return article, name


def _platform_details(facts: Facts) -> str:
    """Return a phrase such as " running Windows Server 2025 across two sites"."""
    text = ""
    systems = {system_name(cluster.version, cluster.plan.edition) for _, cluster in facts.clusters}
    if len(systems) == 1 and facts.plan.edition != "hyper_v_server":
        text += f" running {version_name(facts.version)}"
    sites = {node.site.casefold() for node in facts.plan.nodes if node.site}
    if len(facts.clusters) == 1 and len(sites) > 1:
        text += f" across {number(len(sites))} {site_noun(facts.plan)}s"
    return text


def _purpose(proposal: Proposal) -> str:
    """Continue the opening sentence with what the platform replaces and hosts."""
    workload = all_systems(proposal)
    is_plural = len(proposal.best.clusters) > 1
    if proposal.best.plan.is_existing:
        return f". They host {workload}" if is_plural else f". It hosts {workload}"
    if old_platform := _replaced_platform(proposal):
        pronoun = "They" if is_plural else "It"
        return f" to replace {old_platform}. {pronoun} will host {workload}"
    return f" to host {workload}"


def _migration_limit(offer: Offer) -> str:
    """Say that no VMs are migrated, or return "" unless the offer's own scope says so."""
    duties = offer.duties.provider if offer.duties else ()
    clauses = set(map(clause_of, (*duties, *(offer.exclusions or ()))))
    promises_migration = own_duties_promise_migration(offer)
    if clauses & {Clause.DEPLOYS, Clause.DEPLOYS_ON_CLUSTER} and not promises_migration:
        return "Creating new VMs is included, but migration is not"
    if Clause.NO_VMS in clauses:
        return "Creating or migrating VMs is not included"
    return "Migrating your VMs is not included" if Clause.NO_MIGRATION in clauses else ""


def _replaced_platform(proposal: Proposal) -> str:
    """Return a phrase such as "your VMware environment", or "" if the offer does not say."""
    situation = proposal.offer.situation
    if platform := source_platform(proposal):
        part = "part of " if proposal.offer.other_clusters else ""
        return f"{part}your {platform} environment"
    if has_only_physical(proposal.best.plan):
        return "your physical servers"
    if situation and situation.windows_server and not kept_node_names(proposal.best.plan):
        return f"your {windows_name(situation.windows_server)} hosts"
    return ""


def windows_name(entered: str) -> str:
    """Return the product name for a version that a user entered, such as "2012 R2"."""
    return f"Windows Server {entered}" if entered[:4].isdigit() else entered


def all_systems(proposal: Proposal) -> str:
    """Return a phrase for the workload, such as "all 11 of your virtual machines".

    It does not say "all" if some VMs are left out, are not migrated or do not fit.
    """
    facts = proposal.best
    move = proposal.offer.migration
    count = facts.vm_count
    clusters = [cluster for _, cluster in facts.clusters]
    is_partial = any(
        cluster.plan.powered_off_vms or len(cluster.host_by_vm) < cluster.vm_count
        for cluster in clusters
    )
    if count == 1 and proposal.offer.other_clusters:
        return "one virtual machine"
    if count < 2:
        return f"your virtual machine{'s' if count != 1 else ''}"
    count_text = number(count) if count < 10 else f"{count:,}"
    issues = offered_work(proposal, proposal.offer.best).issues
    is_blocked = (move and move.blocked) or any(issue.is_blocking for issue in issues)
    leaves_vms = is_blocked or _migration_limit(proposal.offer)
    has_future_vms = any(rows_of(cluster.plan, "new", "physical") for cluster in clusters)
    if is_partial or proposal.offer.other_clusters or leaves_vms or has_future_vms:
        return f"{count_text} virtual machines"
    quantifier = "both" if count == 2 else f"all {count_text}"
    return f"{quantifier} of your virtual machines"


def work_warnings(proposal: Proposal) -> Iterator[Callout]:
    for heading, text in offered_work(proposal, proposal.offer.best).warnings:
        yield Callout(heading, text, is_warning=True, calculated="downtime")


def warning(facts: Facts) -> Iterator[Callout]:
    """Yield warnings if the design erases servers, lacks support or is not fully sized."""
    yield from _erasure_warning(facts)
    if facts.unsized_vms and not facts.plan.is_existing:
        yield Callout(
            "Sizing is incomplete",
            f"We still need the processor and memory requirements for {vms(facts.unsized_vms)}. "
            "The servers may have to be larger than proposed, which would change the price.",
            is_warning=True,
        )
    if guessed := [text for topic, text in GUESSED.items() if topic in facts.guessed]:
        yield Callout(
            "Your hardware is not yet confirmed",
            f"We have made assumptions about your {and_list(guessed)}. If your hardware differs, "
            "the design and the price may change.",
            calculated="risks",
        )
    yield from _support_warning(facts)


def _erasure_warning(facts: Facts) -> Iterator[Callout]:
    plans = [cluster.plan for _, cluster in facts.clusters]
    if count := sum(len(set(erased_servers(plan)) - kept_node_names(plan)) for plan in plans):
        servers, them = (
            (count_with_noun(count, "server"), "them") if count > 1 else ("server", "it")
        )
        yield Callout(
            f"Your {servers} will be erased",
            f"Building the new cluster erases the {servers} that you provide. Any VMs and data on "
            f"{them} must be backed up first, and whatever has to keep running needs other "
            "hardware in the meantime.",
            is_warning=True,
        )


def _support_warning(facts: Facts) -> Iterator[Callout]:
    if facts.plan.is_change and (blockers := titles(facts, Level.BLOCKER)):
        yield Callout(
            "Serious faults remain",
            f"The changes do not resolve the following: {blockers}.",
            is_warning=True,
        )
    is_unsupported = facts.report.verdict == "unsupported"
    is_over = facts.updates_until < facts.today
    sentences = []
    if is_unsupported:
        plural = "s" if len(facts.titles(Level.UNSUPPORTED)) > 1 else ""
        sentences.append(
            f"The design is not covered by vendor support because of the following issue{plural}: "
            f"{titles(facts, Level.UNSUPPORTED)}."
        )
    if not facts.has_updates:
        windows = version_name(facts.version)
        day = date(facts.updates_until)
        if is_over:
            sentences.append(f"Support and regular security updates for {windows} ended on {day}.")
        else:
            sentences.append(
                f"Security updates for {windows} end on {day}, before the project is due to be "
                "completed."
            )
    if sentences and facts.plan.environment == "lab":
        sentences.append("This design is intended for a lab environment.")
    if sentences:
        title = "Not supported by Microsoft" if is_unsupported or is_over else "Support ends soon"
        yield Callout(title, " ".join(sentences), is_warning=True)


def _failure_figure(facts: Facts, accent: str) -> Iterator[Figure]:
    """Yield a diagram of every server and its VMs after one server, or a room, has failed."""
    if survives_either_room(facts):
        yield _room_figure(facts, accent)
        return
    servers = facts.after_failure() if facts.servers <= MAX_SERVERS else ()
    if not servers:
        return
    loads = [
        ServerLoad(f"Server {position}", *server)
        for position, server in enumerate(servers, start=1)
    ]
    name = next(load.name for load in loads if load.failed)
    alt = f"{name} has failed. {when_one_fails(facts)}"
    legend = ("VM keeps running", "VM restarts here (example)", "VM on the failed server")
    yield Figure(failure_picture(loads, legend, accent, alt), "", alt=alt)


def _room_figure(facts: Facts, accent: str) -> Figure:
    lost, remaining = rooms_of(facts.plan)
    result = first_room_failure(facts.plan)
    restarted = len(result.restarted)
    loads = [
        ServerLoad(lost, restarted, 0, failed=True),
        ServerLoad(remaining, len(result.hosts) - restarted, restarted),
    ]
    alt = f"{lost} has failed, and its VMs restart in {remaining}."
    legend = ("VM keeps running", "VM restarts here (example)", "VM in the failed room")
    return Figure(failure_picture(loads, legend, accent, alt), "", alt=alt)


def benefits(proposal: Proposal) -> str:
    """Describe the benefits for the client, mentioning only those that the plan delivers."""
    facts = proposal.best
    options = proposal.facts.values()
    texts = []
    if facts.can_be_maintained:
        texts.append("Live migration lets you patch the servers without taking VMs offline.")
    if facts.has_room_to_grow:
        subject = f"The servers in option {proposal.offer.best} are"
        if len(options) == 1:
            subject = "The servers are"
        elif all(option.has_room_to_grow and growth(option) == growth(facts) for option in options):
            subject = "Both options are" if len(options) == 2 else "All options are"
        texts.append(f"{subject} sized for growth of {growth(facts)}.")
    if facts.has_updates:
        windows = version_name(facts.version)
        day = date(facts.updates_until)
        texts.append(f"Microsoft will provide security updates for {windows} until {day}.")
    return " ".join(texts)


def why_now(proposal: Proposal) -> Line:
    """Return the summary's "Why now" text, which says why the client should act now.

    It is based on the end-of-support date and the past outages of the client's existing servers.
    """
    situation = proposal.offer.situation
    if situation is None:
        return ""
    texts: list[str] = []
    if ends := situation.support_ends_on:
        has_ended = ends < proposal.best.today.isoformat()
        product = retired_windows(proposal) or "your current servers"
        verb = "ended" if has_ended else "end"
        ending = ". "
        if not has_ended and has_support_gap(proposal):
            work = "work" if proposal.is_change else "migration"
            ending = f", before the {work} can be completed. "
        opening = f"Regular security updates for {product} {verb} "
        texts += [opening, Strong(f"on {date(ends)}"), ending]
    if situation.stops:
        outages = count_with_noun(situation.stops, "outage")
        texts.append(f"Your current environment has had {outages}{_outage_details(proposal)}.")
    return tuple(texts)


def _outage_details(proposal: Proposal) -> str:
    """Return a clause on the duration and cost of past outages, or "" if they are unknown.

    For example: " totaling 14 hours, at an estimated cost of EUR 98,000 (EUR 7,000 per hour)".
    """
    situation = proposal.offer.situation
    if situation is None or not situation.stopped_hours:
        return ""
    hours = f"{situation.stopped_hours:g} hours"
    if situation.stopped_hours == (whole := int(situation.stopped_hours)):
        hours = count_with_noun(whole, "hour")
    lasted = f" {'totaling' if (situation.stops or 0) > 1 else 'lasting'} {hours}"
    if not situation.cost_per_hour:
        return lasted
    cost = round(situation.stopped_hours * situation.cost_per_hour) * 100
    rate = money(round(situation.cost_per_hour * 100), proposal.offer.currency)
    basis = f" ({rate} per hour)" if situation.stopped_hours != 1 else ""
    return f"{lasted}, at an estimated cost of {money(cost, proposal.offer.currency)}{basis}"


def total_figures(proposal: Proposal) -> Iterator[tuple[str, str]]:
    offer = proposal.offer
    names_fit = sum(len(option.name or "") for option in offer.options) <= MAX_OPTION_NAMES
    for option in offer.options:
        cents = proposal.totals[option.key]
        label, separator = "Price", ""
        if len(offer.options) > 1:
            fits = names_fit or len(option.name or "") <= MAX_OPTION_NAME
            name = f": {option.name}" if option.name and fits else ""
            label, separator = f"Option {option.key}{name}", ","
        annual = "" if annual_total(offer, option.key) == 0 else f"{recurring(offer)} costs"
        if excluded := " and ".join(filter(None, (offer.tax, annual))):
            label += f"{separator} excluding{NO_BREAK}{excluded}"
        yield sentence(money(cents, offer.currency, exact=has_cents(offer))), label


def key_figures(proposal: Proposal) -> Iterator[tuple[str, str]]:
    yield from total_figures(proposal)
    if proposal.phases and len(proposal.offer.options) < 3:
        yield date(proposal.calendar.end), "Planned completion"


def next_steps(proposal: Proposal) -> Line:
    choose = "select an option and " if len(proposal.totals) > 1 else ""
    deadline = Strong(f"by {date(proposal.valid_until)}")
    return f"To proceed, {choose}sign the order form ", deadline, f". {who_answers(proposal.offer)}"


def who_answers(offer: Offer) -> str:
    """Return a sentence that names the contact for questions, or "" if the offer has none."""
    if not offer.provider.contacts:
        return ""
    contact = offer.provider.contacts[0]
    phone = (contact.phone or "").replace(" ", NO_BREAK)
    details = ", ".join(text for text in (phone, contact.email) if text and text != contact.name)
    person = f"{contact.name} ({details})" if details else contact.name
    return f"If you have any questions, contact {person}."
