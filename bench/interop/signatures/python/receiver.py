"""Receives webhooks and prints one JSON line per request, with either the event's text or the reason its signature was rejected.
The only argument is the path of a file that contains the webhook secret."""

import json
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from standardwebhooks import Webhook


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))
        said = {"id": self.headers["webhook-id"]}
        try:
            with open(sys.argv[1], encoding="ascii") as secret:
                event = Webhook(secret.read()).verify(body, dict(self.headers))
            said["text"] = event["payload"].get("text")
        except Exception as error:
            said["refused"] = f"{type(error).__name__}: {error}"
        sys.stdout.write(json.dumps(said) + "\n")
        sys.stdout.flush()
        self.send_response(503 if "refused" in said else 204)
        self.end_headers()

    def log_message(self, *_):
        pass  # keep the access log out of the output


server = ThreadingHTTPServer(("127.0.0.1", 0), Receiver)
print(f"ready listen=127.0.0.1:{server.server_port}", flush=True)
server.serve_forever()
