SECRET_KEY = "only-for-this-example"
ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
INSTALLED_APPS = ["querator.django", "signup"]
ROOT_URLCONF = "signup.views"
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "signup.sqlite3"}}
MAILERS = {"default": {"BACKEND": "django.core.mail.backends.console.EmailBackend"}}
TASKS = {
    "default": {
        "BACKEND": "querator.django.QueratorBackend",
        "OPTIONS": {"MAX_ATTEMPTS": 5},
    }
}
