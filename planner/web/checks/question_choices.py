"""The questions that can be sent by link, in the order of the list of open questions."""

from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.documents.open_questions.texts import Owner
from planner.models import ClientQuestion
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.question_list import FormTopic, form_topics
from planner.web.parts.plan_access import OpenedPlan


class LinkChoice(NamedTuple):
    """``owners`` are the recipients for whom it is preselected, unless it was ``sent_to`` one."""

    slug: str
    title: str
    values: list[ClientQuestion]
    owners: tuple[Owner | None, ...]
    sent_to: str = ""
    is_open_question: bool = True

    @property
    def label(self) -> str:
        return f"{self.title} (sent to {self.sent_to})" if self.sent_to else self.title

    def is_for(self, owner: Owner) -> bool:
        return owner in self.owners and not self.sent_to


def link_choices(opened: OpenedPlan) -> list[LinkChoice]:
    sent = ClientQuestion.objects.filter(link__in=opened.row.question_links.open(), decided_at=None)
    recipients = {_identity(value): value.link.label for value in sent.select_related("link")}
    choices = []
    for choice in _choices(opened):
        names = (recipients.get(_identity(value)) for value in choice.values)
        choices.append(choice._replace(sent_to=next(filter(None, names), "")))
    return choices


def _identity(value: ClientQuestion) -> tuple[str, ...]:
    return value.words, value.field, *value.places[:1]


def _choices(opened: OpenedPlan) -> Iterator[LinkChoice]:
    """Yield the open questions, and then the other forms, such as that for serial numbers."""
    plan, report = opened.plan, opened.report
    topics = form_topics(plan, report.all_findings, PlanLinks(plan, opened.row.code))
    remaining = {topic.slug: topic for topic in topics if _unset_values(topic)}
    for question in opened.questions:
        forms = [topic for topic in remaining.values() if topic.answers(question)]
        if not forms:
            yield _as_free_text(question)
        for topic in forms:
            del remaining[topic.slug]
            owner = topic.text.owner
            owners = (owner, Owner.CLIENT) if owner or plan.is_existing else ()
            title = f"{question.text} ({topic.about})" if topic.hardware else question.text
            yield LinkChoice(topic.slug, title, _unset_values(topic), owners)
    for topic in remaining.values():
        yield LinkChoice(
            topic.slug,
            topic.title,
            _unset_values(topic),
            (topic.text.owner,),
            is_open_question=False,
        )


def _unset_values(topic: FormTopic) -> list[ClientQuestion]:
    return [value for value in topic.values if value.value is None]


def _as_free_text(question: OpenQuestion) -> LinkChoice:
    """Ask in words, because a link hides any field that has a value, even an invented one."""
    words = question.text if question.guess else f"{question.text} {question.details}"
    owners = (Owner.CLIENT,) if question.guess or not question.missing else ()
    return LinkChoice(f"text-{question.key}", question.text, [ClientQuestion(words=words)], owners)
