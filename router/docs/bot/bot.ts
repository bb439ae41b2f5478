// A WhatsApp bot that answers customers with a language model, and calls for a person when it can't help.
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

import { Client, type ClientOptions, GatewayError, verifyWebhook } from './session-manager.ts'

type Message = {
  id: string
  chat: string
  timestamp: string
  type?: string
  from: string
  from_me: boolean
  name?: string | null
  is_group: boolean
  origin?: string
  text?: string | null
  display_text: string
  reactions?: { from: string; from_me: boolean; emoji: string; timestamp: string }[]
  revoked?: object | null
  view_once?: boolean
  history?: boolean
  missed?: boolean
  auto_reply?: boolean
  bot_paused_until?: string
}
type Burst = { chat: string; is_group: boolean; messages: Message[] }
type Envelope<Name, Payload> = { id: string; event: Name; cliente_id: number; payload: Payload }
type BurstEvent = Envelope<'message.burst', Burst>
type ChangeEvent = Envelope<'message.edited' | 'message.reaction', Message & { refers_to?: { id: string } }>
type PersonEvent = Envelope<'chat.needs_person', { chat: string; reason: string }>
type Content = string | { type: string; text?: string }[]
type Opened = { text: string; items: { name: string; quantity: number }[] }
type CallOptions = { body?: object; key?: string } & Pick<ClientOptions, 'retrySeconds' | 'beforeRetry'>

const env = process.env
const handover = '[PERSON]'
const silence = '[NOTHING]'
const prompt = `You answer the customers of a small shop on WhatsApp. Be brief, and reply once to the conversation as it stands.
Lines in brackets describe what isn't text. You can't see photos or files, so don't guess what they show.
In a group, answer only the last message, which is addressed to you.
If nothing needs to be said, such as after thanks, write only ${silence}.
If the customer wants a person, or you can't help, say that a colleague will answer, and end with ${handover}.`

// Translate these two: the bot's only fixed reply, and the words that call for a person without asking the model.
const fallback = env.BOT_FALLBACK || 'A colleague will answer you soon.'
const personWords = (env.BOT_PERSON_WORDS ?? 'human,real person,to a person,with a person,an agent').split(',')

const patience = Number(env.BOT_PATIENCE ?? 120) // How many seconds a customer waits for a model that is down.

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
    text = (await compose(account, burst, id, seen)) || handover
    messages = await readChat(account, burst)
  } while (customersWords(burst, messages) !== customersWords(burst, seen))

  if (text !== silence) {
    const message = text.replaceAll(handover, '').replaceAll(silence, '').trim() || fallback
    const question = burst.messages[burst.messages.length - 1]
    const reply_to = burst.is_group ? { id: question.id, sender: question.from } : undefined
    const body = { to: burst.chat, message, reply_to, markdown: true, unless_bot_paused: true }
    await whatsapp(account, 'POST /send', { body, key: id, beforeRetry: () => readChat(account, burst) })
  }
  if (text.includes(handover)) {
    await whatsapp(account, `PUT /chats/${burst.chat}/bot-pause`, { body: { minutes: 60, needs_person: true } })
  }
  await whatsapp(account, `POST /chats/${burst.chat}/read`, { body: {} })
}

/** Answers an edit that no reply has followed, or a reaction to the shop's last reply. */
async function answerChange(event: ChangeEvent): Promise<void> {
  const change = event.payload
  const isReaction = event.event === 'message.reaction'
  const latest = await latestMessages(event.cliente_id, change.chat)
  const target = latest.find(m => m.id === change.refers_to?.id)
  if (change.from_me || !target || target.from_me !== isReaction) return

  const later = until(latest, m => m === target).reverse()
  const replies = later.filter(m => m.from_me && !m.auto_reply && m.origin !== 'outbox' && m.origin !== 'automatic')
  if (replies.some(m => isReaction || m.timestamp >= change.timestamp)) return

  const between = later.filter(m => m.from === change.from && m.timestamp < change.timestamp)
  await answer({ ...event, event: 'message.burst', payload: { ...change, messages: [target, ...between] } })
}

/** Returns the messages that arrived last, in reverse order. One that was recovered after a newer one says so. */
async function latestMessages(account: number, chat: string): Promise<Message[]> {
  const latest = (await whatsapp(account, `GET /chats/${chat}/messages?limit=20`)).messages as Message[]
  return latest.map((m, i) => {
    const newer = latest.slice(i).filter(other => other.timestamp > m.timestamp).length
    if (!newer || !m.missed || m.from_me) return m
    return { ...m, display_text: `[Arrived late, written ${m.timestamp}, before ${newer} of the messages above]\n${m.display_text}` }
  })
}

