// A WhatsApp bot that answers texts and voice notes with a language model.
import { createHmac, timingSafeEqual } from 'node:crypto'
import { createServer } from 'node:http'
import { buffer } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'

type Message = { timestamp: string; type: string; from_me: boolean; text: string | null; media: { url: string | null } | null }
type BurstEvent = { id: string; event: string; cliente_id: number; payload: { chat: string; text: string; messages: Message[] } }
type Completion = { choices: { message: { content: string | null } }[] }

const env = process.env
const prompt = 'You answer the customers of a small shop on WhatsApp. Be brief.'
const fallback = 'Sorry, I have no answer to that.'

async function answer({ id, cliente_id: account, payload: burst }: BurstEvent): Promise<void> {
  await whatsapp(account, `/chats/${burst.chat}/typing`, { state: 'typing', seconds: 60 })

  const voices = burst.messages.flatMap(m => (m.type === 'voice' && m.media?.url) || [])
  const spoken = await Promise.all(voices.map(async url => transcribe(await whatsapp(account, url))))
  const question = [burst.text, ...spoken].filter(Boolean).join('\n') || '(a message without text)'

  const history: Message[] = JSON.parse(await (await whatsapp(account, `/chats/${burst.chat}/messages?limit=20`)).text()).messages
  const earlier = history.filter(m => m.text && (m.from_me || m.timestamp < burst.messages[0].timestamp)).reverse()
  const turns = earlier.map(m => ({ role: m.from_me ? 'assistant' : 'user', content: m.text }))
  const messages = [{ role: 'system', content: prompt }, ...turns, { role: 'user', content: question }]
  const request = new Blob([JSON.stringify({ model: env.CHAT_MODEL, messages })], { type: 'application/json' })
  const { choices } = await model<Completion>('/chat/completions', request)

  const message = choices[0].message.content || fallback
  await whatsapp(account, '/send', { to: burst.chat, message, markdown: true, unless_bot_paused: true }, id)
}

/** Calls the gateway, and retries for long enough to outlast a failover. */
async function whatsapp(account: number, path: string, body?: object, key = ''): Promise<Blob> {
  const all = { 'X-Cliente-Id': String(account), 'X-API-Key': env.GATEWAY_KEY ?? '', 'Idempotency-Key': key, Prefer: 'wait=20' }
  const request = { method: body ? 'POST' : 'GET', headers: Object.entries(all).filter(([, value]) => value), body: JSON.stringify(body) }
  for (const deadline = Date.now() + 45_000; Date.now() < deadline; await sleep(1000)) {
    const response = await fetch(new URL(path, env.GATEWAY_URL), request).catch(error => console.error(error))
    const content = await response?.blob().catch(error => console.error(error))
    if (!response || !content || [429, 502, 503, 504].includes(response.status)) continue
    // With these codes, a person has taken over, the burst has its reply already, or the customer wants none.
    if (response.ok || /BOT_PAUSED|IDEMPOTENCY_KEY_REUSED|RECIPIENT_OPTED_OUT/.test(await content.text())) return content
    throw new Error(await content.text())
  }
  throw new Error(`${path} timed out`)
}

async function transcribe(voice: Blob): Promise<string> {
  const form = new FormData()
  form.set('model', env.VOICE_MODEL ?? '')
  form.set('file', voice, 'voice.ogg')
  return (await model<{ text: string }>('/audio/transcriptions', form)).text.replaceAll('[BLANK_AUDIO]', '').trim()
}

async function model<Result>(path: string, body: Blob | FormData): Promise<Result> {
  const response = await fetch(env.MODEL_URL + path, { method: 'POST', headers: { Authorization: `Bearer ${env.MODEL_KEY ?? ''}` }, body })
  const result = (await response.json()) as Result & { error?: unknown }
  if (!response.ok || result.error) throw new Error(JSON.stringify(result)) // whisper.cpp reports errors with status 200.
  return result
}

const secret = env.BOT_SECRET
if (!secret) throw new Error('BOT_SECRET is not set')

createServer(async (request, response) => {
  try {
    const body = await buffer(request)
    const expected = Buffer.from('sha256=' + createHmac('sha256', secret).update(body).digest('hex'))
    const signature = Buffer.from(String(request.headers['x-hub-signature-256']))
    if (signature.length !== expected.length || !timingSafeEqual(signature, expected)) return response.writeHead(401).end()

    const event: BurstEvent = JSON.parse(body.toString())
    if (event.event === 'message') return response.writeHead(400, 'The webhook needs the field burst').end()
    if (event.event === 'message.burst') await answer(event)
    response.writeHead(204).end()
  } catch (error) {
    console.error(error)
    response.writeHead(500).end() // The burst is delivered again.
  }
}).listen(Number(env.BOT_PORT ?? 8080), '127.0.0.1')
