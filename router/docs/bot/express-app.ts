// Confirms each message that a webhook brings to /whatsapp. Save it beside session-manager.ts, and run:
//
//   npm init -y && npm pkg set type=module && npm install express typescript @types/express @types/node
//   npx tsc --init && npx tsc
//   GATEWAY_URL=http://127.0.0.1:3001 GATEWAY_KEY=… WEBHOOK_SECRET=whsec_… node express-app.js
import express from 'express'

import { Client, GatewayError, type IncomingEvent, type OutgoingMessage, verifyWebhook } from './session-manager.js'

const { GATEWAY_URL: url, GATEWAY_KEY: key, WEBHOOK_SECRET: secret, PORT: port = 8080 } = process.env
if (!url || !secret) throw new Error('Set GATEWAY_URL and WEBHOOK_SECRET')
const app = express()

// The signature needs the raw body, so this route comes before express.json(). An event can exceed Express's default limit of 100 kB.
app.post('/whatsapp', express.raw({ type: '*/*', limit: '5mb' }), async (request, response) => {
  let event: IncomingEvent
  try {
    event = verifyWebhook<IncomingEvent>(request.body ?? '', request.headers, secret)
  } catch (error) {
    if (!(error instanceof GatewayError)) throw error
    return response.status(401).send(error.message)
  }

  if (event.event !== 'message' || event.payload.is_group || event.payload.history) return response.sendStatus(204)

  const { chat, text, type, media } = event.payload
  const client = new Client<OutgoingMessage>(url, { account: event.cliente_id, key, retrySeconds: 5 })
  try {
    const content = media?.url ? `${(await client.download(media.url)).length} bytes` : text || type
    await client.send({ to: chat, message: `Received: ${content}` }, { idempotencyKey: event.id })
    return response.sendStatus(204)
  } catch (error) {
    // These get no reply, so the event is done.
    if (error instanceof GatewayError && ['RECIPIENT_OPTED_OUT', 'ACCOUNT_SUSPENDED'].includes(error.code)) return response.sendStatus(204)

    // Express would respond with the error's own status. After a 500, the event is delivered again, and the key prevents a second reply.
    console.error(error)
    return response.sendStatus(500)
  }
})

app.use(express.json())
app.listen(Number(port), '127.0.0.1')