/** Returns the chat as it is now, ending with the burst's messages. */
async function readChat(account: number, burst: Burst): Promise<Message[]> {
  const latest = await latestMessages(account, burst.chat)
  const isMember = (m: Message) => burst.messages.some(member => member.id === m.id)
  if (!burst.is_group && until(latest, isMember).some(getsOwnReply)) throw new NoReplyNeeded()

  const members = burst.messages.map(member => latest.find(m => m.id === member.id) ?? member)
  const messages = [...latest.filter(m => !isMember(m)).reverse(), ...members].flatMap(withReactions)
  if (until([...addressed(burst, messages)].reverse(), m => m.from_me).every(m => m.revoked)) throw new NoReplyNeeded()
  return messages
}

/** Returns a message and, if it is the shop's, the customers' reactions in the form of messages. */
function withReactions(m: Message): Message[] {
  const reactions = (m.reactions ?? []).filter(r => m.from_me && !r.from_me)
  return [m, ...reactions.map(r => ({ ...r, id: m.id, chat: m.chat, is_group: m.is_group, display_text: `[Reaction: ${r.emoji}]` }))]
}

/** Reports whether a later burst will answer the message. One without a type couldn't be decrypted. */
function getsOwnReply(m: Message): boolean {
  return Boolean(m.type) && !(m.from_me || m.history || m.bot_paused_until || m.revoked)
}

/** Leaves out a group's other messages, which must not delay the reply. */
function addressed(burst: Burst, messages: Message[]): Message[] {
  return burst.is_group ? messages.slice(-burst.messages.length) : messages
}

function customersWords(burst: Burst, messages: Message[]): string {
  return addressed(burst, messages).filter(m => !m.from_me).map(m => m.display_text).join('\n')
}

function until(messages: Message[], isEnd: (m: Message) => boolean): Message[] {
  const end = messages.findIndex(isEnd)
  return end < 0 ? messages : messages.slice(0, end)
}

/** Holds when the model was first asked about each recent event, which may be long after the customer wrote. */
const firstAttempts = new Map<string, number>()

/** Asks the model. Shows "typing…" only if it is at work on a new burst, and not at each retry in an outage. */
async function compose(account: number, burst: Burst, eventId: string, messages: Message[]): Promise<string> {
  const started = firstAttempts.get(eventId) ?? Date.now()
  firstAttempts.set(eventId, started)
  if (firstAttempts.size > 1000) firstAttempts.delete([...firstAttempts.keys()][0])

  const age = Date.now() - started
  const work = complete(account, burst, messages).catch(error => {
    if (error instanceof Unavailable && age < patience * 1000) throw error
    console.error('The model has failed:', error)
    return handover
  })

  if (age < 10_000 && (await Promise.race([work, sleep(1000, null)])) === null) {
    await show(account, burst, 'typing')
    await Promise.allSettled([work])
    await show(account, burst, 'paused')
  }
  return work
}

async function complete(account: number, burst: Burst, messages: Message[]): Promise<string> {
  // Some chat templates require that the turns alternate, and begin with the user's.
  const turns = [{ role: 'system', content: `${prompt}\nIt is now ${new Date()}.` }]
  if (messages[0].from_me) turns.push({ role: 'user', content: '[No earlier messages]' })

  let wantsPerson = false
  for (const message of messages) {
    const role = message.from_me ? 'assistant' : 'user'
    const speaker = message.is_group && role === 'user' ? `[From ${message.name || 'a member'}, ${message.from.split('@')[0]}]\n` : ''
    const isBystander = message.is_group && message.from !== messages[messages.length - 1].from // Their voice notes stay on the server.
    const ownWords = message.is_group && message.from_me && message.text // The model would imitate the line about its quote.
    const content = ownWords || speaker + (isBystander ? message.display_text : await describe(account, message))
    if (role === 'assistant' && !message.auto_reply) wantsPerson = false
    else if (getsOwnReply(message) && addressed(burst, messages).includes(message)) wantsPerson ||= asksForPerson(content)

    const last = turns[turns.length - 1]
    if (last.role === role) last.content += '\n' + content
    else turns.push({ role, content })
  }

  return wantsPerson ? handover : onlyAnswer((await model(turns)) ?? '')
}

/** Looks for whole words, except in the lines in brackets, which may quote the shop. */
function asksForPerson(text: string): boolean {
  const written = onlyWords(text.replace(/^\[.*]$/gm, ''))
  return personWords.map(onlyWords).some(words => words && ` ${written} `.includes(` ${words} `))
}

function onlyWords(text: string): string {
  return text.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, ' ').trim()
}

/** Removes a model's reasoning, which may lack either of its tags, and any emphasis around a marker. */
function onlyAnswer(content: Content): string {
  const text = typeof content === 'string' ? content : content.filter(part => part.type === 'text').map(part => part.text).join('')
  return text
    .replace(/<(think|thinking|thought)>.*?(<\/\1>|$)/gis, '')
    .replace(/^.*<\/(think|thinking|thought)>/is, '')
    .replace(/[*_`]*(\[(PERSON|NOTHING)])[*_`.]*/g, '$1')
    .trim()
}

