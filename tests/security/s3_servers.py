"""S3 servers on loopback: SeaweedFS, and a simulated one that fails, stalls and loses replies."""

import http.server
import json
import random
import signal
import subprocess
import threading
import urllib.parse

from stage import servers

CREDENTIALS = {"AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": "only/for+tests"}


class Seaweed(servers.Server):
    stop_signal = signal.SIGKILL

    def __init__(self, program, folder):
        folder.mkdir()
        keys = dict(zip(("accessKey", "secretKey"), CREDENTIALS.values(), strict=True))
        (folder / "s3.json").write_text(json.dumps({"identities": [{"name": "tester", "credentials": [keys], "actions": ["Admin"]}]}))
        ports = {f"{part}.port{kind}": servers.free_port() for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
        command = [str(program), "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", f"-dir={folder}", "-master.telemetry=false", "-master.peers=none"]
        command += ["-master.volumeSizeLimitMB=256", "-volume.max=100", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0"]
        command += ["-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock", *(f"-{name}={port}" for name, port in ports.items())]
        super().__init__(folder, ports["s3.port"], command, cwd=folder)
        self.url = f"s3://bucket/some/prefix?endpoint=http://127.0.0.1:{self.port}"
        self.wait_until_ready(120)

    def is_ready(self):
        put = ["curl", "-sf", "-XPUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", ":".join(CREDENTIALS.values())]
        subprocess.run([*put, f"http://127.0.0.1:{self.port}/bucket"], capture_output=True, check=False)
        return subprocess.run([*put, f"http://127.0.0.1:{self.port}/bucket/ready"], capture_output=True, check=False).returncode == 0


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def serve(self):
        bucket = self.server
        body = self.rfile.read(length := int(self.headers.get("Content-Length", 0)))
        bucket.flowing.wait()
        fault = bucket.random.choice(("error", "lost request", "lost reply")) if bucket.random.random() < bucket.fault_share else None
        if len(body) < length:
            fault = "lost request"
        with bucket.lock:
            bucket.seen.add(fault)
            bucket.last_headers = str(self.headers)
            status, reply = (503, b"") if fault in ("error", "lost request") else self.answer(bucket.objects, body)
        self.close_connection = fault in ("lost request", "lost reply")
        if not self.close_connection:
            self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(reply), reply))

    do_GET = do_PUT = do_DELETE = do_POST = serve

    def answer(self, objects, body):
        name, _, query = self.path.removeprefix("/bucket/").partition("?")
        if self.command == "POST":
            token = dict(urllib.parse.parse_qsl(body))[b"WebIdentityToken"]
            return 200, b"<R><AccessKeyId>%s</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken></R>" % token
        if self.command == "PUT":
            if name in objects and self.server.is_conditional and self.headers["If-None-Match"] == "*":
                return 412, b""
            objects[name] = body
        elif self.command == "DELETE":
            objects.pop(name, None)
        elif query:
            return 200, self.listing(objects, dict(urllib.parse.parse_qsl(query))).encode()
        elif name not in objects:
            return 404, b"<Error><Code>NoSuchKey</Code></Error>"
        else:
            return (206, objects[name][: int(self.headers["Range"].split("-")[1]) + 1]) if "Range" in self.headers else (200, objects[name])
        return 200, b""

    def listing(self, objects, asked):
        prefix, after = asked["prefix"], asked.get("continuation-token", asked.get("start-after", ""))
        names = {prefix + "".join(name[len(prefix) :].partition("/")[:2]) for name in objects if name.startswith(prefix)}
        page = sorted(name for name in names if name > after)[:7]
        items = (
            f"<Contents><Key>{name}</Key><Size>{len(objects[name])}</Size></Contents>" if name in objects
            else f"<CommonPrefixes><Prefix>{name}</Prefix></CommonPrefixes>"
            for name in page
        )
        more = f"<NextContinuationToken>{page[-1]}</NextContinuationToken>" if len(page) == 7 else ""
        return f"<R><Prefix>{prefix}</Prefix><IsTruncated>{'true' if more else 'false'}</IsTruncated>{more}{''.join(items)}</R>"


class FaultyBucket(http.server.ThreadingHTTPServer):
    """Requests wait while `flowing` is clear. It also plays STS."""

    request_queue_size = 64

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.objects, self.seen, self.last_headers = {}, set(), ""
        self.fault_share, self.is_conditional, self.random = 0, True, random.Random(1)
        self.lock, self.flowing = threading.Lock(), threading.Event()
        self.flowing.set()
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.url = f"s3://bucket?endpoint={self.endpoint}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def handle_error(self, *_):
        """Clients are killed in the middle of requests."""

    def names(self, folder):
        with self.lock:
            return sorted(name for name in self.objects if name.startswith(folder))

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
