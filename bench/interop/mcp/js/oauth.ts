// Like main.ts, but signs in with OAuth, and refreshes its token for each call. The argument is the callback.
import { createInterface } from 'node:readline'

import { type OAuthClientProvider, UnauthorizedError } from '@modelcontextprotocol/sdk/client/auth.js'
import { Client } from '@modelcontextprotocol/sdk/client/index.js'
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js'
import type { OAuthTokens } from '@modelcontextprotocol/sdk/shared/auth.js'
import type { CallToolRequest } from '@modelcontextprotocol/sdk/types.js'

const { MCP_URL, API_KEY } = process.env
const callback = process.argv[2]
if (!MCP_URL || !API_KEY || !callback) throw new Error('MCP_URL, API_KEY and a callback are required')

const saved: { code: string; verifier: string; tokens?: OAuthTokens } = { code: '', verifier: '' }
const authProvider: OAuthClientProvider = {
  redirectUrl: callback,
  clientMetadata: { redirect_uris: [callback] },
  clientInformation: () => ({ client_id: 'assistant', client_secret: API_KEY }),
  tokens: () => saved.tokens,
  saveTokens(tokens) {
    saved.tokens = tokens
  },
  codeVerifier: () => saved.verifier,
  saveCodeVerifier(verifier) {
    saved.verifier = verifier
  },
  async redirectToAuthorization(url) {
    const response = await fetch(url, { redirect: 'manual' })
    saved.code = new URL(response.headers.get('Location') ?? '').searchParams.get('code') ?? ''
  },
}

// The first connection ends at the redirect, where an application would wait for its user.
const info = { name: 'interop', version: '1.0.0' }
const first = new StreamableHTTPClientTransport(new URL(MCP_URL), { authProvider })
await new Client(info).connect(first).catch((error: unknown) => {
  if (!(error instanceof UnauthorizedError)) throw error
})
await first.finishAuth(saved.code)

const client = new Client(info)
await client.connect(new StreamableHTTPClientTransport(new URL(MCP_URL), { authProvider }))
const { tools } = await client.listTools()
console.log(JSON.stringify({ tools: tools.map((tool) => tool.name) }))

for await (const line of createInterface({ input: process.stdin })) {
  const request: CallToolRequest['params'] = JSON.parse(line)
  if (saved.tokens) saved.tokens.access_token = 'expired' // this client refreshes after a 401
  console.log(JSON.stringify(await client.callTool(request)))
}
await client.close()
