"""A client for session-manager, for Python 3.11 or later. Your node has its guide at /manual/clients. License: Apache-2.0."""

import base64
import hmac
import json
import random
import re
import ssl
import time
import uuid
import warnings
from collections.abc import Callable, Mapping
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


class Client:
    """Calls the API, and retries what is safe for retry_seconds after the first failure. Threads can share a client."""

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

    def send(self, message: Object, *, idempotency_key: str | None = None) -> Object:
        """Send a message with POST /send, and return once WhatsApp has accepted it."""
        return self._call("POST", "/send", message, idempotency_key, _read_sent)

    def request(self, method: str, path: str, body: Object | None = None, *, idempotency_key: str | None = None) -> Object:
        """Call any JSON route. The path may have a query. A response without content yields an empty dict."""
        return self._call(method.upper(), path, body, idempotency_key, _read_object)

    def download(self, path: str) -> bytes:
        """Return a file, given a message's media.url or another path."""
        return self._call("GET", path.removeprefix(self._url.geturl()), None, None, lambda _, content: content)

    def _call(self, method: str, path: str, body: Object | None, key: str | None, read: Callable[[HTTPResponse, bytes], _T]) -> _T:
        path = "/" + path.removeprefix("/")
        key = None if method == "GET" else key or str(uuid.uuid4())
        headers = self._headers | ({"Idempotency-Key": key, "Content-Type": "application/json"} if key else {})
        data = None if body is None else json.dumps(body, ensure_ascii=False, default=_reject_value).encode()
        timeout = self._timeout_seconds or (_FILE_TIMEOUT if body and ("file" in body or "items" in body) else _TIMEOUT)

        deadline = 0.0
        backoff = 0.25
        outcome_unknown = False
        while True:
            try:
                return read(*self._attempt(method, path, data, headers, timeout))
            except GatewayError as error:
                # A later rejection says nothing about an earlier attempt.
                outcome_unknown |= error.outcome_unknown and method != "GET"
                error.outcome_unknown = outcome_unknown
                error.idempotency_key = key
                error.url = self._url.geturl() + path.split("?")[0]

                deadline = deadline or time.monotonic() + self._retry_seconds
                pause = error.retry_after + backoff * random.uniform(0.5, 1)
                is_safe = not outcome_unknown or _is_repeatable(method, path)
                if not error.temporary or not is_safe or time.monotonic() + pause > deadline:
                    raise

                time.sleep(pause)
                backoff = min(2 * backoff, 4)
                self._before_retry(error)

    def _attempt(self, method: str, path: str, data: bytes | None, headers: dict[str, str], timeout: float) -> tuple[HTTPResponse, bytes]:
        # Unlike urllib, http.client follows no redirect, which would give the API key to another server.
        connect = HTTPSConnection if self._url.scheme == "https" else HTTPConnection
        is_connected = False
        with closing(connect(self._url.netloc, timeout=timeout)) as connection:
            try:
                connection.connect()
                is_connected = True
                with suppress(ConnectionError):  # A server can reject a large body before it has read all of it.
                    connection.request(method, quote(self._url.path + path, safe="%/?&=+:@,"), data, headers)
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
