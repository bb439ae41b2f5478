// Receives webhooks and prints one JSON line per request, with either the event's text or the reason its signature was rejected. The only
// argument is the path of a file that contains the webhook secret.
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { Webhook } from 'standardwebhooks'

const server = createServer(async (request, response) => {
  const parts = []
  for await (const part of request) parts.push(part)
  let said
  try {
    const event = new Webhook(readFileSync(process.argv[2], 'utf8')).verify(Buffer.concat(parts), request.headers)
    said = { id: request.headers['webhook-id'], text: event.payload.text }
  } catch (error) {
    said = { id: request.headers['webhook-id'], refused: String(error.message || error) }
  }
  process.stdout.write(JSON.stringify(said) + '\n')
  response.writeHead(said.refused === undefined ? 204 : 503).end()
})
server.listen(0, '127.0.0.1', () => process.stdout.write(`ready listen=127.0.0.1:${server.address().port}\n`))
