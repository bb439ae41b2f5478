"""A client for session-manager, for Python 3.11 or later. Your node has its guide at /manual/clients. License: Apache-2.0."""

import asyncio
import base64
import hmac
import inspect
import json
import logging
import random
import re
import ssl
import time
import uuid
import warnings
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from email.message import Message
from email.utils import parsedate_to_datetime
from http.client import HTTPConnection, HTTPException, HTTPResponse, HTTPSConnection
from typing import Any, NoReturn, TypeVar
from urllib.parse import quote, urlsplit

Object = dict[str, Any]
_T = TypeVar("_T")

# These POST routes are safe to repeat after an unknown outcome, and so are all other methods.
_REPEATABLE_POSTS = [
    # generated: repeatable
    "/api/session-manager/sessions/*/qr", "/calls/*/reject", "/channels", "/chats/*/history",
    "/chats/*/read", "/chats/*/typing", "/connect", "/contacts/check",
    "/disconnect", "/groups", "/groups/*/leave", "/groups/*/participants",
    "/groups/*/requests", "/groups/join", "/labels", "/messages/*/forward",
    "/messages/*/pin", "/messages/*/reaction", "/messages/*/recover", "/messages/*/vote",
    "/opt-outs", "/outbox", "/outbox/check", "/pairing-code",
    "/presence", "/send", "/session/link", "/session/logout",
    "/session/restart", "/session/start", "/session/stop", "/stories",
    "/webhooks/*/pause", "/webhooks/*/redrive",
    # end: repeatable
]

# In seconds. A node responds within 25 seconds, or within 5 minutes to a request with a file.
_TIMEOUT = 35
_FILE_TIMEOUT = 330

_log = logging.getLogger("session_manager")
# AsyncClient has its own threads, because a node that hangs would use up the few that asyncio shares with the application.
_threads = ThreadPoolExecutor(64, "session_manager")


class GatewayError(Exception):
    """A request has failed for good, or a webhook's signature is invalid."""

    def __init__(self, status: int, code: str, message: str, outcome_unknown: bool = False, temporary: bool = False) -> None:
        super().__init__(status, code, message)
        self.status = status  # 0 without a complete response
        self.code = code  # the API's code, or NETWORK_ERROR, UNEXPECTED_RESPONSE or INVALID_SIGNATURE
        self.message = message
        self.outcome_unknown = outcome_unknown  # one of the attempts may have taken effect
        self.temporary = temporary  # the cause may pass
        self.retry_after = 0.0  # seconds
        self.idempotency_key: str | None = None
        self.url = ""  # without the query

    def __str__(self) -> str:
        doubt = f" (outcome unknown, idempotency key {self.idempotency_key})" if self.outcome_unknown else ""
        place = f" at {self.url}" if self.url else ""
        return f"{self.code}{place}: {self.message}{doubt}"


class _BaseClient:
    def __init__(
        self,
        url: str,
        *,
        account: int | str | None = None,
        key: str | None = None,
        retry_seconds: float = 60,
        timeout_seconds: float | None = None,
        headers: Mapping[str, str] | None = None,
        before_retry: Callable[[GatewayError], object] = lambda _: None,
    ) -> None:
        self._url = urlsplit(url.rstrip("/"))
        if self._url.scheme not in ("http", "https") or not self._url.hostname or "@" in self._url.netloc:
            raise ValueError("url must start with http:// or https://, and have no user name")

        self._retry_seconds = retry_seconds
        self._timeout_seconds = timeout_seconds
        self._before_retry = before_retry
        self._headers = {"User-Agent": "session-manager-python", **(headers or {})}
        if account is not None:
            self._headers["X-Cliente-Id"] = str(account)
        if key:
            self._headers["X-API-Key"] = key.strip()

    def _file_path(self, url: str) -> str:
        # media.url starts with the node's --public-url, but the API key must go only to the client's own URL.
        return re.sub(r"(?i)^https?://[^?]*(?=/messages/[^/?]+/media(\?|$))", "", url).removeprefix(self._url.geturl())


