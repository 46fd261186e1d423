"""Downloads Debian's packages for other systems, without changing the state of this machine's apt."""

from __future__ import annotations

import pathlib
import subprocess
import tempfile


def download(folder: pathlib.Path, kind: str, *arguments: str) -> None:
    """Runs `apt-get ARGUMENTS` as if on an empty ARM64 system. `kind` is "deb" or "deb-src". The files land in `folder`."""
    query = ["apt-get", "indextargets", "--format", f"{kind} $(REPO_URI) $(RELEASE) main", "Origin: Debian", "Identifier: Packages"]
    (folder / "sources.list").write_text("".join(set(subprocess.check_output(query, text=True).splitlines(keepends=True))))
    (folder / "lists" / "partial").mkdir(parents=True)
    settings = [f"Dir::Etc::sourcelist={folder}/sources.list", "Dir::Etc::sourceparts=-", f"Dir::State={folder}"]
    settings += ["Dir::State::status=/dev/null", f"Dir::Cache={folder}", f"Dir::Cache::archives={folder}"]
    settings += ["APT::Architecture=arm64", "APT::Architectures=arm64"]
    apt = ["apt-get", "-qq", *(f"-o{setting}" for setting in settings)]
    for step in (["update", "--error-on=any"], ["--download-only", *arguments]):
        subprocess.run([*apt, *step], cwd=folder, check=True)


def make_arm64_root(root: pathlib.Path, packages: list[str]) -> None:
    """Unpacks the packages and their dependencies, unless `root` exists."""
    if root.exists():
        return
    with tempfile.TemporaryDirectory(dir=root.parent) as name:
        folder = pathlib.Path(name)
        download(folder, "deb", "install", "--no-install-recommends", *packages)
        for package in folder.glob("*.deb"):
            subprocess.run(["dpkg-deb", "--extract", package, folder / "root"], check=True)
        for link in list((folder / "root").rglob("*")):
            if link.is_symlink() and (target := link.readlink()).is_absolute():
                link.unlink()
                link.symlink_to(root / target.relative_to("/"))
        (folder / "root").rename(root)


def unpack_sources(targets: dict[str, pathlib.Path]) -> None:
    """Unpacks the upstream source of each package, without Debian's patches, unless its folder exists."""
    missing = {package: target for package, target in targets.items() if not target.exists()}
    if not missing:
        return
    with tempfile.TemporaryDirectory() as name:
        download(pathlib.Path(name), "deb-src", "source", "--only-source", *missing)
        for package, target in missing.items():
            (archive,) = pathlib.Path(name).glob(f"{package}_*.orig.tar.?z")
            target.mkdir(parents=True)
            subprocess.run(["tar", "-xf", archive, "-C", target, "--strip-components=1", "--no-same-owner"], check=True)
