"""Miniflux, a feed reader, subscribes to a local feed and searches its entries. Building it requires Go 1.26."""

from __future__ import annotations

import base64
import pathlib
import sys
import urllib.parse
from typing import Any

from applications.harness import DATABASE, HOST, PASSWORD, ROLE, Service, command, expect
from servers import Server, free_port

VERSION = "2.3.5"
DATABASE_OPTIONS = ""
EXPECTED_ERRORS = ['relation "schema_version" does not exist']

ENTRIES = {
    "Weather": "<p>Two ships were <b>sailing</b> into the slow harbours.</p>",
    "Ships": "<p>The harbour is slow to repair them.</p>",
    "Gardens": "<p>She planted roses beside the shipyard.</p>",
}


def install(target: pathlib.Path) -> None:
    command("env", "CGO_ENABLED=0", f"GOBIN={target}", "go", "install", f"miniflux.app/v2@v{VERSION}", cwd=target)


def publish(site: Service, entries: dict[str, str]) -> str:
    """Writes the feed and returns its URL. All entries have the same date, because the age affects their rank."""
    url = f"http://{HOST}:{site.port}"
    items = "".join(
        f"<item><title>{title}</title><link>{url}/{title}</link><pubDate>Mon, 01 Jan 2024 12:00:00 GMT</pubDate>"
        f"<description><![CDATA[{content}]]></description></item>"
        for title, content in entries.items()
    )
    channel = f"<channel><title>News</title><link>{url}/</link>{items}</channel>"
    (site.folder / "feed.xml").write_text(f'<?xml version="1.0"?><rss version="2.0">{channel}</rss>')
    return f"{url}/feed.xml"


def start(installation: pathlib.Path, folder: pathlib.Path, database: Server) -> Service:
    port = free_port()
    settings = [
        f"DATABASE_URL=postgres://{ROLE}:{PASSWORD}@{HOST}:{database.port}/{DATABASE}?sslmode=disable",
        f"LISTEN_ADDR={HOST}:{port}",
        "RUN_MIGRATIONS=1",
        "CREATE_ADMIN=1",
        "ADMIN_USERNAME=admin",
        f"ADMIN_PASSWORD={PASSWORD}",
        "FETCHER_ALLOW_PRIVATE_NETWORKS=1",  # The feed is on the loopback interface.
    ]
    return Service(folder, port, "env", "-i", *settings, installation / "miniflux.app")


def check(installation: pathlib.Path, folder: pathlib.Path, database: Server) -> None:
    port = free_port()
    site = Service(folder / "site", port, sys.executable, "-m", "http.server", "--bind", HOST, str(port))
    reader = start(installation, folder, database)
    login = {"Authorization": "Basic " + base64.b64encode(f"admin:{PASSWORD}".encode()).decode()}

    def api(method: str, path: str, body: object = None) -> Any:
        return reader.request(method, f"/v1/{path}", body, login)

    def search(query: str, *titles: str) -> None:
        # All entries have the same status, so the rank decides the order. A word in the title ranks higher.
        result = api("GET", "entries?" + urllib.parse.urlencode({"search": query, "order": "status"}))
        expect(f"the search for {query}", [entry["title"] for entry in result["entries"]], list(titles))
        expect(f"the count for {query}", result["total"], len(titles))

    feed = api("POST", "feeds", {"feed_url": publish(site, ENTRIES), "ignore_http_cache": True})["feed_id"]
    search("sails", "Weather")
    search("ship", "Ships", "Weather")
    search("harbours -sailed", "Ships")
    search('"slow harbour"', "Weather")
    search("gardening or repairs", "Gardens", "Ships")
    search("the")

    publish(site, ENTRIES | {"Gardens": "<p>She watered tulips.</p>", "Sailing": "<p>The race took all day.</p>"})
    api("PUT", f"feeds/{feed}/refresh")
    search("rose")
    search("tulip", "Gardens")
    search("sails", "Sailing", "Weather")

    command(*reader.command, "-run-cleanup-tasks")
    reader.stop()
    database.restart()
    reader = start(installation, folder, database)
    search("watering", "Gardens")
    reader.stop()
