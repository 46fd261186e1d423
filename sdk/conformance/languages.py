"""How each SDK is packed, installed and linted.

All happens in a copy of sdk/ outside the checkout, which is also a git repository. Only what others have written is
kept between runs, in the cache.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from abc import ABC, abstractmethod
from pathlib import Path

import toolchains

SDK = Path(__file__).resolve().parents[1]
Command = list[str]


def code_block(page: Path, language: str) -> str:
    return page.read_text().split(f"```{language}\n")[1].split("```")[0]


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


class Language(ABC):
    name: str
    drivers: list[str]  # arguments of the runner
    orms: list[str]  # likewise, and folders of samples/
    rules: str  # the package's copy of rules.json
    ddl: str  # the package's copy of ddl.json

    def __init__(self, work: Path, cache: Path, version: str) -> None:
        self.work, self.cache, self.version = work, cache, version
        self.repository = work / work.name  # a name of its own, for `Rust.clean`
        self.sdk = self.repository / "sdk"
        self.package = self.sdk / self.name
        self.program = code_block(SDK / self.name / "README.md", self.name)
        self.environment = {
            name: value for name, value in os.environ.items() if not name.startswith("PG") and name != "PYTHONPATH"
        }
        for name in ("GIT_DIR", "GIT_INDEX_FILE", "GIT_WORK_TREE"):  # under a hook, these would name the checkout
            self.environment.pop(name, None)
        for name in ("PHANTOMDB_SEED", "PHANTOMDB_SEEDS"):  # the checks choose their seeds
            self.environment.pop(name, None)

    def run(self, *command: object, cwd: Path | None = None, **variables: str) -> str:
        words = [str(word) for word in command]
        done = subprocess.run(
            words, cwd=cwd or self.sdk, env=self.environment | variables, capture_output=True, text=True, timeout=1000
        )
        assert done.returncode == 0, f"{' '.join(words)}\n{done.stdout[-8000:]}{done.stderr[-8000:]}"
        return done.stdout

    def fetch(self, *command: object, cwd: Path | None = None) -> None:
        try:
            self.run(*command, cwd=cwd)
        except AssertionError as error:
            raise toolchains.Missing(f"cannot fetch: {error}") from error

    def need(self, oldest: tuple[int, int], *command: str) -> None:
        toolchains.need(command[0])
        version = tuple(int(number) for number in re.findall(r"\d+", self.run(*command))[:2])
        if version < oldest:
            raise toolchains.Missing(f"{command[0]} is older than {oldest[0]}.{oldest[1]}")

    def git(self, *arguments: object) -> str:
        identity = ["-c", "user.name=tests", "-c", "user.email=tests@example.invalid"]
        return self.run("git", *identity, *arguments, cwd=self.repository, GIT_CONFIG_GLOBAL=os.devnull).strip()

    def copy_sources(self) -> None:
        self.cache.mkdir(parents=True, exist_ok=True)
        products = shutil.ignore_patterns("node_modules", "dist", "target", "Cargo.lock", "__pycache__", ".*_cache")
        shutil.copytree(SDK, self.sdk, ignore=products, copy_function=shutil.copy)
        for name in ("package.json", ".gitignore"):  # npm reads these when it installs from git
            shutil.copy(SDK.parent / name, self.repository)
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "The SDKs")

    def clean(self) -> None:  # noqa: B027 (most have nothing to do)
        """Removes what the toolchain has kept of the repository elsewhere."""

    @abstractmethod
    def install(self) -> None:
        """Installs the package from its file and from git, and builds what uses it. May raise `toolchains.Missing`."""

    @abstractmethod
    def lint(self) -> None: ...

    @abstractmethod
    def first_program(self, source: str) -> Command:
        """The README's program on the package from "file" or "git"."""

    @abstractmethod
    def runner(self) -> Command: ...

    @abstractmethod
    def sample(self, orm: str) -> Command: ...

    @abstractmethod
    def replace_rules(self, text: str) -> None:
        """Gives the runner an SDK with another rules.json."""


