// A client for session-manager, for Node.js 20 or later. Your node has its guide at /manual/clients. License: Apache-2.0.
/// <reference types="node" />
import { createHmac, randomUUID, timingSafeEqual } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'

export type Fields = Record<string, unknown>
export type Sent = Fields & { message_id: string }
export type WebhookEvent = { id: string; event: string; timestamp: string; cliente_id: number; payload: Fields }
export type RequestOptions = { idempotencyKey?: string | undefined }
export type ClientOptions = {
  account?: number | string | undefined
  key?: string | undefined
  /** How long to retry after the first failure. The default is 60. */
  retrySeconds?: number | undefined
  /** The timeout of one attempt. */
  timeoutSeconds?: number | undefined
  headers?: Record<string, string> | undefined
  /** Runs before each retry, and can throw to stop. */
  beforeRetry?: ((error: GatewayError) => unknown) | undefined
  /** Gets a line about each retry. The default is console.warn. */
  log?: ((line: string) => void) | undefined
}
type Reply = { status: number; headers: Headers; content: Buffer }

/** These POST routes are safe to repeat after an unknown outcome, and so are all other methods. */
const repeatablePosts = [
  // generated: repeatable
  '/api/session-manager/sessions/*/qr', '/calls/*/reject', '/channels', '/chats/*/history',
  '/chats/*/read', '/chats/*/typing', '/connect', '/contacts/check',
  '/disconnect', '/groups', '/groups/*/leave', '/groups/*/participants',
  '/groups/*/requests', '/groups/join', '/labels', '/messages/*/forward',
  '/messages/*/pin', '/messages/*/reaction', '/messages/*/recover', '/messages/*/vote',
  '/opt-outs', '/outbox', '/outbox/check', '/pairing-code',
  '/presence', '/send', '/session/link', '/session/logout',
  '/session/restart', '/session/start', '/session/stop', '/stories',
  '/webhooks/*/pause', '/webhooks/*/redrive',
  // end: repeatable
].map(route => new RegExp(`^${route.replaceAll('*', '[^/]+')}$`))

// In seconds. A node responds within 25 seconds, or within 5 minutes to a request with a file.
const timeout = 35
const fileTimeout = 330

/** A request has failed for good, or a webhook's signature is invalid. */
export class GatewayError extends Error {
  override name = 'GatewayError'
  /** 0 without a complete response. */
  status: number
  /** The API's code, or NETWORK_ERROR, UNEXPECTED_RESPONSE or INVALID_SIGNATURE. */
  code: string
  /** One of the attempts may have taken effect. */
  outcomeUnknown = false
  /** The cause may pass. */
  temporary = false
  /** In seconds. */
  retryAfter = 0
  idempotencyKey: string | undefined
  /** Without the query. */
  url = ''

  constructor(status: number, code: string, message: string) {
    super(message)
    this.status = status
    this.code = code
  }
}

/** Calls the API, and retries what is safe. With `new Client<OutgoingMessage>(…)`, the compiler checks what you send. */
export class Client<Message extends object = object> {
  readonly #url: string
  readonly #options: ClientOptions

  constructor(url: string, options: ClientOptions = {}) {
    if (!/^https?:\/\/[^/@]+(\/|$)/i.test(url)) throw new TypeError('url must start with http:// or https://, and have no user name')
    this.#url = url.replace(/\/+$/, '')
    this.#options = options
  }

  /** Sends a message with POST /send, and resolves once WhatsApp has accepted it. */
  send(message: Message, options: RequestOptions = {}): Promise<Sent> {
    return this.#call('POST', '/send', message, options, readSent)
  }

  /** Calls any JSON route. The path may have a query. A response without content yields an empty object. */
  request<Result = Fields>(method: string, path: string, body?: object, options: RequestOptions = {}): Promise<Result> {
    return this.#call(method.toUpperCase(), path, body, options, readObject) as Promise<Result>
  }

  /** Returns a file, given a message's media.url or another path. */
  download(path: string): Promise<Buffer> {
    // media.url starts with the node's --public-url, but the API key must go only to the client's own URL.
    path = path.replace(/^https?:\/\/[^?]*(?=\/messages\/[^/?]+\/media(\?|$))/i, '')
    return this.#call('GET', path.startsWith(this.#url) ? path.slice(this.#url.length) : path, undefined, {}, readFile)
  }

