"""Django settings. Only this file reads environment variables; docs/deployment.md lists them."""

from pathlib import Path
from urllib.parse import urlsplit

import django_stubs_ext
from django.utils.csp import CSP

from planner.env import (
    data_folder,
    env_bool,
    env_bucket,
    env_choice,
    env_database,
    env_file,
    env_int,
    env_mail,
    env_networks,
    env_provider,
    env_public_url,
    env_secret,
    env_sender,
    env_teams,
    env_text,
    refuse_server_on_windows,
)
from planner.paths import ROOT

refuse_server_on_windows()
django_stubs_ext.monkeypatch()

BASE_DIR = ROOT
VAR_DIR = Path(env_text("VAR_DIR") or data_folder())

PUBLIC_URL = env_public_url("PUBLIC_URL")
HTTPS = PUBLIC_URL.startswith("https://")
PORT = env_int("PORT", 8000)  # also a flag of manage.py serve

DEBUG = env_bool("DEBUG", default=False)
SECRET_KEY = env_secret("SECRET_KEY", VAR_DIR / "secret_key")
SECRET_KEY_FALLBACKS = env_text("SECRET_KEY_FALLBACKS").split()  # until manage.py reencrypt has run
SIGNING_KEY = env_secret("SIGNING_KEY", VAR_DIR / "signing_key")  # signs released documents
SIGNING_KEY_FALLBACKS = env_text("SIGNING_KEY_FALLBACKS").split()  # old keys, still accepted
_public_host = urlsplit(PUBLIC_URL).hostname
ALLOWED_HOSTS = [_public_host] if _public_host else ["127.0.0.1", "localhost", "[::1]"]

INSTALLED_APPS = [
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.contrib.messages",
    "django.contrib.humanize",
    "allauth",
    "allauth.account",
    "allauth.mfa",
    "allauth.usersessions",
    "allauth.socialaccount",
    "allauth.socialaccount.providers.openid_connect",
    "crispy_forms",
    "crispy_bootstrap5",
    "django_htmx",
    "ninja",
    "planner",
    "django.contrib.staticfiles",  # after planner, whose runserver command extends this app's
]

MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "django.middleware.csp.ContentSecurityPolicyMiddleware",
    "planner.web.http.middleware.ProbeMiddleware",
    "whitenoise.middleware.WhiteNoiseMiddleware",
    "planner.web.http.request_log.RequestLogMiddleware",
    "django.middleware.gzip.GZipMiddleware",
    "planner.web.http.middleware.JsonRefusalMiddleware",
    "planner.web.http.middleware.RequestSizeMiddleware",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "planner.web.accounts.session_limits.SessionLimitMiddleware",
    "planner.web.http.middleware.SlashMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "planner.web.accounts.required_factor.RequiredFactorMiddleware",
    "allauth.account.middleware.AccountMiddleware",
    "planner.web.accounts.single_sign_on.ProviderSessionMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    "django_htmx.middleware.HtmxMiddleware",
]

ROOT_URLCONF = "planner.urls"
WSGI_APPLICATION = "planner.wsgi.application"

TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [BASE_DIR / "templates"],
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
                "planner.web.http.requests.mail_server",
            ],
        },
    },
]

DATABASES = {"default": env_database("DATABASE_URL", VAR_DIR / "clusterwright.sqlite3")}

AUTH_USER_MODEL = "planner.User"
AUTHENTICATION_BACKENDS = ["allauth.account.auth_backends.AuthenticationBackend"]
PASSWORD_HASHERS = ["django.contrib.auth.hashers.Argon2PasswordHasher"]
AUTH_PASSWORD_VALIDATORS: list[dict[str, object]] = [
    {"NAME": "django.contrib.auth.password_validation.UserAttributeSimilarityValidator"},
    {
        "NAME": "django.contrib.auth.password_validation.MinimumLengthValidator",
        "OPTIONS": {"min_length": 12},
    },
    {
        "NAME": "planner.web.accounts.password_validator.KnownPasswordValidator",
        "OPTIONS": {"password_list_path": env_file("BREACHED_PASSWORDS")},
    },
    {"NAME": "planner.web.accounts.password_validator.NewPasswordListener"},
]
LOGIN_URL = "account_login"
LOGIN_REDIRECT_URL = "plans"
LOGOUT_REDIRECT_URL = "account_login"

# Without a mail server, only a local installation prints its emails, as they contain secret links.
_mail = env_mail("EMAIL_URL")
MAIL_LEAVES = bool(_mail.host)
MAIL_IS_DROPPED = bool(PUBLIC_URL) and not MAIL_LEAVES
MAILERS: dict[str, dict[str, object]] = {
    "default": {"BACKEND": "planner.services.background.mail.PrintingBackend"}
}
if MAIL_LEAVES:
    MAILERS["default"] = {
        "BACKEND": "django.core.mail.backends.smtp.EmailBackend",
        "OPTIONS": {
            "host": _mail.host,
            "port": _mail.port,
            "username": _mail.user,
            "password": _mail.password,
            "use_tls": _mail.starts_tls,
            "use_ssl": _mail.tls,
            "timeout": 15,
        },
    }
