"""A WhatsApp bot that answers customers with a language model, and calls for a person when it can't help."""

import json
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor, wait
from functools import lru_cache
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import takewhile
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

from session_manager import Client, GatewayError, verify_webhook

Object = dict[str, Any]

env = os.environ
HANDOVER = "[PERSON]"
SILENCE = "[NOTHING]"
PROMPT = f"""You answer the customers of a small shop on WhatsApp. Be brief, and reply once to the conversation as it stands.
Lines in brackets describe what isn't text. You can't see photos or files, so don't guess what they show.
In a group, answer only the last message, which is addressed to you.
If nothing needs to be said, such as after thanks, write only {SILENCE}.
If the customer wants a person, or you can't help, say that a colleague will answer, and end with {HANDOVER}."""

# Translate these two: the bot's only fixed reply, and the words that call for a person without asking the model.
FALLBACK = env.get("BOT_FALLBACK") or "A colleague will answer you soon."
PERSON_WORDS = env.get("BOT_PERSON_WORDS", "human,real person,to a person,with a person,an agent").split(",")

PATIENCE = int(env.get("BOT_PATIENCE", 120))  # How many seconds a customer waits for a model that is down.
SECRET = env["BOT_SECRET"]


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
    while customers_words(burst, messages) != customers_words(burst, seen):
        seen = messages
        text = compose(account, event, seen) or HANDOVER
        messages = read_chat(account, burst)

    if text != SILENCE:
        words = text.replace(HANDOVER, "").replace(SILENCE, "").strip() or FALLBACK
        reply = {"to": burst["chat"], "message": words, "markdown": True, "unless_bot_paused": True}
        if burst["is_group"]:
            reply["reply_to"] = {"id": burst["messages"][-1]["id"], "sender": burst["messages"][-1]["from"]}
        whatsapp(account, "POST /send", reply, key=event["id"], before_retry=lambda _: read_chat(account, burst))
    if HANDOVER in text:
        whatsapp(account, f"PUT /chats/{burst['chat']}/bot-pause", {"minutes": 60, "needs_person": True})
    whatsapp(account, f"POST /chats/{burst['chat']}/read", {})


def answer_change(event: Object) -> None:
    """Answer an edit that no reply has followed, or a reaction to the shop's last reply."""
    change = event["payload"]
    is_reaction = event["event"] == "message.reaction"
    latest = latest_messages(str(event["cliente_id"]), change["chat"])
    target = next((m for m in latest if m["id"] == change.get("refers_to", {}).get("id")), None)
    if change["from_me"] or not target or target["from_me"] != is_reaction:
        return

    later = latest[: latest.index(target)][::-1]
    replies = [m for m in later if m["from_me"] and not m.get("auto_reply") and m.get("origin") not in ("outbox", "automatic")]
    if any(is_reaction or m["timestamp"] >= change["timestamp"] for m in replies):
        return

    between = [m for m in later if m["from"] == change["from"] and m["timestamp"] < change["timestamp"]]
    answer({**event, "payload": {**change, "messages": [target, *between]}})


def latest_messages(account: str, chat: str) -> list[Object]:
    """Return the messages that arrived last, in reverse order. One that was recovered after a newer one says so."""
    latest = list(whatsapp(account, f"GET /chats/{chat}/messages?limit=20")["messages"])
    for i, m in enumerate(latest):
        newer = sum(other["timestamp"] > m["timestamp"] for other in latest[i:])
        if newer and m.get("missed") and not m["from_me"]:
            m["display_text"] = f"[Arrived late, written {m['timestamp']}, before {newer} of the messages above]\n{m['display_text']}"
    return latest


def read_chat(account: str, burst: Object) -> list[Object]:
    """Return the chat as it is now, ending with the burst's messages."""
    latest = latest_messages(account, burst["chat"])
    members = {m["id"]: m for m in burst["messages"]}
    if not burst["is_group"] and any(gets_own_reply(m) for m in takewhile(lambda m: m["id"] not in members, latest)):
        raise NoReplyNeeded

    members |= {m["id"]: m for m in latest if m["id"] in members}
    messages = [m for m in reversed(latest) if m["id"] not in members] + list(members.values())
    messages = [line for m in messages for line in with_reactions(m)]
    if all(m.get("revoked") for m in takewhile(lambda m: not m["from_me"], reversed(addressed(burst, messages)))):
        raise NoReplyNeeded
    return messages