  async #call<T>(method: string, path: string, body: object | undefined, options: RequestOptions, read: (reply: Reply) => T): Promise<T> {
    path = path.replace(/^\/?/, '/').replaceAll('#', '%23')
    const key = method === 'GET' ? undefined : options.idempotencyKey || randomUUID()
    const hasFile = read === readFile || (body && ('file' in body || 'items' in body))
    const { retrySeconds = 60, timeoutSeconds = hasFile ? fileTimeout : timeout, beforeRetry, log = console.warn } = this.#options

    const json = body ? JSON.stringify(body, rejectBytes) : null
    // Following a redirect would give the API key to another server.
    const request: RequestInit = { method, headers: this.#headers(key), body: json, redirect: 'manual' }

    let deadline = 0
    let outcomeUnknown = false
    for (let backoff = 250; ; backoff = Math.min(2 * backoff, 4000)) {
      try {
        return read(await attempt(new Request(this.#url + path, request), timeoutSeconds))
      } catch (error) {
        if (!(error instanceof GatewayError)) throw error

        // A later rejection says nothing about an earlier attempt.
        outcomeUnknown ||= error.outcomeUnknown && method !== 'GET'
        error.outcomeUnknown = outcomeUnknown
        error.idempotencyKey = key
        error.url = this.#url + path.replace(/\?.*/, '')

        deadline ||= performance.now() + retrySeconds * 1000
        const pause = error.retryAfter * 1000 + (backoff * (1 + Math.random())) / 2
        const isSafe = !outcomeUnknown || isRepeatable(method, path)
        if (!error.temporary || !isSafe || performance.now() + pause > deadline) throw error

        log(`session-manager: retrying in ${(pause / 1000).toFixed(1)} s after ${error.code} at ${error.url}: ${error.message}`)
        await sleep(pause)
        await beforeRetry?.(error)
      }
    }
  }

  #headers(idempotencyKey: string | undefined): Headers {
    const { account, key } = this.#options
    const headers = new Headers(this.#options.headers)
    if (account !== undefined) headers.set('X-Cliente-Id', String(account))
    if (key) headers.set('X-API-Key', key)
    if (idempotencyKey) {
      headers.set('Idempotency-Key', idempotencyKey)
      headers.set('Content-Type', 'application/json')
    }
    return headers
  }
}

/** Returns the event in a webhook's raw body. Throws a GatewayError unless one of the secrets has signed it recently. */
export function verifyWebhook<Event = WebhookEvent>(
  body: Uint8Array | string,
  headers: Headers | Record<string, string | string[] | undefined>,
  secret: string | string[],
  toleranceSeconds = 300,
): Event {
  if (!(typeof body === 'string' || ArrayBuffer.isView(body)) || secret === undefined) {
    throw new TypeError("verifyWebhook needs the body before it is parsed, and the webhook's secret")
  }

  const header = (name: string) =>
    String((headers instanceof Headers ? headers.get(name) : Object.entries(headers).find(([n]) => n.toLowerCase() === name)?.[1]) ?? '')
  const timestamp = header('webhook-timestamp')
  if (!/^\d+$/.test(timestamp) || Math.abs(Date.now() / 1000 - Number(timestamp)) > toleranceSeconds) {
    throw new GatewayError(0, 'INVALID_SIGNATURE', "webhook-timestamp is missing, or too far from this machine's time")
  }

  const signatures = header('webhook-signature').split(' ').map(signature => Buffer.from(signature)) // A rotation has two.
  for (const candidate of [secret].flat()) {
    const key = Buffer.from(candidate.replace(/^whsec_/, ''), 'base64')
    const digest = createHmac('sha256', key).update(`${header('webhook-id')}.${timestamp}.`).update(body).digest('base64')
    const expected = Buffer.from(`v1,${digest}`)
    if (key.length > 0 && signatures.some(signature => signature.length === expected.length && timingSafeEqual(signature, expected))) {
      return JSON.parse(Buffer.from(body).toString())
    }
  }
  throw new GatewayError(0, 'INVALID_SIGNATURE', "The signature doesn't match the secret and the raw body")
}

/** Keeps JSON.stringify from writing a file as a list of numbers. A Buffer has converted itself by now, so this reads the original. */
function rejectBytes(this: Fields, name: string, value: unknown): unknown {
  const original = this[name]
  if (ArrayBuffer.isView(original) || original instanceof ArrayBuffer || original instanceof Blob) {
    throw new TypeError(`JSON can't hold the bytes in ${name}; pass a file as buffer.toString('base64')`)
  }
  return value
}

function isRepeatable(method: string, path: string): boolean {
  return method !== 'POST' || repeatablePosts.some(route => route.test(path.replace(/\?.*/, '')))
}

async function attempt(request: Request, seconds: number): Promise<Reply> {
  const response = await fetch(request, { signal: AbortSignal.timeout(Math.ceil(seconds * 1000)) }).catch(throwNetworkError)
  const content = Buffer.from(await response.arrayBuffer().catch(throwNetworkError))

  const reply = { status: response.status, headers: response.headers, content }
  if (!response.ok) throw failure(reply)

  const ignored = response.headers.get('X-Ignored-Fields')
  if (ignored) process.emitWarning(`session-manager ignored these fields: ${ignored}`)
  return reply
}

function throwNetworkError(thrown: Error & { cause?: { code?: string; message?: string } }): never {
  const code = thrown.cause?.code ?? ''
  const isBadCertificate = /CERT|UNABLE_TO_VERIFY/.test(code)

  const error = new GatewayError(0, 'NETWORK_ERROR', thrown.cause?.message || code || thrown.message)
  error.outcomeUnknown = !isBadCertificate && !['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT'].includes(code)
  error.temporary = !isBadCertificate
  throw error
}

function parse(content: Buffer): Fields | undefined {
  try {
    const value = JSON.parse(content.toString())
    return value && typeof value === 'object' && !Array.isArray(value) ? value : undefined
  } catch {
    return undefined
  }
}

function readFile(reply: Reply): Buffer {
  return reply.content
}

function readObject(reply: Reply): Fields {
  const result = [202, 204].includes(reply.status) && reply.content.length === 0 ? {} : parse(reply.content)
  if (!result) throw failure(reply)
  return result
}

function readSent(reply: Reply): Sent {
  const result = readObject(reply)
  if (!('message_id' in result)) throw failure(reply)
  return result as Sent
}

function failure({ status, headers, content }: Reply): GatewayError {
  const fields = parse(content)
  const code = fields?.ok === false ? fields.error : fields?.error === true && fields.code

  let error: GatewayError
  if (status >= 400 && typeof code === 'string') {
    error = new GatewayError(status, code, String(fields?.message ?? ''))
    error.outcomeUnknown = status >= 500 && status !== 503
    error.temporary = [429, 503, 504].includes(status) || fields?.retryable === true || code === 'QR_NOT_AVAILABLE'
  } else {
    // A proxy may have passed the request on, even if it responds with 503.
    const isCut = status < 300 && !fields && /json/.test(headers.get('Content-Type') ?? '')
    error = new GatewayError(status, 'UNEXPECTED_RESPONSE', `HTTP ${status} ${JSON.stringify(content.toString('utf8', 0, 200))}`)
    error.outcomeUnknown = status < 300 || status >= 500
    error.temporary = status === 429 || status >= 502 || isCut
  }

  const after = headers.get('Retry-After') ?? '0'
  error.retryAfter = /^\d+$/.test(after) ? Number(after) : Math.max(0, (Date.parse(after) - Date.now()) / 1000) || 0
  return error
}

/** The body of POST /send. Your node describes the fields of this and the following types at /docs. */
export type OutgoingMessage = { to: string | number } & Optional<SendOptions> & (
  | ({ message: string } & Optional<{ type: 'text'; link_preview: boolean | LinkPreview; choices: Choices }>)
  | ({ type: FileType; file: FileSource } & Optional<FileLabels & FileOptions>)
  | ({ type: 'album'; items: AlbumItem[] } & Optional<{ convert: boolean }>)
  | ({ type: 'location'; latitude: number; longitude: number } & Optional<{ name: string; address: string }>)
  | { type: 'contact'; contacts: Card[] }
  | { type: 'poll'; poll: { name: string; options: string[] } & Optional<{ selectable: number; multiple: boolean }> }
)
type Optional<T> = { [Name in keyof T]?: T[Name] | null | undefined }
type SendOptions = {
  reply_to: string | ({ id: string } & Optional<{ sender: string; text: string }>)
  mentions: string[] | string
  typing_ms: number
  expires_in_seconds: 0 | 86400 | 604800 | 7776000
  callback_data: string
  by_person: boolean
  markdown: boolean
  unless_bot_paused: boolean
  default_country: string
}
type LinkPreview = Optional<{ url: string; title: string; description: string; image: string | Optional<{ url: string; data: string }> }>
type Choices = { kind: 'buttons' | 'list'; options: Choice[] } & Optional<{ native: boolean }>
type Choice = { id: string; title: string } & Optional<{ description: string }>
type FileType = 'image' | 'video' | 'gif' | 'video_note' | 'document' | 'sticker' | 'audio' | 'voice' | 'auto'
type FileLabels = { mimetype: string; filename: string }
type FileOptions = { caption: string; view_once: boolean; convert: boolean; choices: Choices }
type FileOfMessage = { message_id: string } & Optional<{ chat: string | number; sender: string }>
type FileSource = ({ url: string } | { data: string } | { media_id: string } | FileOfMessage) & Optional<FileLabels>
type AlbumItem = { type: 'image' | 'video'; file: FileSource } & Optional<{ caption: string }>
type Card = ({ name: string; phone: string } & Optional<{ organization: string }>) | ({ vcard: string } & Optional<{ name: string }>)

/** For `verifyWebhook<IncomingEvent>(…)`. Check `event` first, because a webhook can get other events too, such as webhook.test. */
export type IncomingEvent = Omit<WebhookEvent, 'event' | 'payload'> & (
  | { event: 'message'; payload: ReceivedMessage }
  | { event: 'message.burst'; payload: Sender & { text: string; display_text?: string; messages: ReceivedMessage[] } }
)
export type ReceivedMessage = Sender & {
  id: string
  type: string
  timestamp: string
  from_me: boolean
  offline: boolean
  text: string | null
  caption: string | null
  mentions: string[]
  reply_to: { id: string; sender: string | null; text: string | null; status?: boolean } | null
  media: Media | null
  source?: 'api' | 'phone'
  origin?: 'phone' | 'person' | 'api' | 'outbox' | 'automatic'
  location?: { latitude: number; longitude: number; name: string | null; address: string | null }
  contacts?: { name: string; phone: string | null; vcard: string }[]
  poll?: { name: string; options: string[]; selectable: number }
  choice?: { kind: string; id: string; title: string; description: string; message_id: string }
  buttons?: ({ type: string; title: string } & Some<'id' | 'description' | 'section' | 'url' | 'phone' | 'code', string>)[]
  form?: { name: string; response_json: string }
  order?: Price & { id: string; title: string; item_count: number }
  product?: Price & { id: string; title: string; description?: string; retailer_id?: string; url?: string }
  payment?: Price
  event?: { name: string; description?: string; starts_at?: string; ends_at?: string; link?: string; canceled?: boolean }
  invite?: { chat: string; name: string; code?: string; expires_at?: string }
  referral?: Some<'ctwa_clid' | 'source_id' | 'source_type' | 'source_url' | 'title' | 'body' | 'thumbnail_url', string>
  link_preview?: { url: string; title?: string; description?: string }
} & Some<'display_text' | 'account_phone' | 'bot_paused_until' | 'sent_by' | 'callback_data' | 'reason' | 'album' | 'disappears_at', string>
  & Some<'history' | 'full_history' | 'missed' | 'auto_reply' | 'broadcast' | 'view_once' | 'forwarded', boolean>
  & Some<'history_ack' | 'forwarding_score', number>
type Some<Names extends string, Value> = { [Name in Names]?: Value }
type Sender = { chat: string; from: string; phone: string | null; lid: string | null; name: string | null; is_group: boolean }
type Price = { amount?: number; currency?: string }
type Media = { type?: string; mimetype: string; filename: string | null; size: number; sha256: string; url: string | null }
  & Some<'seconds' | 'width' | 'height', number>
  & Some<'animated' | 'video_note' | 'voice' | 'view_once' | 'thumbnail', boolean>
