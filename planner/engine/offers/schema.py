"""The dataclasses of the ``cluster-offer/1`` format.

Amounts are integer cents excluding VAT, except ``cost_per_hour``, which is in whole currency units.
``None`` means not set: the value then comes from the plan or the standard texts, or the proposal
omits it.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Annotated, Any, ClassVar, Literal, NamedTuple

from pydantic import Field

from planner.engine.core.text.money import MAX_CENTS, WITHOUT_CENTS
from planner.engine.offers.cents import Cents, Money
from planner.engine.offers.client_request import ClientRequest
from planner.engine.offers.name_keywords import PhaseKind, implies_bundled, infer_phase_kinds
from planner.engine.offers.published import PublishedTexts
from planner.engine.schema.field_info import STRICT
from planner.engine.schema.fields import (
    Count,
    Date,
    FreeText,
    Name,
    Number,
    Text,
    WholeNumber,
)
from planner.engine.schema.work import OwnText

FORMAT = "cluster-offer/1"
MAX_EDITS = 200
BILLED_HOURS = 8  # in a day of work, of which the estimates fill six with tasks
MAX_TAX_NAME = 30
MAX_SUPPORT_LEVEL = 200
DESIGN = "design"  # ``counts`` value of a price whose quantity follows each option's plan
CHANGE_PLAN = "Change plan"  # the ``source`` of days that follow the tasks
ESTIMATE = "Rough estimate for this design"  # the ``source`` of days that follow the design

OWN_TERMS = ("support", "liability", "governing_law")  # ``Offer`` fields with a term's text

Group = Literal["hardware", "licences", "services", "yearly"]
DiscountGroup = Literal["hardware", "licences", "services"]
Chapter = Literal[
    "requirements",
    "comparison",
    "changes",
    "solution",
    "resilience",
    "pricing",
    "project_plan",
    "migration",
    "terms",
    "order",
]
EditedChapter = Literal["summary", Chapter]  # The summary is the first page.
ComparedItem = Literal[
    "vmware_total",
    "vcf_1",
    "vcf",
    "vcf_5",
    "vvf_1",
    "vvf",
    "vvf_5",
    "backup",
    "old_backup",
    "support",
    "old_support",
    "power",
    "system_center",
    "training",
    "cals",
]
SidePurchase = Literal[
    "cables",
    "replication_license",
    "domain_controller",
    "migration_storage",
    "migration_licenses",
    "chassis",
    "drives",
    "power_supplies",
    "tpm",
    "ecc_memory",
    "drive_controllers",
    "host_ports",
    "memory",
    "processors",
    "gpus",
    "drive_upgrades",
    "storage_expansion",
    "backup_server",
    "backup_licenses",
    "recovery_host",
    "recovery_license",
    "recovery_setup",
    "new_vms",
    "backup_copy",
    "windows_cals",
    "rds_cals",
    "sql_server",
    "sql_cals",
    "hardware_support",
]


Key = Annotated[str, FreeText(min_length=1, max_length=3)]  # an option's key: A, B or C
Amounts = Mapping[Key, Number]  # by option key; an option may have no entry


@dataclass(frozen=True, slots=True, kw_only=True)
class Contact:
    """A contact person at the provider. The proposal refers questions to the first contact."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    name: Name
    role: Text | None = None
    email: Text | None = None
    phone: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Provider:
    """The company that makes the offer."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    name: Text | None = None
    address: Text | None = None
    registration: Text | None = None
    contacts: tuple[Contact, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Buyer:
    """The person who signs for the client. The client's own name is stored in the plan."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    signatory: Text | None = None
    role: Text | None = None
    address: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Situation:
    """The client's current situation.

    ``stops`` is the number of past outages, which lasted ``stopped_hours`` in total.
    ``windows_server`` is the version on the existing servers.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    text: tuple[Text, ...] = ()
    windows_server: Text | None = None
    support_ends_on: Date | None = None
    stops: Count | None = None
    stopped_hours: Number | None = None
    cost_per_hour: Number | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Goal:
    """One of the client's goals, and how to verify that it was achieved."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    goal: Name
    proof: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Option:
    """One of the alternative designs that a proposal offers the client.

    ``plan`` refers to the design's plan, by file name or by the ID (code) of a stored plan.
    ``suits`` (``for`` in the JSON document) describes who the option is best for.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    key: Key
    name: Text | None = None
    suits: Annotated[Text | None, Field(alias="for")] = None
    plan: Name | None = None
    revision: Count | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Piece:
    """A specific hardware or license configuration that a price applies to.

    ``type`` is the storage connection type, switch type, drive media or Windows Server version,
    or a key of ``UPGRADES``.
    ``size_gib`` is a drive's size or an array's usable capacity. ``inside`` lists a server's drives
    and cards. ``lacks`` names a missing plan value without which the quantity is unknown, so the
    item cannot be priced. ``cluster`` is the cluster that the item is for, if an option has
    several. ``owned`` hardware is the client's, so it is listed but never priced.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    kind: Literal["server", "drive", "storage", "switch", "upgrade", "licences"]
    model: Text = ""
    type: Text = ""
    processor: Text = ""
    sockets: Count | None = None
    cores: Count | None = None
    memory_gib: Number | None = None
    size_gib: Number | None = None
    inside: tuple[Text, ...] = ()
    lacks: Text = ""
    cluster: Text = ""
    owned: bool | None = field(default=None, repr=False)  # Price fields are named after the repr.


