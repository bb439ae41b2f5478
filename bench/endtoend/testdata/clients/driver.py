"""Makes the calls on its standard input with the Python client, and prints their results. See ../../clientfixture_test.go."""

import asyncio
import json
import sys

from session_manager import AsyncClient, Client, GatewayError, Object, verify_webhook


def run(call: Object) -> object:
    if call["Route"] == "verify":
        return verify_webhook(call["Body"].encode(), call["Headers"], call["Secret"])

    kind = AsyncClient if "--async" in sys.argv else Client
    client = kind(call["URL"], account=call["Account"], key=call["APIKey"], **(call["Options"] or {}))
    if call["Route"] == "send":
        return client.send(call["Body"], idempotency_key=call["Key"])

    method, path = call["Route"].split()
    return client.download(path) if method == "download" else client.request(method, path, call["Body"])


def result(call: Object) -> Object:
    try:
        value = run(call)
        if asyncio.iscoroutine(value):
            value = asyncio.run(value)
        return {"Value": value.hex() if isinstance(value, bytes) else value}
    except GatewayError as error:
        return {"Status": error.status, "Code": error.code, "Unknown": error.outcome_unknown, "Key": error.idempotency_key}


print(json.dumps([result(call) for call in json.load(sys.stdin)]))
