// A companion is a linked device run by unmodified Baileys. It keeps its state in memory and logs its events for checks to wait on.
import './strict.mjs'
import {
  default as makeWASocket, BufferJSON, Curve, decryptPollVote, DisconnectReason, initAuthCreds, proto,
  WA_CERT_DETAILS
} from '@whiskeysockets/baileys'
import { LIMIT, world } from './world.mjs'

export { Curve, decryptPollVote, DisconnectReason, WA_CERT_DETAILS }

// The client version that the emulator treats as current.
const VERSION = [2, 3000, 2000000000]

const silent = { level: 'silent', child: () => silent, trace() {}, debug() {}, info() {}, warn() {}, error() {}, fatal() {} }

// A reference to an app state snapshot names no host, so Baileys requests it from WhatsApp's default media host. dispatcher sends those
// requests to the emulator instead.
const dispatcher = {
  /**
   * @param {{origin: string | URL}} request
   * @param {object} handler
   * @returns {boolean}
   */
  dispatch(request, handler) {
    const isWhatsApp = new URL(request.origin).hostname.endsWith('.whatsapp.net')
    const origin = isWhatsApp ? `http://${new URL(world.socket).host}` : request.origin
    return globalThis[Symbol.for('undici.globalDispatcher.1')].dispatch({ ...request, origin }, handler)
  }
}

// Keys is an in-memory key store. Like a store on disk, it returns copies.
class Keys {
  constructor() { this.kept = new Map() }
  async get(type, ids) {
    const out = {}
    for (const id of ids) {
      const raw = this.kept.get(`${type}/${id}`)
      if (raw === undefined) continue
      const value = JSON.parse(raw, BufferJSON.reviver)
      // A protobuf message turns its bytes into base64 in JSON. Baileys' own store converts them back in the same way.
      out[id] = type === 'app-state-sync-key' ? proto.Message.AppStateSyncKeyData.fromObject(value) : value
    }
    return out
  }
  async set(data) {
    for (const [type, entries] of Object.entries(data)) {
      for (const [id, value] of Object.entries(entries)) {
        if (value === null || value === undefined) this.kept.delete(`${type}/${id}`)
        else this.kept.set(`${type}/${id}`, JSON.stringify(value, BufferJSON.replacer))
      }
    }
  }
  // forget deletes all entries of a type, such as all Signal sessions.
  forget(type) {
    for (const key of [...this.kept.keys()]) if (key.startsWith(`${type}/`)) this.kept.delete(key)
  }
}

export class Companion {
  // If copy is given, the companion clones that state and acts as a second process of the same device.
  constructor(number, copy) {
    this.number = number
    this.keys = copy ? copy.keys : new Keys()
    this.creds = copy ? JSON.parse(JSON.stringify(copy.creds, BufferJSON.replacer), BufferJSON.reviver) : initAuthCreds()
    this.log = []
    this.sent = new Map()
    this.waiting = new Set()
    this.sockets = 0
    this.stanzas = [] // raw message and receipt stanzas, in order of arrival
  }

  get device() { return this.creds.me?.id }

  // connect opens a socket. It reconnects when the server asks for a restart, which Baileys leaves to the application.
  connect() {
    const turn = ++this.sockets
    const sock = makeWASocket({
      auth: { creds: this.creds, keys: this.keys },
      version: this.version ?? VERSION,
      waWebSocketUrl: world.socket,
      logger: silent,
      options: { dispatcher },
      shouldSyncHistoryMessage: () => false,
      getMessage: async key => this.sent.get(key.id),
      markOnlineOnConnect: false,
      appStateMacVerification: { patch: true, snapshot: true }, // off by default in Baileys
      retryRequestDelayMs: 10,
      transactionOpts: { maxCommitRetries: 10, delayBetweenTriesMs: 10 },
      ...this.config
    })
    this.sock = sock
    for (const tag of ['message', 'receipt']) {
      sock.ws.on(`CB:${tag}`, stanza => { this.stanzas.push(stanza); this.wake() })
    }
    sock.ev.process(events => {
      if (events['creds.update']) Object.assign(this.creds, events['creds.update'])
      for (const [name, data] of Object.entries(events)) this.log.push({ name, data, turn })
      const closed = events['connection.update']?.connection === 'close' && events['connection.update'].lastDisconnect
      if (closed && closed.error?.output?.statusCode === DisconnectReason.restartRequired) this.connect()
      this.wake()
    })
    return this
  }

