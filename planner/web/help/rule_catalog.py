"""The public rule catalog, generated from the rule registry."""

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import groupby

from django import forms
from django.http import Http404, HttpResponse, JsonResponse
from django.shortcuts import render
from django.views.decorators.gzip import gzip_page
from django.views.decorators.http import require_safe
from django.views.decorators.vary import vary_on_headers

from planner.engine.core.plan import VERSIONS
from planner.engine.core.text.formatting import LEVEL_WORDS, and_list
from planner.engine.core.text.labels import SHORT_VERSIONS, VERSION_WORDS
from planner.engine.rules import RULES, Level, Rule, pack_version
from planner.engine.rules.catalog import catalog
from planner.engine.rules.facts import Fact, Source, facts, linked_sources
from planner.engine.rules.fixes import fixes_of
from planner.web.help.rule_examples import present_examples
from planner.web.http.requests import PublicRequest, wants_fragment

# No rule has the level "unknown", which is used only for open questions.
RULE_LEVELS = [level for level in Level if level != Level.UNKNOWN]
LEVEL_CHOICES = [("", "Any level"), *((str(level), LEVEL_WORDS[level]) for level in RULE_LEVELS)]
ORIGIN_WORDS = {
    "article": "Article series on setting up a Hyper-V cluster",
    "microsoft": "Microsoft documentation",
    "test_cluster": "Cluster validation (Test-Cluster)",
    "bpa": "Best Practices Analyzer",
    "third_party": "Documentation from a vendor or another third party",
    "practice": "Field practice",
    "derived": "Arithmetic or logic",
}
ORIGIN_CHOICES = [
    ("", "Any origin"),
    ("article", "Article series"),
    ("microsoft", "Microsoft"),
    ("test_cluster", "Cluster validation"),
    ("bpa", "Best Practices Analyzer"),
    ("third_party", "Third party"),
    ("practice", "Field practice"),
    ("derived", "Arithmetic or logic"),
]
STRENGTH_WORDS = {"required": "Requirement", "recommended": "Recommendation", "info": "Background"}
VERSION_CHOICES = [
    ("", "Any version"),
    *((version, VERSION_WORDS[version]) for version in VERSIONS),
]
SUBJECT_WORDS = {  # directories in rules/checks/, in catalog order
    "nodes": "Nodes",
    "network": "Networks",
    "storage": "Storage",
    "vms": "Virtual machines",
    "quorum": "Quorum",
    "identity": "Names and domains",
    "capacity": "Capacity",
    "operations": "Migration and operations",
    "failures": "Failures",
}
OPEN_UP_TO = 30  # groups start expanded if at most this many rules match
DOMAIN_WORDS = {
    "adapters": "Network adapters",
    "aggregation": "Link aggregation",
    "atc": "Network ATC",
    "backbone": "Storage Spaces Direct network",
    "campus": "Storage Spaces Direct campus clusters",
    "controllers": "VM disk controllers",
    "directory": "Active Directory",
    "disks": "VM disks",
    "drives": "Storage Spaces Direct drives",
    "dynamic_memory": "Dynamic Memory",
    "fabrics": "Fibre Channel fabrics",
    "fitting": "Oversized VMs",
    "gpus": "GPUs",
    "guest_networks": "VM addresses and VLANs",
    "guest_systems": "Guest operating systems",
    "guests": "VM networks and devices",
    "host": "Host settings",
    "hosted": "Storage hosted on the nodes",
    "hosting": "VM limits imposed by the host",
    "identity": "Names",
    "iscsi": "iSCSI",
    "management": "Management tools",
    "membership": "Domains and workgroups",
    "migration": "Live migration",
    "multipath": "Multipath I/O",
    "network": "Networks",
    "owners": "Possible owners",
    "partitions": "Formatting and BitLocker",
    "paths": "Storage paths",
    "placement": "VM file location",
    "plausible": "Implausible values",
    "pool": "Storage Spaces Direct pool",
    "protection": "Host security",
    "rdma": "RDMA",
    "reach": "Array connectivity",
    "recovery": "Disaster recovery",
    "replication": "Replication between sites",
    "requirements": "Client requirements",
    "reserve": "Failover capacity",
    "resiliency": "Volume resiliency",
    "roce": "RoCE",
    "roles": "Network roles",
    "s2d": "Storage Spaces Direct",
    "sas": "Shared SAS",
    "single_points": "Single points of failure",
    "smb": "SMB file servers",
    "space": "Storage capacity",
    "sr_iov": "SR-IOV",
    "start_order": "Startup order",
    "survival": "Shared points of failure",
    "teams": "NIC teams",
    "traffic": "Traffic isolation, VLANs and MTU",
    "transfer": "Live migration performance",
    "uplinks": "Virtual switches and uplinks",
    "virtual_fibre_channel": "Virtual Fibre Channel",
    "vms": "Virtual machines",
    "voters": "Node votes",
    "witness_place": "Witness location",
    "wwpns": "WWPNs",
}


