// Calls tools with the official TypeScript client. See ../client.go for the lines that it reads and writes.
import { createInterface } from 'node:readline'

import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'
import type { CallToolRequest } from '@modelcontextprotocol/sdk/types.js'

const { MCP_URL, API_KEY } = process.env
if (!MCP_URL || !API_KEY) throw new Error('MCP_URL and API_KEY are required')

const transport = new StreamableHTTPClientTransport(new URL(MCP_URL), { requestInit: { headers: { Authorization: `Bearer ${API_KEY}` } } })
const client = new Client({ name: 'interop', version: '1.0.0' })
await client.connect(transport)

const { tools } = await client.listTools()
console.log(JSON.stringify({ protocol: transport.protocolVersion, tools: tools.map((tool) => tool.name) }))

for await (const line of createInterface({ input: process.stdin })) {
  const request: CallToolRequest['params'] = JSON.parse(line)
  const result = await client.callTool(request).catch((error: unknown) => ({ exception: String(error) }))
  console.log(JSON.stringify(result))
}
await client.close()