def with_reactions(message: Object) -> list[Object]:
    """Return a message and, if it is the shop's, the customers' reactions in the form of messages."""
    reactions = [r for r in message.get("reactions", []) if message["from_me"] and not r["from_me"]]
    return [message, *({**r, "is_group": message["is_group"], "display_text": f"[Reaction: {r['emoji']}]"} for r in reactions)]


def gets_own_reply(message: Object) -> bool:
    """Report whether a later burst will answer the message. One without a type couldn't be decrypted."""
    return "type" in message and not any(message.get(field) for field in ("from_me", "history", "bot_paused_until", "revoked"))


def addressed(burst: Object, messages: list[Object]) -> list[Object]:
    """Leave out a group's other messages, which must not delay the reply."""
    return messages[-len(burst["messages"]) :] if burst["is_group"] else messages


def customers_words(burst: Object, messages: list[Object]) -> list[str]:
    return [m["display_text"] for m in addressed(burst, messages) if not m["from_me"]]


@lru_cache(maxsize=1000)
def first_attempt(event_id: str) -> float:
    """Return when the model was first asked about an event, which may be long after the customer wrote."""
    return time.monotonic()


def compose(account: str, event: Object, messages: list[Object]) -> str:
    """Ask the model. Show "typing…" only if it is at work on a new burst, and not at each retry in an outage."""
    burst = event["payload"]
    started = first_attempt(event["id"])
    age = time.monotonic() - started
    with ThreadPoolExecutor() as pool:
        work = pool.submit(complete, account, burst, messages)
        if age < 10 and not wait([work], timeout=1).done:
            show(account, burst, "typing")
            wait([work])
            show(account, burst, "paused")

    try:
        return work.result()
    except Exception as error:
        if isinstance(error, NoReplyNeeded) or (isinstance(error, Unavailable) and age < PATIENCE):
            raise
        print("The model has failed:", repr(error), flush=True)
        return HANDOVER


def complete(account: str, burst: Object, messages: list[Object]) -> str:
    # Some chat templates require that the turns alternate, and begin with the user's.
    turns = [{"role": "system", "content": f"{PROMPT}\nIt is now {time.strftime('%a %b %d %Y %H:%M %Z')}."}]
    if messages[0]["from_me"]:
        turns.append({"role": "user", "content": "[No earlier messages]"})

    wants_person = False
    for message in messages:
        role = "assistant" if message["from_me"] else "user"
        is_bystander = message["is_group"] and message["from"] != messages[-1]["from"]  # Their voice notes stay on the server.
        text = message["display_text"] if is_bystander else describe(account, message)
        if role == "assistant" and not message.get("auto_reply"):
            wants_person = False
        elif gets_own_reply(message) and message in addressed(burst, messages):
            wants_person |= asks_for_person(text)

        if message["is_group"] and role == "user":
            text = f"[From {message.get('name') or 'a member'}, {message['from'].split('@')[0]}]\n{text}"
        elif message["is_group"]:
            text = message.get("text") or text  # The model would imitate the line about its quote.
        if turns[-1]["role"] == role:
            turns[-1]["content"] += "\n" + text
        else:
            turns.append({"role": role, "content": text})

    return HANDOVER if wants_person else only_answer(model(turns) or "")


def asks_for_person(text: str) -> bool:
    """Look for whole words, except in the lines in brackets, which may quote the shop."""
    written = only_words(re.sub(r"(?m)^\[.*]$", "", text))
    return any(words and f" {words} " in f" {written} " for words in map(only_words, PERSON_WORDS))


def only_words(text: str) -> str:
    return re.sub(r"[\W_]+", " ", text.lower()).strip()


def only_answer(content: str | list[Object]) -> str:
    """Remove a model's reasoning, which may lack either of its tags, and any emphasis around a marker."""
    text = content if isinstance(content, str) else "".join(part["text"] for part in content if part["type"] == "text")
    text = re.sub(r"(?is)<(think|thinking|thought)>.*?(</\1>|$)", "", text)
    text = re.sub(r"(?is)^.*</(think|thinking|thought)>", "", text)
    return re.sub(r"[*_`]*(\[(PERSON|NOTHING)])[*_`.]*", r"\1", text).strip()


