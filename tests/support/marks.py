"""Recognizable strings planted in the test data to detect leaked prices, secrets and clients."""

import io
from dataclasses import replace
from zipfile import ZipFile, is_zipfile

from django.conf import settings
from django.http import HttpResponse
from django.test import override_settings

from planner.engine import plan_json
from planner.engine.core.price_list import ListedPrice
from planner.engine.offers.schema import Price
from planner.engine.schema import Client
from planner.models import Plan as PlanRow, User
from planner.services.accounts.api_tokens import create_token
from planner.services.background.webhooks import create_webhook, remove_webhook
from planner.services.links import sharing
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.teams.prices import list_digest, price_list, save_price_list
from tests.support.builders import EXAMPLES
from tests.support.world import Side, World

PRICE = ("schneeglocke", "7,654,321", "7654321", "765432100")
CLIENT = ("zebrafinch",)  # the first team's client
FOREIGN_CLIENT = ("waldkauz",)  # the other team's client
HOST = "hooks.example.com"
SETTINGS = {
    "MAILERS": {
        "default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"},
        "unused": {"OPTIONS": {"host": "mail.invalid", "password": "geheim-smtp"}},
    },
    "METRICS_TOKEN": "geheim-metrics",
    "WEBHOOK_HOSTS": frozenset({HOST}),
    "SOCIALACCOUNT_PROVIDERS": {
        "openid_connect": {
            "APPS": [
                {
                    "provider_id": "company",
                    "name": "Company",
                    "client_id": "clusterwright",
                    "secret": "geheim-oidc",
                    "settings": {"server_url": "https://sso.example.com"},
                }
            ]
        }
    },
}


def marked(there: World) -> dict[str, tuple[str, ...]]:
    """Plant recognizable prices, client names and secrets in the test data ``there``.

    Return a dict that maps each category, such as "price", to the strings that would reveal a leak
    in a response.
    """
    secrets = ["geheim", settings.SECRET_KEY]
    for side, client in ((there.ours, CLIENT), (there.theirs, FOREIGN_CLIENT)):
        row = _plan_for(side, client[0].title())
        secrets += _secrets(side, row)
    for row in PlanRow.objects.filter(team=there.ours.team):
        _price(row, there.ours.owner)
    listed = ListedPrice(kind="server", name="Schneeglocke", cents=765_432_100, currency="EUR")
    seen = list_digest(price_list(there.ours.team))
    save_price_list(team=there.ours.team, prices=[listed], seen=seen, by=there.ours.owner)
    lowered = tuple(each.casefold() for each in secrets)
    return {
        "price": PRICE,
        "client": CLIENT,
        "client of another team": FOREIGN_CLIENT,
        "secret": lowered,
    }


def _plan_for(side: Side, client: str) -> PlanRow:
    example = plan_json.loads((EXAMPLES / "article-2nic-lab.json").read_bytes())
    plan = replace(example, title=f"{client} cluster", client=Client(name=client))
    return create_plan(team=side.team, plan=plan, by=side.owner)


def _secrets(side: Side, row: PlanRow) -> list[str]:
    with override_settings(**SETTINGS):
        for path in ("geheim-1", "geheim-2"):
            webhook, key = create_webhook(
                team=side.team, url=f"https://{HOST}/{path}", by=side.owner
            )
        remove_webhook(webhook=webhook, by=side.owner)
    _, link = sharing.create_link(row=row, by=side.owner, label="L", days=3, password="geheim-link")
    _, token = create_token(user=side.owner, name="Nightly check", scope="write", days=3)
    return [key, link, token]


def _price(row: PlanRow, by: User) -> None:
    stored = current_offer(row)
    if stored is None:
        return
    line = Price(
        group="hardware", name="Schneeglocke", unit_price_cents=765_432_100, quantity={"A": 1}
    )
    offer = replace(read_offer(stored), prices=(line,))
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)


def text_of(answer: HttpResponse) -> str:
    """Return a response's headers and body in lowercase, unpacking nested ZIP archives."""
    data = b"".join(answer) if answer.streaming else answer.content
    headers = " ".join(f"{name}: {value}" for name, value in answer.headers.items())
    return f"{headers}\n{_unpacked(data)}".casefold()


def _unpacked(data: bytes) -> str:
    if not is_zipfile(io.BytesIO(data)):
        return data.decode(errors="replace")
    with ZipFile(io.BytesIO(data)) as archive:
        return "\n".join(f"{name}\n{_unpacked(archive.read(name))}" for name in archive.namelist())
