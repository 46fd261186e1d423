"""Authentication rules beside PostgreSQL 18, OAuth, reloads of certificates, and post-quantum key exchange."""

import concurrent.futures
import ctypes.util
import getpass
import http.client
import itertools
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import time

import stage
from identities import Authority, Issuer
from scene import Scene, from_conda
from stage import servers

ADMIN = "host postgres postgres 127.0.0.1/32 trust\n"
ROLES = """create role staff; create role ada login password 'secret' in role staff; create role bo login password 'secret';
    create role "all" login; create database ada; create database staff;"""
MAPS = f"""people /^(.*)@shop$ \\1
people {getpass.getuser()} +staff
people "CN=ada,O=Shop" bo
people /^a "all"
"""
RULES = (
    "host all all all scram-sha-256\nlocal all bo password",
    'hostnossl all ada 127.0.0.0/8 reject # not in clear\r\nhost sameuser, staff \\\n ada,"all" 127.0.0.1 255.0.0.0 trust',
    "host all all 10.0.0.0/8 trust\nhost all all ::/0 trust\nhost samerole +staff samehost md5\nhost replication all all trust",
    "hostssl all all localhost cert\nlocal all all peer",
    "hostssl all all samenet cert map=people\nlocal /^st all peer map=people",
    "hostssl all all all cert map=people clientname=DN\ninclude_if_exists missing\nlocal all @names trust",
    "hostssl ada all all scram-sha-256 clientcert=verify-full\nhostssl all /^b.$ all trust clientcert=verify-ca",
)


