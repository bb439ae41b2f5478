"""Uses the API through the client that openapi-python-client generated. See ../clients.go for the other side of the exchange."""

import io
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

from generated import AuthenticatedClient
from generated.api.messages import get_media, send
from generated.api.webhooks import create_webhook, delete_webhook
from generated.models import (
    CreateWebhookRequest,
    ErrorResponse,
    IncomingMessageEvent,
    SendFileForm,
    SendFileFormType,
    SendResult,
    SendTextRequest,
)
from generated.types import File


class Endpoint(BaseHTTPRequestHandler):
    """Receives all events of the account, and keeps the incoming messages."""

    messages: list[IncomingMessageEvent] = []

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if body["event"] == "message":
            self.messages.append(IncomingMessageEvent.from_dict(body))
        self.send_response(204)
        self.end_headers()


def main() -> None:
    client = AuthenticatedClient(base_url=os.environ["NODE_URL"], token=os.environ["API_KEY"])
    recipient = os.environ["RECIPIENT"]

    server = HTTPServer(("127.0.0.1", 0), Endpoint)
    webhook = create_webhook.sync(client=client, body=CreateWebhookRequest(url=f"http://127.0.0.1:{server.server_port}/"))
    assert webhook is not None and not isinstance(webhook, ErrorResponse), webhook

    failed = send.sync(client=client, body=SendTextRequest(to="5491199999999", message="Hello"))
    assert isinstance(failed, ErrorResponse) and failed.code == "NOT_ON_WHATSAPP", failed

    text = send.sync(client=client, body=SendTextRequest(to=recipient, message="Hello from Python"), idempotency_key="python-1")
    assert isinstance(text, SendResult), text

    document = File(io.BytesIO(sys.stdin.buffer.read()), file_name="invoice.pdf", mime_type="application/pdf")
    sent = send.sync(client=client, body=SendFileForm(to=recipient, type_=SendFileFormType.DOCUMENT, file=document))
    assert isinstance(sent, SendResult), sent

    while not Endpoint.messages:
        server.handle_request()
    reply = Endpoint.messages[0].payload
    assert reply.phone == recipient and reply.media and reply.media.filename == "signed.pdf", reply

    download = get_media.sync(reply.id, client=client)
    assert isinstance(download, File), download
    sys.stdout.buffer.write(download.payload.read())

    assert delete_webhook.sync_detailed(webhook.id, client=client).status_code == 204


if __name__ == "__main__":
    main()
