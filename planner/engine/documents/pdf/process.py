"""Creates each document in its own subprocess, so that callers never load WeasyPrint."""

from __future__ import annotations

import json
import warnings
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal

from planner.engine import plan_json, sandbox
from planner.engine.core.faults import ClusterwrightError
from planner.engine.core.plan import Plan
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.pdf.missing_characters import MissingCharactersWarning

if TYPE_CHECKING:
    from planner.engine.documents.client_answer import ClientAnswer
    from planner.engine.documents.new_dates import DatesNotice
    from planner.engine.offers.schema import Offer

LIMITS = sandbox.Limits(seconds=120, memory_mib=2048)
MODULE = "planner.engine.documents.pdf.child"
Form = Literal["pdf", "docx"]


class DocumentError(ClusterwrightError):
    """Raised if a document cannot be created. The message is one sentence for the user."""


def render(
    plan: Plan,
    info: DocumentInfo,
    *,
    limits: sandbox.Limits = LIMITS,
    form: Form = "pdf",
    part: str | None = None,
) -> bytes:
    """Render a single build plan. See ``Printer.render`` for details."""
    with Printer(limits) as printer:
        return printer.render(plan_json.dumps(plan), info, form=form, part=part)


class Printer:
    """Creates documents one at a time, each in a new resource-limited subprocess.

    If no font covers some characters, the document is still created, and a
    ``MissingCharactersWarning`` is issued. This class is not thread-safe.
    """

    def __init__(self, limits: sandbox.Limits = LIMITS) -> None:
        self._limits = limits
        self._ready_count = 0
        self._ready: list[sandbox.Child] = []
        self._check: Callable[[], None] | None = None

    def __enter__(self) -> Printer:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def keep_ready(self, count: int) -> None:
        """Keep ``count`` subprocesses waiting with their libraries loaded, until ``close``."""
        self._ready_count = count
        self._start_processes()

    def close(self) -> None:
        """Stop the waiting subprocesses."""
        self._ready_count = 0
        while self._ready:
            self._ready.pop().close()

    @contextmanager
    def interruptible(self, check: Callable[[], None]) -> Iterator[None]:
        """Make rendering inside the ``with`` block interruptible.

        ``check`` is called repeatedly during rendering, and aborts it by raising an exception.
        """
        self._check = check
        try:
            yield
        finally:
            self._check = None

    def render(
        self,
        plan: str,
        info: DocumentInfo,
        *,
        since: tuple[str, DocumentInfo] | None = None,
        annex: bool = False,
        form: Form = "pdf",
        part: str | None = None,
        attachment: str | None = None,
    ) -> bytes:
        """Render the build plan, one ``part`` of it or one of its annexes.

        ``plan`` is the plan as JSON text. It is attached to the PDF, but not to the Word file. The
        same plan and info always produce the same bytes. An ``attachment`` is attached instead.

        With ``annex``, render the annex of sources and calculations. With ``since``, which holds an
        earlier revision's JSON and info, render the annex of changes since that revision. Raise
        ``DocumentError`` if rendering fails or has to be stopped.
        """
        return self._make(
            {
                "plan": plan,
                "info": info.as_json(),
                "since": since and [since[0], since[1].as_json()],
                "annex": annex,
                "part": part,
                "attachment": None if attachment == plan else attachment,
                "form": form,
            }
        )

    def render_proposal(
        self, offer: Offer, plans: Mapping[str, Plan], info: DocumentInfo, form: Form = "pdf"
    ) -> bytes:
        """Render the client proposal for an offer, as a PDF or Word file depending on ``form``.

        ``plans`` maps the key of each option (an alternative design in the offer) to its plan. The
        offer must not have any missing values. Raise ``DocumentError`` if rendering fails or has to
        be stopped.
        """
        from planner.engine.offers import offer_json  # not needed for build plans
        from planner.engine.offers.clusters import as_texts

        return self._make(
            {
                "offer": offer_json.dumps(offer),
                "plans": {key: as_texts(plan) for key, plan in plans.items()},
                "info": info.as_json(),
                "form": form,
            }
        )

    def render_answer(self, answer: ClientAnswer) -> bytes:
        """Render the page that records a client's acceptance or rejection of a release.

        Raise ``DocumentError`` if rendering fails.
        """
        return self._make({"answer": asdict(answer)})

    def render_new_dates(self, notice: DatesNotice, info: DocumentInfo) -> bytes:
        """Render the page with an order's new dates, or raise ``DocumentError``."""
        return self._make({"new_dates": asdict(notice), "info": info.as_json()})

    def _make(self, request: dict[str, Any]) -> bytes:
        kind = "Word document" if request.get("form") == "docx" else "PDF"
        try:
            with self._take_process() as child:
                self._start_processes()
                answer = child.ask(json.dumps(request).encode(), self._check)
        except sandbox.RefusedError as error:
            raise DocumentError(str(error)) from None
        except sandbox.ChildError as error:
            raise DocumentError(f"The {kind} could not be created. {error}") from error
        first_line, _, file = answer.partition(b"\n")
        if missing := json.loads(first_line):
            warnings.warn(MissingCharactersWarning(missing), stacklevel=1)
        return file

    def _take_process(self) -> sandbox.Child:
        """Return the subprocess that has been waiting longest, or start a new one."""
        while self._ready:
            child = self._ready.pop(0)
            if not child.is_gone():
                return child
            child.close()
        return sandbox.Child(MODULE, self._limits)

    def _start_processes(self) -> None:
        while len(self._ready) < self._ready_count:
            self._ready.append(sandbox.Child(MODULE, self._limits))
