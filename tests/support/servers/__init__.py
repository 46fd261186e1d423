"""Servers for tests and benchmarks, on free loopback ports. They end with the thread that has started them, however that ends."""

from .phantomd import REDIRECT, STEADY, Phantomd, cluster, peers, use_groups
from .ports import free_port, reserve
from .postgres import POSTGRES_15, Postgres
from .process import Server, ending_all, restart_on_request, running

__all__ = [
    "POSTGRES_15",
    "REDIRECT",
    "STEADY",
    "Phantomd",
    "Postgres",
    "Server",
    "cluster",
    "ending_all",
    "free_port",
    "peers",
    "reserve",
    "restart_on_request",
    "running",
    "use_groups",
]
