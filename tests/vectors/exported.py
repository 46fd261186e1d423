"""Writes small ONNX models with random weights, and runs models with the makers' libraries as the oracle."""

import json
import string

import numpy as np
import onnx
import onnxruntime
import tokenizers

WORDS = ["[UNK]", "[CLS]", "[SEP]", "ship", "harbour", "slow", "##ing", "海", *string.ascii_lowercase, *string.punctuation]
WORDS += [f"##{letter}" for letter in string.ascii_lowercase]
TOKENS = "int64[B, T] input_ids, int64[B, T] attention_mask, int64[B, T] token_type_ids"
HIDDEN = "w = Gather(words, input_ids) t = Gather(types, token_type_ids) hidden = Mul(w, t)"


def save(folder, graph, **shapes):
    model = onnx.parser.parse_model(f'<ir_version: 8, opset_import: ["": 13]> model {graph}')
    rng = np.random.default_rng(1)
    model.graph.initializer.extend(onnx.numpy_helper.from_array(rng.normal(size=size).astype("f4"), name) for name, size in shapes.items())
    folder.mkdir(exist_ok=True)
    onnx.save(model, folder / "model.onnx")
    return folder


def text_model(folder, labels=()):
    """With one label it is a reranker, with several a classifier, and without any an embedding of eight dimensions."""
    shapes = {"words": (len(WORDS), 8), "types": (2, 8)}
    if labels:
        head = "mean = ReduceMean<axes = [1], keepdims = 0>(hidden) logits = MatMul(mean, head)"
        save(folder, f"({TOKENS}) => (float[B, N] logits) {{ {HIDDEN} {head} }}", head=(8, len(labels)), **shapes)
        (folder / "config.json").write_text(json.dumps({"id2label": dict(enumerate(labels))}))
    else:
        save(folder, f"({TOKENS}) => (float[B, T, 8] hidden) {{ {HIDDEN} }}", **shapes)
    pieces = {"type": "WordPiece", "unk_token": "[UNK]", "continuing_subword_prefix": "##", "max_input_chars_per_word": 100}
    definition = {
        "version": "1.0",
        "added_tokens": [],
        "truncation": {"direction": "Right", "max_length": 24, "strategy": "LongestFirst", "stride": 0},
        "normalizer": dict(type="BertNormalizer", clean_text=True, handle_chinese_chars=True, strip_accents=None, lowercase=True),
        "pre_tokenizer": {"type": "BertPreTokenizer"},
        "post_processor": {"type": "BertProcessing", "cls": ["[CLS]", 1], "sep": ["[SEP]", 2]},
        "model": pieces | {"vocab": {word: number for number, word in enumerate(WORDS)}},
    }
    (folder / "tokenizer.json").write_text(json.dumps(definition))
    return folder


def outputs(folder, rows):
    """Yields the first output for each tuple of texts."""
    tokenizer = tokenizers.Tokenizer.from_file(str(folder / "tokenizer.json"))
    tokenizer.no_padding()
    session = onnxruntime.InferenceSession(next(folder.rglob("model.onnx")))
    for texts in rows:
        tokens = tokenizer.encode(*texts)
        inputs = {"input_ids": [tokens.ids], "attention_mask": [tokens.attention_mask], "token_type_ids": [tokens.type_ids]}
        yield session.run(None, inputs)[0][0]


def embeddings(folder, texts):
    means = np.array([hidden.mean(0) for hidden in outputs(folder, zip(texts))])
    return means / np.linalg.norm(means, axis=1, keepdims=True)