@dataclass(frozen=True, slots=True, kw_only=True)
class Price:
    """A line of the price table. ``unit_price_cents`` is None if it is not priced yet.

    ``piece`` is the configuration that the price applies to. ``counts`` is "design" if the quantity
    follows the plans. In offers from earlier versions it names hardware instead, and the quantity
    is only compared with the plans.

    ``source`` and ``priced_on`` say where the price came from and when. ``yearly`` and ``optional``
    lines are listed below the total and are not included in it. ``owned`` is the part of the
    quantity that the client already has and does not pay for.

    ``includes`` names a server's adapters. It is derived from the plans when a proposal is
    prepared, so that a published version keeps the scope that was sent.

    ``bundled`` means that the provider supplies the item even though its price is 0. If it is not
    set, words such as "included" in the name set it.

    ``supplies`` is the purchase that the proposal would exclude without this line. If that is a
    server or a license, ``priced_for`` names the products that the options needed at the time.

    A fraction of a license pack is sold in 2-core packs, at ``small_pack_cents`` or else an eighth
    of the unit price. ``deducted`` is derived from the plans. It is the part of ``owned`` that each
    option's plan has not already taken off the quantity.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    group: Group
    name: Name
    unit: Text | None = None
    unit_price_cents: Money | None = None
    quantity: Amounts = field(default_factory=dict)
    counts: Text | None = None
    piece: Piece | None = None
    optional: bool = False
    source: Text | None = None
    priced_on: Date | None = None
    owned: Count | None = None
    includes: Text | None = None
    bundled: bool | None = None
    supplies: SidePurchase | None = None
    small_pack_cents: Money | None = None
    deducted: Amounts | None = None
    period: Literal["month"] | None = None  # of a "yearly" line whose price is not per year
    priced_for: tuple[Text, ...] | None = None

    def __post_init__(self) -> None:
        """Infer ``bundled`` once, so that renaming the line does not clear it."""
        if self.bundled is None and self.piece and implies_bundled(self.name):
            object.__setattr__(self, "bundled", True)

    def to_buy(self, key: str) -> float:
        """Return an option's quantity without what the client already owns."""
        deducted = (self.deducted or {}).get(key, self.owned) if self.owned else 0
        return max(0, self.quantity.get(key, 0) - deducted)

    @property
    def explicit_bundled(self) -> bool | None:
        """Return ``bundled``, or None if loading the line would infer the same value."""
        return None if self.bundled == replace(self, bundled=None).bundled else self.bundled

    @property
    def is_client_server(self) -> bool:
        """Return whether a price of 0 says that the client has this backup or recovery server."""
        is_free = self.unit_price_cents == 0 and not (self.bundled or implies_bundled(self.name))
        return is_free and self.supplies in ("backup_server", "backup_copy", "recovery_host")

    @property
    def is_side_work(self) -> bool:
        """Return whether the line is a service beside the project's work, which has its phases."""
        return self.supplies in ("recovery_setup", "new_vms")

    @property
    def is_extra(self) -> bool:
        """Return whether the line is optional or annual, and so not included in the total."""
        return self.optional or self.group == "yearly"

    @property
    def is_client_hardware(self) -> bool:
        """Return whether the line only lists hardware that the plan marks as the client's."""
        return bool(self.piece and self.piece.owned)