  wake() { for (const look of this.waiting) look() }

  // until waits for find to return a truthy value for the log entries starting at index from, and resolves to that value.
  until(what, find, from = 0) {
    return new Promise((resolve, reject) => {
      const look = () => {
        let found
        try { found = find(this.log.slice(from)) } catch (error) { done(); return reject(error) }
        if (found) { done(); resolve(found) }
      }
      const timer = setTimeout(() => { done(); reject(new Error(`${this.number}: timed out after ${LIMIT / 1000} s: ${what}; ${this.seen()}`)) }, LIMIT)
      const done = () => { clearTimeout(timer); this.waiting.delete(look) }
      this.waiting.add(look)
      look()
    })
  }

  // update waits for a matching connection.update event.
  update(what, fits, from = 0) {
    return this.until(what, log => log.find(e => e.name === 'connection.update' && fits(e.data))?.data, from)
  }

  opened(from = 0) { return this.update('an open connection', u => u.connection === 'open', from) }

  // closed waits for the connection to close and returns the status code.
  async closed(from = 0) {
    const end = await this.update('the end of the connection', u => u.connection === 'close', from)
    return end.lastDisconnect?.error?.output?.statusCode
  }

  qr() { return this.update('a QR code', u => u.qr).then(u => u.qr) }

  // messages returns the received messages that were decrypted, without stubs.
  messages(from = 0) {
    return this.log.slice(from).filter(e => e.name === 'messages.upsert').flatMap(e => e.data.messages)
      .filter(m => m.message && !m.messageStubType)
  }

  stanza(id) { return this.stanzas.find(n => n.tag === 'message' && n.attrs.id === id) }

  received(id, from = 0) {
    return this.until(`message ${id}`, () => this.messages(from).find(m => m.key.id === id))
  }

  // delivered waits for a delivery receipt for a sent message.
  delivered(id) { return this.receipt(id, [undefined, 'inactive']) }

  // receipt waits for a receipt of one of the given types for a sent message. It reads raw stanzas because Baileys' event is unreliable:
  // when two receipts arrive close together, it may report only the one from the account's own phone.
  receipt(id, types) {
    const ids = n => [n.attrs.id, ...(n.content?.[0]?.content ?? []).map(item => item.attrs?.id)]
    return this.until(`a receipt of ${id}`, () => this.stanzas.some(n =>
      n.tag === 'receipt' && ids(n).includes(id) && types.includes(n.attrs.type)))
  }

  async send(to, content) {
    const m = await this.sock.sendMessage(to, content)
    this.sent.set(m.key.id, m.message)
    return m.key.id
  }

  text(to, text) { return this.send(to, { text }) }

  async end() {
    const sock = this.sock
    this.sock = undefined
    if (sock) await sock.end(undefined)
  }

  seen() {
    return 'last events: ' + (this.log.slice(-12).map(e => e.name === 'connection.update'
      ? `${e.name} ${JSON.stringify({ ...e.data, qr: undefined, lastDisconnect: e.data.lastDisconnect?.error?.message })}`
      : e.name).join('; ') || 'none')
  }
}

// paired links a new companion to a phone and waits for it to log in. state is the initial auth state; the default is a new one in
// memory. config overrides options of the socket.
export async function paired(number, state, config) {
  const c = Object.assign(new Companion(number, state), { config }).connect()
  const device = (await world.phone(number).scan(await c.qr())).device
  await c.opened()
  if (c.device !== device) throw new Error(`the companion's device is ${c.device}, but the phone linked ${device}`)
  // Wait for the history sync to finish. Baileys saves its Signal sessions only after a message is sent, so decrypting a message from the
  // phone during a send would reuse a key.
  await c.until('the last history chunk', () => c.messages().some(m =>
    m.message.protocolMessage?.historySyncNotification?.syncType === proto.HistorySync.HistorySyncType.NON_BLOCKING_DATA))
  return c
}
