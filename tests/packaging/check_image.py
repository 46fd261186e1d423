"""The image of image.md: built without an engine, started as an engine would start it, and asked by psql."""

from __future__ import annotations

import json
import os
import pathlib
import secrets
import signal
import subprocess

import check_chart
from commands import Folders, attempt, child_of, need, run, step, wait_until
from fresh_root import base_archive, mount_kernel_folders, packages
from page import section, shell_in


def built_image(folders: Folders) -> pathlib.Path:
    """A folder with the image's files in `root`, and its configuration in `image.json`."""
    need("buildah")
    image = folders.shared / "image"
    if not (image / "image.json").exists():
        archive, folder = base_archive(folders), packages(folders)
        (folder / "base.tar").unlink(missing_ok=True)
        (folder / "base.tar").symlink_to(archive)
        # Buildah keeps nothing on this machine.
        storage, settings = folders.work / "storage", folders.work / "storage.conf"
        storage.mkdir()
        for scratch in (storage, pathlib.Path("/var/tmp"), pathlib.Path("/var/lib/containers")):
            if scratch.is_dir():
                run("mount", "-t", "tmpfs", "tmpfs", scratch)
        settings.write_text(f'[storage]\ndriver = "vfs"\ngraphroot = "{storage}/graph"\nrunroot = "{storage}/run"\n')
        shell = shell_in(folder, {"CONTAINERS_STORAGE_CONF": str(settings)})
        section("image.md", "Build it without an engine").follow(folder, shell)
        image.mkdir(exist_ok=True)
        shell(f'cp -aT "$(buildah mount "$(buildah from --pull-never localhost/phantomdb)")" {image}/root')
        (image / "image.json").write_text(shell("buildah inspect --type image localhost/phantomdb"))
    return image


def image(folders: Folders) -> None:
    need("psql", "ip")
    built = built_image(folders)
    config = json.loads((built / "image.json").read_text())["Docker"]["config"]
    assert config["User"] == "999:999", config
    root = folders.work / "container"
    root.mkdir()
    run("mount", "--bind", "-o", "ro", built / "root", root)
    mount_kernel_folders(root)
    for volume in config["Volumes"]:  # a new volume is a copy of what the image has there
        run("cp", "-a", f"{root}{volume}", folders.work / "volume")
        run("mount", "--bind", folders.work / "volume", f"{root}{volume}")
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("ip", "netns", "add", "container")
    run("ip", "-netns", "container", "link", "set", "lo", "up")
    network = ["/usr/bin/nsenter", "--net=/run/netns/container"]
    inside = ["/usr/sbin/chroot", f"--userspec={config['User']}", str(root)]
    variables = dict(line.split("=", 1) for line in config["Env"])
    entrypoint = [*network, "unshare", "--pid", "--fork", *inside, *config["Entrypoint"], *(config.get("Cmd") or [])]

    step("without a password it does not start, and says what to do")
    done = subprocess.run(entrypoint, env=variables, capture_output=True, text=True, timeout=180)
    assert done.returncode == 1 and "PHANTOMDB_FIRST_PASSWORD" in done.stderr, done.stderr

    password = {"PHANTOMDB_FIRST_PASSWORD": secrets.token_urlsafe()}
    health_check = [*network, *inside, *config["Healthcheck"]["Test"][1:]]

    def outside(script: str) -> str:
        return run(*network, "bash", "-euc", script, env=password)

    psql = "PGPASSWORD=$PHANTOMDB_FIRST_PASSWORD psql -h 127.0.0.1 -U postgres -qAt -c"
    for given in (password, {}):
        assert attempt(*health_check).returncode == 1
        container = subprocess.Popen(entrypoint, env=variables | given, stderr=subprocess.DEVNULL)
        wait_until("the health check passes", lambda: attempt(*health_check).returncode == 0)
        section("image.md", "A first query").follow(folders.work, outside)
        assert "password" in outside("! psql -w -h 127.0.0.1 -U postgres -c 'select 1' 2>&1")
        if given:
            outside(f"""{psql} "create table kept as select timestamptz '2026-07-01 12:00Z' at time zone 'Europe/Oslo'" """)
        assert outside(f"{psql} 'table kept'") == "2026-07-01 14:00:00\n"
        server = child_of(container.pid)
        assert server
        os.kill(server, signal.SIGTERM)
        assert container.wait(180) == 0


def chart_in_image(folders: Folders) -> None:
    check_chart.chart(folders, built_image(folders) / "root")
