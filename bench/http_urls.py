"""URL configuration for ``bench.http``: the production routes plus two minimal views.

The minimal views are never deployed. They show the baseline cost of a Django view with a session,
in the same process and with the same middleware. One reads the user, and the other handles a POST
by writing one row.
"""

from __future__ import annotations

from typing import cast

from django.contrib.auth.decorators import login_required
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import include, path
from django.views.decorators.http import require_POST, require_safe

from planner.models import User


@login_required
@require_safe
def session(request: HttpRequest) -> HttpResponse:
    """Return the signed-in user's ID, as the baseline for loading a page."""
    return HttpResponse(str(request.user.pk))


@login_required
@require_POST
def write(request: HttpRequest) -> HttpResponse:
    """Write one row and redirect, as the baseline for saving a form."""
    asking = cast(User, request.user)
    User.objects.filter(pk=asking.pk).update(name=request.POST["name"])
    return HttpResponseRedirect("/bare/session/")


urlpatterns = [
    path("bare/session/", session),
    path("bare/write/", write),
    path("", include("planner.urls")),
]
