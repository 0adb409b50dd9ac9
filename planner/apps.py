"""Django app configuration for ``planner``, the project's only app."""

from typing import Any

from django.apps import AppConfig
from django.contrib.auth.signals import user_logged_in


class PlannerConfig(AppConfig):
    """Configuration of the app that holds the plans, their rules and their documents."""

    name = "planner"
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        """Connect the signals that limit sessions, confirm SSO addresses and save hardware."""
        from allauth.account.signals import authentication_step_completed
        from allauth.socialaccount.signals import social_account_added

        from planner.models.editable_rows import save_edit, validate_edit
        from planner.web.accounts.session_limits import begin_session, renew_session
        from planner.web.accounts.single_sign_on import confirm_address

        user_logged_in.connect(begin_session, dispatch_uid="begin_session")
        authentication_step_completed.connect(renew_session, dispatch_uid="renew_session")
        social_account_added.connect(confirm_address, dispatch_uid="confirm_address")
        validate_edit.connect(_validate_hardware, dispatch_uid="validate_hardware")
        save_edit.connect(_save_hardware, dispatch_uid="save_hardware")


# These receivers import their service late, so that a command can start without loading the rules.
def _validate_hardware(sender: Any, pk: int, values: dict[str, Any], **_: Any) -> None:
    from planner.services.plans.hardware_saving import validate_hardware

    validate_hardware(sender, pk, values)


def _save_hardware(sender: Any, pk: int, values: dict[str, Any], by: Any, **_: Any) -> None:
    from planner.services.plans.hardware_saving import save_hardware

    save_hardware(sender, pk, values, by)
