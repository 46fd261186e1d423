"""Models return what their makers' libraries do, fill columns, travel with the data, and fail cleanly.

PHANTOMDB_MODEL_MUTATIONS sets how often each kind of file is damaged.
"""

import json
import os
import random
import re
import shutil
import subprocess
from unittest import mock

from base import VectorTest, address
from stage import PHANTOMD, crash, main

# isort: split
import exported
import lightgbm
import numpy as np
import onnx
import psycopg
import xgboost
from numpy.testing import assert_allclose

TEXTS = ["", "Slow shipping, slow HARBOUR!", "naïve café 海海 ship\u200bs", "x" * 101, "ship " * 40, "a b c d e f g h i j k l", "b", "c"]
NOTES = "create table notes (id int primary key, body text, likes int, embedding vector(8))"
WRONG = "select count(*) from notes where embedding is distinct from embed(body)"
FILL = "select phantom.keep_filled('notes', 'embedding', 'embed(body)')"


class Models(VectorTest):
    def define(self, signature, path, language="onnx"):
        name = signature.partition("(")[0]
        self.db.execute("select phantom.load_model($1, $2)", (name, str(path)))
        self.db.execute(f"create function {signature} language {language} immutable as '{name}'")
        return path

    def define_embed(self):
        return self.define("embed(text) returns vector(8)", exported.text_model(self.folder / "embed"))

    def test_embeddings_rerankers_and_classifiers(self):
        self.open()
        expected = exported.embeddings(self.define_embed(), TEXTS)
        for call in ("embed(t)", "phantom.predict_vector('embed', t)", "(select * from embed(t))"):
            assert_allclose(self.db.column(f"select {call}::real[] from unnest($1::text[]) t", TEXTS), expected, atol=1e-5)
        self.assertEqual(self.db.column("select embed(t) is null from unnest('{a,null,b}'::text[]) t"), [False, True, False])

        folder = self.define("rerank(text, text) returns real", exported.text_model(self.folder / "rerank", ["score"]))
        rows = self.db.execute("select a, b, rerank(a, b) from unnest($1::text[]) a, unnest($1::text[]) b where b > ''", [TEXTS]).fetchall()
        assert_allclose([row[2:] for row in rows], list(exported.outputs(folder, [row[:2] for row in rows])), atol=1e-5)

        folder = self.define("topic(text) returns text", exported.text_model(self.folder / "topic", "abcdef"))
        labels = ["abcdef"[logits.argmax()] for logits in exported.outputs(folder, zip(TEXTS))]
        self.assertEqual(self.db.column("select topic(t) from unnest($1::text[]) t", TEXTS), labels)

        folder = exported.save(self.folder / "numbers", "(float[B, 4] x) => (float[B, 4] y) { y = Neg(x) }")
        self.define("negate(numeric, bool, vector) returns real[]", folder / "model.onnx")
        self.assertEqual(self.db.column("select negate(1.5, true, '[2,3]')"), [[-1.5, -1, -2, -3]])
        self.fails("22000", "select negate(1, true, '[2]')")
        self.fails("22000", "select negate('nan', true, '[2,3]')")

    def test_pooling_follows_the_files(self):
        self.open()
        folder = exported.text_model(self.folder / "model")
        [hidden] = exported.outputs(folder, [("slow ship",)])
        (folder / "1_Pooling").mkdir()
        (folder / "modules.json").write_text('[{"type": "sentence_transformers.models.Pooling"}]')
        (folder / "sentence_bert_config.json").write_text('{"max_seq_length": 4}')
        for mode, expected in {"cls_token": hidden[0], "mean_tokens": hidden.mean(0), "max_tokens": hidden.max(0)}.items():
            (folder / "1_Pooling/config.json").write_text(json.dumps({f"pooling_mode_{mode}": True}))
            self.define(f"{mode}(text) returns real[]", folder)
            assert_allclose(self.db.column(f"select {mode}('slow ship harbour')"), [expected], atol=1e-5)

    def forests(self):
        """Yields files with their inputs and predictions. The last feature is a category."""
        rng = np.random.default_rng(1)
        x = np.column_stack([rng.normal(size=(600, 2)), rng.integers(6, size=600)])
        y = (x[:, 0] > x[:, 1]) + x[:, 2] % 2
        x[rng.random(x.shape) < 0.1] = np.nan
        for number, (theirs, other, target) in enumerate(
            [("reg:squarederror", "regression", y), ("binary:logistic", "binary", y > 0), ("multi:softprob", "multiclass", y)]
        ):
            options = {"max_depth": 3} | ({"num_class": 3} if other == "multiclass" else {})
            matrix = xgboost.DMatrix(x, target, feature_types=["q", "q", "c"], enable_categorical=True)
            forest = xgboost.train(options | {"objective": theirs}, matrix, 3)
            forest.save_model(path := self.folder / f"xgboost{number}.json")
            yield path, x, forest.predict(matrix)
            forest = lightgbm.train(options | {"objective": other, "verbose": -1}, lightgbm.Dataset(x, target, categorical_feature=[2]), 3)
            forest.save_model(path := self.folder / f"lightgbm{number}.txt")
            yield path, x, forest.predict(x)
            path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
            yield path.rename(self.folder / f"windows{number}.txt"), x, forest.predict(x)

    def test_trees_with_missing_values(self):
        self.open()
        for path, x, expected in self.forests():
            self.define(f"{path.stem}(float8, float8, int) returns float8[]", path, "trees")
            call = f"{path.stem}(nullif(a, 'nan'), nullif(b, 'nan'), nullif(c, 'nan')::int)"
            actual = self.db.column(f"select {call} from unnest($1::float8[], $2::float8[], $3::float8[]) t (a, b, c)", *x.T.tolist())
            assert_allclose(np.squeeze(actual), expected, atol=1e-5, err_msg=path.name)

    def test_damaged_files_are_refused_or_run(self):
        self.open()
        rng = random.Random(1)

        def damage(path, model, call):
            whole = path.read_bytes()
            for cut in (0, 1, len(whole) // 4):
                path.write_bytes(whole[:cut])
                self.fails("22000", f"select phantom.load_model('m', '{model}')")
            numbers = list(re.finditer(rb"." if path.suffix == ".onnx" else rb"(?<![\d.])\d+(?![\d.])", whole.partition(b"end of")[0]))
            for _ in range(int(os.environ.get("PHANTOMDB_MODEL_MUTATIONS", "40"))):
                begin, end = rng.choice(numbers).span()
                other = rng.choice([b"0", b"1", b"7", b"-9", b"99999", b"2147483647", b"", rng.randbytes(1)])
                path.write_bytes(whole[:begin] + other + whole[end:])
                try:
                    with self.db.transaction(force_rollback=True):
                        self.db.execute(f"select phantom.load_model('m', '{model}')")
                        self.db.execute(f"select phantom.predict_vector('m', {call}) from generate_series(-3, 9) n")
                except psycopg.Error as failure:
                    self.assertIn(failure.sqlstate, ("22000", "0A000", "42804", "54000"), (path.name, whole[max(begin - 80, 0) : end], other))
            path.write_bytes(whole)

        folder = exported.text_model(self.folder / "embed")
        for name in ("model.onnx", "tokenizer.json"):
            damage(folder / name, folder, "'ship ' || n")
        for path, _, _ in self.forests():
            damage(path, path, "n, 2 - n, n")
        self.assertEqual(self.db.column("select to_regnamespace('_phantom_models')"), [None])

    def test_refusals(self):
        self.open()
        folder = self.define_embed()
        for signature in ("(text) returns vector(9)", "(int) returns vector", "(text) returns real", "(text) returns text"):
            self.fails("42804", f"create function f{signature} language onnx as 'embed'")
        self.fails("42809", "create function f(text) returns vector language trees as 'embed'")
        self.fails("42704", "create function f(text) returns vector language onnx as 'other'")
        self.fails("58P01", "select phantom.load_model('m', 'Xenova/all-MiniLM-L6-v2')")
        self.fails("42710", f"select phantom.load_model('embed', '{exported.text_model(self.folder / 'other', 'a')}')")
        self.fails("2BP01", "select phantom.drop_model('embed')")
        onnx.save(onnx.load(folder / "model.onnx"), folder / "external.onnx", save_as_external_data=True, location="weights")
        self.assertIn("external data", self.fails("0A000", f"select phantom.load_model('m', '{folder}/external.onnx')"))
        custom = exported.save(self.folder / "custom", "(float[B, 4] x) => (float[B, 4] y) { y = mine.Neg(x) }")
        self.assertIn("custom operators", self.fails("0A000", f"select phantom.load_model('m', '{custom}')"))
        self.db.execute("set statement_timeout = 200")
        self.fails("57014", "select count(embed(n::text)) from generate_series(1, 1000000000) n")
        self.db.execute("reset all; create role guest; grant create on schema public to guest; set role guest; select embed('a')")
        for text in (f"load_model('m', '{folder}')", "drop_model('embed')", "predict_vector('embed', 'a')"):
            self.fails("42501", f"select phantom.{text}")
        self.fails("42501", "create function f(text) returns vector language onnx as 'embed'")
        self.db.execute("reset role; delete from _phantom_models.files where file = 'tokenizer.json'")
        crash(self.server)
        self.refused(self.server, "select embed('a')", "XX001")
        self.assertEqual(self.sql(self.server, "drop function embed; select phantom.drop_model('embed'); table _phantom_models.files"), [""])

    def test_without_the_runtime_only_new_inputs_fail(self):
        self.open()
        self.define_embed()
        self.db.execute(NOTES.replace("(8)", "(8) generated always as (embed(body)) stored") + "; insert into notes values (1, 'ship')")
        self.db.execute("update notes set body = 'slow'")
        self.assertEqual(self.db.column(WRONG), [0])
        stored = self.db.column("select embedding from notes")
        with mock.patch.dict(os.environ, PHANTOMDB_ONNXRUNTIME=str(self.folder / "missing.so")):
            crash(self.server)
        self.db = self.connect(self.server)
        self.assertIn("PHANTOMDB_ONNXRUNTIME", self.fails("0A000", "update notes set body = 'harbour'"))
        self.assertEqual(self.db.column("update notes set likes = 1, body = 'slow' returning embedding"), stored)
        self.assertEqual(self.db.column("select * from phantomdb_check()"), [])

    def test_keep_filled(self):
        self.open()
        self.define_embed()
        self.db.execute(f"{NOTES}; insert into notes values (1, 'ship'), (2, null); {FILL}")
        self.eventually(self.server, WRONG, ["0"])
        self.assertEqual(self.db.column("update notes set likes = 1 where id = 1 returning embedding is null"), [False])
        self.assertEqual(self.db.column("update notes set body = 'slow' where id = 1 returning embedding is null"), [True])
        self.db.execute("insert into notes select n, md5(n::text) from generate_series(3, 300) n")
        self.db.execute("update notes set body = 'harbour' where id % 2 = 0; update notes set id = -id")
        crash(self.server)
        self.db = self.connect(self.server)
        self.eventually(self.server, WRONG, ["0"])
        for state, expression in {"42601": "body); drop table notes; select (1", "42703": "embed(x)", "42P17": "embedding"}.items():
            self.fails(state, "select phantom.keep_filled('notes', 'embedding', $1)", expression)

        odd = '''"it's {a} $$"'''
        self.db.execute(f"alter table notes rename to {odd}; alter table {odd} rename embedding to {odd}")
        self.fails("55000", f"insert into {odd} values (1, 'a')")
        self.db.execute("select phantom.keep_filled($1, $2, $3)", (odd, odd[1:-1], "embed(body || '\\') -- why"))
        self.db.execute(f"insert into {odd} values (1, 'a')")
        self.eventually(self.server, f"select {odd} = embed('a\\') from {odd} where id = 1", ["t"])
        self.db.execute("select phantom.keep_filled($1, $2, null)", (odd, odd[1:-1]))
        self.assertEqual(self.db.column(f"update {odd} set body = 'b' where id = 1 returning {odd} is null"), [False])

    def test_keep_filled_runs_as_the_owner(self):
        self.open()
        self.define_embed()
        self.db.execute(f"{NOTES}; create role writer; alter table notes owner to writer")
        self.fails("42501", FILL)
        self.db.execute("grant create on database postgres to writer; grant create on schema public to writer")
        self.fails("0A000", f"alter table notes enable row level security, force row level security; {FILL}")
        self.db.execute("select phantom.keep_filled('notes', 'body', 'current_user || likes'); insert into notes values (1, null, 7)")
        self.eventually(self.server, "select body from notes", ["writer7"])
        self.db.execute("alter table notes drop body cascade; update notes set likes = 8")

    def test_dumps_and_replicas_carry_models(self):
        nodes = self.cluster()
        self.db = self.connect(nodes[1])
        self.db.execute(f"create extension vector; {NOTES}; insert into notes values (1, 'ship')")
        shutil.rmtree(self.define_embed())
        self.db.execute(f"""alter table notes add copy vector(8) generated always as (embed(body)) stored; {FILL};
            create index on notes using hnsw (likes, copy vector_cosine_ops) with (m = 8);
            create view near as select copy::halfvec(8) <=> embed('a') as distance from notes""")
        for node in nodes:
            self.eventually(node, WRONG, ["0"])
        for number, dump in enumerate((["pg_dump"], [PHANTOMD.with_name("phantomsql"), "--dump"])):
            restored = self.start(f"restored{number}")
            self.sql(restored, subprocess.check_output([*dump, address(nodes[0])], text=True))
            contents = "table notes; table near; select indexdef from pg_indexes where tablename = 'notes' order by 1"
            self.assertEqual(self.sql(restored, contents), self.sql(nodes[0], contents))
            self.sql(restored, "insert into notes values (2, 'slow')")
            self.eventually(restored, WRONG, ["0"])


if __name__ == "__main__":
    main()
