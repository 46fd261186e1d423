"""As much of Kubernetes as the chart relies on, so that what it renders can run as real processes.

    pod.py       one pod: a network namespace, a read-only root with its volumes, its command as process 1
    cluster.py   the objects, and what controllers and DNS make of them
    api.py       the HTTP API, for the upgrade job and for Helm's look-ups
    reader.py    the helm and kubectl commands of a page

All of it is for a process in mount, process and network namespaces of its own.
"""
