"""A web server that counts orders. psql finds the database through the PG variables."""

import http.server
import subprocess
from os import environ


def sql(query: str) -> str:
    return subprocess.check_output(["psql", "-XqAt", "-c", query], text=True).strip()


class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/":
            self.answer(f"{environ['GREETING']} from copy {environ['MESOS_COPY_INDEX']}")
        elif self.path == "/orders":
            self.answer("orders: " + sql("SELECT count(*) FROM orders"))
        else:
            self.send_error(404)

    def do_POST(self) -> None:
        self.answer("orders: " + sql("INSERT INTO orders DEFAULT VALUES; SELECT count(*) FROM orders"))

    def answer(self, text: str) -> None:
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{text}\n".encode())


# A copy that cannot log in to the database must not become healthy.
try:
    print("starting with", sql("SELECT count(*) FROM orders"), "orders", flush=True)
except subprocess.CalledProcessError:
    raise SystemExit(1) from None

http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer((environ["LIBPROCESS_IP"], int(environ["PORT0"])), Shop).serve_forever()
