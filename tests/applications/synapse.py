"""Synapse, a Matrix homeserver, registers users and searches their messages and names. It requires Python's venv."""

from __future__ import annotations

import json
import pathlib
import sys
import uuid
from typing import Any

from applications.harness import DATABASE, HOST, PASSWORD, ROLE, Service, command, expect, sql, wait_until
from servers import Server, free_port

VERSION = "1.163.2"
DATABASE_OPTIONS = "encoding 'UTF8' locale 'C' template template0"
EXPECTED_ERRORS: list[str] = []

API = "/_matrix/client/v3"
FLEET = "Ships, ships and more ships make the harbour slow"
WEATHER = "Two ships were sailing into the slow harbours"
GARDEN = "She planted roses beside the shipyard"


def install(target: pathlib.Path) -> None:
    command(sys.executable, "-m", "venv", target)
    command(target / "bin/pip", "install", f"matrix-synapse=={VERSION}", "psycopg2-binary==2.9.11")


def start(installation: pathlib.Path, folder: pathlib.Path, database: Server) -> Service:
    port, path = free_port(), folder / "homeserver.yaml"
    connection = {"host": HOST, "port": database.port, "dbname": DATABASE, "user": ROLE, "password": PASSWORD}
    settings = {
        "server_name": "localhost",
        "listeners": [{"type": "http", "bind_addresses": [HOST], "port": port, "resources": [{"names": ["client"]}]}],
        "database": {"name": "psycopg2", "args": connection},
        "signing_key_path": str(folder / "signing.key"),
        "macaroon_secret_key": PASSWORD,
        "enable_registration": True,
        "enable_registration_without_verification": True,
        "background_updates": {"sleep_enabled": False},
        # The remaining settings keep the server off the network.
        "report_stats": False,
        "federation_domain_whitelist": [],
        "trusted_key_servers": [],
        "url_preview_enabled": False,
    }
    path.write_text(json.dumps(settings))
    homeserver = installation / "bin/synapse_homeserver", "--config-path", path
    command(*homeserver, "--generate-keys", cwd=folder)
    return Service(folder, port, *homeserver)


class User:
    """A newly registered user."""

    def __init__(self, homeserver: Service, name: str) -> None:
        registration = {"username": name, "password": PASSWORD, "auth": {"type": "m.login.dummy"}}
        account = homeserver.request("POST", f"{API}/register", registration)
        self.homeserver, self.id, self.token = homeserver, account["user_id"], account["access_token"]

    def api(self, method: str, path: str, body: object = None) -> Any:
        return self.homeserver.request(method, f"{API}/{path}", body, {"Authorization": f"Bearer {self.token}"})

    def send(self, room: str, text: str) -> None:
        self.api("PUT", f"rooms/{room}/send/m.room.message/{uuid.uuid4()}", {"msgtype": "m.text", "body": text})

    def search(self, query: str, *messages: str, order: str = "rank") -> list[str]:
        """Checks that the search finds `messages` in this order, and returns the words that a client should highlight."""
        criteria = {"search_categories": {"room_events": {"search_term": query, "order_by": order}}}
        events = self.api("POST", "search", criteria)["search_categories"]["room_events"]
        expect(f"the search for {query}", [hit["result"]["content"]["body"] for hit in events["results"]], list(messages))
        expect(f"the count for {query}", events["count"], len(messages))
        return sorted(events["highlights"])

    def search_users(self, query: str, *users: User) -> None:
        profiles = self.api("POST", "user_directory/search", {"search_term": query})["results"]
        expect(f"the user search for {query}", [profile["user_id"] for profile in profiles], [user.id for user in users])


def check(installation: pathlib.Path, folder: pathlib.Path, database: Server) -> None:
    homeserver = start(installation, folder, database)

    def wait_for_row(subject: str, query: str) -> None:
        def is_done() -> bool:
            expect_no_errors(homeserver)
            return bool(sql(database, query))

        wait_until(subject, is_done)

    # Synapse creates many of its indexes and constraints after it has started.
    wait_for_row("the background updates", "select 1 where not exists (select from background_updates)")
    alice, bob = User(homeserver, "alice"), User(homeserver, "bob")
    bob.api("PUT", f"profile/{bob.id}/displayname", {"displayname": "Robert Lighthouse"})
    room = alice.api("POST", "createRoom", {"preset": "public_chat", "name": "News"})["room_id"]
    bob.api("POST", f"join/{room}", {})
    for message in FLEET, WEATHER, GARDEN:
        alice.send(room, message)
    timeline = bob.api("GET", "sync")["rooms"]["join"][room]["timeline"]["events"]
    expect("the timeline", [event["content"].get("body") for event in timeline[-3:]], [FLEET, WEATHER, GARDEN])

    expect("the highlights", bob.search("sails harbour", WEATHER), ["harbours", "sailing"])
    bob.search("ship", FLEET, WEATHER)
    bob.search("ship", WEATHER, FLEET, order="recent")
    bob.search("harbours -sailed", FLEET)
    bob.search('"slow harbour"', WEATHER)
    bob.search("the")

    wait_for_row("the user directory", f"select 1 from users_in_public_rooms where user_id = '{bob.id}'")
    alice.search_users("lighth", bob)
    alice.search_users("house")
    expect_no_errors(homeserver)

    homeserver.stop()
    database.restart()
    homeserver = bob.homeserver = start(installation, folder, database)
    bob.search("planting", GARDEN)
    homeserver.stop()


def expect_no_errors(homeserver: Service) -> None:
    expect("the errors in Synapse's log", [line for line in homeserver.log().splitlines() if " - ERROR - " in line], [])
