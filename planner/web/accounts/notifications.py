"""The notification settings page, which every comment notification links to."""

from django.contrib import messages
from django.contrib.auth.decorators import login_required
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_http_methods

from planner.services.background import comment_notifications
from planner.web.http.requests import PageRequest
from planner.web.project.comment_forms import NotificationForm


@login_required
@never_cache
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest) -> HttpResponse:
    """Let the user choose how often comment notifications are emailed."""
    form = NotificationForm(request.POST or None, chosen=request.user.comment_emails)
    if form.is_valid():
        comment_notifications.choose_frequency(
            user=request.user, choice=form.cleaned_data["choice"]
        )
        frequency = request.user.get_comment_emails_display()
        messages.success(request, f"Your email notification frequency is now set to “{frequency}”.")
        return redirect("account")
    return render(request, "account/comment_emails.html", {"form": form})