@dataclass(frozen=True, slots=True, kw_only=True)
class Phase:
    """A project phase, with its duration and its billable days in each option.

    If ``weeks`` is not set, the duration is the number of working days rounded up to whole weeks.
    ``source`` says where the days came from if they were not entered for this offer.

    ``after_hours_days`` is the part of the days to which the offer's ``after_hours_rate_cents``
    applies. For an option without an entry, it follows the tasks.

    ``kinds`` lists the work in the phase that other dates depend on. If it is not set, it is
    inferred from the name.

    ``starts_on`` and ``ends_on`` are calculated when a proposal is prepared, and include the
    phase's tasks. Only a published offer stores them.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    name: Name
    weeks: Number | None = None
    days: Amounts = field(default_factory=dict)
    after_hours_days: Amounts | None = None
    result: Text | None = None
    source: Text | None = None
    kinds: tuple[PhaseKind, ...] | None = None
    starts_on: Date | None = None
    ends_on: Date | None = None

    def __post_init__(self) -> None:
        """Infer ``kinds`` once, so that renaming the phase does not change them."""
        if self.kinds is None:
            object.__setattr__(self, "kinds", infer_phase_kinds(self.name))

    @property
    def explicit_kinds(self) -> tuple[PhaseKind, ...] | None:
        """Return ``kinds``, or None if loading the phase would infer the same value."""
        return None if self.kinds == infer_phase_kinds(self.name) else self.kinds

    @property
    def follows_plan(self) -> bool:
        """Return whether the days are recalculated until somebody edits them."""
        return self.source in (CHANGE_PLAN, ESTIMATE)

    def is_for(self, kind: PhaseKind) -> bool:
        return kind in (self.kinds or ())


@dataclass(frozen=True, slots=True, kw_only=True)
class Payment:
    """An installment in the payment schedule, given as a percentage.

    ``of`` says what the percentage applies to: "total", or price groups such as "hardware and
    licences".
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    percent: Number
    of: Text = "total"
    when: Name


