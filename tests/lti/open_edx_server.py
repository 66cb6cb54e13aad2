"""Serves the LTI 1.3 endpoints of Open edX's package lti-consumer-xblock, until its standard input ends.

The protocol is that package's code. The course behind it is a stand-in, which `open_edx.py` fills through
/control/. This is a process of its own, because Django's settings are global. It prints its port.
"""

import json
import sys
import threading
import uuid
from functools import cache
from tempfile import TemporaryDirectory
from types import SimpleNamespace
from unittest.mock import MagicMock
from wsgiref.simple_server import WSGIRequestHandler, make_server

import django
from django.conf import settings
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from django.http import JsonResponse
from django.urls import include, path
from joserfc.jwk import RSAKey
from opaque_keys.edx.keys import UsageKey
lazy from lti_consumer import data, models
lazy from lti_consumer.lti_1p3 import consumer
lazy from lti_consumer.plugin import compat, views

urlpatterns = []
_members = {}
_KEY = RSAKey.generate_key(2048).as_pem(private=True).decode()


class Control:
    """Each method answers a POST to /control/NAME with its arguments."""

    def add_tool(self, origin, place):
        settings.LMS_ROOT_URL = origin
        tool = models.LtiConfiguration.objects.create(
            version="lti_1p3",
            config_store="CONFIG_ON_DB",
            location=UsageKey.from_string(place),
            lti_1p3_passport=models.Lti1p3Passport.objects.create(
                lti_1p3_internal_private_key=_KEY, lti_1p3_internal_private_key_id="1"
            ),
            lti_advantage_enable_nrps=True,
            lti_advantage_ags_mode="programmatic",
        )
        return [tool.id, str(tool.lti_1p3_passport.passport_id), tool.lti_1p3_client_id]

    def register(self, tool, login_url, launch_url, keyset_url, public_key):
        row = models.LtiConfiguration.objects.get(id=tool)
        row.lti_1p3_oidc_url, row.lti_1p3_launch_url = login_url, launch_url
        passport = row.lti_1p3_passport
        passport.lti_1p3_tool_keyset_url, passport.lti_1p3_tool_public_key = keyset_url, public_key
        passport.save()
        row.save()

    def login_url(self, tool, **launch):
        row = models.LtiConfiguration.objects.get(id=tool)
        launch = data.Lti1p3LaunchData(config_id=row.config_id, resource_link_id=str(row.location), **launch)
        return row.get_lti_consumer().prepare_preflight_url(launch)

    def set_members(self, members):
        _members.clear()
        _members.update({place: {"id": place, **each} for place, each in enumerate(members)})

    def columns(self, tool):
        return [
            {
                "label": item.label,
                "maximum": item.score_maximum,
                "scores": {
                    each.user_id: [each.score_given, each.score_maximum, each.comment]
                    for each in item.scores.all()
                },
            }
            for item in models.LtiAgsLineItem.objects.filter(lti_configuration=tool).order_by("id")
        ]

    def delete_columns(self, tool):
        models.LtiAgsLineItem.objects.filter(lti_configuration=tool).delete()


def _control(request, name):
    return JsonResponse(getattr(Control(), name)(**json.loads(request.body)), safe=False)


def _set_up(folder):
    apps = {"auth": "django.contrib.auth", "contenttypes": "django.contrib.contenttypes"}
    apps["lti_consumer"] = "lti_consumer"
    database = {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{folder}/db"}
    settings.configure(
        SECRET_KEY=uuid.uuid4().hex,
        ALLOWED_HOSTS=["127.0.0.1"],
        ROOT_URLCONF=__name__,
        FEATURES={},
        OPENEDX_TELEMETRY=[],
        LMS_ROOT_URL="",
        PLATFORM_NAME="Campus",
        USAGE_ID_PATTERN="(?P<usage_id>[^/]+)",
        DEBUG_PROPAGATE_EXCEPTIONS=True,
        INSTALLED_APPS=list(apps.values()),
        MIGRATION_MODULES=dict.fromkeys(apps),
        DATABASES={"default": database | {"OPTIONS": {"init_command": "PRAGMA synchronous=OFF"}}},
        TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}],
    )
    django.setup()
    urlpatterns.extend([path("api/", include("lti_consumer.plugin.urls")), path("control/<name>", _control)])
    call_command("migrate", run_syncdb=True, verbosity=0)
    # It would validate its private key in each request, which takes most of the time.
    consumer.PlatformKeyHandler = cache(consumer.PlatformKeyHandler)
    # The package gets these from the rest of Open edX.
    compat.load_block_as_user = compat.get_user_from_external_user_id = MagicMock()
    compat.get_course_members = lambda _: _members
    compat.merge_course_forum_roles = lambda *_: None
    compat.batch_get_or_create_externalids = lambda _: {
        place: SimpleNamespace(external_user_id=each["subject"]) for place, each in _members.items()
    }
    views.get_lti_pii_sharing_state_for_course = lambda _: True


def main():
    WSGIRequestHandler.log_message = lambda *_: None
    with TemporaryDirectory() as folder:
        _set_up(folder)
        server = make_server("127.0.0.1", 0, get_wsgi_application())
        server.socket.listen(128)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        print(server.server_port, flush=True)
        sys.stdin.read()


if __name__ == "__main__":
    main()
