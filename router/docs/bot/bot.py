"""A WhatsApp bot that answers texts and voice notes with a language model."""

import hmac
import json
import os
import time
import uuid
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urljoin
from urllib.request import Request, urlopen

env = os.environ
PROMPT = "You answer the customers of a small shop on WhatsApp. Be brief."
FALLBACK = "Sorry, I have no answer to that."
SECRET = env["BOT_SECRET"].encode()


def answer(event: dict[str, Any]) -> None:
    burst, account = event["payload"], str(event["cliente_id"])
    whatsapp(account, f"/chats/{burst['chat']}/typing", {"state": "typing", "seconds": 60})

    spoken = [transcribe(whatsapp(account, m["media"]["url"])) for m in burst["messages"] if m["type"] == "voice" and m["media"]["url"]]
    question = "\n".join(filter(None, [burst["text"], *spoken])) or "(a message without text)"

    history = json.loads(whatsapp(account, f"/chats/{burst['chat']}/messages?limit=20"))["messages"]
    earlier = [m for m in reversed(history) if m["text"] and (m["from_me"] or m["timestamp"] < burst["messages"][0]["timestamp"])]
    turns = [{"role": "assistant" if m["from_me"] else "user", "content": m["text"]} for m in earlier]
    messages = [{"role": "system", "content": PROMPT}, *turns, {"role": "user", "content": question}]
    completion = model("/chat/completions", json.dumps({"model": env["CHAT_MODEL"], "messages": messages}).encode(), "application/json")

    text = completion["choices"][0]["message"]["content"] or FALLBACK
    whatsapp(account, "/send", {"to": burst["chat"], "message": text, "markdown": True, "unless_bot_paused": True}, key=event["id"])


def whatsapp(account: str, path: str, body: object = None, key: str = "") -> bytes:
    """Call the gateway, and retry for long enough to outlast a failover."""
    headers = {"X-Cliente-Id": account, "X-API-Key": env.get("GATEWAY_KEY", ""), "Idempotency-Key": key, "Prefer": "wait=20"}
    data = json.dumps(body).encode() if body else None
    request = Request(urljoin(env["GATEWAY_URL"], path), data, {name: value for name, value in headers.items() if value})
    deadline = time.monotonic() + 45
    while time.monotonic() < deadline:
        try:
            with urlopen(request, timeout=40) as response:
                return bytes(response.read())
        except HTTPError as error:
            details = error.read()
            if any(code in details for code in (b"BOT_PAUSED", b"IDEMPOTENCY_KEY_REUSED", b"RECIPIENT_OPTED_OUT")):
                return details  # A person has taken over, the burst has its reply already, or the customer wants none.
            if error.code not in (429, 502, 503, 504):
                raise RuntimeError(details) from error
        except (OSError, HTTPException) as error:
            print("The gateway is unreachable:", error)
        time.sleep(1)
    raise TimeoutError(path)


def transcribe(voice: bytes) -> str:
    boundary = uuid.uuid4().hex
    part = f"--{boundary}\r\nContent-Disposition: form-data; name="
    start = f'{part}"model"\r\n\r\n{env["VOICE_MODEL"]}\r\n{part}"file"; filename="voice.ogg"\r\nContent-Type: audio/ogg\r\n\r\n'
    form = start.encode() + voice + f"\r\n--{boundary}--\r\n".encode()
    result = model("/audio/transcriptions", form, f"multipart/form-data; boundary={boundary}")
    return str(result["text"]).replace("[BLANK_AUDIO]", "").strip()


def model(path: str, body: bytes, content_type: str) -> Any:
    headers = {"Authorization": "Bearer " + env.get("MODEL_KEY", ""), "Content-Type": content_type}
    try:
        with urlopen(Request(env["MODEL_URL"] + path, body, headers), timeout=40) as response:
            result = json.load(response)
    except HTTPError as error:
        raise RuntimeError(error.read()) from error
    if result.get("error"):  # whisper.cpp reports errors with status 200.
        raise RuntimeError(result["error"])
    return result


class Webhook(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        signature = "sha256=" + hmac.digest(SECRET, body, "sha256").hex()
        if not hmac.compare_digest(self.headers.get("X-Hub-Signature-256", "").encode(), signature.encode()):
            return self.send_error(401)

        event = json.loads(body)
        if event["event"] == "message":
            return self.send_error(400, "The webhook needs the field burst")
        try:
            if event["event"] == "message.burst":
                answer(event)
        except Exception:
            self.send_error(500)  # The burst is delivered again.
            raise
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(env.get("BOT_PORT", 8080))), Webhook).serve_forever()
