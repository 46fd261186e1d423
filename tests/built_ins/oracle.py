"""Adds a PostgreSQL 15 to the stage."""

import sys

import stage


class OracleStage(stage.Stage):
    def postgres(self, *options):
        self.folder.chmod(0o755)
        server = stage.servers.Postgres(self.folder / "postgres", *options, programs=stage.servers.POSTGRES_15)
        self.addCleanup(server.stop)
        server.wait_until_ready()
        return server


def main():
    if not stage.servers.POSTGRES_15.exists():
        print("skipped: PostgreSQL 15 is not installed")
        sys.exit(77)
    stage.main()