class Client(_BaseClient):
    """Calls the API, and retries what is safe for retry_seconds after the first failure. Threads can share a client."""

    def send(self, message: Object, *, idempotency_key: str | None = None) -> Object:
        """Send a message with POST /send, and return once WhatsApp has accepted it."""
        return self._run(_Call(self, "POST", "/send", message, idempotency_key), _read_sent)

    def request(self, method: str, path: str, body: Object | None = None, *, idempotency_key: str | None = None) -> Object:
        """Call any JSON route. The path may have a query. A response without content yields an empty dict."""
        return self._run(_Call(self, method, path, body, idempotency_key), _read_object)

    def download(self, path: str) -> bytes:
        """Return a file, given a message's media.url or another path."""
        return self._run(_Call(self, "GET", self._file_path(path)), lambda _, content: content)

    def _run(self, call: "_Call", read: Callable[[HTTPResponse, bytes], _T]) -> _T:
        while True:
            try:
                return read(*call.attempt())
            except GatewayError as error:
                time.sleep(call.pause_or_raise(error))
                self._before_retry(error)


class AsyncClient(_BaseClient):
    """A Client for asyncio. Canceling a call stops its retries, but an attempt in flight may still take effect."""

    async def send(self, message: Object, *, idempotency_key: str | None = None) -> Object:
        return await self._run(_Call(self, "POST", "/send", message, idempotency_key), _read_sent)

    async def request(self, method: str, path: str, body: Object | None = None, *, idempotency_key: str | None = None) -> Object:
        return await self._run(_Call(self, method, path, body, idempotency_key), _read_object)

    async def download(self, path: str) -> bytes:
        return await self._run(_Call(self, "GET", self._file_path(path)), lambda _, content: content)

    async def _run(self, call: "_Call", read: Callable[[HTTPResponse, bytes], _T]) -> _T:
        while True:
            try:
                return read(*await asyncio.wrap_future(_threads.submit(call.attempt)))
            except GatewayError as error:
                await asyncio.sleep(call.pause_or_raise(error))
                if inspect.isawaitable(result := self._before_retry(error)):
                    await result


class _Call:
    """A request, and the state of its retries."""

    def __init__(self, client: _BaseClient, method: str, path: str, body: Object | None = None, key: str | None = None) -> None:
        self._url = client._url
        self._method = method.upper()
        self._path = "/" + path.removeprefix("/")
        self._key = None if self._method == "GET" else key or str(uuid.uuid4())
        self._headers = client._headers | ({"Idempotency-Key": self._key, "Content-Type": "application/json"} if self._key else {})
        self._data = None if body is None else json.dumps(body, ensure_ascii=False, default=_reject_value).encode()
        self._timeout = client._timeout_seconds or (_FILE_TIMEOUT if body and ("file" in body or "items" in body) else _TIMEOUT)

        self._retry_seconds = client._retry_seconds
        self._deadline = 0.0
        self._backoff = 0.25
        self._outcome_unknown = False

    def pause_or_raise(self, error: GatewayError) -> float:
        """Return the seconds until the next attempt, or raise the error if there is none."""
        # A later rejection says nothing about an earlier attempt.
        self._outcome_unknown |= error.outcome_unknown and self._method != "GET"
        error.outcome_unknown = self._outcome_unknown
        error.idempotency_key = self._key
        error.url = self._url.geturl() + self._path.split("?")[0]

        self._deadline = self._deadline or time.monotonic() + self._retry_seconds
        pause = error.retry_after + self._backoff * random.uniform(0.5, 1)
        is_safe = not self._outcome_unknown or _is_repeatable(self._method, self._path)
        if not error.temporary or not is_safe or time.monotonic() + pause > self._deadline:
            raise error

        _log.warning("session-manager: retrying in %.1f s after %s at %s: %s", pause, error.code, error.url, error.message)
        self._backoff = min(2 * self._backoff, 4)
        return pause

    def attempt(self) -> tuple[HTTPResponse, bytes]:
        # Unlike urllib, http.client follows no redirect, which would give the API key to another server.
        connect = HTTPSConnection if self._url.scheme == "https" else HTTPConnection
        is_connected = False
        with closing(connect(self._url.netloc, timeout=self._timeout)) as connection:
            try:
                connection.connect()
                is_connected = True
                with suppress(ConnectionError):  # A server can reject a large body before it has read all of it.
                    connection.request(self._method, quote(self._url.path + self._path, safe="%/?&=+:@,"), self._data, self._headers)
                response = connection.getresponse()
                content = response.read()
            except (OSError, HTTPException) as cause:
                temporary = not isinstance(cause, ssl.SSLCertVerificationError)
                raise GatewayError(0, "NETWORK_ERROR", repr(cause), is_connected, temporary) from cause

        if response.status >= 300:
            raise _failure(response, content)
        if ignored := response.getheader("X-Ignored-Fields"):
            warnings.warn(f"session-manager ignored these fields: {ignored}", stacklevel=4)
        return response, content


