import os

INSTALLED_APPS = ["querator.django", "shop"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
# The driver reads the other connection settings from PGHOST, PGPORT, PGUSER and PGPASSWORD.
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"]}}
