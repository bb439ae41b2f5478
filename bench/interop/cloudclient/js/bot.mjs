// A typical Chat SDK bot. Only apiUrl differs from a bot for Meta's Cloud API.
import { createMemoryState } from '@chat-adapter/state-memory'
import { createWhatsAppAdapter } from '@chat-adapter/whatsapp'
import { Chat, ConsoleLogger } from 'chat'
import { createServer } from 'node:http'

// adapterFor returns the client for an account. It requires a loopback apiUrl, because the adapter's default is Meta's server.
export function adapterFor({ apiUrl, ...rest }) {
  if (new URL(apiUrl).hostname !== '127.0.0.1') throw new Error(`${apiUrl} is not this machine`)
  return createWhatsAppAdapter({ apiUrl, logger: new ConsoleLogger('silent'), ...rest })
}

// startBot serves a bot's webhook on loopback. heard collects the messages, as { thread, message }, and the SDK's other events.
export async function startBot(account) {
  const bot = new Chat({ userName: 'bot', logger: 'silent', state: createMemoryState(), adapters: { whatsapp: adapterFor(account) } })
  const heard = { messages: [], reactions: [], actions: [] }
  bot.onDirectMessage((thread, message) => { heard.messages.push({ thread, message }) })
  bot.onReaction(event => { heard.reactions.push(event) })
  bot.onAction(event => { heard.actions.push(event) })
  const server = createServer(async (request, response) => {
    const { method, url, headers } = request
    const parts = []
    for await (const part of request) parts.push(part)
    const body = method === 'GET' ? undefined : Buffer.concat(parts)
    const answer = await bot.webhooks.whatsapp(new Request(new URL(url, 'http://127.0.0.1'), { method, headers, body }))
    response.writeHead(answer.status).end(await answer.text())
  })
  await new Promise(resolve => server.listen(0, '127.0.0.1', resolve))
  return { bot, heard, url: `http://127.0.0.1:${server.address().port}/webhooks/whatsapp` }
}
