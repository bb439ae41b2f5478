"""Like main.py, but signs in with OAuth, and refreshes its token for each call. The argument is the callback."""

import asyncio
import json
import os
import sys

import httpx2
from mcp import Client
from mcp.client.auth import OAuthClientProvider
from mcp.client.streamable_http import streamable_http_client
from mcp.shared.auth import (
    AuthorizationCodeResult,
    OAuthClientInformationFull,
    OAuthClientMetadata,
    OAuthToken,
)

METADATA = {"redirect_uris": [sys.argv[1]], "token_endpoint_auth_method": "client_secret_post"}


class Storage:
    """Holds the tokens of a client that is registered in advance."""

    tokens: OAuthToken | None = None

    async def get_tokens(self) -> OAuthToken | None:
        return self.tokens

    async def set_tokens(self, tokens: OAuthToken) -> None:
        self.tokens = tokens

    async def get_client_info(self) -> OAuthClientInformationFull:
        return OAuthClientInformationFull.model_validate({**METADATA, "client_id": "assistant", "client_secret": os.environ["API_KEY"]})

    async def set_client_info(self, client_info: OAuthClientInformationFull) -> None:
        raise RuntimeError(f"the client has registered as {client_info.client_id}")


async def main() -> None:
    redirects: asyncio.Queue[AuthorizationCodeResult] = asyncio.Queue()

    async def visit(url: str) -> None:
        async with httpx2.AsyncClient(timeout=30) as browser:
            response = await browser.get(url)
        await redirects.put(AuthorizationCodeResult(**httpx2.URL(response.headers["Location"]).params))

    auth = OAuthClientProvider(os.environ["MCP_URL"], OAuthClientMetadata.model_validate(METADATA), Storage(), visit, redirects.get)
    http = httpx2.AsyncClient(auth=auth, timeout=30)
    async with http, Client(streamable_http_client(os.environ["MCP_URL"], http_client=http)) as client:
        listed = await client.list_tools()
        print(json.dumps({"tools": [tool.name for tool in listed.tools]}), flush=True)

        while line := await asyncio.to_thread(sys.stdin.buffer.readline):
            request = json.loads(line)
            auth.context.token_expiry_time = 1  # this client refreshes by its own clock
            result = await client.call_tool(request["name"], request["arguments"])
            print(result.model_dump_json(by_alias=True), flush=True)


if __name__ == "__main__":
    asyncio.run(main())
