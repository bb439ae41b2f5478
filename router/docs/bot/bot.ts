// A WhatsApp bot that answers customers with a language model, and calls for a person when it can't help.
import { createHmac, timingSafeEqual } from 'node:crypto'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

type Message = {
  id: string
  chat: string
  timestamp: string
  type?: string
  from_me: boolean
  origin?: string
  display_text: string
  media: { url: string | null } | null
  revoked?: object | null
  view_once?: boolean
  history?: boolean
  bot_paused_until?: string
}
type Burst = { chat: string; messages: Message[] }
type BurstEvent = { id: string; event: 'message.burst'; cliente_id: number; payload: Burst }
type EditEvent = { id: string; event: 'message.edited'; cliente_id: number; payload: Message & { refers_to: { id: string } } }
type Completion = { choices: { message: { content: string | null } }[] }
type CallOptions = { body?: object; key?: string; seconds?: number; beforeRetry?: () => Promise<unknown> }

const env = process.env
const handover = '[PERSON]'
const prompt = `You answer the customers of a small shop on WhatsApp. Be brief, and reply once to the conversation as it stands.
Lines in brackets describe what isn't text. You can't see photos or files, so don't guess what they show.
If the customer wants a person, or you can't help, say that a colleague will answer, and end with ${handover}.`
const fallback = 'A colleague will answer you soon.'

/** The burst is finished without a reply. */
class NoReplyNeeded extends Error {}

/** A service is down, so the burst has to wait. */
class Unavailable extends Error {}

async function answer({ id, cliente_id: account, payload: burst }: BurstEvent): Promise<void> {
  await show(account, burst, 'paused') // This shows nothing, but fails if the bot may not reply.

  // The customer may write, edit or delete while the model is writing.
  let messages = await readChat(account, burst)
  let seen: Message[]
  let text: string
  do {
    seen = messages
    text = (await compose(account, burst, seen)) || handover
    messages = await readChat(account, burst)
  } while (customersWords(messages) !== customersWords(seen))

  const body = { to: burst.chat, message: text.replaceAll(handover, '').trim() || fallback, markdown: true, unless_bot_paused: true }
  await whatsapp(account, 'POST /send', { body, key: id, beforeRetry: () => readChat(account, burst) })
  if (text.includes(handover)) {
    await whatsapp(account, `PUT /chats/${burst.chat}/bot-pause`, { body: { minutes: 60, needs_person: true } })
  }
}

/** Answers again if the customer has edited a message after the bot's last reply. A burst covers any other edit. */
async function answerEdit({ id, cliente_id, payload: edit }: EditEvent): Promise<void> {
  const latest = await latestMessages(cliente_id, edit.chat)
  const at = latest.findIndex(m => m.id === edit.refers_to.id)
  if (edit.from_me || at < 0 || latest[0].origin !== 'api' || latest[0].timestamp >= edit.timestamp) return

  const messages = latest.slice(0, at + 1).filter(m => !m.from_me).reverse()
  await answer({ id, event: 'message.burst', cliente_id, payload: { chat: edit.chat, messages } })
}

async function latestMessages(account: number, chat: string): Promise<Message[]> {
  return JSON.parse(await (await whatsapp(account, `GET /chats/${chat}/messages?limit=20`)).text()).messages
}

/** Returns the chat as it is now, ending with the burst's messages. */
async function readChat(account: number, burst: Burst): Promise<Message[]> {
  const latest = await latestMessages(account, burst.chat)
  const isMember = (m: Message) => burst.messages.some(member => member.id === m.id)
  if (until(latest, isMember).some(getsOwnReply)) throw new NoReplyNeeded()

  const members = burst.messages.map(member => latest.find(m => m.id === member.id) ?? member)
  const messages = [...latest.filter(m => !isMember(m)).reverse(), ...members]
  if (until([...messages].reverse(), m => m.from_me).every(m => m.revoked)) throw new NoReplyNeeded()
  return messages
}

/** Reports whether a later burst will answer the message. One without a type couldn't be decrypted. */
function getsOwnReply(m: Message): boolean {
  return Boolean(m.type) && !(m.from_me || m.history || m.bot_paused_until || m.revoked)
}

function customersWords(messages: Message[]): string {
  return messages.filter(m => !m.from_me).map(m => m.display_text).join('\n')
}

function until(messages: Message[], isEnd: (m: Message) => boolean): Message[] {
  const end = messages.findIndex(isEnd)
  return end < 0 ? messages : messages.slice(0, end)
}

/** Asks the model. Shows "typing…" only if it is at work on a fresh message, and not at each retry in an outage. */
async function compose(account: number, burst: Burst, messages: Message[]): Promise<string> {
  const age = Date.now() - Date.parse(messages[messages.length - 1].timestamp)
  const work = complete(account, messages)
  if (age < 10_000 && (await Promise.race([work, sleep(1000, null)])) === null) {
    await show(account, burst, 'typing')
    await Promise.allSettled([work])
    await show(account, burst, 'paused')
  }
  return work
}

async function complete(account: number, messages: Message[]): Promise<string> {
  // Some chat templates require that the turns alternate, and begin with the user's.
  const turns = [{ role: 'system', content: prompt }]
  if (messages[0].from_me) turns.push({ role: 'user', content: '[No earlier messages]' })

  for (const message of messages) {
    const role = message.from_me ? 'assistant' : 'user'
    const content = await describe(account, message)
    const last = turns[turns.length - 1]
    if (last.role === role) last.content += '\n' + content
    else turns.push({ role, content })
  }

  const request = new Blob([JSON.stringify({ model: env.CHAT_MODEL, messages: turns })], { type: 'application/json' })
  const { choices } = await model<Completion>('/chat/completions', request, 40)

  // Some models think aloud before they reply, or emphasize the marker.
  return (choices[0].message.content ?? '').replace(/^.*<\/think>/s, '').trim().replace(/[*_`]*\[PERSON][*_`]*/g, handover)
}

