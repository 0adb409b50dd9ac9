"""User accounts: first-run setup, email addresses, emailed invitations and suspension."""

import hmac
import os
import secrets
import time
from pathlib import Path

from allauth.account.models import EmailAddress
from allauth.mfa.models import Authenticator
from allauth.socialaccount.models import SocialAccount
from allauth.usersessions.models import UserSession
from django.conf import settings
from django.core.cache import cache
from django.db import IntegrityError, transaction
from django.utils.crypto import constant_time_compare, salted_hmac

from planner.env import EVERYBODY
from planner.models import Invitation, Membership, Team, User
from planner.services.background import mail
from planner.services.background.webhooks import suspend_webhooks
from planner.services.teams.audit import record
from planner.services.teams.link_ownership import suspend_links
from planner.services.teams.teams import create_team
from planner.services.tokens import token_digest

CODE_ALPHABET = "23456789ABCDEFGHJKMNPQRSTVWXYZ"
CODE_GROUPS = 4
CODE_GROUP_LENGTH = 4

WRONG_CODES_ALLOWED = 5
WRONG_CODES_SECONDS = 60
WRONG_CODES_CACHE_KEY = "setup-wrong-codes"
ADMINISTRATOR = "Administrator"


class AccountError(Exception):
    """Raised when an account operation fails. The message is shown to the user."""


class WrongCodeError(AccountError):
    """Raised when the setup code is incorrect."""


class TooManyTriesError(AccountError):
    """Raised when too many incorrect setup codes were entered recently."""


class GoneError(AccountError):
    """Raised when first-run setup has already been completed."""


def is_set_up() -> bool:
    """Return whether any user exists. Until one does, only the setup page is available."""
    return User.objects.exists()


def _code_file() -> Path:
    return settings.VAR_DIR / "setup-code.sha256"


def _normalize_code(code: str) -> str:
    """Return the setup code in uppercase, without spaces or hyphens."""
    return "".join(code.split()).replace("-", "").upper()