def verify_webhook(body: bytes, headers: Mapping[str, str] | Message, secret: str | list[str], tolerance_seconds: float = 300) -> Object:
    """Return the event in a webhook's raw body. Raise GatewayError unless one of the secrets has signed it recently."""
    if not isinstance(body, bytes | bytearray) or not isinstance(secret, str | list):
        raise TypeError("verify_webhook needs the body as bytes, before it is parsed, and the webhook's secret")

    fields = {name.lower(): str(value) for name, value in headers.items()}
    timestamp = fields.get("webhook-timestamp", "")
    if not re.fullmatch(r"[0-9]{1,12}", timestamp) or abs(time.time() - int(timestamp)) > tolerance_seconds:
        raise GatewayError(0, "INVALID_SIGNATURE", "webhook-timestamp is missing, or too far from this machine's time")

    signed = f"{fields.get('webhook-id', '')}.{timestamp}.".encode(errors="replace") + body
    signatures = fields.get("webhook-signature", "").encode(errors="replace").split()  # A rotation has two.
    for candidate in [secret] if isinstance(secret, str) else secret:
        with suppress(ValueError):  # A malformed secret matches nothing.
            key = base64.b64decode(candidate.removeprefix("whsec_"))
            expected = b"v1," + base64.b64encode(hmac.digest(key, signed, "sha256"))
            if key and any(hmac.compare_digest(signature, expected) for signature in signatures):
                return dict(json.loads(body))
    raise GatewayError(0, "INVALID_SIGNATURE", "The signature doesn't match the secret and the raw body")


def _reject_value(value: object) -> NoReturn:
    # Bytes may or may not be base64 already, so encoding them could damage a file.
    advice = "; pass a file as base64.b64encode(content).decode()" if isinstance(value, bytes | bytearray) else ""
    raise TypeError(f"JSON can't hold {type(value).__name__}{advice}")


def _is_repeatable(method: str, path: str) -> bool:
    return method != "POST" or any(re.fullmatch(route.replace("*", "[^/]+"), path.split("?")[0]) for route in _REPEATABLE_POSTS)


def _parse(content: bytes) -> Object | None:
    with suppress(ValueError):
        value = json.loads(content)
        if isinstance(value, dict):
            return value
    return None


def _read_object(response: HTTPResponse, content: bytes) -> Object:
    result = {} if response.status in (202, 204) and not content else _parse(content)
    if result is None:
        raise _failure(response, content)
    return result


def _read_sent(response: HTTPResponse, content: bytes) -> Object:
    result = _read_object(response, content)
    if "message_id" not in result:
        raise _failure(response, content)
    return result


def _failure(response: HTTPResponse, content: bytes) -> GatewayError:
    status = response.status
    parsed = _parse(content)
    fields = parsed or {}
    code = fields.get("error") if fields.get("ok") is False else fields.get("error") is True and fields.get("code")

    if status >= 400 and isinstance(code, str):
        error = GatewayError(status, code, str(fields.get("message", "")))
        error.outcome_unknown = status >= 500 and status != 503
        error.temporary = status in (429, 503, 504) or fields.get("retryable") is True or code == "QR_NOT_AVAILABLE"
    else:
        # A proxy may have passed the request on, even if it responds with 503.
        is_cut = status < 300 and parsed is None and "json" in response.getheader("Content-Type", "")
        error = GatewayError(status, "UNEXPECTED_RESPONSE", f"HTTP {status} {content[:200].decode(errors='replace')!r}")
        error.outcome_unknown = status < 300 or status >= 500
        error.temporary = status == 429 or status >= 502 or is_cut

    after = response.getheader("Retry-After", "0")
    with suppress(ValueError):
        error.retry_after = float(after) if after.isdigit() else max(0, parsedate_to_datetime(after).timestamp() - time.time())
    return error