class Authentication(Scene):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o777)
        self.authority = Authority(self.folder / "authority")
        self.certificate, self.private_key = self.authority.issue("localhost")
        for name, text in ("hba", ADMIN), ("ident", MAPS), ("names", "bo\nnobody"):
            (self.folder / name).write_text(text)
        self.settings = [f"-chba_file={self.folder}/hba", f"-cident_file={self.folder}/ident", f"-cssl_ca_file={self.authority.certificate}"]
        self.options = ["--tls-cert", self.certificate, "--tls-key", self.private_key, "--socket-dir", str(self.folder)]

    def connect(self, server, words, query="select current_user", program="psql"):
        """Returns the result, or the server's message."""
        command = [program, "-XAtqw", f"host=127.0.0.1 port={server.port} dbname=postgres sslmode=require {words}", "-c", query]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=100)
        return (done.stdout + done.stderr.rpartition("FATAL:  ")[2]).strip()

    def set_rules(self, text, *all_servers):
        (self.folder / "hba").write_text(ADMIN + text + "\n")
        for server in all_servers:
            self.assertEqual(self.connect(server, "user=postgres options=-cphantomdb.on_follower=serve", "select pg_reload_conf()"), "t")

    def start_nodes(self, *options, wrapper=(), nodes_with_rules=(1, 2, 3)):
        """Returns three nodes that forward their clients to the first."""
        peers, nodes = servers.peers(), []
        for number in 1, 2, 3:
            certificate, key = self.authority.issue(f"node-{number}")
            own = f"--node-id={number}", f"--cluster-tls-ca={self.authority.certificate}", f"--cluster-tls-cert={certificate}", f"--cluster-tls-key={key}"
            shared = "--peers", peers, "--http", "", "-cphantomdb.on_follower=forward", *servers.STEADY, *self.options, *options
            settings = self.settings[0 if number in nodes_with_rules else 2 :]
            nodes.append(servers.Phantomd(stage.PHANTOMD, self.folder / f"node{number}", *own, *shared, *settings, wrapper=wrapper))
        for node in nodes:
            node.wait_until_ready()
        while not wrapper and self.connect(nodes[0], "user=postgres options=-cphantomdb.on_follower=redirect", "show in_hot_standby") != "off":
            self.connect(nodes[0], "user=postgres", "select phantom.transfer_leadership(1)")
        return nodes

    def start_with_http(self, *options):
        self.http_port = servers.free_port()
        server = servers.Phantomd(stage.PHANTOMD, self.folder / "server", f"--http=127.0.0.1:{self.http_port}", *self.options, *self.settings, *options)
        server.wait_until_ready()
        self.sql(server, ROLES)
        return server

    def post(self, route, token="", certificate=None, headers=None, **body):
        context = ssl.create_default_context(cafile=self.authority.certificate)
        context.check_hostname, context.verify_flags = False, ssl.VERIFY_DEFAULT
        if certificate:
            context.load_cert_chain(*certificate)
        connection = http.client.HTTPSConnection("127.0.0.1", self.http_port, context=context)
        self.addCleanup(connection.close)
        headers = {"Content-Type": "application/json", "Authorization": f"Bearer {token}"} | (headers or {})
        connection.request("POST", f"/api/{route}", json.dumps(body), headers)
        return connection.getresponse().read().decode()

    def test_verdicts_are_those_of_postgresql_also_through_followers(self):
        installed = from_conda("postgresql=18", "postgres")
        for part in "bin", "lib", "share":  # The user postgres may be unable to reach the build folder.
            shutil.copytree(installed / part, self.folder / "pg" / part, symlinks=True, ignore=shutil.ignore_patterns("*.a", "man", "doc"))
        if os.geteuid() == 0:
            shutil.chown(self.private_key, "postgres")
        tls = "-cssl=on", f"-cssl_cert_file={self.certificate}", f"-cssl_key_file={self.private_key}", f"-k{self.folder}"
        oracle = servers.Postgres(self.folder / "oracle", *tls, *self.settings, programs=self.folder / "pg/bin")
        nodes = self.start_nodes(nodes_with_rules=(1, 2))
        for server in oracle, nodes[0]:
            self.sql(server, ROLES)
        with_certificate = "sslcert={} sslkey={} password=secret".format(*self.authority.issue("ada"))
        ways = "sslmode=disable password=secret", "password=wrong", with_certificate, f"host={self.folder} password=secret"
        names = "user=ada dbname=ada", "user=ada dbname=staff", "user=bo dbname=ada", "user=bo dbname=staff", "user=all dbname=staff", "user=nobody"
        clients = [" ".join(pair) for pair in itertools.product(ways, names)]
        query = "select current_user, ssl, client_dn, client_serial, issuer_dn from pg_stat_ssl where pid = pg_backend_pid()"
        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(4))

        def verdicts(server):
            answers = pool.map(lambda words: self.connect(server, words, query, installed / "bin/psql"), clients)
            return dict(zip(clients, answers, strict=True))

        for rules in RULES:
            self.set_rules(rules, *nodes[:2])
            oracle.restart()
            wanted = verdicts(oracle)
            self.assertTrue(any("|" in verdict for verdict in wanted.values()), wanted)
            for node in nodes:
                with self.subTest(rules=rules, node=node.folder.name):
                    self.assertEqual(verdicts(node), wanted)
            view = "select line_number, type, database, user_name, address, netmask, auth_method from pg_hba_file_rules"
            self.assertEqual(self.sql(nodes[0], view), self.sql(oracle, view))
        self.assertIn("connection passed on", nodes[2].log())

    def test_faulty_rules_and_certificates_keep_the_earlier_ones(self):
        server = self.start_with_http(f"-cssl_crl_file={self.authority.revocations}")
        ada = "user=ada sslcert={} sslkey={}".format(*self.authority.issue("ada"))
        self.set_rules("hostssl all all all cert", server)
        for line in "host all all 1.2.3.4/33 trust", "host all all all ldap", "host all all all cert", "local all /( trust", "local all", "include hba":
            self.set_rules(line, server)
            self.assertEqual(self.sql(server, "select line_number from pg_hba_file_rules where error is not null"), ["2"])
            self.assertEqual(self.connect(server, ada), "ada")
        self.phantomd("--data", self.folder / "other", "--http", "", *self.settings, fails="F0000.*line 2")
        self.assertIn("permission denied", self.connect(server, ada, "table pg_hba_file_rules"))
        other = Authority(self.folder / "stranger")
        self.assertIn("unknown ca", self.connect(server, "user=ada sslcert={} sslkey={}".format(*other.issue("ada"))))

        self.authority.revoke("ada")
        trusting_other = f"user=postgres sslmode=verify-ca sslrootcert={other.certificate}"
        new_files = other.issue("localhost")
        shutil.copy(new_files[0], self.certificate)
        self.set_rules("hostssl all all all cert", server)
        self.assertIn("TLS configuration was not reloaded", server.log())
        self.assertIn("verify failed", self.connect(server, trusting_other))
        shutil.copy(new_files[1], self.private_key)
        self.set_rules("hostssl all all all cert", server)
        self.assertEqual(self.connect(server, trusting_other), "postgres")
        self.assertIn("revoked", self.connect(server, ada))

    def test_a_revoked_node_returns_with_a_new_certificate(self):
        nodes = self.start_nodes(f"-cphantomdb.node_crl_file={self.authority.revocations}", "--log-level=debug")
        self.authority.revoke("node-3")
        self.set_rules("", *nodes[:2])
        stage.crash(nodes[2])
        nodes[2].wait(lambda: "revoked" in nodes[2].log(), 60)
        self.sql(nodes[0], "create table later ()")
        self.authority.issue("node-3")
        nodes[2].process.send_signal(1)
        self.eventually(nodes[2], "select count(*) from later", ["0"])

    def test_rules_hold_over_http(self):
        server, ada = self.start_with_http(), self.authority.issue("ada")
        self.set_rules("hostssl ada all all cert\nhost staff all all scram-sha-256", server)
        token = json.loads(self.post("login", certificate=ada, user="ada", database="ada"))["token"]
        self.assertIn("/O=Shop/CN=ada", self.post("query", token, sql="table pg_stat_ssl"))
        self.assertIn('"token"', self.post("login", token, ada, database="ada"))
        self.assertIn("requires a new login", self.post("login", token, ada, database="staff"))
        self.assertIn("no pg_hba.conf entry", self.post("login", token, ada, database="postgres"))
        self.assertIn("valid client certificate", self.post("login", user="ada", database="ada", password="secret"))
        self.assertIn('"token"', self.post("login", user="bo", database="staff", password="secret"))
        self.assertIn("no pg_hba.conf entry", self.post("login", headers={"X-Forwarded-For": "192.0.2.1"}, user="postgres"))
        self.set_rules("host all bo 127.0.0.1/32 reject\nhost all all all trust", server)
        for user, reply in ("bo", "no pg_hba.conf entry"), ("ada", '"token"'):
            self.assertIn(reply, self.post("login", headers={"X-Forwarded-For": "192.0.2.1"}, user=user))

    def test_tokens(self):
        if not ctypes.util.find_library("jose"):
            self.skipTest("libjose is not installed")
        libpq = from_conda("postgresql=18", "postgres") / "lib/libpq.so.5"
        issuer, server, nodes = self.enterContext(Issuer(self.folder)), self.start_with_http(), self.start_nodes(nodes_with_rules=(2,))
        self.sql(nodes[0], ROLES)
        method = f"oauth issuer={issuer.url} scope=sql audience=db map=people"
        self.set_rules(f"hostssl staff all all {method} token_as_password=1\nhostssl all all all {method}", server, nodes[1])
        self.sql(server, """create table rows as select generate_series(1, 9) tenant; grant select on rows to ada;
            alter table rows enable row level security; create policy own on rows using (tenant = (phantom.claims() ->> 'tenant')::int)""")

        def log_in(token, target=server, query="select sum(tenant) from rows"):
            address = f"host=127.0.0.1 port={target.port} dbname=postgres user=ada sslmode=require oauth_issuer={issuer.url} oauth_client_id=x"
            command = [sys.executable, pathlib.Path(__file__).with_name("libpq_token.py"), libpq, address, token, query]
            return subprocess.check_output(command, text=True, env=os.environ | {"PGOAUTHDEBUG": "UNSAFE"})  # It allows an issuer without TLS.

        good = issuer.token()
        self.assertEqual((log_in(good), log_in(issuer.token(tenant=3, aud="db"))), ("7", "3"), server.log())
        self.assertEqual(log_in(good, nodes[1], "select phantom.claims() ->> 'sub'"), "ada@shop")
        self.assertEqual(self.connect(server, f"user=ada dbname=staff password={good}"), "ada")
        session = json.loads(self.post("login", good, user="ada"))["token"]
        self.assertIn("ada@shop", self.post("query", session, sql="select phantom.claims()"))
        for token, reason in (
            (issuer.token(exp=time.time() - 1), "expired"),
            (issuer.token(exp=None), "no expiry"),
            (issuer.token(nbf=time.time() + 3000), "not valid yet"),
            (issuer.token("none"), "algorithm"),
            (issuer.token("HS256"), "algorithm"),
            (issuer.token("RS512"), "algorithm"),
            (issuer.token(aud="mail"), "audience"),
            (issuer.token(iss=issuer.url + "/x"), "another issuer"),
            (issuer.token(scope="sqlx"), "scope"),
            (issuer.token(sub="all@shop"), "does not map"),
            (issuer.token(tenant=1).rpartition(".")[0] + "." + good.rpartition(".")[2], "signature"),
            (good.rpartition(".")[0] + ".", "signature"),
            ("a.b.c", "header"),
        ):
            logged = len(server.log())
            self.assertIn("OAuth bearer authentication failed", log_in(token))
            server.wait(lambda start=logged, text=reason: text in server.log()[start:], 30)
        short = issuer.token(exp=time.time() + 8)
        session = json.loads(self.post("login", short, user="ada"))["token"]
        self.assertIn("terminating connection", log_in(short, query="select pg_sleep(60)"))
        self.assertIn("the session has ended", self.post("query", session, sql="select 1"))
        issuer.replace_key()
        self.assertEqual(log_in(issuer.token()), "7")
        self.assertIn("authentication failed", log_in(good))

    def test_post_quantum_key_exchange_can_be_required(self):
        installed, required = from_conda("postgresql=18", "postgres"), "-cphantomdb.require_post_quantum=on"
        start = "--data", self.folder / "other", "--http", "", required
        self.phantomd(*start, "-cssl_groups=X25519", fails="ssl_groups has")
        self.phantomd(*start, "-cssl_groups=NoSuchMLKEM", fails="OpenSSL 3.5")
        (libraries := self.folder / "openssl").mkdir()
        for name in "libssl.so.3", "libcrypto.so.3":
            shutil.copy(installed / "lib" / name, libraries)
        query = "select version, key_exchange from pg_stat_ssl where pid = pg_backend_pid()"
        for node in self.start_nodes(required, wrapper=("env", f"LD_LIBRARY_PATH={libraries}")):
            self.assertEqual(self.connect(node, "user=postgres", query, installed / "bin/psql"), "TLSv1.3|X25519MLKEM768")
            self.assertIn("post-quantum", self.connect(node, "user=postgres sslmode=disable"))
        classical = self.start("classical", *self.options, "-cssl_groups=X25519")
        subscriber = servers.Phantomd(stage.PHANTOMD, self.folder / "subscriber", "--http", "", required, *self.options, wrapper=node.command[:2])
        subscriber.wait_until_ready()
        for name, publisher, message in ("old", classical, "no post-quantum key exchange"), ("new", node, "the publisher says"):
            subscribe = f"create subscription {name}_one connection 'host=127.0.0.1 port={publisher.port} user=postgres' publication missing"
            self.assertIn("in the background", self.connect(subscriber, f"host={self.folder} user=postgres", subscribe))
            subscriber.wait(lambda text=message: text in subscriber.log(), 60)
        node_address = node.command[node.command.index("--peers") + 1].rpartition("=")[2]
        for address in (f"127.0.0.1:{node.port}", "-starttls", "postgres"), (node_address,):
            command = [installed / "bin/openssl", "s_client", "-groups", "X25519", "-connect", *address]
            self.assertIn("Cipher is (NONE)", subprocess.run(command, input="", capture_output=True, text=True, check=False).stdout)


if __name__ == "__main__":
    stage.main()
