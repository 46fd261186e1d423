"""Generates random documents and calls for the comparison with MongoDB.

Each field has a usual type, so that most operators apply, but may be missing or have any other value. The calls stay clear of the
differences that docs/guides/documents.md lists: the keys of objects are in jsonb's order, only numbers are sorted, ranges have scalar
bounds, the paths of filters and expressions have no index into an array of arrays, the `$in` of an upsert has two values, and
the only member of a group key is never missing.
"""

from __future__ import annotations

import random
from typing import Any

Json = Any

NUMBERS = [-3, -1, 0, 1, 1, 2, 2, 3, 4, 7, 0.5, 2.5, -1.5, 2.0]
STRINGS = ["", "a", "b", "ab", "B"]
WORDS = ["harbour", "ships", "ship", "slow", "boats", "river"]
NUMBER_PATHS = ["n", "n", "m", "o.n"]
ARRAY_PATHS = ["l", "l", "r", "o.l"]
PATHS = ["n", "m", "s", "l", "o", "o.n", "o.l", "r", "r.n", "r.l", "r.s", "x", "x.y", "n.y"]
TYPES = ["number", "string", "object", "array", "bool", "null", 2, 3, 4, 8, 10]


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)

    def pick(self, *choices: Json) -> Json:
        return self.random.choice(choices)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def several(self, make: Any, most: int, least: int = 0) -> list[Json]:
        return [make() for _ in range(self.random.randint(least, most))]

    # Documents

    def number(self) -> Json:
        return self.pick(*NUMBERS)

    def scalar(self) -> Json:
        return self.pick(self.number(), self.number(), self.number(), self.pick(*STRINGS), self.pick(None, None, True, False))

    def value(self, depth: int = 2) -> Json:
        if depth == 0 or self.chance(0.6):
            return self.scalar()
        if self.chance(0.6):
            return self.several(lambda: self.value(depth - 1), 3)
        return {key: self.value(depth - 1) for key in "lny" if self.chance(0.5)}

    def fields(self, usual: dict[str, Json]) -> dict[str, Json]:
        return {key: self.value() if self.chance(0.12) else usual[key] for key in sorted(usual) if self.chance(0.88)}

    def record(self) -> Json:
        return self.fields({"l": self.several(self.number, 3), "n": self.number(), "s": self.pick(*STRINGS)})

    def document(self, key: int) -> Json:
        records = self.several(lambda: self.value() if self.chance(0.1) else self.record(), 4)
        usual = {"l": self.several(self.scalar, 5), "m": self.number(), "n": self.number(), "o": self.record(), "r": records}
        always = {"k": self.random.randrange(3), "t": " ".join(self.several(lambda: self.pick(*WORDS), 3))}
        return {"_id": key, **dict(sorted((self.fields(usual | {"s": self.pick(*STRINGS)}) | always).items()))}

    # Expressions

    def operand(self, kind: str, depth: int) -> Json:
        """Returns an expression that usually has this kind of value."""
        if kind == "any" or self.chance(0.04):
            kind = self.pick("number", "array", "string", "truth", "other", "other")
        if depth > 0 and self.chance(0.55):
            return getattr(self, f"{kind}_call")(depth - 1)
        if kind == "number":
            return self.pick("$" + self.pick(*NUMBER_PATHS), "$k", self.number())
        if kind == "array":
            return self.pick("$" + self.pick(*ARRAY_PATHS), "$r.n", {"$literal": self.several(self.scalar, 3)})
        if kind == "string":
            return self.pick("$s", "$o.s", self.pick(*STRINGS))
        return self.pick("$" + self.pick(*PATHS), "$" + self.pick(*PATHS), "$$ROOT._id", "$$CURRENT.o", {"$literal": self.value()})

    def operands(self, kind: str, depth: int, least: int, most: int) -> list[Json]:
        return self.several(lambda: self.operand(kind, depth), most, least)

    def number_call(self, depth: int) -> Json:
        return self.pick(
            {self.pick("$add", "$multiply"): self.operands("number", depth, 0, 3)},
            {self.pick("$subtract", "$mod", "$multiply"): self.operands("number", depth, 2, 2)},
            {"$divide": [self.operand("number", depth), self.pick(2, -4, 0.5, "$k")]},
            {self.pick("$abs", "$ceil", "$floor", "$round", "$trunc"): self.operand("number", depth)},
            {self.pick("$round", "$trunc"): [self.operand("number", depth), self.pick(0, 1, -1, None)]},
            {"$sum": self.pick(self.operand("array", depth), self.operands("any", depth, 0, 3))},
            {"$size": [self.operand("array", depth)]},
            {"$cmp": self.operands("any", depth, 2, 2)},
        )

    def array_call(self, depth: int) -> Json:
        return self.pick(
            {"$slice": [self.operand("array", depth), self.pick(-9, -2, 0, 1, 2, 9, "$k", "$n")]},
            {"$slice": [self.operand("array", depth), self.pick(-9, -2, 0, 1, 9, "$n"), self.pick(1, 2, 9, "$k")]},
            {"$concatArrays": self.operands("array", depth, 0, 3)},
            self.operands("any", depth, 0, 3),
        )

    def string_call(self, depth: int) -> Json:
        return self.pick({"$concat": self.operands("string", depth, 0, 3)}, {"$type": [self.operand("string", depth)]})

    def truth_call(self, depth: int) -> Json:
        comparison = self.pick("$eq", "$ne", "$gt", "$gte", "$lt", "$lte")
        return self.pick(
            {comparison: self.operands("any", depth, 2, 2)},
            {comparison: self.operands("number", depth, 2, 2)},
            {self.pick("$and", "$or"): self.operands("truth", depth, 0, 3)},
            {self.pick("$not", "$isArray", "$isNumber"): [self.operand("any", depth)]},
            {"$in": [self.operand("any", depth), self.operand("array", depth)]},
        )

    def other_call(self, depth: int) -> Json:
        branches = [self.operand("truth", depth), *self.operands("any", depth, 2, 2)]
        return self.pick(
            {"$cond": self.pick(branches, dict(zip(("if", "then", "else"), branches, strict=True)))},
            {"$ifNull": self.operands("any", depth, 2, 3)},
            {self.pick("$min", "$max"): self.pick(self.operand("array", depth), self.operands("any", depth, 0, 3))},
            {self.pick("$first", "$last"): [self.operand("array", depth)]},
            {"$arrayElemAt": [self.operand("array", depth), self.pick(0, 1, -1, 9, "$k", "$n")]},
            {"$ifNull": [{"n": self.operand("any", depth), "y": self.operand("any", depth)}, 0]},
        )

    def expression(self) -> Json:
        if self.chance(0.03):
            return self.pick({"$subtract": [1]}, {"$slice": ["$l"]}, {"$cond": {"if": 1}}, {"$abs": 1, "n": 1}, "$$x", "$")
        if self.chance(0.06):  # A quotient may be inexact, so nothing else computes with it.
            return self.pick({"$avg": self.operand("array", 1)}, {"$divide": self.operands("number", 1, 2, 2)}, "$$REMOVE")
        return getattr(self, self.pick("number", "number", "array", "string", "truth", "other") + "_call")(self.pick(0, 0, 1, 2))

    # Filters

    def condition(self) -> Json:
        if self.chance(0.02):
            return self.pick({"$mod": [0, 0]}, {"$mod": [2]}, {"$mod": 2}, {"$type": []}, {"$type": "text"}, {"$expr": True})
        inner = self.pick({"$gt": self.number()}, {"$type": self.pick(*TYPES)}, {"$mod": [2, self.pick(0, 1)]})
        return self.pick(
            {"$eq": self.value(1)},
            {self.pick("$gt", "$gte", "$lt", "$lte", "$ne"): self.scalar()},
            {self.pick("$in", "$nin", "$all"): self.several(self.scalar, 3)},
            {"$type": self.pick(self.pick(*TYPES), self.several(lambda: self.pick(*TYPES), 3, 1))},
            {"$mod": [self.pick(2, 3, -2, 2.5), self.pick(0, 1, -1, 1.5)]},
            self.pick({"$exists": self.chance(0.7)}, {"$size": self.random.randrange(3)}, {"$regex": "^b", "$options": "i"}),
            self.pick({"$not": inner}, {"$elemMatch": inner}, {"$elemMatch": {"n": inner}}),
        )

    def filter(self, depth: int = 1) -> Json:
        if depth > 0 and self.chance(0.25):
            return {self.pick("$and", "$or", "$nor"): self.several(lambda: self.filter(depth - 1), 2, 1)}
        return {self.pick(*PATHS): self.pick(self.condition(), self.condition(), self.scalar()) for _ in range(self.pick(1, 1, 2))}

    def text_filter(self) -> Json:
        return {"$text": {"$search": " ".join(self.several(lambda: self.pick("", "", "-") + self.pick(*WORDS), 3, 1))}}

    # Changes

    def push_operand(self) -> Json:
        modifiers = {
            "$position": self.pick(0, 1, -1, 9, -9),
            "$slice": self.pick(0, 2, -2, 9, -9, 2.0),
            "$sort": self.pick(1, -1, {"n": 1}, {"n": -1}, {"l.0": 1}),
        }
        if self.chance(0.05):
            modifiers |= self.pick({"$slice": 1.5}, {"$sort": 2}, {"$position": "a"}, {"$sort": {}})
        chosen = {name: value for name, value in modifiers.items() if self.chance(0.5)}
        return self.pick(self.value(), *[{"$each": self.several(self.value, 3), **chosen}] * 3)

    def edit(self, positional: str) -> tuple[str, str, Json]:
        """Returns an operator, a path and an operand. `positional` is a path to array elements, or empty."""
        word, paths, operand = self.pick(
            (self.pick("$set", "$setOnInsert", "$unset", "$min", "$max"), PATHS, self.value()),
            (self.pick("$min", "$max"), PATHS, self.value()),
            (self.pick("$inc", "$mul"), NUMBER_PATHS, self.number()),
            ("$rename", PATHS, self.pick(*PATHS, "z", "z.y", "o.z")),
            ("$push", ARRAY_PATHS, self.push_operand()),
            self.pick(
                ("$pop", ARRAY_PATHS, self.pick(1, -1, 1, -1, 2)),
                ("$addToSet", ARRAY_PATHS, self.pick(self.value(), {"$each": self.several(self.scalar, 4)})),
                ("$pull", ARRAY_PATHS, self.pick(self.scalar(), {"$gte": self.number()}, {"$type": self.pick(*TYPES)}, {"n": self.condition()})),
                ("$pullAll", ARRAY_PATHS, self.several(self.scalar, 4)),
            ),
        )
        path = self.pick(*PATHS, "l.1", "l.7", "r.0.n", "r.5.n", "_id") if self.chance(0.2) else self.pick(*paths)
        if positional and self.chance(0.8):
            below = [".l"] if paths is ARRAY_PATHS else ["", ".n", ".n", ".z", ".l.$[]"]
            path = positional + (self.pick(*below) if positional.startswith("r") else "")
        return word, path, self.value() if self.chance(0.02) and word != "$pull" else operand

    def update(self, key: int) -> list[Json]:
        selection: dict[str, Json] = {"_id": key}
        options: dict[str, Json] = {}
        array, step = self.pick("l", "r", "r"), self.pick("", "", "", "$", "$", "$[]", "$[i]")
        below = self.pick("", ".n", ".n", ".l") if array == "r" else ""
        likely = self.pick(self.condition(), {"$gte": self.pick(0, 1, 2)}, {"$in": self.several(self.number, 8, 4)})
        if step == "$":
            selection |= self.pick({array + below: likely}, {array + below: likely}, {array: {"$elemMatch": {"n": likely}}})
            other = self.pick("l", "r.n", "r.l", "o.l", "r.1.n", "r.0.l")
            second = self.pick({"$gte": self.pick(-1, 1, 2)}, {"$lt": 3, "$gt": 0}, {"$ne": 1}, {"$exists": True})
            alternatives = {"$or": [{self.pick(other, other, "n"): self.number()} for _ in range(6)]}
            selection |= self.pick({}, {}, self.filter(), {other: second}, {"$and": [{other: second}]}, alternatives)
        if step == "$[i]" or self.chance(0.01):
            options["arrayFilters"] = [self.pick({"i" + below: likely}, {"$or": [{"i": self.condition()}, {"i.n": likely}]})]
        if not step and self.chance(0.3):
            options["upsert"] = True
            known = self.pick(self.value(), {"$in": [self.scalar(), 9]}, {"$gt": 1})
            selection = self.pick(selection, {"_id": 99, self.pick(*PATHS): known}, {"_id": 99})
        change: dict[str, Json] = {"$setOnInsert": {"z": self.value()}} if "upsert" in options else {}
        for word, path, operand in self.several(lambda: self.edit(step and f"{array}.{step}"), self.pick(1, 1, 3), 1):
            change.setdefault(word, {})[path] = operand
        return [selection, change, options]

    # Projections and pipelines

    def projection(self, leaf: Any) -> Json:
        fields: dict[str, Json] = {}
        for path in self.several(lambda: self.pick(*PATHS, "z", "z"), 2, 1):
            first, _, rest = path.partition(".")
            fields |= {first: {rest: leaf()}} if rest and self.chance(0.3) else {path: leaf()}
        return fields

    def find_fields(self) -> Json:
        flag = self.pick(0, 1)
        fields = self.projection(lambda: self.pick(flag, flag, bool(flag), self.pick(0, 1, "$n"))) if self.chance(0.5) else {}
        if self.chance(0.8):
            fields[self.pick("l", "r", "r.l", "o.l")] = {"$slice": self.pick(0, 1, 2, -2, 9, [1, 2], [-2, 1], [-9, 2], [9, 1])}
        return fields | self.pick({}, {}, {"_id": 0}, {"_id": 1})

    def lookup(self) -> Json:
        step = {"from": "foreign", "as": self.pick("z", "z", "o.z", "r.z", "n")}
        if self.chance(0.9):
            step |= {"localField": self.pick(*PATHS, "_id", "k"), "foreignField": self.pick(*PATHS, "_id", "_id", "_id", "n", "l")}
        if "localField" not in step or self.chance(0.25):
            stages = [{"$match": self.filter()}, {"$sort": {"_id": -1}}, {"$limit": 2}, {"$project": {"n": 1}}]
            step["pipeline"] = [stage for stage in stages if self.chance(0.6)]
        return {"$lookup": step}

    def group(self) -> Json:
        def argument() -> Json:
            return "$" + self.pick(*PATHS) if self.chance(0.8) else {"$multiply": ["$k", 2]}

        key = self.pick(None, "$k", "$k", argument(), {"y": {"$ifNull": [argument(), None]}}, {"k": "$k", "y": argument()})
        words = self.several(lambda: self.pick("$first", "$last", "$addToSet", "$push", "$min", "$max", "$sum", "$avg"), 3, 1)
        return {"$group": {"_id": key, **{"set" if word == "$addToSet" else word[1:]: {word: argument()} for word in words}}}

    def unwind(self) -> Json:
        path = "$" + self.pick(*ARRAY_PATHS, "z", "n")
        options = {"path": path, "preserveNullAndEmptyArrays": self.chance(0.7)} | self.pick({}, {"includeArrayIndex": "i"})
        return {"$unwind": self.pick(path, options)}

    def pipeline(self, key: int) -> list[Json]:
        if self.chance(0.5):  # With one document, a value of the wrong type fails fewer cases.
            fields = self.projection(self.expression)
            root = self.pick("$o", {"y": self.expression()})
            last = self.pick({"$addFields": fields}, {"$addFields": fields}, {"$set": fields}, {"$project": fields}, {"$replaceWith": root})
            return [{"$match": {"_id": key}}, last]
        makers = [
            self.lookup,
            self.lookup,
            self.unwind,
            lambda: {"$match": self.filter()},
            lambda: {"$addFields": self.projection(lambda: self.operand("any", 0))},
            lambda: self.pick({"$unset": self.pick("o.n", ["r.l", "s"])}, {"$limit": 4}, {"$skip": 1}),
        ]
        steps = [{"$sort": {"_id": self.pick(1, -1)}}, *self.several(lambda: self.pick(*makers)(), 2, 1)]
        return [*steps[: self.pick(1, 2)], self.group()] if self.chance(0.4) else steps

    def case(self, key: int) -> Json:
        function = self.pick("find", "update", "update", "aggregate", "aggregate")
        if function == "update":
            return {"function": function, "arguments": self.update(key)}
        if function == "aggregate":
            steps = self.pipeline(key)
            return {"function": function, "arguments": [steps], "ordered": "$group" not in steps[-1]}
        if self.chance(0.3):
            return {"function": function, "arguments": [{"_id": key}, {"fields": self.find_fields()}]}
        computed = {"$expr": self.truth_call(self.pick(0, 1))} | self.pick({}, {"_id": key})
        selection = self.pick(self.filter(), self.filter(), self.filter(), computed, computed, self.text_filter())
        return {"function": function, "arguments": [selection, {"fields": {"_id": 1}}]}

    def batch(self, size: int) -> Json:
        keys = range(5)
        collections = {name: [self.document(key) for key in keys] for name in ("local", "foreign")}
        return {**collections, "cases": [self.case(self.pick(*keys)) for _ in range(size)]}
