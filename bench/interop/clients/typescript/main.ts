// Uses the API through the client that @hey-api/openapi-ts generated. See ../clients.go for the other side of the exchange.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer, json } from 'node:stream/consumers'

import { client } from './generated/client.gen.js'
import { formDataBodySerializer } from './generated/client/index.js'
import { createWebhook, deleteWebhook, getMedia, send } from './generated/index.js'
import type { Event, IncomingMessagePayload, SendErrors, SendFileForm, SendResponses } from './generated/index.js'

/** Accepts all events at the server, and resolves to the first incoming message. */
function firstMessage(server: Server): Promise<IncomingMessagePayload> {
  return new Promise(resolve => {
    server.on('request', async (request, response) => {
      const event = (await json(request)) as Event
      response.writeHead(204).end()
      if (event.event === 'message') resolve(event.payload) // compiles only if the name narrows the payload's type
    })
  })
}

const { NODE_URL: baseUrl, API_KEY: auth, RECIPIENT: to } = process.env
assert(to)
client.setConfig({ baseUrl, auth })

const server = createServer().listen(0, '127.0.0.1')
await once(server, 'listening')
const received = firstMessage(server)
const { port } = server.address() as AddressInfo
const { data: webhook } = await createWebhook({ body: { url: `http://127.0.0.1:${port}/` }, throwOnError: true })

const { error } = await send({ body: { to: '5491199999999', message: 'Hello' } })
assert(typeof error === 'object') // a proxy's error is a string
assert.equal(error.code, 'NOT_ON_WHATSAPP')

const { data: text } = await send({ body: { to, message: 'Hello from TypeScript' }, throwOnError: true })

// The generated send function takes only JSON, so a form goes through the client's post method.
const file = new File([new Uint8Array(await buffer(process.stdin))], 'invoice.pdf')
const form: SendFileForm = { to, type: 'document', file, reply_to: text.message_id }
await client.post<SendResponses, SendErrors, true>({
  url: '/send',
  body: form,
  ...formDataBodySerializer,
  headers: { 'Content-Type': null },
  security: [{ scheme: 'bearer', type: 'http' }],
  throwOnError: true,
})

const reply = await received
assert.equal(reply.phone, to)
assert.equal(reply.media?.filename, 'signed.pdf')
assert.equal(reply.reply_to?.id, undefined)

const { data: download } = await getMedia({ path: { id: reply.id }, parseAs: 'blob', throwOnError: true })
assert(download instanceof Blob)
process.stdout.write(new Uint8Array(await download.arrayBuffer()))

await deleteWebhook({ path: { id: webhook.id }, throwOnError: true })
server.close()
server.closeAllConnections()
