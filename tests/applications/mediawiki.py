"""MediaWiki saves, moves, deletes and searches pages.

Debian 12's package is unpacked rather than installed, because it depends on a web server. It requires PHP:

    apt-get install --no-install-recommends php-cli php-intl php-mbstring php-pgsql php-xml
"""

from __future__ import annotations

import pathlib
import urllib.parse
from typing import Any

from applications.harness import DATABASE, HOST, PASSWORD, ROLE, Service, command, expect
from servers import Server, free_port

VERSION = "1.39.17"
DATABASE_OPTIONS = ""
EXPECTED_ERRORS: list[str] = []

PAGES = {
    "Fleet": "Ships, ships and more ships fill the harbour.",
    "Weather": "Two ships were '''sailing''' past the [[Fleet]] into the slow harbours. [[Category:Sea]]",
    "Hanging gardens": "She planted roses beside the shipyard.",
}
# These settings keep the wiki off the network, and out of the folders below /var that Debian configures.
SETTINGS = """
$wgPingback = false;
$wgUseInstantCommons = false;
$wgEnableEmail = false;
$wgCacheDirectory = __DIR__ . '/cache';
$wgUploadDirectory = __DIR__ . '/images';
$wgDBerrorLog = __DIR__ . '/errors';
$wgDebugLogGroups = [ 'exception' => $wgDBerrorLog, 'fatal' => $wgDBerrorLog ];
$wgShowExceptionDetails = true;
"""
ANONYMOUS_TOKEN = "+\\"


def install(target: pathlib.Path) -> None:
    command("apt-get", "download", f"mediawiki=1:{VERSION}-*", f"mediawiki-classes=1:{VERSION}-*", cwd=target)
    for package in list(target.glob("*.deb")):
        command("dpkg-deb", "--extract", package, target)
        package.unlink()
    for link in list(target.rglob("*")):
        if link.is_symlink() and (destination := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(target / destination.relative_to("/"))


def check(installation: pathlib.Path, folder: pathlib.Path, database: Server) -> None:
    root, settings, port = installation / "usr/share/mediawiki", folder / "LocalSettings.php", free_port()
    php = "env", f"MW_CONFIG_FILE={settings}", "php"

    def maintain(script: str, *arguments: str, stdin: str = "") -> None:
        command(*php, root / "maintenance" / f"{script}.php", *arguments, cwd=folder, stdin=stdin)

    def api(**parameters: str) -> Any:
        form = urllib.parse.urlencode({"format": "json", **parameters})
        result = wiki.request("POST", "/api.php", form, {"Content-Type": "application/x-www-form-urlencoded"})
        expect(f"the error of {parameters}", result.get("error"), None)
        return result[parameters["action"]]

    def save(title: str, text: str) -> None:
        expect(f"saving {title}", api(action="edit", title=title, text=text, token=ANONYMOUS_TOKEN)["result"], "Success")

    def search(query: str, *titles: str, part: str = "text") -> None:
        pages = api(action="query", list="search", srsearch=query, srwhat=part)["search"]
        expect(f"the {part} search for {query}", [page["title"] for page in pages], list(titles))

    address = "--dbtype=postgres", f"--dbserver={HOST}", f"--dbport={database.port}", f"--dbname={DATABASE}"
    site = f"--server=http://{HOST}:{port}", "--scriptpath=", f"--confpath={folder}", f"--pass={PASSWORD}"
    maintain("install", *address, f"--dbuser={ROLE}", f"--dbpass={PASSWORD}", *site, "Wiki", "Admin")
    settings.write_text(settings.read_text() + SETTINGS)
    maintain("update", "--quick")
    wiki = Service(folder, port, *php, "-S", f"{HOST}:{port}", "-t", root)

    for title, text in PAGES.items():
        save(title, text)
    search("sails", "Weather")
    search("ship", "Fleet", "Weather")  # With equal ranks, the newer page would come first.
    search("harbours -sailed", "Fleet")
    search("planting or volcano", "Hanging gardens")
    search("the")
    search("garden", "Hanging gardens", part="title")

    save("Hanging gardens", "She watered tulips.")
    search("rose")
    search("tulip", "Hanging gardens")
    maintain("moveBatch", "--noredirects", stdin="Hanging gardens|Flowering meadows\n")
    maintain("deleteBatch", stdin="Fleet\n")
    maintain("runJobs")

    database.restart()
    search("garden", part="title")
    search("flowers", "Flowering meadows", part="title")
    search("ship", "Weather")
    wiki.stop()
    errors = folder / "errors"
    expect("MediaWiki's error log", errors.read_text() if errors.exists() else "", "")
