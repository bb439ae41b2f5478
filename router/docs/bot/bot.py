"""A WhatsApp bot that answers customers with a language model, and calls for a person when it can't help."""

import hmac
import json
import os
import re
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from datetime import datetime
from functools import lru_cache
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import takewhile
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote, urljoin
from urllib.request import Request, urlopen

Object = dict[str, Any]

env = os.environ
HANDOVER = "[PERSON]"
PROMPT = f"""You answer the customers of a small shop on WhatsApp. Be brief, and reply once to the conversation as it stands.
Lines in brackets describe what isn't text. You can't see photos or files, so don't guess what they show.
If the customer wants a person, or you can't help, say that a colleague will answer, and end with {HANDOVER}."""
FALLBACK = "A colleague will answer you soon."
SECRET = env["BOT_SECRET"].encode()


class NoReplyNeeded(Exception):
    """The burst is finished without a reply."""


class Unavailable(Exception):
    """A service is down, so the burst has to wait."""


def answer(event: Object) -> None:
    burst = event["payload"]
    account = str(event["cliente_id"])
    show(account, burst, "paused")  # This shows nothing, but fails if the bot may not reply.

    # The customer may write, edit or delete while the model is writing.
    messages = read_chat(account, burst)
    seen: list[Object] = []
    while customers_words(messages) != customers_words(seen):
        seen = messages
        text = compose(account, burst, seen) or HANDOVER
        messages = read_chat(account, burst)

    reply = {"to": burst["chat"], "message": text.replace(HANDOVER, "").strip() or FALLBACK, "markdown": True, "unless_bot_paused": True}
    whatsapp(account, "POST /send", reply, key=event["id"], before_retry=lambda: read_chat(account, burst))
    if HANDOVER in text:
        whatsapp(account, f"PUT /chats/{burst['chat']}/bot-pause", {"minutes": 60, "needs_person": True})


def answer_edit(event: Object) -> None:
    """Answer again if the customer has edited a message after the bot's last reply. A burst covers any other edit."""
    edit = event["payload"]
    latest = latest_messages(str(event["cliente_id"]), edit["chat"])
    ids = [m["id"] for m in latest]
    if edit["from_me"] or edit["refers_to"]["id"] not in ids:
        return

    if latest[0].get("origin") == "api" and latest[0]["timestamp"] < edit["timestamp"]:
        since = latest[: ids.index(edit["refers_to"]["id"]) + 1]
        answer({**event, "payload": {"chat": edit["chat"], "messages": [m for m in reversed(since) if not m["from_me"]]}})


def latest_messages(account: str, chat: str) -> list[Object]:
    return list(json.loads(whatsapp(account, f"GET /chats/{chat}/messages?limit=20"))["messages"])


def read_chat(account: str, burst: Object) -> list[Object]:
    """Return the chat as it is now, ending with the burst's messages."""
    latest = latest_messages(account, burst["chat"])
    members = {m["id"]: m for m in burst["messages"]}
    if any(gets_own_reply(m) for m in takewhile(lambda m: m["id"] not in members, latest)):
        raise NoReplyNeeded

    members |= {m["id"]: m for m in latest if m["id"] in members}
    messages = [m for m in reversed(latest) if m["id"] not in members] + list(members.values())
    if all(m.get("revoked") for m in takewhile(lambda m: not m["from_me"], reversed(messages))):
        raise NoReplyNeeded
    return messages


def gets_own_reply(message: Object) -> bool:
    """Report whether a later burst will answer the message. One without a type couldn't be decrypted."""
    return "type" in message and not any(message.get(field) for field in ("from_me", "history", "bot_paused_until", "revoked"))


def customers_words(messages: list[Object]) -> list[str]:
    return [m["display_text"] for m in messages if not m["from_me"]]


def compose(account: str, burst: Object, messages: list[Object]) -> str:
    """Ask the model. Show "typing…" only if it is at work on a fresh message, and not at each retry in an outage."""
    age = time.time() - datetime.fromisoformat(messages[-1]["timestamp"]).timestamp()
    with ThreadPoolExecutor() as pool:
        work = pool.submit(complete, account, messages)
        if age < 10 and not wait([work], timeout=1).done:
            show(account, burst, "typing")
            wait([work])
            show(account, burst, "paused")
        return work.result()


def complete(account: str, messages: list[Object]) -> str:
    # Some chat templates require that the turns alternate, and begin with the user's.
    turns = [{"role": "system", "content": PROMPT}]
    if messages[0]["from_me"]:
        turns.append({"role": "user", "content": "[No earlier messages]"})

    for message in messages:
        role = "assistant" if message["from_me"] else "user"
        text = describe(account, message)
        if turns[-1]["role"] == role:
            turns[-1]["content"] += "\n" + text
        else:
            turns.append({"role": role, "content": text})

    completion = model("/chat/completions", json.dumps({"model": env["CHAT_MODEL"], "messages": turns}).encode(), "application/json", 40)

    # Some models think aloud before they reply, or emphasize the marker.
    reply = str(completion["choices"][0]["message"]["content"] or "").split("</think>")[-1].strip()
    return re.sub(r"[*_`]*\[PERSON][*_`]*", HANDOVER, reply)


