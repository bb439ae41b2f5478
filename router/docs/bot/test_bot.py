"""Tests a bot against the emulator and a fake model. Pass the bot's command, such as: python3 bot.py"""

import json
import os
import socket
import subprocess
import sys
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.request import Request, urlopen

SHOP, ANA = "5491100000051", "5491100000001"


class Model(BaseHTTPRequestHandler):
    """Repeats the question after two seconds. Like a real model, it never writes the same text twice."""

    def do_POST(self) -> None:
        messages = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["messages"]
        roles = [m["role"] for m in messages if m["role"] != "system"]
        if self.headers.get("User-Agent", "").startswith("Python-urllib"):
            return self.send_error(403, "Groq rejects this User-Agent")
        if roles != ["user", "assistant"] * (len(roles) // 2) + ["user"]:
            return self.send_error(400, "Some chat templates require roles that alternate")

        question = messages[-1]["content"]
        time.sleep(2)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"choices": [{"message": {"content": f"**You wrote:** {question} {uuid.uuid4()}"}}]}).encode())


def call(url: str, body: object = None) -> Any:
    with urlopen(Request(url, json.dumps(body).encode() if body else None, {"X-Cliente-Id": "51"})) as response:
        return json.loads(response.read() or "null")


def test(gateway: str, emulator: str) -> None:
    call(f"{emulator}/phones/{SHOP}/scan", call(f"{gateway}/session/qr"))
    model = ThreadingHTTPServer(("127.0.0.1", 0), Model)
    threading.Thread(target=model.serve_forever, daemon=True).start()
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = str(free.getsockname()[1])
    webhook = call(f"{gateway}/webhooks", {"url": f"http://127.0.0.1:{port}", "events": ["message"], "burst": {}})

    settings = {"GATEWAY_URL": gateway, "MODEL_URL": f"http://127.0.0.1:{model.server_port}", "CHAT_MODEL": "fake"}
    bot = subprocess.Popen(sys.argv[1:], env={**os.environ, **settings, "BOT_SECRET": webhook["secret"], "BOT_PORT": port})
    try:
        for text in ("Hi", "Are you open", "today?"):
            call(f"{emulator}/phones/{ANA}/messages", {"to": SHOP, "text": text})
        deadline = time.monotonic() + 60
        while not call(f"{emulator}/phones/{ANA}/inbox") and time.monotonic() < deadline:
            assert bot.poll() is None, "The bot has exited."
            time.sleep(0.1)

        time.sleep(3)  # A second reply would arrive in this time.
        inbox = call(f"{emulator}/phones/{ANA}/inbox")
        assert len(inbox) == 1 and inbox[0]["text"].startswith("*You wrote:* Hi\nAre you open\ntoday?"), inbox
    finally:
        bot.kill()


if len(sys.argv) < 2:
    sys.exit(__doc__)

serve = ["session-manager", "serve", "--emulator", "--listen", "127.0.0.1:0", "--log-level", "error"]
with subprocess.Popen(serve, stdout=subprocess.PIPE, text=True) as node:
    try:
        assert node.stdout
        ready = dict(word.split("=") for word in node.stdout.readline().split()[1:])
        test("http://" + ready["listen"], "http://" + ready["emulator"])
        print("The bot has replied once to three messages.")
    finally:
        node.terminate()