@dataclass(frozen=True, slots=True, kw_only=True)
class Duties:
    """The responsibilities of the provider and of the client."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    provider: tuple[Name, ...] = ()
    client: tuple[Name, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Question:
    """An open question that may affect the price or schedule."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    question: Name
    who: Text | None = None
    by: Date | None = None
    effect: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Term:
    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    title: Name
    text: Name


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveCost:
    """One line in the cost comparison of staying on the current platform and migrating.

    ``amounts_cents`` holds a (stay, migrate) pair for each period in the migration's ``years``. The
    amounts are None while a price is missing, and ``open`` then says what is missing. ``source``
    says where the prices came from.

    ``paid_months`` is the number of months that each side pays for, where None means the whole
    period and 0 means a one-time payment. Documents from earlier versions omit it, and it is then
    derived from the amounts.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    item: Name
    note: Text | None = None
    amounts_cents: tuple[Annotated[int, Cents(-MAX_CENTS)] | None, ...]  # A discount is negative.
    paid_months: tuple[Count | None, Count | None] | None = None
    source: Text | None = None
    open: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveWave:
    """A group of VMs that are migrated on one day. ``before`` says what must be done first."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    name: Name
    day: Date
    systems: Count
    downtime: Text | None = None
    before: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Migration:
    """The migration from the current platform, with its cost comparison and waves.

    ``costs`` holds the costs accumulated by the end of each period in ``years``. It excludes the
    offer's own prices, which are added when a document is generated. The costs are omitted while
    the current platform's price is unknown. ``replaces_hosts`` means that staying also requires new
    servers. ``pays_off_in_month`` is None if breaking even takes longer than the last period.

    ``left_out`` names costs that are not compared, and ``not_included`` names unpriced costs in
    offers from earlier Clusterwright versions. ``blocked`` names the VMs that cannot be migrated as
    they are, and why. ``method_key`` identifies ``method`` if that is a built-in one.
    ``tentative`` waves are not confirmed. If they are the offer's own, they are not printed.
    ``rollback_days`` is how long the source VMs are kept after a wave. With ``follows_tasks``,
    the waves are only a copy of the plans' tasks for programs, and determine nothing.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    platform: Name = "VMware"
    currency: Text | None = None
    years: tuple[Count, ...] = (3, 5)
    costs: tuple[MoveCost, ...] = ()
    pays_off_in_month: Count | None = None
    not_included: tuple[Name, ...] = ()
    left_out: tuple[Name, ...] = ()
    replaces_hosts: bool = False
    waves: tuple[MoveWave, ...] = ()
    blocked: tuple[Name, ...] = ()
    method: Text | None = None
    method_key: Text | None = None
    tentative: bool = False
    rollback_days: Annotated[int, WholeNumber(maximum=365)] = 0
    follows_tasks: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Scope:
    """The selected scope, which the words in prices and texts do not change.

    The standard exclusions are those in the offer's ``exclusions``. If ``migration`` is not set,
    it is included as long as the plans are for a migration and the schedule has one. Without a
    migration, we create the VMs unless ``creates_vms`` is False.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    migration: bool | None = None
    creates_vms: bool | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Edit:
    """A user's text for each passage that reads ``replaces``. An empty one leaves the passage out.

    Without a ``chapter``, it applies to the whole proposal.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    chapter: EditedChapter | None = None
    replaces: Name
    text: OwnText

    @property
    def target(self) -> tuple[EditedChapter | None, str]:
        """Return what identifies the edited passage, regardless of white space."""
        return self.chapter, " ".join(self.replaces.split())


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplacedOrder:
    """The accepted order that a revision replaces. A total in another currency is None."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    version: Count
    accepted_on: Date
    total_cents: Annotated[int, Field(ge=0)] | None = None
    purchase_order: Text | None = None
    optional_items: tuple[Text, ...] = ()  # the names of those that were ordered


class Tax(NamedTuple):
    """A tax on the net prices. Its ``percent`` is None while nobody has entered a rate."""

    name: str
    percent: float | None
    is_on_goods: bool


def _tax_name(entered: str | None) -> str:
    return " ".join((entered or "").split()).removesuffix(".")


