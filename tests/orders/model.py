"""What a project's order must be after any series of events, kept as simply as possible."""

from dataclasses import dataclass, field


@dataclass
class Version:
    number: int
    totals: dict[str, int]  # by the options that it offers
    is_withdrawn: bool = False
    is_declined: bool = False


@dataclass
class Acceptance:
    version: Version
    key: str
    has_ups: bool
    is_online: bool
    follows_mark: bool

    @property
    def total(self):
        return self.version.totals[self.key]


@dataclass
class Model:
    acceptances: list[Acceptance] = field(default_factory=list)
    marks: dict[str, str] = field(default_factory=dict)  # the option's key, by stage
    open: Version | None = None
    is_closed: bool = False

    @property
    def order(self):
        return self.acceptances[-1] if self.acceptances else None

    @property
    def marked(self):
        return next(iter(self.marks.values()), None)

    @property
    def chosen(self):
        return self.marked or (self.order.key if self.order else None)

    def allows_mark(self, stage, key):
        is_over = self.is_closed or "operation" in self.marks
        awaits_answer = self.open and not self.acceptances and not self.marks
        return not (is_over or awaits_answer or stage in self.marks) and self.chosen in (None, key)

    def allows_acceptance(self, key):
        return bool(self.open) and key in self.open.totals and self.marked in (None, key)

    def allows_undo(self, stage):
        if self.is_closed:
            return False
        if stage == "operation" or "operation" in self.marks:
            return stage == "operation" and stage in self.marks
        if stage == "ordered":
            return stage in self.marks
        return bool(self.order and not self.order.is_online) and (
            self.order.follows_mark or not self.marks
        )

    def allows_ending(self, version):
        """No order of another option than the marked one may return."""
        others = [each for each in self.acceptances if each.version is not version]
        return not others or self.marked in (None, others[-1].key)

    def end(self, version):
        self.acceptances = [each for each in self.acceptances if each.version is not version]
