from typing import Any

BACKEND = "querator.django.QueratorBackend"

SECRET_KEY = "only-for-tests"
TIME_ZONE = "Asia/Tokyo"
INSTALLED_APPS = ["querator.django", "webshop"]
DATABASES = {
    "default": {"ENGINE": "django.db.backends.postgresql", "NAME": "querator"},
    "sqlite": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"},
}
TASKS: dict[str, Any] = {
    "default": {"BACKEND": BACKEND, "QUEUES": [], "OPTIONS": {"IMPORTS": ["webshop.elsewhere"]}},
    "outbox": {"BACKEND": BACKEND, "QUEUES": [], "OPTIONS": {"OUTBOX": True}},
    "at_once": {"BACKEND": BACKEND, "QUEUES": [], "OPTIONS": {"ON_COMMIT": False}},
    "retrying": {
        "BACKEND": BACKEND,
        "QUEUES": [],
        "OPTIONS": {"MAX_ATTEMPTS": 12, "QUEUE_SETTINGS": {"retry_delay": 0.001, "retry_delay_max": 0.001}},
    },
    "dummy": {"BACKEND": "django.tasks.backends.dummy.DummyBackend"},
}
