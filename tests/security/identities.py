"""A certificate authority and an OpenID issuer for tests, both made with the openssl command."""

import base64
import http.server
import json
import subprocess
import threading
import time


def openssl(folder, words, given=b""):
    return subprocess.run(["openssl", *words.split()], cwd=folder, input=given, capture_output=True, check=True).stdout


def encoded(content):
    return base64.urlsafe_b64encode(content if isinstance(content, bytes) else json.dumps(content).encode()).decode().rstrip("=")


class Authority:
    NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"

    def __init__(self, folder):
        self.folder, self.certificate, self.revocations = folder, str(folder / "ca.pem"), str(folder / "crl.pem")
        folder.mkdir()
        (folder / "index").touch()
        (folder / "ca.conf").write_text("[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=2\n")
        openssl(folder, f"req -x509 {self.NEW_KEY} -subj /CN={folder.name} -keyout ca.key -out ca.pem")
        self.revoke()

    def issue(self, name):
        """Returns the files of the certificate and its key."""
        request = openssl(self.folder, f"req {self.NEW_KEY} -subj /O=Shop/CN={name} -keyout {name}.key")
        openssl(self.folder, f"x509 -req -CA ca.pem -CAkey ca.key -out {name}.pem", request)
        return f"{self.folder}/{name}.pem", f"{self.folder}/{name}.key"

    def revoke(self, *names):
        for action in *(f"-revoke {name}.pem" for name in names), "-gencrl -out crl.pem":
            openssl(self.folder, f"ca -config ca.conf -keyfile ca.key -cert ca.pem {action}")


class Documents(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        issuer = self.server
        documents = {"/keys": {"keys": issuer.keys}, "/.well-known/openid-configuration": {"issuer": issuer.url, "jwks_uri": issuer.url + "/keys"}}
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(documents[self.path]).encode())


class Issuer(http.server.ThreadingHTTPServer):
    def __init__(self, folder):
        super().__init__(("127.0.0.1", 0), Documents)
        self.folder, self.url = folder, f"http://127.0.0.1:{self.server_port}"
        self.replace_key()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def replace_key(self):
        openssl(self.folder, "genrsa -out issuer.key 2048")
        modulus = bytes.fromhex(openssl(self.folder, "rsa -in issuer.key -noout -modulus").decode().partition("=")[2])
        self.keys = [{"kty": "RSA", "use": "sig", "kid": "one", "n": encoded(modulus), "e": "AQAB"}]

    def token(self, algorithm="RS256", **changes):
        claims = {"iss": self.url, "sub": "ada@shop", "aud": ["db"], "scope": "openid sql", "exp": time.time() + 3600, "tenant": 7} | changes
        text = f"{encoded({'alg': algorithm, 'kid': 'one'})}.{encoded(claims)}"
        return f"{text}.{'' if algorithm == 'none' else encoded(openssl(self.folder, f'dgst -sha{algorithm[2:]} -sign issuer.key', text.encode()))}"

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
