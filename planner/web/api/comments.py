"""API endpoints to read, write, reply to and resolve comments on a plan."""

import datetime
from typing import Annotated, Any, Literal
from uuid import UUID

from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404
from ninja import Query, Router, Schema, Status
from ninja.errors import HttpError
from pydantic import AfterValidator, ConfigDict, Field

from planner import models
from planner.engine.schema.fields import normalize_text
from planner.models import Action, Plan as PlanRow
from planner.services import comments
from planner.web.api.access import find_plan, is_member, open_plan, refuse, user_of
from planner.web.api.lists import Page, Paging, paginate_rows, set_location_header
from planner.web.parts.grid.comment_targets import parse_comment_target
from planner.web.project.comment_forms import MAX_CHARACTERS

router = Router(tags=["Comments"])
Text = Annotated[
    str, Field(min_length=1, max_length=MAX_CHARACTERS), AfterValidator(normalize_text)
]
ForGuests = Annotated[
    bool, Field(description="Whether the comment is visible to the plan's guests.")
]
CONFLICT: dict[str, Any] = {
    "responses": {
        409: {
            "description": (
                "The comment cannot be changed because it has been resolved or deleted, or is too "
                "old to edit."
            )
        }
    }
}


class Reply(Schema):
    """A comment or reply. ``text`` is empty if it was deleted or you do not have access to it."""

    id: int
    text: str
    author: str | None
    made_at: datetime.datetime
    edited_at: datetime.datetime | None
    for_guests: bool


class Comment(Reply):
    """A comment with its location in the plan and its replies."""

    section: str = Field(
        description=(
            "The plan section that the comment refers to. Empty if the comment applies to the "
            "whole plan."
        )
    )
    subject: str = Field(
        description=(
            "The path of the object that the comment refers to, in the same format as in "
            "findings. Example: `nodes/HV01`."
        )
    )
    field: str
    rule: str
    resolved_at: datetime.datetime | None
    resolved_by: str | None
    replies: list[Reply]


class CommentPage(Page):
    """A page of comments."""

    items: list[Comment]


class CommentFilter(Paging):
    """Filter and paging parameters for listing comments."""

    state: Literal["open", "resolved"] | None = None


class NewReply(Schema):
    """A reply to a comment.

    To notify someone who has access to the plan, mention them with `@` followed by their name or
    email address.
    """

    model_config = ConfigDict(extra="forbid")

    text: Text
    for_guests: ForGuests = False


class NewComment(NewReply):
    """A new comment on the whole plan or on a part of it.

    As in a finding, ``subject`` is the path of a plan object such as ``nodes/HV01``, ``field`` is a
    field of that object, and ``rule`` is a rule ID.
    """

    section: str = Field("", max_length=20)
    subject: str = Field("", max_length=1000, examples=["nodes/HV01"])
    field: str = Field("", max_length=200, examples=["memory_gib"])
    rule: str = Field("", max_length=200)


class CommentChange(Schema):
    """An update to a comment's text or resolved status.

    You can edit only your own comments, and only within 30 minutes of posting them.
    """

    model_config = ConfigDict(extra="forbid")

    text: Text | None = None
    resolved: bool | None = None


@router.get("plans/{uuid:code}/comments/", response=CommentPage)
def list_comments(
    request: HttpRequest, response: HttpResponse, code: UUID, wanted: Query[CommentFilter]
) -> CommentPage:
    """List the comments on a plan with their replies, newest first."""
    row = find_plan(request, code)
    rows = comments.threads_on([row], for_guest=not is_member(row)).order_by("-made_at", "-pk")
    if wanted.state:
        rows = rows.filter(resolved_at__isnull=wanted.state == "open")
    page = paginate_rows(request, response, rows.select_related("by", "resolved_by"), wanted)
    return CommentPage(items=_serialize_threads(row, page.rows), count=page.count, next=page.next)


@router.post("plans/{uuid:code}/comments/", response={201: Comment})
def create_comment(
    request: HttpRequest, response: HttpResponse, code: UUID, new: NewComment
) -> Status[Comment]:
    """Add a comment to a plan or to a specific part of it, and notify the people involved."""
    opened = open_plan(request, code, Action.COMMENT)
    location = QueryDict(mutable=True)
    location.update(
        {"on": new.section, "subject": new.subject, "field": new.field, "rule": new.rule}
    )
    target = parse_comment_target(location, opened.plan, opened.report)
    if target is None:
        raise refuse("subject", "The specified location does not exist in the plan.")
    thread = comments.start_thread(
        row=opened.row,
        text=new.text,
        by=user_of(request),
        section=target.section,
        subject=target.subject,
        field=target.field,
        rule=target.rule,
        for_guests=new.for_guests,
    )
    set_location_header(request, response, "plans", code, "comments", thread.pk)
    return Status(201, _serialize_threads(opened.row, [thread])[0])


