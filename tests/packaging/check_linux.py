"""The packages of linux.md, each installed into a fresh root and used there."""

from __future__ import annotations

import shutil

from commands import Folders, need, run, step, wait_until
from fresh_root import FreshRoot, packages

LOGIN = 'export PGUSER=postgres PGPASSWORD="$(cat /var/lib/phantomdb/first-password)"\n'


def lintian(folders: Folders) -> None:
    need("lintian")
    [deb] = (packages(folders) / "dist").glob("phantomdb_*.deb")
    # The history is git's, and an address is for whoever publishes the package to give (CPACK_PACKAGE_CONTACT).
    print(run("lintian", "--allow-root", "--fail-on", "error", "--suppress-tags", "no-changelog,malformed-contact,no-phrase", deb), end="")


def unit_property(root: FreshRoot, name: str) -> str:
    return root.shell(f"systemctl show phantomdb --value --property {name}").strip()


def deb(folders: Folders) -> None:
    root = FreshRoot(folders)

    def ask(statement: str) -> str:
        return root.shell(f'{LOGIN}phantomsql -qAt -c "{statement}"').strip()

    with root.booted("The server from the deb"):
        root.follow("The server from the deb")
        root.follow("A first query")
        assert (unit_property(root, "Type"), unit_property(root, "StatusText")) == ("notify", "serving at 127.0.0.1:5432")

        step("other users of the machine get neither in, nor at the password")
        assert "password" in root.shell("! phantomsql -U postgres -c 'select 1' 2>&1")
        assert "denied" in root.shell("! runuser -u nobody cat /var/lib/phantomdb/first-password 2>&1")

        step("settings, options, a backup")
        ask("create table kept as select 42 as n")
        root.shell("echo 'statement_timeout = 77s' >>/var/lib/phantomdb/data/phantomdb.conf; systemctl reload phantomdb")
        wait_until("the setting is read", lambda: ask("show statement_timeout") == "77s")
        root.shell("""echo 'PHANTOMD_OPTIONS="--max-connections 33"' >/etc/default/phantomdb; systemctl restart phantomdb""")
        assert ask("show max_connections") == "33"
        root.shell(LOGIN + "phantomsql backup /var/lib/phantomdb/backups/monday.phantom")
        assert "Read-only" in root.shell("install -d -o phantomdb /srv/b\n" + LOGIN + "! phantomsql backup /srv/b/monday.phantom 2>&1")

        step("it comes back after kill -9, and after an upgrade")
        root.shell(f"kill -9 {unit_property(root, 'MainPID')}")
        wait_until("it runs again", lambda: unit_property(root, "NRestarts") == "1" and unit_property(root, "ActiveState") == "active")
        before = unit_property(root, "MainPID")
        root.shell("dpkg --install dist/phantomdb_*.deb")
        assert unit_property(root, "MainPID") != before
        assert ask("table kept") == "42"

        step("a purge stops it, and keeps the data")
        root.shell("apt-get purge -y phantomdb")
        assert unit_property(root, "MainPID") == "0"
        root.shell("test -d /var/lib/phantomdb/data; test ! -L /etc/systemd/system/multi-user.target.wants/phantomdb.service")


def tgz(folders: Folders) -> None:
    root = FreshRoot(folders)
    with root.booted("The server from the tar.gz"):
        root.follow("The server from the tar.gz")
        root.follow("A first query")


def library(folders: Folders) -> None:
    root = FreshRoot(folders)
    root.shell("""echo 'APT::Install-Recommends "false";' >/etc/apt/apt.conf.d/only-what-is-needed""")
    root.follow("The library")
    root.follow("A first program")
    root.shell("dpkg --purge libphantomdb-dev")  # what it stands on stays
    shutil.rmtree(root.home / "build")
    root.follow("The library from the tar.gz")
    root.follow("A first program")