class RuleFilterForm(forms.Form):
    """Filters the rule catalog by text, level, version and origin. Empty fields are ignored."""

    q = forms.CharField(
        label="Search by keyword or rule ID",
        required=False,
        max_length=200,
        widget=forms.TextInput(attrs={"type": "search", "autocomplete": "off"}),
    )
    level = forms.ChoiceField(label="Level", required=False, choices=LEVEL_CHOICES)
    version = forms.ChoiceField(label="Version", required=False, choices=VERSION_CHOICES)
    origin = forms.ChoiceField(label="Origin", required=False, choices=ORIGIN_CHOICES)

    def matching(self, rules: Iterable[Rule]) -> list[Rule]:
        """Return the rules that match all search words and filters, sorted by ID.

        A rule matches the level filter if it has that level in the selected Windows Server version,
        or in any version if none is selected.
        """
        values = self.cleaned_data if self.is_valid() else {}
        words = values.get("q", "").casefold().split()
        level = values.get("level", "")
        version = values.get("version", "")
        origin = values.get("origin", "")
        return sorted(
            (
                rule
                for rule in rules
                if _contains_all_words(rule, words)
                and _has_level(rule, level, version)
                and origin in ("", rule.origin)
            ),
            key=lambda rule: rule.id,
        )


def _contains_all_words(rule: Rule, words: list[str]) -> bool:
    text = " ".join((rule.id, rule.title, rule.why, rule.remedy, *rule.facts)).casefold()
    return all(word in text for word in words)


def _has_level(rule: Rule, level: str, version: str) -> bool:
    """Return whether a rule has a level in a version. An empty level or version matches any."""
    return any(
        version in ("", rule_version) and level in ("", str(rule_level))
        for rule_version, rule_level in rule.levels.items()
    )


@dataclass(frozen=True, slots=True)
class Domain:
    name: str
    title: str
    rules: tuple[Rule, ...]


@dataclass(frozen=True, slots=True)
class FactRow:
    """A documented fact that a rule is based on, with its sources."""

    fact: Fact
    sources: tuple[Source, ...]

    @property
    def strength(self) -> str:
        return STRENGTH_WORDS[self.fact.strength]

    @property
    def versions(self) -> str:
        """Return the Windows Server versions that the fact applies to, as a range if possible."""
        versions = [version for version in VERSIONS if version in self.fact.versions]
        if not versions or tuple(versions) == VERSIONS:
            return "All versions"
        includes_all_later_versions = tuple(versions) == VERSIONS[VERSIONS.index(versions[0]) :]
        if len(versions) > 1 and includes_all_later_versions:
            return f"{VERSION_WORDS[versions[0]]} or later"
        names = (SHORT_VERSIONS[version] for version in versions)
        return f"Windows Server {and_list(names)}"


@require_safe
@gzip_page
@vary_on_headers("HX-Request")
def rule_list(request: PublicRequest) -> HttpResponse:
    """List the rules that match the filters, grouped by topic and then by rule ID prefix."""
    form = RuleFilterForm(request.GET)
    matches = form.matching(RULES.values())
    context = {
        "form": form,
        "subjects": subjects(matches),
        "opened": len(matches) <= OPEN_UP_TO,
        "found": len(matches),
        "total": len(RULES),
        "pack": pack_version(),
    }
    page = "help/_found.html" if wants_fragment(request) else "help/rule_catalog.html"
    return render(request, page, context)


def subjects(rules: Iterable[Rule]) -> list[tuple[str, list[Domain]]]:
    """Group rules for the catalog, as a list of (topic title, domains) pairs.

    A domain holds the rules whose IDs have the same first part. Its topic is given by the package
    that defines those rules. ``rules`` must be sorted by ID.
    """
    grouped: dict[str, list[Domain]] = {subject: [] for subject in SUBJECT_WORDS}
    for name, members in groupby(rules, key=_domain):
        all_members = tuple(members)
        module = all_members[0].check.__module__  # planner.engine.rules.checks.<subject>.<domain>
        subject = module.split(".")[-2]
        grouped[subject].append(Domain(name, domain_title(name), all_members))
    return [
        (SUBJECT_WORDS[subject], sorted(domains, key=lambda domain: domain.title.casefold()))
        for subject, domains in grouped.items()
        if domains
    ]


@require_safe
@gzip_page
def catalog_json(request: PublicRequest) -> JsonResponse:
    return JsonResponse(catalog())


@require_safe
@gzip_page
def rule_page(request: PublicRequest, rule_id: str) -> HttpResponse:
    """Show a rule with its reason, remediation, levels, source and supporting facts."""
    rule = RULES.get(rule_id)
    if rule is None:
        raise Http404("This rule does not exist.")
    context = {
        "rule": rule,
        "domain": domain_title(_domain(rule)),
        "levels": [(version, rule.level_for(version)) for version in VERSIONS],
        "sources": (rule.source, *rule.more_sources),
        "facts": fact_rows(rule),
        "fixes": fixes_of(rule_id),
        "examples": present_examples(rule_id),
        "origin": ORIGIN_WORDS[rule.origin],
        "unknown": Level.UNKNOWN,
    }
    return render(request, "help/rule.html", context)


def fact_rows(rule: Rule) -> list[FactRow]:
    """Return a ``FactRow`` for each documented fact that the rule is based on.

    Facts that are not in the fact index are omitted, and so are sources without a public URL.
    """
    fact_by_id = facts()
    return [
        FactRow(fact_by_id[fact_id], linked_sources(fact_by_id[fact_id]))
        for fact_id in rule.facts
        if fact_id in fact_by_id
    ]


def _domain(rule: Rule) -> str:
    return rule.id.partition(".")[0]


def domain_title(domain: str) -> str:
    """Return the display title of a rule domain, which is the first part of a rule ID."""
    return DOMAIN_WORDS.get(domain, domain.replace("_", " ").capitalize())
