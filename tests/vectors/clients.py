"""pgvector's Python client and langchain-postgres work unchanged, and malformed binary vectors are refused."""

import asyncio
import struct

from base import VectorTest, address
from stage import main

# isort: split
import asyncpg
import pgvector.asyncpg
import pgvector.psycopg
from langchain_core.embeddings import DeterministicFakeEmbedding
from langchain_postgres import PGEngine, PGVector, PGVectorStore
from langchain_postgres.v2.indexes import HNSWIndex, HNSWQueryOptions

VALUES = [1.5, 0, -2]
TEXTS = [f"note {number}" for number in range(40)]
LABELS = [{"number": number} for number in range(40)]


class Clients(VectorTest):
    def test_psycopg_and_asyncpg_in_binary(self):
        self.open().execute("create table t (v vector(3), h halfvec(3), s sparsevec(3))")
        pgvector.psycopg.register_vector(self.db)
        with self.db.cursor().copy("copy t from stdin (format binary)") as stream:
            stream.set_types(["vector", "halfvec", "sparsevec"])
            stream.write_row([VALUES, pgvector.psycopg.HalfVector(VALUES), pgvector.psycopg.SparseVector(VALUES)])

        async def fetch():
            connection = await asyncpg.connect(address(self.server))
            await pgvector.asyncpg.register_vector(connection)
            row = await connection.fetchrow("select * from t where v <-> $1 = 0", VALUES)
            await connection.close()
            return row

        for v, h, s in (*self.db.execute("table t"), *self.db.execute("table t", binary=True), asyncio.run(fetch())):
            self.assertEqual([v.tolist(), h.to_list(), s.to_list()], [VALUES] * 3)

    def test_malformed_binary_input(self):
        self.open()
        for kind, layout, *fields in [
            ("vector", "hhf", 1, 0, float("nan")),
            ("vector", "hhf", 2, 0, 1),
            ("vector", "hhf", 1, 1, 1),
            ("vector", "h", -1),
            ("halfvec", "hhe", 1, 0, float("inf")),
            ("sparsevec", "iiiif", 3, 1, 0, 3, 1),
            ("sparsevec", "iiiif", 3, 1, 0, 0, 0),
            ("sparsevec", "iii", 3, -1, 0),
            ("sparsevec", "iiiiiff", 3, 2, 0, 2, 1, 1, 1),
        ]:
            result = self.db.pgconn.exec_params(f"select $1::{kind}".encode(), [struct.pack(">" + layout, *fields)], None, [1])
            self.assertEqual(result.error_field(ord("C"))[:2], b"22", (kind, fields))

    def check_store(self, store):
        ids = store.add_texts(TEXTS, LABELS)
        self.assertEqual(store.similarity_search("note 7", k=1)[0].page_content, "note 7")
        matches = store.similarity_search("note 7", k=9, filter={"number": {"$gt": 36}})
        self.assertEqual(sorted(match.page_content for match in matches), TEXTS[37:])
        self.assertEqual(len(store.max_marginal_relevance_search("note 7", k=3)), 3)
        store.delete([ids[7]])
        self.assertNotEqual(store.similarity_search("note 7", k=1)[0].page_content, "note 7")

    def test_both_stores_of_langchain(self):
        url, embeddings = address(self.start("server")), DeterministicFakeEmbedding(size=16)
        self.check_store(PGVector(embeddings, connection=url.replace(":", "+psycopg:", 1)))
        engine = PGEngine.from_connection_string(url.replace(":", "+asyncpg:", 1))
        engine.init_vectorstore_table("notes", 16, metadata_columns=[{"name": "number", "data_type": "int", "nullable": True}])
        store = PGVectorStore.create_sync(engine, embeddings, "notes", metadata_columns=["number"], index_query_options=HNSWQueryOptions())
        store.apply_vector_index(HNSWIndex())
        self.check_store(store)
        store.reindex()
        self.assertTrue(store.is_valid_index())


if __name__ == "__main__":
    main()