DEFAULT_FROM_EMAIL = env_sender(
    "MAIL_FROM", f"Clusterwright <clusterwright@{_public_host or 'localhost'}>"
)

ACCOUNT_ADAPTER = "planner.web.accounts.adapters.AccountAdapter"
ACCOUNT_LOGIN_METHODS = {"email"}
ACCOUNT_SIGNUP_FIELDS = ["email*", "password1*", "password2*"]
ACCOUNT_USER_MODEL_USERNAME_FIELD = None
ACCOUNT_EMAIL_VERIFICATION = "none"
ACCOUNT_PREVENT_ENUMERATION = True
ACCOUNT_RATE_LIMITS = {  # in addition to allauth's default sign-in limits
    "verify": "20/5m/ip",  # anonymous uploads for document verification
    "document": "30/m/user",
    "import": "60/5m/user",
    "api": "300/m/user",  # read requests do not count
    "email": "100/h/user",  # invitations and share links
}
ACCOUNT_REAUTHENTICATION_METHODS = ("password", "mfa")  # no email codes
ACCOUNT_LOGOUT_ON_GET = False
ACCOUNT_SESSION_REMEMBER = True
ACCOUNT_CHANGE_EMAIL = True
ACCOUNT_EMAIL_NOTIFICATIONS = True

# Without a mail server, no email address can be verified, so nothing may require that.
MFA_ALLOW_UNVERIFIED_EMAIL = not MAIL_LEAVES
MFA_SUPPORTED_TYPES = ["totp", "webauthn", "recovery_codes"]
MFA_PASSKEY_LOGIN_ENABLED = True
MFA_TOTP_ISSUER = "Clusterwright"
# Phone clocks drift. planner/web/accounts/forms.py accepts each code only once.
MFA_TOTP_TOLERANCE = 1
MFA_ADAPTER = "planner.web.accounts.adapters.SecondFactorAdapter"
SECOND_FACTOR_FOR = env_teams("SECOND_FACTOR_FOR")  # teams that must use a second factor
PASSWORD_RESET_TIMEOUT = 3 * 3600

# Single sign-on with one provider; its adapter decides who may sign in.
OIDC_URL = env_provider("OIDC_URL")
OIDC_ISSUER = env_text("OIDC_ISSUER")
OIDC_NAME = env_text("OIDC_NAME", "single sign-on") if OIDC_URL else ""
OIDC_DOMAINS = frozenset(env_text("OIDC_DOMAINS").lower().replace(",", " ").split())
OIDC_TEAM = env_int("OIDC_TEAM", 0)
OIDC_ROLE = env_choice("OIDC_ROLE", ("viewer", "reviewer", "editor"))
SOCIALACCOUNT_ADAPTER = "planner.web.accounts.adapters.SingleSignOnAdapter"
SOCIALACCOUNT_EMAIL_AUTHENTICATION = True  # only for provider-verified addresses
SOCIALACCOUNT_EMAIL_AUTHENTICATION_AUTO_CONNECT = True
_oidc_apps = []
if OIDC_URL:
    _oidc_apps.append(
        {
            "provider_id": "company",
            "name": OIDC_NAME,
            "client_id": env_text("OIDC_CLIENT_ID"),
            "secret": env_text("OIDC_CLIENT_SECRET"),
            "settings": {
                "server_url": OIDC_URL,
                "verified_email": env_bool("OIDC_ADDRESSES_ARE_VERIFIED", default=False),
            },
        }
    )
SOCIALACCOUNT_PROVIDERS = {"openid_connect": {"OAUTH_PKCE_ENABLED": True, "APPS": _oidc_apps}}

CACHES = {
    "default": {
        "BACKEND": "planner.services.cache.OutageCache",
        "LOCATION": "planner_cache",
        # Sign-in attempts are counted here; a full cache would lose them.
        "OPTIONS": {"MAX_ENTRIES": 100_000},
    }
}

# Each worker runs one job at a time. A worker that sends no heartbeat within the lease counts as
# dead, and another worker restarts its job, up to DOCUMENT_ATTEMPTS attempts in total.
DOCUMENT_WORKERS = env_int("DOCUMENT_WORKERS", 1)
WEB_WORKERS = env_int("WEB_WORKERS", 2)
DOCUMENT_LEASE_SECONDS = env_int("DOCUMENT_LEASE_SECONDS", 20)
DOCUMENT_ATTEMPTS = env_int("DOCUMENT_ATTEMPTS", 3)
DOCUMENTS_DIR = Path(env_text("DOCUMENTS_DIR") or VAR_DIR / "documents")

LANGUAGE_CODE = "en-gb"
TIME_ZONE = env_text("TIME_ZONE", "UTC")
USE_I18N = False
USE_TZ = True

