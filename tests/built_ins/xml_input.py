"""Damaged XML is accepted and printed exactly as by PostgreSQL. PHANTOMDB_XML_INPUTS sets the number of inputs."""

import os
import random
import re

from oracle import OracleStage, main
from stage import crash

INPUTS = int(os.environ.get("PHANTOMDB_XML_INPUTS", "2000"))
DECLARATIONS = ["", "", '<?xml version="1.0"?>\n', "<?xml version = '1.1' standalone='yes' ?>"]
DOCTYPES = ["", "", "<!DOCTYPE a>", '<!--c--><!DOCTYPE a SYSTEM "a">', '<!DOCTYPE a PUBLIC "-//A" "a" [ ]> ']
# PostgreSQL accepts these, although they are not XML: a subset after the DOCTYPE, and a control character in the declaration.
LENIENT = re.compile(r">\[ *\]|^<\?xml[^>]*\x01")
LEAVES = ["a é", "&amp;", "&#65;", "&#xe9;", "&own;", "<!-- a-b -->", "<?p q?>", "<![CDATA[<&]]>", "<b/>", "\n"]
ATTRIBUTES = ["", ' a="1"', " a = '\"&lt;' é-1=''", ' x:a="&own;"']


def element(rng, depth):
    content = (element(rng, depth - 1) if depth and rng.random() < 0.4 else rng.choice(LEAVES) for _ in range(rng.randint(0, 3)))
    name = rng.choice(["a", "ab", "é.1"])
    return f"<{name}{rng.choice(ATTRIBUTES)}>{''.join(content)}</{name}>"


def damaged(rng):
    text = rng.choice(DECLARATIONS) + rng.choice(DOCTYPES) + element(rng, 2) + rng.choice(["", "", rng.choice(LEAVES)])
    for _ in range(rng.randint(0, 2)):
        at = rng.randint(0, len(text))
        text = text[:at] + rng.choice(["", rng.choice("<>&;/?!-[]'\"= a1é×\x01\ufffe")]) + text[at + rng.randint(0, 2) :]
    return damaged(rng) if LENIENT.search(text) else text


class Input(OracleStage):
    def test_random_inputs(self):
        rng = random.Random(1)
        texts = [damaged(rng) for _ in range(INPUTS)]
        script = f"""set client_min_messages = error;
            create function read(t text) returns text language plpgsql as $$ begin
                return concat(xml_is_well_formed_document(t), to_json(t::xml)); exception when others then return sqlstate; end $$;
            select read(convert_from(decode(hex, 'hex'), 'UTF8'))
            from string_to_table('{",".join(text.encode().hex() for text in texts)}', ',') hex"""
        ours, theirs = self.sql(self.start("ours"), script), self.sql(self.postgres(), script)
        self.assertEqual([row for row in zip(texts, ours, theirs, strict=True) if row[1] not in (row[2], "0A000")][:20], [])
        self.assertLess(ours.count("0A000"), INPUTS / 100)
        self.assertTrue(INPUTS / 4 < ours.count("2200N") < INPUTS * 3 / 4)

    def test_large_values_and_entities(self):
        server = self.start("ours")
        self.refused(server, """select '<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>'::xml""", "0A000")
        self.sql(server, "create table t as select (repeat('<a>', 100000) || repeat('</a>', 100000))::xml as x")
        copied = f"\\copy t to '{self.folder}/t' (format binary)\n\\copy t from '{self.folder}/t' (format binary)"
        self.sql(server, copied)
        self.sql(server, f"\\copy (select '\\xc9'::bytea) to '{self.folder}/cut' (format binary)")
        self.refused(server, f"\\copy t from '{self.folder}/cut' (format binary)", "22021")
        crash(server)
        self.assertEqual(self.sql(server, "select length(x::text), x is document from t"), ["700000|t"] * 2)


main()