def describe(account: str, message: Object) -> str:
    """Return a message's display_text, with the words of a voice note or the items of a cart."""
    text = str(message["display_text"])
    if message.get("revoked") or message.get("view_once"):
        return text

    try:
        if message.get("type") == "voice" and message["media"]["url"]:
            return text + "\n" + transcribe(account, message["media"]["url"])
        if message.get("type") == "order":
            return text + "\n" + list_cart(account, message["chat"], message["id"])
    except (Unavailable, RuntimeError) as error:  # One bad file must not block its chat. In an outage, the completion fails too.
        print("A message can't be opened:", error)
        return text + "\n[It can't be opened. Ask for it as text.]"
    return text


@lru_cache(maxsize=1000)
def transcribe(account: str, url: str) -> str:
    boundary = uuid.uuid4().hex
    part = f"--{boundary}\r\nContent-Disposition: form-data; name="
    start = f'{part}"model"\r\n\r\n{env.get("VOICE_MODEL", "")}\r\n{part}"file"; filename="voice.ogg"\r\nContent-Type: audio/ogg\r\n\r\n'
    form = start.encode() + whatsapp(account, "GET " + url, seconds=15) + f"\r\n--{boundary}--\r\n".encode()

    result = model("/audio/transcriptions", form, f"multipart/form-data; boundary={boundary}", 15)
    return str(result["text"]).replace("[BLANK_AUDIO]", "").strip() or "[Silence]"


@lru_cache(maxsize=1000)
def list_cart(account: str, chat: str, message_id: str) -> str:
    cart = json.loads(whatsapp(account, f"GET /messages/{quote(message_id, safe='')}/order?chat={chat}", seconds=15))
    return "\n".join(f"{item['quantity']} x {item['name']}" for item in cart["items"])


def show(account: str, burst: Object, state: str) -> None:
    duration = {"seconds": 60} if state == "typing" else {}
    whatsapp(account, f"POST /chats/{burst['chat']}/typing", {"state": state, "unless_bot_paused": True, **duration})


def whatsapp(
    account: str, route: str, body: object = None, key: str = "", seconds: int = 45, before_retry: Callable[[], object] = lambda: None
) -> bytes:
    """Call the gateway, and retry for long enough to outlast a failover."""
    method, path = route.split()
    headers = {"X-Cliente-Id": account, "X-API-Key": env.get("GATEWAY_KEY", ""), "Idempotency-Key": key, "Prefer": "wait=20"}
    data = json.dumps(body).encode() if body else None
    request = Request(urljoin(env["GATEWAY_URL"], path), data, {name: value for name, value in headers.items() if value}, method=method)

    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        try:
            with urlopen(request, timeout=40) as response:
                return bytes(response.read())
        except HTTPError as error:
            details = error.read()
            if b"IDEMPOTENCY_KEY_REUSED" in details:  # The burst has its reply already.
                return details
            if any(code in details for code in (b"BOT_PAUSED", b"RECIPIENT_OPTED_OUT", b"ACCOUNT_SUSPENDED")):
                raise NoReplyNeeded from error
            if error.code not in (429, 502, 503, 504):
                raise RuntimeError(details) from error
        except (OSError, HTTPException) as error:
            print("The gateway is unreachable:", error)

        time.sleep(1)
        before_retry()
    raise Unavailable(route)


def model(path: str, body: bytes, content_type: str, seconds: int) -> Any:
    # Groq rejects urllib's own User-Agent.
    headers = {"Authorization": "Bearer " + env.get("MODEL_KEY", ""), "Content-Type": content_type, "User-Agent": "shop-bot"}
    try:
        with urlopen(Request(env["MODEL_URL"] + path, body, headers), timeout=seconds) as response:
            result = json.load(response)
    except HTTPError as error:
        kind = Unavailable if error.code == 429 or error.code >= 500 else RuntimeError
        raise kind(error.code, error.read()) from error
    except (OSError, HTTPException) as error:
        raise Unavailable(error) from error

    if result.get("error"):  # whisper.cpp reports errors with status 200.
        raise RuntimeError(result["error"])
    return result


class Webhook(BaseHTTPRequestHandler):
    error_content_type = "text/plain"
    error_message_format = "%(explain)s"  # The webhook's attempts show it.

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        signature = "sha256=" + hmac.digest(SECRET, body, "sha256").hex()
        if not hmac.compare_digest(self.headers.get("X-Hub-Signature-256", "").encode(), signature.encode()):
            return self.send_error(401, explain="BOT_SECRET is not this webhook's secret")

        event = json.loads(body)
        if event["event"] == "message":
            return self.send_error(400, explain="The webhook needs the field burst")

        try:
            if event["event"] == "message.burst":
                answer(event)
            elif event["event"] == "message.edited":
                answer_edit(event)
        except NoReplyNeeded:
            pass
        except Unavailable as error:
            self.log_error("%r", error)
            return self.send_error(503, explain=repr(error))
        except Exception as error:
            self.send_error(500, explain=repr(error))  # The burst is delivered again, but less often than after a 503.
            raise
        self.send_response(204)
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(env.get("BOT_PORT", 8080))), Webhook).serve_forever()
