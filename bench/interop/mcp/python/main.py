"""Calls tools with the official Python client. See ../client.go for the lines that it reads and writes."""

import asyncio
import json
import os
import sys

import httpx2
from mcp import Client, MCPError
from mcp.client.streamable_http import streamable_http_client


async def main() -> None:
    # The default timeout of 5 seconds is shorter than a failover or a wait_for_message.
    http = httpx2.AsyncClient(headers={"Authorization": f"Bearer {os.environ['API_KEY']}"}, timeout=30)
    async with http, Client(streamable_http_client(os.environ["MCP_URL"], http_client=http)) as client:
        listed = await client.list_tools()
        print(json.dumps({"protocol": client.protocol_version, "tools": [tool.name for tool in listed.tools]}), flush=True)

        while line := await asyncio.to_thread(sys.stdin.buffer.readline):
            request = json.loads(line)
            try:
                result = await client.call_tool(request["name"], request["arguments"])
                response = result.model_dump(mode="json", by_alias=True)
            except MCPError as error:
                response = {"exception": str(error)}
            print(json.dumps(response), flush=True)


if __name__ == "__main__":
    asyncio.run(main())
