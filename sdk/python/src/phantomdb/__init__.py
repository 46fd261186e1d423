"""PhantomDB over psycopg: transactions that follow the leader and apply once, and documents.

Queries, rows and the server's errors are psycopg's own. Start with `connect` and `Database.transact`.
"""

from ._collection import AsyncCollection, Collection, collection
from ._database import AsyncDatabase, Database, Health, Node, connect, connect_async
from ._document_calls import Document
from ._document_cursors import AsyncDocumentCursor, DocumentCursor, DocumentList
from ._errors import DeadlineExceeded, Error, OutcomeUnknown, TransactionEnded, kind
from ._retry import Isolation, Outcome
from ._rules import Kind
from ._watch import AsyncWatch, Change, Watch, watch, watch_async

__all__ = [
    "AsyncCollection",
    "AsyncDatabase",
    "AsyncDocumentCursor",
    "AsyncWatch",
    "Change",
    "Collection",
    "Database",
    "DeadlineExceeded",
    "Document",
    "DocumentCursor",
    "DocumentList",
    "Error",
    "Health",
    "Isolation",
    "Kind",
    "Node",
    "Outcome",
    "OutcomeUnknown",
    "TransactionEnded",
    "Watch",
    "collection",
    "connect",
    "connect_async",
    "kind",
    "watch",
    "watch_async",
]