@router.get("plans/{uuid:code}/comments/{int:comment}/", response=Comment)
def get_comment(request: HttpRequest, code: UUID, comment: int) -> Comment:
    """Get a comment and its replies."""
    row = find_plan(request, code)
    return _serialize_threads(row, [_thread_or_404(row, comment)])[0]


@router.post(
    "plans/{uuid:code}/comments/{int:comment}/replies/",
    response={201: Comment},
    openapi_extra=CONFLICT,
)
def reply_to_comment(
    request: HttpRequest, response: HttpResponse, code: UUID, comment: int, new: NewReply
) -> Status[Comment]:
    """Reply to a comment and notify everyone who has posted in the thread."""
    row = find_plan(request, code, Action.COMMENT)
    thread = _thread_or_404(row, comment)
    try:
        comments.reply(thread=thread, text=new.text, by=user_of(request), for_guests=new.for_guests)
    except comments.CommentError as error:
        raise HttpError(409, str(error)) from None
    set_location_header(request, response, "plans", code, "comments", comment)
    return Status(201, _serialize_threads(row, [thread])[0])


@router.patch("plans/{uuid:code}/comments/{int:comment}/", response=Comment, openapi_extra=CONFLICT)
def update_comment(
    request: HttpRequest, code: UUID, comment: int, change: CommentChange
) -> Comment:
    """Resolve or reopen a comment, or edit the text of your own comment or reply."""
    row = find_plan(request, code, Action.COMMENT)
    user = user_of(request)
    stored_comment = _comment_or_404(row, comment)
    if stored_comment.thread_id and change.resolved is not None:
        raise refuse(
            "resolved",
            "Replies cannot be resolved individually. Resolve the parent comment instead.",
        )
    try:
        if change.text is not None:
            comments.edit_comment(comment=stored_comment, text=change.text, by=user)
    except comments.CommentError as error:
        raise HttpError(409, str(error)) from None
    if change.resolved is True:
        comments.resolve_thread(thread=stored_comment, by=user)
    elif change.resolved is False:
        comments.reopen_thread(thread=stored_comment, by=user)
    thread = _thread_or_404(row, stored_comment.thread_id or stored_comment.pk)
    return _serialize_threads(row, [thread])[0]


@router.delete(
    "plans/{uuid:code}/comments/{int:comment}/", response={204: None}, openapi_extra=CONFLICT
)
def delete_comment(request: HttpRequest, code: UUID, comment: int) -> Status[None]:
    """Delete your own comment or reply."""
    row = find_plan(request, code, Action.COMMENT)
    try:
        comments.delete_comment(comment=_comment_or_404(row, comment), by=user_of(request))
    except comments.CommentError as error:
        raise HttpError(409, str(error)) from None
    return Status(204, None)


def _thread_or_404(row: PlanRow, pk: int) -> models.Comment:
    threads = comments.threads_on([row], for_guest=not is_member(row))
    thread: models.Comment = get_object_or_404(threads.select_related("by", "resolved_by"), pk=pk)
    return thread


def _comment_or_404(row: PlanRow, pk: int) -> models.Comment:
    """Return the comment or reply ``pk`` on a plan if the user may see it, or raise 404.

    A hidden comment that starts a thread is also returned, as long as the user may see one of its
    replies.
    """
    comment = comments.comments_on([row], for_guest=not is_member(row)).filter(pk=pk).first()
    return comment or _thread_or_404(row, pk)


def _serialize_threads(row: PlanRow, threads: list[models.Comment]) -> list[Comment]:
    is_guest = not is_member(row)

    def common_fields(comment: models.Comment) -> dict[str, Any]:
        is_shown = comment.for_guests or not is_guest
        return {
            "id": comment.pk,
            "text": comment.text if is_shown else "",
            "author": str(comment.by) if comment.by and is_shown else None,
            "made_at": comment.made_at,
            "edited_at": comment.edited_at,
            "for_guests": comment.for_guests,
        }

    replies: dict[int | None, list[Reply]] = {}
    reply_rows = comments.comments_on([row], for_guest=is_guest).filter(thread__in=threads)
    for reply in reply_rows.select_related("by"):
        replies.setdefault(reply.thread_id, []).append(Reply(**common_fields(reply)))
    copied_fields = ("section", "subject", "field", "rule", "resolved_at")
    return [
        Comment(
            **common_fields(thread),
            **{name: getattr(thread, name) for name in copied_fields},
            resolved_by=str(thread.resolved_by) if thread.resolved_by else None,
            replies=replies.get(thread.pk, []),
        )
        for thread in threads
    ]
