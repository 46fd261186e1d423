"""all-MiniLM-L6-v2 gives its reference embeddings, and both forms of examples/hybrid_search find texts by their meaning.

The test downloads the model from Hugging Face, and is skipped if it cannot.
"""

import pathlib
import random
import re
import shutil
import subprocess
import sys
import unicodedata
import unittest

from base import HERE, VectorTest, address
from stage import PHANTOMD, main

# isort: split
import exported
import huggingface_hub
from numpy.testing import assert_allclose

NAME = "Xenova/all-MiniLM-L6-v2"
VERBS = pathlib.Path("/usr/share/wordnet/data.verb")
try:
    for file in ("onnx/model.onnx", "config.json", "tokenizer.json"):
        MODEL = pathlib.Path(huggingface_hub.hf_hub_download(NAME, file)).parent
except OSError as problem:
    print(f"skipped: the model {NAME} is not available: {problem}")
    sys.exit(77)


class MiniLM(VectorTest):
    def test_embeddings(self):
        texts = ["A slow ship enters the harbour.", "Größe, naïveté; 東京 [SEP] 🙂", "", "many words " * 200]
        self.open().execute(f"select phantom.load_model('m', '{MODEL}')")
        actual = self.db.column("select phantom.predict_vector('m', t)::real[] from unnest($1::text[]) t", texts)
        assert_allclose(actual, exported.embeddings(MODEL, texts), atol=1e-5)

    def test_tokens_of_random_text(self):
        """Each token has a random vector, so a wrong one changes the result. Newer characters differ by Unicode version."""
        graph = f"({exported.TOKENS}) => (float[B, T, 4] hidden) {{ {exported.HIDDEN} }}"
        folder = exported.save(self.folder / "tokens", graph, words=(30522, 4), types=(2, 4))
        shutil.copy(MODEL / "tokenizer.json", folder)
        stable = [c for c in map(chr, range(1, 0x10000)) if unicodedata.ucd_3_2_0.category(c) == unicodedata.category(c) not in ("Cn", "Cs")]
        rng = random.Random(1)
        pools = [stable, stable[:6000], stable[:600], stable[:127], ["the ", " Harbour", "ing", "[MASK]", " ", "İ", "ΟΣ"]]
        texts = ["".join(rng.choice(rng.choice(pools)) for _ in range(12)) for _ in range(5000)]
        self.open().execute(f"select phantom.load_model('m', '{folder}')")
        actual = self.db.column("select phantom.predict_vector('m', t)::real[] from unnest($1::text[]) t", texts)
        errors = abs(exported.embeddings(folder, texts) - actual).max(1)
        self.assertEqual([ascii(text) for text, error in zip(texts, errors, strict=True) if error > 1e-4][:5], [])

    @unittest.skipUnless(VERBS.exists(), "the package wordnet-base is not installed")
    def test_the_example(self):
        lines = [line.partition(" | ")[2].partition(";")[0].strip() for line in VERBS.read_text().splitlines() if " | " in line]
        (self.folder / "text").write_text(text := "\n".join(lines[:300]) + "\n")
        question = "shampoo for showering"
        typed = subprocess.check_output([PHANTOMD.parent / "examples/hybrid_search", MODEL, self.folder / "text", question], text=True)
        script = ["-v", f"model={MODEL}", "-v", f"question={question}", "-f", HERE.parents[1] / "examples/hybrid_search.sql"]
        command = ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", address(self.start("server")), *script]
        self.assertEqual(subprocess.check_output(command, input=text, text=True).strip(), typed.strip())
        self.assertIn("use shampoo on (hair)", typed.splitlines())
        self.assertTrue(any(re.search("wash|clean", line) and not re.search("shampoo|shower", line) for line in typed.splitlines()), typed)


if __name__ == "__main__":
    main()