/** Holds recent transcripts and carts, which each later turn needs again. */
const cache = new Map<string, string>()

/** Returns a message's display_text, with the words of a voice note or the items of a cart. */
async function describe(account: number, m: Message): Promise<string> {
  const voice = m.type === 'voice' && m.media?.url
  if (m.revoked || m.view_once || !(voice || m.type === 'order')) return m.display_text

  try {
    const key = [account, m.chat, m.id].join()
    const content = cache.get(key) ?? (await (voice ? transcribe(account, voice) : listCart(account, m)))
    if (cache.size >= 1000) cache.clear()
    cache.set(key, content)
    return `${m.display_text}\n${content}`
  } catch (error) {
    // One bad file must not block its chat. In an outage, the completion fails too.
    console.error("A message can't be opened:", error)
    return `${m.display_text}\n[It can't be opened. Ask for it as text.]`
  }
}

async function transcribe(account: number, url: string): Promise<string> {
  const form = new FormData()
  form.set('model', env.VOICE_MODEL ?? '')
  form.set('file', await whatsapp(account, `GET ${url}`, { seconds: 15 }), 'voice.ogg')

  const { text } = await model<{ text: string }>('/audio/transcriptions', form, 15)
  return text.replaceAll('[BLANK_AUDIO]', '').trim() || '[Silence]'
}

async function listCart(account: number, m: Message): Promise<string> {
  const cart = await whatsapp(account, `GET /messages/${encodeURIComponent(m.id)}/order?chat=${m.chat}`, { seconds: 15 })
  const items: { name: string; quantity: number }[] = JSON.parse(await cart.text()).items
  return items.map(item => `${item.quantity} x ${item.name}`).join('\n')
}

async function show(account: number, burst: Burst, state: 'typing' | 'paused'): Promise<void> {
  const body = { state, unless_bot_paused: true, seconds: state === 'typing' ? 60 : undefined }
  await whatsapp(account, `POST /chats/${burst.chat}/typing`, { body })
}

/** Calls the gateway, and retries for long enough to outlast a failover. */
async function whatsapp(account: number, route: string, { body, key = '', seconds = 45, beforeRetry }: CallOptions = {}): Promise<Blob> {
  const [method, path] = route.split(' ')
  const all = { 'X-Cliente-Id': String(account), 'X-API-Key': env.GATEWAY_KEY ?? '', 'Idempotency-Key': key, Prefer: 'wait=20' }
  const request = { method, headers: Object.entries(all).filter(([, value]) => value), body: JSON.stringify(body) }

  for (const deadline = Date.now() + seconds * 1000; Date.now() < deadline; await sleep(1000).then(beforeRetry)) {
    const response = await fetch(new URL(path, env.GATEWAY_URL), request).catch(error => console.error(error))
    const content = await response?.blob().catch(error => console.error(error))
    if (!response || !content || [429, 502, 503, 504].includes(response.status)) continue
    if (response.ok) return content

    const details = await content.text()
    if (details.includes('IDEMPOTENCY_KEY_REUSED')) return content // The burst has its reply already.
    throw /BOT_PAUSED|RECIPIENT_OPTED_OUT|ACCOUNT_SUSPENDED/.test(details) ? new NoReplyNeeded() : new Error(details)
  }
  throw new Unavailable(route)
}

async function model<Result>(path: string, body: Blob | FormData, seconds: number): Promise<Result> {
  const unreachable = (cause: unknown) => Promise.reject(new Unavailable('The model is unreachable', { cause }))
  const headers = { Authorization: `Bearer ${env.MODEL_KEY ?? ''}` }
  const signal = AbortSignal.timeout(seconds * 1000)
  const response = await fetch(env.MODEL_URL + path, { method: 'POST', headers, body, signal }).catch(unreachable)
  const text = await response.text().catch(unreachable)
  if (response.status === 429 || response.status >= 500) throw new Unavailable(`${response.status} ${text}`)

  if (!response.ok || JSON.parse(text).error) throw new Error(text) // whisper.cpp reports errors with status 200.
  return JSON.parse(text)
}

const secret = env.BOT_SECRET
if (!secret) throw new Error('BOT_SECRET is not set')

createServer(async (request, response) => {
  try {
    const body = await buffer(request)
    const expected = Buffer.from('sha256=' + createHmac('sha256', secret).update(body).digest('hex'))
    const signature = Buffer.from(String(request.headers['x-hub-signature-256']))
    if (signature.length !== expected.length || !timingSafeEqual(signature, expected)) {
      return response.writeHead(401).end("BOT_SECRET is not this webhook's secret")
    }

    const event: BurstEvent | EditEvent | { event: 'message' } = JSON.parse(body.toString())
    if (event.event === 'message') return response.writeHead(400).end('The webhook needs the field burst')
    if (event.event === 'message.burst') await answer(event)
    if (event.event === 'message.edited') await answerEdit(event)
    response.writeHead(204).end()
  } catch (error) {
    if (error instanceof NoReplyNeeded) return response.writeHead(204).end()
    console.error(error)
    response.writeHead(error instanceof Unavailable ? 503 : 500).end(String(error)) // The burst is delivered again.
  }
}).listen(Number(env.BOT_PORT ?? 8080), '127.0.0.1')
