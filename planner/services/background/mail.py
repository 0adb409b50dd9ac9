"""Queues and sends plain-text emails.

Each email is first stored as an ``OutgoingEmail``, so that it survives a failure of the mail server
or the process. It is sent after the transaction commits, in a background thread, so the request
never waits for the mail server. Failed emails are retried by the worker and whenever another email
is sent.
"""

import datetime
import json
import logging
import sys
from smtplib import SMTPDataError, SMTPRecipientsRefused
from threading import Thread
from typing import Any

from django.conf import settings
from django.core.mail import EmailMessage
from django.core.mail.backends import console
from django.core.validators import validate_email
from django.db import connections, transaction
from django.db.models import QuerySet
from django.template import Context, Engine
from django.utils import timezone

from planner.engine.schema.fields import one_line, printable_text
from planner.models import OutgoingEmail
from planner.services.encryption import DecryptionError, decrypt, encrypt

log = logging.getLogger(__name__)

# Email to this address is queued but never sent, so that a request for an unknown account takes as
# long as one for a real account.
NOBODY = "nobody@nowhere.invalid"
MIN_PERMANENT_CODE = 500  # SMTP reply codes of 500 or higher are permanent errors
GIVE_UP_AFTER = datetime.timedelta(days=3)
KEPT_AFTER_GIVING_UP = datetime.timedelta(days=14)
LONGEST_PAUSE = datetime.timedelta(hours=4)


class PrintingBackend(console.EmailBackend):
    """Prints emails as plain text, because their encoding for transport breaks long links."""

    def __init__(self, **options: Any) -> None:
        super().__init__(stream=sys.stderr, **options)  # beside the log, not in a command's output

    def write_message(self, message: EmailMessage) -> None:
        self.stream.write(
            f"To: {', '.join(message.to)}\nSubject: {message.subject}\n\n{message.body}\n"
        )


def send(
    *,
    to: str,
    subject: str,
    template: str,
    context: dict[str, Any],
    after: datetime.timedelta = datetime.timedelta(0),
) -> None:
    """Queue an email from a template in ``templates/mail/``, to be sent after the commit.

    ``after`` is how long to delay the email. This is useful if the email reports something that is
    still going on.
    """
    validate_email(to)
    text = Engine.get_default().get_template(f"mail/{template}")
    body = printable_text(text.render(Context(context, autoescape=False))).strip() + "\n"
    sealed = encrypt(json.dumps([one_line(subject), body]))  # a newline would inject a header
    OutgoingEmail.objects.create(to=to, sealed=sealed, due_at=timezone.now() + after)
    transaction.on_commit(deliver_soon)


def deliver_soon() -> None:
    """Start sending the emails that are due, without waiting for the mail server."""
    if not settings.MAIL_LEAVES:  # Without a mail server, there is nothing to wait for.
        deliver_waiting()
    elif _due_emails().exists():
        Thread(target=_deliver_in_thread, name="postman", daemon=True).start()


def _deliver_in_thread() -> None:
    try:
        deliver_waiting()
    finally:
        connections.close_all()


def deliver_waiting() -> None:
    """Send the emails that are due, and stop at the first failure, as the rest would fail too."""
    for email in _due_emails():
        if not deliver(email):
            break


def _due_emails() -> QuerySet[OutgoingEmail]:
    return OutgoingEmail.objects.filter(due_at__lte=timezone.now())


def deliver(email: OutgoingEmail) -> bool:
    """Try to send one email, and return whether it is worth going on to the next one.

    The retry is scheduled before the attempt, which keeps other processes from sending it too.
    """
    pause = min(datetime.timedelta(minutes=2**email.tries), LONGEST_PAUSE)
    unclaimed_email = OutgoingEmail.objects.filter(pk=email.pk, due_at=email.due_at)
    if not unclaimed_email.update(due_at=timezone.now() + pause, tries=email.tries + 1):
        return True  # another process is sending it
    try:
        if email.to != NOBODY:
            _send_message(email)
    except (OSError, ValueError, DecryptionError) as error:  # SMTPException is an OSError
        refused = _is_refused(error)
        _record_failure(email, error, is_permanent=refused)
        return refused  # A refusal affects only this email, so the others can still be sent.
    OutgoingEmail.objects.filter(pk=email.pk).delete()
    return True


def _send_message(email: OutgoingEmail) -> None:
    if settings.MAIL_IS_DROPPED:
        log.warning("Email %s was not sent, because EMAIL_URL is not set.", email.pk)
        return
    subject, body = json.loads(decrypt(email.sealed))
    # A retry uses the same Message-ID, so that a mailbox can drop duplicates.
    host = settings.DEFAULT_FROM_EMAIL.rpartition("@")[2].strip("> ")
    headers = {
        "Message-ID": f"<{email.pk}.{email.written_at.timestamp():.0f}@{host}>",
        "Auto-Submitted": "auto-generated",
    }
    EmailMessage(subject, body, None, [email.to], headers=headers).send()


def _is_refused(error: Exception) -> bool:
    """Return whether the mail server permanently rejected the recipient or the email (5xx)."""
    if isinstance(error, SMTPRecipientsRefused):
        return all(code >= MIN_PERMANENT_CODE for code, _ in error.recipients.values())
    return isinstance(error, SMTPDataError) and error.smtp_code >= MIN_PERMANENT_CODE


def _record_failure(email: OutgoingEmail, error: Exception, *, is_permanent: bool) -> None:
    trouble = f"{type(error).__name__}: {error}"
    row = OutgoingEmail.objects.filter(pk=email.pk)
    if not is_permanent and timezone.now() - email.written_at < GIVE_UP_AFTER:
        row.update(trouble=trouble)
        log.warning("Email %s could not be sent and will be retried. %s", email.pk, trouble)
    else:
        row.update(trouble=trouble, due_at=None)
        log.error(
            "Email %s to %s could not be sent and will not be retried. %s",
            email.pk,
            email.to,
            trouble,
        )


def forget_given_up() -> None:
    """Delete permanently failed emails two weeks after the end of their retry period."""
    before = timezone.now() - GIVE_UP_AFTER - KEPT_AFTER_GIVING_UP
    OutgoingEmail.objects.filter(due_at=None, written_at__lt=before).delete()