/** Holds recent transcripts and carts, which each later turn needs again. */
const cache = new Map<string, string>()

/** Returns a message's display_text, with the words of a voice note or the items of a cart. */
async function describe(account: number, m: Message): Promise<string> {
  if (m.revoked || m.view_once || !(m.type === 'voice' || m.type === 'order')) return m.display_text

  try {
    const key = [account, m.chat, m.id].join()
    const content = cache.get(key) ?? (await openMessage(account, m))
    if (cache.size >= 1000) cache.clear()
    cache.set(key, content)
    return `${m.display_text}\n${content}`
  } catch (error) {
    // One bad file must not block its chat.
    console.error("A message can't be opened:", error)
    return `${m.display_text}\n[It can't be opened. Ask for it as text.]`
  }
}

async function openMessage(account: number, m: Message): Promise<string> {
  const part = m.type === 'voice' ? 'transcript' : 'order'
  const route = `GET /messages/${encodeURIComponent(m.id)}/${part}?chat=${m.chat}`
  const { text, items } = (await whatsapp(account, route, { retrySeconds: 15, beforeRetry: onlyInOutage })) as Opened
  if (m.type === 'voice') return text || '[Silence]'
  return items.map(item => `${item.quantity} x ${item.name}`).join('\n')
}

function onlyInOutage(error: GatewayError): void {
  if ([424, 429].includes(error.status)) throw error // The customer shouldn't wait for a transcription that has failed.
}

async function show(account: number, burst: Burst, state: 'typing' | 'paused'): Promise<void> {
  const body = { state, unless_bot_paused: true, seconds: state === 'typing' ? 60 : undefined }
  await whatsapp(account, `POST /chats/${burst.chat}/typing`, { body })
}

async function whatsapp(account: number, route: string, { body, key, ...retries }: CallOptions = {}): Promise<Record<string, unknown>> {
  const [method, path] = route.split(' ')
  const options = { account, key: env.GATEWAY_KEY, headers: { Prefer: 'wait=20' }, retrySeconds: 45, ...retries }
  return new Client(env.GATEWAY_URL ?? '', options).request(method, path, body, { idempotencyKey: key }).catch(error => {
    if (error.code === 'IDEMPOTENCY_KEY_REUSED') return {} // The burst has its reply already.
    if (['BOT_PAUSED', 'RECIPIENT_OPTED_OUT', 'ACCOUNT_SUSPENDED'].includes(error.code)) throw new NoReplyNeeded()
    throw error.temporary ? new Unavailable(String(error)) : error
  })
}

async function model(turns: object[]): Promise<Content | null> {
  const unreachable = (cause: unknown) => Promise.reject(new Unavailable('The model is unreachable', { cause }))
  const headers = { Authorization: `Bearer ${env.MODEL_KEY ?? ''}`, 'Content-Type': 'application/json' }
  const body = JSON.stringify({ model: env.CHAT_MODEL, messages: turns })
  const signal = AbortSignal.timeout(40_000)
  const response = await fetch(env.MODEL_URL + '/chat/completions', { method: 'POST', headers, body, signal }).catch(unreachable)
  const text = await response.text().catch(unreachable)
  if (response.status === 429 || response.status >= 500) throw new Unavailable(`${response.status} ${text}`)

  if (!response.ok) throw new Error(text)
  return JSON.parse(text).choices[0].message.content
}

const secret = env.BOT_SECRET
if (!secret) throw new Error('BOT_SECRET is not set')

createServer(async (request, response) => {
  try {
    const body = await buffer(request)
    const event = verifyWebhook<BurstEvent | ChangeEvent | PersonEvent | { event: 'message' }>(body, request.headers, secret)
    if (event.event === 'message') return response.writeHead(400).end('The webhook needs the field burst')
    if (event.event === 'message.burst') await answer(event)
    if (event.event === 'message.edited' || event.event === 'message.reaction') await answerChange(event)
    if (event.event === 'chat.needs_person' && event.payload.reason === 'turn_limit') {
      await whatsapp(event.cliente_id, 'POST /send', { body: { to: event.payload.chat, message: fallback }, key: event.id })
    }
    response.writeHead(204).end()
  } catch (error) {
    if (error instanceof NoReplyNeeded) return response.writeHead(204).end()
    if (error instanceof GatewayError && error.code === 'INVALID_SIGNATURE') return response.writeHead(401).end(error.message)
    console.error(error)
    response.writeHead(error instanceof Unavailable ? 503 : 500).end(String(error)) // The burst is delivered again.
  }
}).listen(Number(env.BOT_PORT ?? 8080), '127.0.0.1')
