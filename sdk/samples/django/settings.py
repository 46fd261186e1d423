import os

from psycopg.conninfo import conninfo_to_dict

parameters = conninfo_to_dict(os.environ.get("DATABASE_URL", ""))

DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": parameters.pop("dbname", "postgres"),
        "OPTIONS": {"target_session_attrs": "read-write", "connect_timeout": 5, **parameters},
    }
}
INSTALLED_APPS = ["django.contrib.postgres", "music"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