def new_setup_code() -> str:
    """Generate and return a one-time setup code, replacing any earlier code.

    Only its SHA-256 digest is stored, in a file with mode 0600.
    """
    groups = [
        "".join(secrets.choice(CODE_ALPHABET) for _ in range(CODE_GROUP_LENGTH))
        for _ in range(CODE_GROUPS)
    ]
    code = "-".join(groups)
    file = _code_file()
    file.parent.mkdir(parents=True, exist_ok=True)
    file.unlink(missing_ok=True)
    handle = os.open(file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(handle, "w", encoding="ascii") as stream:
        stream.write(token_digest(_normalize_code(code)))
    return code


def set_up(*, code: str, email: str, name: str, password: str) -> User:
    """Create the first user and their team, and invalidate the setup code.

    Raise ``WrongCodeError`` or ``TooManyTriesError`` for an incorrect code, and ``GoneError`` if a
    user already exists.
    """
    check_setup_code(code)
    with transaction.atomic():
        if is_set_up():
            raise GoneError("This installation is already set up.")
        user = User.objects.create_user(email, password, name=name)
        create_team(name=f"{name}'s team", by=user, personal=True)
        try:
            _code_file().unlink()
        except FileNotFoundError:
            raise GoneError("This setup code has already been used.") from None
    return user


def is_setup_code(code: str) -> bool:
    """Return whether ``code`` is the current setup code, without counting a wrong attempt."""
    try:
        stored_digest = _code_file().read_text("ascii")
    except FileNotFoundError:
        return False
    return hmac.compare_digest(token_digest(_normalize_code(code)), stored_digest)


def check_setup_code(code: str) -> None:
    """Raise ``WrongCodeError`` or ``TooManyTriesError`` if the setup code is incorrect.

    Only incorrect codes are rate-limited, so nobody can lock out the person who has the correct
    code.
    """
    if not is_setup_code(code):
        since = time.time() - WRONG_CODES_SECONDS
        recent = [
            timestamp for timestamp in cache.get(WRONG_CODES_CACHE_KEY, []) if timestamp > since
        ]
        if len(recent) >= WRONG_CODES_ALLOWED:
            raise TooManyTriesError(
                "Too many incorrect codes were entered. Wait a minute, then try again."
            )
        cache.set(WRONG_CODES_CACHE_KEY, [*recent, time.time()], WRONG_CODES_SECONDS)
        raise WrongCodeError(
            "The setup code is incorrect. Until setup is complete, the code appears in the "
            "server console each time the server starts."
        )


def is_confirmed(user: User) -> bool:
    return EmailAddress.objects.filter(user=user, email=user.email, verified=True).exists()


def mark_confirmed(user: User) -> None:
    """Mark the user's current email address as verified.

    Call this when the user has followed a link sent to that address, or when the identity provider
    vouches for it.
    """
    EmailAddress.objects.filter(user=user, email=user.email).update(verified=True)


def pending_address(user: User) -> EmailAddress | None:
    """Return the user's requested new email address that is not yet confirmed, or None."""
    return EmailAddress.objects.filter(user=user).exclude(email=user.email).first()


@transaction.atomic
def request_address_change(*, user: User, email: str) -> EmailAddress:
    """Store and return an ``EmailAddress`` row for ``email``, which the user has to confirm.

    ``email`` can be a new address or the user's current address. Any other pending address of the
    user is deleted.
    """
    rows = EmailAddress.objects.filter(user=user)
    rows.exclude(email__in=[user.email, email]).delete()
    defaults = {"user": user, "primary": email == user.email}
    address, _ = rows.get_or_create(email=email, defaults=defaults)
    return address


def drop_other_requests(email: str) -> None:
    """Delete other users' pending requests to change their email address to ``email``.

    This is for an address that its owner has confirmed.
    """
    claims = EmailAddress.objects.filter(email__iexact=email, verified=False)
    claims.exclude(user__email__iexact=email).delete()


@transaction.atomic
def change_address(*, user: User, email: str) -> None:
    """Change a user's sign-in email address without asking for confirmation.

    Raise ``ValidationError`` if the address is invalid or belongs to another account.
    """
    user.email = email.lower()
    user.full_clean(exclude=["password"])
    user.save(update_fields=["email"])
    EmailAddress.objects.filter(user=user).delete()
    EmailAddress.objects.create(user=user, email=user.email, primary=True)


def confirm_address(address: EmailAddress) -> bool:
    """Verify an email address and make it the user's only address.

    Return False if another account already uses it.
    """
    try:
        with transaction.atomic():
            EmailAddress.objects.filter(user=address.user).exclude(pk=address.pk).delete()
            address.verified = address.primary = True
            address.save(update_fields=["verified", "primary"])
            User.objects.filter(pk=address.user_id).update(email=address.email)
    except IntegrityError:
        return False
    return True


def invitation_mark(token: str) -> str:
    """Return an HMAC of an invitation token, to be included only in the emailed invitation link.

    It proves that the visitor received the email. The link that a team owner sees opens the same
    page but has no HMAC. The page reveals whether the invited email address has an account only if
    the HMAC is present.
    """
    return salted_hmac("planner.joining", token, algorithm="sha256").hexdigest()[:32]


def was_mailed(token: str, mark: str) -> bool:
    return constant_time_compare(mark, invitation_mark(token))


def notify_address_holder(invitation: Invitation) -> None:
    """Email an invited person that they already have an account and must sign in to join.

    This is sent when somebody tries to sign up with the invitation's email address.
    """
    mail.send(
        to=invitation.email,
        subject="Sign in to accept your invitation",
        template="sign_in_to_join.txt",
        context={"invitation": invitation},
    )


@transaction.atomic
def suspend(user: User) -> None:
    """Suspend a user with their links and webhooks, and end their sessions and invitations."""
    user.is_active = False
    user.save(update_fields=["is_active"])
    for session in UserSession.objects.filter(user=user):
        session.end()
    Invitation.objects.open().filter(invited_by=user).delete()
    suspend_links(made_by=user)
    suspend_webhooks(created_by=user)
    _record_in_teams(user, "account.suspended", f"suspended {user}'s account")


@transaction.atomic
def readmit(user: User) -> None:
    """Reactivate a suspended user, who then has to sign in again."""
    user.is_active = True
    user.save(update_fields=["is_active"])
    _record_in_teams(user, "account.readmitted", f"reactivated {user}'s account")


def lacks_second_factor(user: User) -> bool:
    """Return whether the settings require a second factor that the user has not set up."""
    required_for = settings.SECOND_FACTOR_FOR
    team_ids = {int(team_id) for team_id in required_for - {EVERYBODY}}
    is_required = (
        EVERYBODY in required_for
        or Membership.objects.filter(user=user, team__in=team_ids).exists()
    )
    if not is_required:
        return False
    authenticators = Authenticator.objects.filter(user=user)
    return not authenticators.exclude(type=Authenticator.Type.RECOVERY_CODES).exists()


@transaction.atomic
def reset_second_factor(user: User) -> int:
    """Delete a user's authenticator app, passkeys and recovery codes, and return the count."""
    count, _ = Authenticator.objects.filter(user=user).delete()
    mail.send(
        to=user.email,
        subject="Your two-factor authentication has been reset",
        template="second_factor_reset.txt",
        context={"user": user},
    )
    _record_in_teams(user, "account.reset", f"reset two-factor authentication for {user}")
    return count


@transaction.atomic
def disconnect_single_sign_on(user: User) -> bool:
    """Unlink a user from the identity provider, and return whether a link existed."""
    count, _ = SocialAccount.objects.filter(user=user).delete()
    if count:
        _record_in_teams(user, "account.disconnected", f"disconnected {user} from single sign-on")
    return bool(count)


def _record_in_teams(user: User, kind: str, text: str) -> None:
    for team in Team.objects.of(user).order_by("pk"):
        record(team=team, kind=kind, text=text, who=ADMINISTRATOR)
