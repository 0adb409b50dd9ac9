"""Django app configuration for ``planner``, the project's only app."""

from django.apps import AppConfig
from django.contrib.auth.signals import user_logged_in


class PlannerConfig(AppConfig):
    """Configuration of the app that holds the plans, their rules and their documents."""

    name = "planner"
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        """Connect the sign-in signals that limit sessions and confirm SSO email addresses."""
        from allauth.account.signals import authentication_step_completed
        from allauth.socialaccount.signals import social_account_added

        from planner.web.accounts.session_limits import begin_session, renew_session
        from planner.web.accounts.single_sign_on import confirm_address

        user_logged_in.connect(begin_session, dispatch_uid="begin_session")
        authentication_step_completed.connect(renew_session, dispatch_uid="renew_session")
        social_account_added.connect(confirm_address, dispatch_uid="confirm_address")