STATIC_URL = "static/"
STATIC_ROOT = VAR_DIR / "static"
STATICFILES_DIRS = [BASE_DIR / "static"]
# Compression is slow, so skip files that are already compressed or that browsers never request.
WHITENOISE_SKIP_COMPRESS_EXTENSIONS = ("gif", "ico", "jpg", "map", "png", "woff", "woff2", "zip")
WHITENOISE_KEEP_ONLY_HASHED_FILES = True
WHITENOISE_MIMETYPES = {".svg": "image/svg+xml; charset=utf-8"}
STORAGES = {
    "default": {"BACKEND": "django.core.files.storage.FileSystemStorage"},
    "documents": {
        "BACKEND": "django.core.files.storage.FileSystemStorage",
        "OPTIONS": {
            "location": DOCUMENTS_DIR,
            "file_permissions_mode": 0o600,
            "directory_permissions_mode": 0o700,
        },
    },
    "staticfiles": {"BACKEND": "planner.web.http.static_storage.StaticStorage"},
}
_bucket = env_bucket("DOCUMENTS_S3")
if _bucket:
    STORAGES["documents"] = {
        "BACKEND": "planner.services.documents.bucket_storage.Bucket",
        "OPTIONS": _bucket,
    }

# Hosts that webhooks may call, with the port if it is not 443. No other user-supplied URL is ever
# requested.
WEBHOOK_HOSTS = frozenset(env_text("WEBHOOK_HOSTS").lower().replace(",", " ").split())

CRISPY_ALLOWED_TEMPLATE_PACKS = ["bootstrap5"]
CRISPY_TEMPLATE_PACK = "bootstrap5"
CRISPY_FAIL_SILENTLY = False

DATA_UPLOAD_MAX_MEMORY_SIZE = env_int("UPLOAD_MAX_BYTES", 25 * 1024 * 1024)
DATA_UPLOAD_MAX_NUMBER_FIELDS = 25_000  # more than the largest page sends; checked by a test

SECURE_CSP = {
    "default-src": [CSP.NONE],
    "script-src": [CSP.SELF],
    "style-src": [CSP.SELF],
    "img-src": [CSP.SELF, "data:"],
    "font-src": [CSP.SELF],
    "connect-src": [CSP.SELF],
    "form-action": [CSP.SELF],
    "frame-ancestors": [CSP.NONE],
    "base-uri": [CSP.NONE],
}

# Proxies whose client address header is trusted. Without HTTPS, the default is none.
TRUSTED_PROXIES = env_networks("TRUSTED_PROXIES", "127.0.0.1 ::1" if HTTPS else "")

SECURE_CONTENT_TYPE_NOSNIFF = True
# Health probes use plain HTTP. API requests over HTTP are rejected instead of redirected, because a
# client that follows the redirect would not notice its mistake.
SECURE_REDIRECT_EXEMPT = [r"^(healthz|readyz|metrics)$", r"^api/(?!docs)"]
SECURE_REFERRER_POLICY = "same-origin"
X_FRAME_OPTIONS = "DENY"
MESSAGE_STORAGE = "planner.web.http.message_cookie.MessageStorage"
SESSION_COOKIE_HTTPONLY = True
SESSION_COOKIE_AGE = env_int("SESSION_DAYS", 14) * 24 * 3600  # counted from sign-in
SESSION_IDLE_SECONDS = env_int("SESSION_IDLE_HOURS", 12) * 3600
if HTTPS:
    CSRF_TRUSTED_ORIGINS = [PUBLIC_URL]
    SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
    SECURE_SSL_REDIRECT = True
    SECURE_HSTS_SECONDS = 365 * 24 * 3600
    # Browsers remember this for a year, even for subdomains that others operate.
    _hsts = env_choice("HSTS", ("host", "subdomains", "preload"))
    SECURE_HSTS_INCLUDE_SUBDOMAINS = _hsts != "host"
    SECURE_HSTS_PRELOAD = _hsts == "preload"
    SILENCED_SYSTEM_CHECKS = ["security.W005", "security.W021"]  # they demand both
    SESSION_COOKIE_SECURE = True
    SESSION_COOKIE_NAME = "__Host-session"
    CSRF_COOKIE_SECURE = True
    CSRF_COOKIE_NAME = "__Host-csrf"

METRICS_TOKEN = env_text("METRICS_TOKEN")  # /metrics is disabled without a token
LOG_FORMAT = env_choice("LOG_FORMAT", ("text", "json"))
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "filters": {"no_secrets": {"()": "planner.web.http.request_log.NoSecrets"}},
    "formatters": {
        "line": {
            "()": "planner.web.http.request_log.LineFormatter",
            "as_json": LOG_FORMAT == "json",
        }
    },
    "handlers": {
        "console": {
            "class": "logging.StreamHandler",
            "filters": ["no_secrets"],
            "formatter": "line",
        }
    },
    "root": {"handlers": ["console"], "level": "WARNING"},
    "loggers": {
        "django.server": {"handlers": ["console"], "level": "INFO", "propagate": False},
        "planner.services.accounts.sign_ins": {"level": "INFO"},
        "clusterwright.access": {
            "level": "INFO" if env_bool("ACCESS_LOG", default=False) else "WARNING"
        },
    },
}