class Python(Language):
    name, drivers, orms = "python", ["sync", "async"], ["sqlalchemy", "django"]
    rules, ddl = "src/phantomdb/rules.json", "src/phantomdb/ddl.json"

    def install(self) -> None:
        self.need((3, 11), sys.executable, "--version")
        shutil.copy(SDK / "conformance/python/requirements.txt", self.cache)
        toolchains.python(self.cache, "requirements.txt")
        self.environment["PYTHONPATH"] = f"{self.work / 'file'}:{self.cache / 'packages'}"
        self.environment.pop("PYTHONDONTWRITEBYTECODE", None)
        self.run(sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", self.work, cwd=self.package)
        origins = {
            "git": f"git+{self.repository.as_uri()}#subdirectory=sdk/python",
            "file": self.work / f"phantomdb-{self.version}-py3-none-any.whl",
        }
        for source, origin in origins.items():
            options = ["--no-index", "--no-deps", "--no-build-isolation", "--target", self.work / source]
            self.run(sys.executable, "-m", "pip", "install", *options, origin)
            write(self.work / source / "first.py", self.program)  # imports the package beside it

    def lint(self) -> None:
        packages = self.cache / "packages"
        self.run(packages / "bin/ruff", "check")
        self.run(packages / "bin/ruff", "format", "--check")
        self.run(
            sys.executable, "-m", "mypy", "--cache-dir", self.cache / "mypy", PYTHONPATH=f"{packages}:samples/django"
        )

    def first_program(self, source: str) -> Command:
        return [sys.executable, f"{self.work}/{source}/first.py"]

    def runner(self) -> Command:
        return [sys.executable, f"{self.sdk}/conformance/python/conform.py"]

    def sample(self, orm: str) -> Command:
        if orm == "django":
            return [sys.executable, "samples/django/manage.py", "shop"]
        return [sys.executable, "samples/sqlalchemy/shop.py"]

    def replace_rules(self, text: str) -> None:
        write(self.work / "file/phantomdb/rules.json", text)


class JavaScript(Language):
    name, drivers, orms = "javascript", ["pg"], ["sequelize"]
    rules, ddl = "src/rules.json", "src/ddl.json"

    def install(self) -> None:
        self.need((20, 3), "node", "--version")
        toolchains.need("npm")
        self.environment |= {"npm_config_audit": "false", "npm_config_prefer_offline": "true"}
        # Tools and the tarball go above the package, the runner and the sample, where all three find them.
        for manifest in ("package.json", "package-lock.json"):
            shutil.copy(SDK / "conformance/javascript" / manifest, self.repository)
        self.fetch("npm", "ci", "--ignore-scripts", cwd=self.repository)
        self.environment["PATH"] = f"{self.repository}/node_modules/.bin:{self.environment['PATH']}"
        self.run("npm", "pack", "--pack-destination", self.work, cwd=self.package)
        self.run("npm", "install", self.work / f"phantomdb-{self.version}.tgz", cwd=self.repository)
        write(self.repository / "first.mjs", self.program)
        for project in ("conformance/javascript", "samples/sequelize"):
            self.run("tsc", "--project", project)

        write(self.work / "git/package.json", "{}")
        write(self.work / "git/first.mjs", self.program)
        self.run("npm", "install", f"git+{self.repository.as_uri()}", cwd=self.work / "git", PATH=os.environ["PATH"])
        script = "require('phantomdb').connect.name; require('phantomdb/testing').Server.name"
        self.run("node", "--eval", script, cwd=self.work / "git")

    def lint(self) -> None:
        self.run("biome", "ci", "--error-on-warnings", "--colors=off")
        self.run("publint", "run", "--strict", self.work / f"phantomdb-{self.version}.tgz")
        root = json.loads((SDK.parent / "package.json").read_text().replace("build/npm", "dist"))
        own = json.loads((self.package / "package.json").read_text())
        differing = {name for name in root | own if root.get(name) != own.get(name)} - {"//", "scripts"}
        assert not differing, f"package.json and sdk/javascript/package.json differ in {differing}"

    def first_program(self, source: str) -> Command:
        return ["node", f"{self.repository if source == 'file' else self.work / 'git'}/first.mjs"]

    def runner(self) -> Command:
        return ["node", f"{self.sdk}/conformance/javascript/dist/conform.mjs"]

    def sample(self, orm: str) -> Command:
        return ["node", "samples/sequelize/dist/shop.js"]

    def replace_rules(self, text: str) -> None:
        write(self.repository / "node_modules/phantomdb/dist/rules.json", text)


class Go(Language):
    name, drivers, orms = "go", ["pgx"], ["gorm"]
    rules, ddl = "internal/retry/rules.json", "ddl.json"
    HOME = "github.com/phantomdb/phantomdb"
    MODULE = f"{HOME}/sdk/go"

    def install(self) -> None:
        self.need((1, 25), "go", "version")
        # A module cache of its own: the user's must not learn a version whose contents change.
        self.environment |= {
            "GOMODCACHE": str(self.cache),
            "GOFLAGS": "-modcacherw -buildvcs=false -ldflags=-s",
            "CGO_ENABLED": "0",
            "GOWORK": "off",
        }
        for module in ("go", "conformance/go", "samples/gorm"):
            self.fetch("go", "mod", "download", cwd=self.sdk / module)
        self.run("go", "build", cwd=self.sdk / "conformance/go")
        self.run("go", "build", cwd=self.sdk / "samples/gorm")

        self.git("tag", f"sdk/go/v{self.version}")
        write(self.work / "gitconfig", f'[url "{self.repository.as_uri()}"]\ninsteadOf = https://{self.HOME}\n')
        self.consume(
            "git", GOPRIVATE=self.HOME, GIT_CONFIG_GLOBAL=str(self.work / "gitconfig"), GIT_ALLOW_PROTOCOL="file"
        )
        # That has left the module's zip file, laid out as a proxy serves it.
        shutil.copytree(self.cache / "cache/download" / self.HOME, self.work / "proxy" / self.HOME)
        self.consume("file", GONOSUMDB=self.HOME, GOPROXY=(self.work / "proxy").as_uri())

    def consume(self, source: str, **variables: str) -> None:
        for stale in (self.HOME, f"cache/download/{self.HOME}", "cache/vcs"):
            shutil.rmtree(self.cache / stale, ignore_errors=True)
        folder = self.work / source
        write(folder / "first.go", self.program)
        for manifest in ("go.mod", "go.sum"):
            shutil.copy(self.package / manifest, folder)
        self.run("go", "mod", "edit", "-module=first", f"-require={self.MODULE}@v{self.version}", cwd=folder)
        self.run("go", "mod", "download", self.MODULE, cwd=folder, **variables)
        self.run("go", "build", cwd=folder, **variables)

    def lint(self) -> None:
        differences = self.run(Path(self.run("go", "env", "GOROOT").strip()) / "bin/gofmt", "-d", self.work)
        assert not differences, differences
        self.run("go", "vet", ".", f"{self.MODULE}/...", cwd=self.sdk / "conformance/go")
        self.run("go", "vet", cwd=self.sdk / "samples/gorm")

    def first_program(self, source: str) -> Command:
        return [f"{self.work}/{source}/first"]

    def runner(self) -> Command:
        return [f"{self.sdk}/conformance/go/conform"]

    def sample(self, orm: str) -> Command:
        return [f"{self.sdk}/samples/gorm/shop"]

    def replace_rules(self, text: str) -> None:
        write(self.package / self.rules, text)
        self.run("go", "build", cwd=self.sdk / "conformance/go")


class Rust(Language):
    name, drivers, orms = "rust", ["tokio"], ["diesel"]
    rules, ddl = "src/rules.json", "src/ddl.json"
    # One workspace, so that the dependencies are built once.
    WORKSPACE = """
        workspace = { resolver = "3", members = ["rust", "conformance/rust", "samples/diesel", "file", "git"] }
        profile.dev = { debug = false, incremental = false }
    """
    CONSUMER = """
        package = { name = "first_%s", edition = "2024" }
        [dependencies]
        phantomdb = { %s }
        serde = { version = "1", features = ["derive"] }
        tokio = { version = "1", features = ["macros", "rt-multi-thread"] }
    """

    def install(self) -> None:
        self.need((1, 88), "cargo", "--version")
        toolchains.need("clippy-driver", "rustfmt")
        self.environment["CARGO_TARGET_DIR"] = str(self.cache / "target")
        self.run("cargo", "package", "--no-verify", "--exclude-lockfile", "--offline", cwd=self.package)
        shutil.rmtree(self.package)
        self.package.mkdir()
        crate = self.cache / f"target/package/phantomdb-{self.version}.crate"
        self.run("tar", "--extract", "--touch", "--strip-components=1", "--file", crate, cwd=self.package)
        write(self.sdk / "Cargo.toml", self.WORKSPACE)
        for source, origin in {"file": 'path = "../rust"', "git": f'git = "{self.repository.as_uri()}"'}.items():
            write(self.sdk / source / "Cargo.toml", self.CONSUMER % (source, origin))
            write(self.sdk / source / "src/main.rs", self.program)
        self.fetch("cargo", "fetch")
        self.build()

    def build(self, *targets: str) -> None:
        """With clippy as the compiler of our crates: `cargo clippy` would go through all dependencies a second time."""
        self.run(
            "cargo",
            "build",
            "--quiet",
            "--offline",
            "--keep-going",
            *targets,
            RUSTC_WORKSPACE_WRAPPER="clippy-driver",
            CLIPPY_ARGS="-Dwarnings",
        )

    def clean(self) -> None:
        home = Path(os.environ.get("CARGO_HOME", Path.home() / ".cargo"))
        for clone in home.glob(f"git/*/{self.repository.name}-*"):
            shutil.rmtree(clone)

    def lint(self) -> None:
        self.run("cargo", "fmt", "--check")

    def first_program(self, source: str) -> Command:
        return [f"{self.cache}/target/debug/first_{source}"]

    def runner(self) -> Command:
        return [f"{self.cache}/target/debug/conform"]

    def sample(self, orm: str) -> Command:
        return [f"{self.cache}/target/debug/shop"]

    def replace_rules(self, text: str) -> None:
        write(self.package / self.rules, text)
        self.build("--bin", "conform")


# The slowest first.
LANGUAGES: dict[str, type[Language]] = {"rust": Rust, "python": Python, "go": Go, "javascript": JavaScript}
