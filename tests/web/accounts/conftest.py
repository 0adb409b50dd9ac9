import pytest


@pytest.fixture
def emails_sent_by(mailoutbox, django_capture_on_commit_callbacks):
    """Return a function that runs an action and returns the emails it sends on commit."""

    def after(action):
        seen = len(mailoutbox)
        with django_capture_on_commit_callbacks(execute=True):
            action()
        return mailoutbox[seen:]

    return after