@dataclass(frozen=True, slots=True, kw_only=True)
class ComparedPrice:
    """A price that only the comparison with VMware uses. ``amount`` is in whole currency units."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    amount: Annotated[float, Field(ge=0, le=MAX_CENTS / 100)]
    currency: Annotated[str, Field(pattern="^([A-Z]{3})?$")]  # empty while the offer has none
    priced_on: Date
    source: Text | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Comparison:
    """What a user entered for the comparison with VMware, whose results are ``Migration.costs``.

    A value that is None is derived. ``left_out`` names the lines that are not compared.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    renewal: Literal["vcf", "vvf"] = "vcf"
    term: Literal[1, 3, 5] | None = None
    vmware_cores: Count | None = None
    least_order: bool = False
    months_until_moved: Number | None = None
    replaces_hosts: bool = False
    old_watts: Number | None = None
    new_watts: Number | None = None
    left_out: tuple[Literal["backup", "support", "power"], ...] = ()
    prices: Mapping[ComparedItem, ComparedPrice] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class Offer:
    """A complete offer. A list that is None gets the default entries; an empty one stays empty.

    ``payment_days`` is the time allowed for paying an invoice, and ``hardware_support_years`` is
    the manufacturer support that the hardware prices include. ``support``, ``liability`` and
    ``governing_law`` are the provider's own terms, for which there are no samples.
    ``discount_percent`` or ``discount_cents`` reduces each option's total, or only its
    ``discount_group``, but never the recurring or optional lines.

    ``price_notes`` and ``conditions`` (the open guesses) are derived from the plans, and
    ``vms_to_remediate`` and ``other_clusters`` (not imported) from the inventory. A published
    version keeps all four. ``confirmed_waves`` is the digest of the confirmed waves.
    ``published`` is set when a version is published, and ignored in a draft. ``replaces_order``
    is derived from the project's accepted version, and a published version keeps it.

    ``opening`` takes the place of the suggested opening, which was ``replaced_opening`` at the
    time. Each of the ``paragraphs`` is printed at the start of its chapter.

    ``featured`` is the option to describe in detail while none is ``recommended``. An offer with
    neither recommends its first option.

    ``delivery_on`` is the supplier's date, which ends the delivery phase whatever its duration.
    ``finish_by`` is the client's last day. It moves nothing, but a later end gets a warning.

    Without a ``comparison``, a stored offer uses what was entered before it existed.

    A completed offer has an ``edition``. Versions that were published without one keep the figures
    and labels of their PDFs.
    """

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    format: Literal["cluster-offer/1"] = "cluster-offer/1"
    reference: Text | None = None
    title: Text | None = None
    subtitle: Text | None = None
    offered_on: Date | None = None
    valid_until: Date | None = None
    start_on: Date | None = None
    currency: Annotated[str, Field(pattern="^[A-Z]{3}$")] | None = None
    vat_percent: Number | None = None
    recommended: Key | None = None
    provider: Provider = field(default_factory=Provider)
    client: Buyer = field(default_factory=Buyer)
    situation: Situation | None = None
    goals: tuple[Goal, ...] | None = None
    options: tuple[Option, ...] = ()
    prices: tuple[Price, ...] | None = None
    day_rate_cents: Money | None = None
    after_hours_rate_cents: Money | None = None  # per day, for nights and weekends
    phases: tuple[Phase, ...] | None = None
    payments: tuple[Payment, ...] | None = None
    duties: Duties | None = None
    assumptions: tuple[Name, ...] | None = None
    exclusions: tuple[Name, ...] | None = None
    questions: tuple[Question, ...] | None = None
    terms: tuple[Term, ...] | None = None
    migration: Migration | None = None
    payment_days: Count | None = None
    hardware_support_years: Count | None = None
    support: Text | None = None
    liability: Text | None = None
    governing_law: Text | None = None
    discount_percent: Number | None = None
    price_notes: tuple[Name, ...] | None = None
    vms_to_remediate: Count | None = None
    other_clusters: tuple[Text, ...] | None = None
    confirmed_waves: Text | None = None
    featured: Key | None = None
    conditions: tuple[Name, ...] | None = None
    discount_group: DiscountGroup | None = None
    scope: Scope | None = None
    opening: OwnText | None = None
    replaced_opening: Text | None = None
    paragraphs: Mapping[Chapter, OwnText] | None = None
    published: PublishedTexts | None = None
    edits: tuple[Edit, ...] | None = None
    tax_name: Annotated[str, FreeText(max_length=MAX_TAX_NAME)] | None = None
    tax_on: Literal["everything", "goods"] | None = None
    discount_cents: Money | None = None
    labor_unit: Literal["day", "hour"] | None = None
    replaces_order: ReplacedOrder | None = None
    date_style: Literal["day_first", "month_first"] | None = None
    delivery_on: Date | None = None
    finish_by: Date | None = None
    second_tax_name: Annotated[str, FreeText(max_length=MAX_TAX_NAME)] | None = None
    second_tax_percent: Number | None = None
    second_tax_on: Literal["everything", "goods"] | None = None
    edition: Literal[2] | None = None
    comparison: Comparison | None = None
    rounding: Literal["cent", "currency"] | None = None
    hardware_support_level: Annotated[str, FreeText(max_length=MAX_SUPPORT_LEVEL)] | None = None
    request: ClientRequest | None = None

    @property
    def has_hardware_support(self) -> bool:
        return bool(self.hardware_support_years or self.hardware_support_level)

    @property
    def smallest_unit(self) -> int:
        """Return the number of cents to which amounts are rounded."""
        return 100 if self.rounding == "currency" and self.currency in WITHOUT_CENTS else 1

    @property
    def has_month_first(self) -> bool:
        """Return whether the proposal prints "February 8, 2027, 6:00 PM"."""
        return self.date_style == "month_first"

    @property
    def revises_started_work(self) -> bool:
        """Return whether a dated offer revises an order whose work has already started."""
        return bool(self.replaces_order) and (self.start_on or "") < (self.offered_on or "")

    @property
    def has_discount(self) -> bool:
        return bool(self.discount_percent or self.discount_cents)

    @property
    def work_unit(self) -> str:
        return self.labor_unit or "day"

    @property
    def units_per_day(self) -> int:
        return BILLED_HOURS if self.labor_unit == "hour" else 1

    def labor_rate(self, cents_per_day: int | None) -> int | None:
        """Return a rate in the unit in which the work is billed."""
        return cents_per_day and cents_per_day // self.units_per_day

    @property
    def taxes(self) -> tuple[Tax, ...]:
        """Return the first tax, and the second one if it has a name."""
        first = Tax(_tax_name(self.tax_name) or "VAT", self.vat_percent, self.taxes_only_goods)
        if name := _tax_name(self.second_tax_name):
            return first, Tax(name, self.second_tax_percent, self.second_tax_on == "goods")
        return (first,)

    @property
    def charged_taxes(self) -> tuple[Tax, ...]:
        return tuple(tax for tax in self.taxes if tax.percent)

    @property
    def is_tax_exempt(self) -> bool:
        return all(tax.percent == 0 for tax in self.taxes)

    @property
    def tax(self) -> str:
        """Name the taxes that the prices exclude, or return "" if no text may mention one."""
        if self.is_tax_exempt:
            return "" if self.edition else self.taxes[0].name
        return " and ".join(tax.name for tax in self.taxes if tax.percent != 0)

    @property
    def tax_label(self) -> str:
        """Name the taxes where a text needs a name even if none is charged."""
        return self.tax or self.taxes[0].name

    @property
    def taxes_only_goods(self) -> bool:
        return self.tax_on == "goods"

    @property
    def keys(self) -> tuple[str, ...]:
        """Return the option keys, or just "A" if the offer has a single plan."""
        return tuple(option.key for option in self.options) or ("A",)

    @property
    def opening_edit(self) -> Edit | None:
        """Return the opening as an edit, if the text that it replaced is known."""
        if not (self.opening and self.replaced_opening):
            return None
        return Edit(chapter="summary", replaces=self.replaced_opening, text=self.opening)

    @property
    def declines_migration(self) -> bool:
        return self.scope is not None and self.scope.migration is False

    @property
    def declines_new_vms(self) -> bool:
        return self.scope is not None and self.scope.creates_vms is False

    @property
    def disclosed(self) -> Offer:
        """Return the offer without a budget that only the team may see."""
        return replace(self, request=self.request.disclosed) if self.request else self

    @property
    def omits_extras(self) -> bool:
        """Return whether this was published before proposals priced a recovery site or new VMs."""
        return self.published is not None and not self.published.describes_extras

    @property
    def has_own_waves(self) -> bool:
        """Return whether an offer file, or a version up to 1.4.0, has scheduled the waves."""
        return bool(self.migration and self.migration.waves and not self.migration.follows_tasks)

    @property
    def best(self) -> str:
        """Return the key of the option that the proposal describes in detail."""
        return self.recommended or self.featured or self.keys[0]

    @property
    def recommended_key(self) -> str | None:
        """Return the key of the recommended option, or None if that is still to be chosen."""
        return self.recommended if self.featured else self.best