def describe(account: str, message: Object) -> str:
    """Return a message's display_text, with the words of a voice note or the items of a cart."""
    text = str(message["display_text"])
    if message.get("revoked") or message.get("view_once"):
        return text

    try:
        if message.get("type") in ("voice", "order"):
            return text + "\n" + open_message(account, message["chat"], message["id"], message["type"])
    except (Unavailable, GatewayError) as error:  # One bad file must not block its chat.
        print("A message can't be opened:", error)
        return text + "\n[It can't be opened. Ask for it as text.]"
    return text


@lru_cache(maxsize=1000)
def open_message(account: str, chat: str, message_id: str, kind: str) -> str:
    part = "transcript" if kind == "voice" else "order"
    route = f"GET /messages/{quote(message_id, safe='')}/{part}?chat={chat}"
    content = whatsapp(account, route, seconds=15, before_retry=only_in_outage)
    if kind == "voice":
        return str(content["text"]) or "[Silence]"
    return "\n".join(f"{item['quantity']} x {item['name']}" for item in content["items"])


def only_in_outage(error: GatewayError) -> None:
    if error.status in (424, 429):  # The customer shouldn't wait for a transcription that has failed.
        raise error


def show(account: str, burst: Object, state: str) -> None:
    duration = {"seconds": 60} if state == "typing" else {}
    whatsapp(account, f"POST /chats/{burst['chat']}/typing", {"state": state, "unless_bot_paused": True, **duration})


def whatsapp(account: str, route: str, body: Object | None = None, key: str = "", seconds: int = 45, **options: Any) -> Object:
    method, path = route.split()
    options |= {"retry_seconds": seconds, "headers": {"Prefer": "wait=20"}}
    client = Client(env["GATEWAY_URL"], account=account, key=env.get("GATEWAY_KEY"), **options)
    try:
        return client.request(method, path, body, idempotency_key=key)
    except GatewayError as error:
        if error.code == "IDEMPOTENCY_KEY_REUSED":  # The burst has its reply already.
            return {}
        if error.code in ("BOT_PAUSED", "RECIPIENT_OPTED_OUT", "ACCOUNT_SUSPENDED"):
            raise NoReplyNeeded from error
        raise Unavailable(error) if error.temporary else error


def model(turns: list[dict[str, str]]) -> Any:
    body = json.dumps({"model": env["CHAT_MODEL"], "messages": turns}).encode()

    # Groq rejects urllib's own User-Agent.
    headers = {"Authorization": "Bearer " + env.get("MODEL_KEY", ""), "Content-Type": "application/json", "User-Agent": "shop-bot"}
    try:
        with urlopen(Request(env["MODEL_URL"] + "/chat/completions", body, headers), timeout=40) as response:
            return json.load(response)["choices"][0]["message"]["content"]
    except HTTPError as error:
        kind = Unavailable if error.code == 429 or error.code >= 500 else RuntimeError
        raise kind(error.code, error.read()) from error
    except (OSError, HTTPException) as error:
        raise Unavailable(error) from error


class Webhook(BaseHTTPRequestHandler):
    error_content_type = "text/plain"
    error_message_format = "%(explain)s"  # The webhook's attempts show it.

    def do_POST(self) -> None:
        try:
            event = verify_webhook(self.rfile.read(int(self.headers.get("Content-Length", 0))), self.headers, SECRET)
        except GatewayError as error:
            return self.send_error(401, explain=error.message)

        if event["event"] == "message":
            return self.send_error(400, explain="The webhook needs the field burst")

        try:
            if event["event"] == "message.burst":
                answer(event)
            elif event["event"] in ("message.edited", "message.reaction"):
                answer_change(event)
            elif event["event"] == "chat.needs_person" and event["payload"]["reason"] == "turn_limit":
                whatsapp(str(event["cliente_id"]), "POST /send", {"to": event["payload"]["chat"], "message": FALLBACK}, key=event["id"])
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
