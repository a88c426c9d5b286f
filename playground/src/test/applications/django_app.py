"""Drives Django's ORM. ScriptedApplication describes the input and output."""

import os
import sys

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction
from psycopg.conninfo import conninfo_to_dict

options = conninfo_to_dict(os.environ["LIBPQ_URL"])
settings.configure(
    INSTALLED_APPS=["django.contrib.contenttypes", "django.contrib.auth"],
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": options.pop("dbname"),
            "OPTIONS": options,
            # Django's manual requires this for transaction pooling.
            "DISABLE_SERVER_SIDE_CURSORS": os.environ["ADDRESS"] == "pooler",
        }
    },
)
django.setup()
from django.contrib.auth.models import Group  # noqa: E402 (Models need the setup.)

call_command("migrate", verbosity=0)
print("ok", flush=True)

for line in sys.stdin:
    try:
        if line.strip() != "list":
            with transaction.atomic():
                Group.objects.create(name=line.strip())
        print("ok", *(group.name for group in Group.objects.iterator(chunk_size=3)), flush=True)
    except django.db.Error as error:
        connection.close()  # Django does the same at the end of a failed request.
        print("error", repr(error), flush=True)
