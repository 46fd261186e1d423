"""PhantomDB in this process or on a server: SQL, transactions that apply once, documents and data frames.

Placeholders, values and the database's errors are psycopg's. Start with `connect` and `Database.execute`.
"""

from ._collection import AsyncCollection, Collection, collection
from ._connect import connect, connect_async
from ._database import AsyncDatabase, Database, Health, Node
from ._document_calls import Document
from ._document_cursors import AsyncDocumentCursor, DocumentCursor, DocumentList
from ._errors import DeadlineExceeded, Error, OutcomeUnknown, TransactionEnded, kind
from ._result import Result, result
from ._retry import Isolation, Outcome
from ._rules import Kind
from ._site import Server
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
    "Result",
    "Server",
    "TransactionEnded",
    "Watch",
    "collection",
    "connect",
    "connect_async",
    "kind",
    "result",
    "watch",
    "watch_async",
]
