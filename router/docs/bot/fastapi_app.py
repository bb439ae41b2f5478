"""Confirms each message that a webhook brings to /whatsapp. Save it beside session_manager.py, and run:

pip install fastapi uvicorn
GATEWAY_URL=http://127.0.0.1:3001 GATEWAY_KEY=… WEBHOOK_SECRET=whsec_… uvicorn fastapi_app:app --port 8080
"""

import os

from fastapi import FastAPI, HTTPException, Request
from session_manager import AsyncClient, GatewayError, verify_webhook

URL = os.environ["GATEWAY_URL"]
SECRET = os.environ["WEBHOOK_SECRET"]
app = FastAPI()


@app.post("/whatsapp", status_code=204)
async def receive(request: Request) -> None:
    try:
        event = verify_webhook(await request.body(), request.headers, SECRET)
    except GatewayError as error:
        raise HTTPException(401, error.message) from error

    message = event["payload"]
    if event["event"] != "message" or message["is_group"] or message.get("history"):
        return

    # After an error, the event is delivered again. Its ID as the key prevents a second reply.
    client = AsyncClient(URL, account=event["cliente_id"], key=os.environ.get("GATEWAY_KEY"), retry_seconds=5)
    content = message["text"] or message["type"]
    try:
        if message["media"] and message["media"]["url"]:
            content = f"{len(await client.download(message['media']['url']))} bytes"
        await client.send({"to": message["chat"], "message": f"Received: {content}"}, idempotency_key=event["id"])
    except GatewayError as error:
        if error.code not in ("RECIPIENT_OPTED_OUT", "ACCOUNT_SUSPENDED"):  # These get no reply, so the event is done.
            raise
