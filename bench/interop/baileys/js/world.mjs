// HTTP clients for the test environment that ../run.go starts: the emulator's control API and the product's nodes.

// LIMIT is the timeout for every wait, in milliseconds. It is generous because the machine may be busy.
export const LIMIT = 45_000

const given = JSON.parse(process.env.FIDELITY)

// request returns the response's headers and body. It throws on an error status.
async function request(method, url, body, headers = {}) {
  const answer = await fetch(url, {
    method,
    headers: { ...headers, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
    body: body === undefined ? undefined : JSON.stringify(body),
    signal: AbortSignal.timeout(LIMIT)
  })
  const bytes = Buffer.from(await answer.arrayBuffer())
  if (!answer.ok) {
    throw Object.assign(new Error(`${method} ${url}: ${answer.status} ${bytes.toString('utf8', 0, 300)}`), { status: answer.status })
  }
  return { headers: answer.headers, bytes }
}

async function call(method, url, body, headers) {
  const { bytes } = await request(method, url, body, headers)
  return bytes.length ? JSON.parse(bytes) : undefined
}

const control = (method, path, body) => call(method, given.emulator + path, body)

export function must(holds, what) {
  if (!holds) throw new Error(what)
}

export const textOf = message => message.conversation ?? message.extendedTextMessage?.text

// until polls ask until it returns a truthy value. Use it when there is no event to wait for.
export async function until(what, ask) {
  const deadline = Date.now() + LIMIT
  for (;;) {
    const found = await ask()
    if (found) return found
    if (Date.now() > deadline) throw new Error(`timed out after ${LIMIT / 1000} s: ${what}`)
    await new Promise(resolve => setTimeout(resolve, 25))
  }
}

class Phone {
  constructor(number) { this.number = number }
  get jid() { return `${this.number}@s.whatsapp.net` }
  do(what, body = {}) { return control('POST', `/phones/${this.number}/${what}`, body) }
  scan(qr) { return this.do('scan', { qr }) }
  unlink(device) { return this.do('unlink', { device }) }
  write(to, text) { return this.do('messages', { to, text }).then(a => a.id) }
  appState() { return control('GET', `/phones/${this.number}/app-state`) }
  inbox() { return control('GET', `/phones/${this.number}/inbox`) }
  sent() { return control('GET', `/phones/${this.number}/sent`) }
  /** @returns {Promise<any[]>} the statuses that the phone has received */
  statuses() { return control('GET', `/phones/${this.number}/statuses`) }
  /** @returns {Promise<{id: string, silence?: string}[]>} the requests for messages that the phone's linked devices have sent */
  requests() { return control('GET', `/phones/${this.number}/requests`) }
  calls() { return control('GET', `/phones/${this.number}/calls`) }
  shows(id) { return until(`phone ${this.number} shows ${id}`, async () => (await this.inbox()).find(m => m.id === id)) }
  copies(id) { return until(`phone ${this.number} knows that ${id} was sent`, async () => (await this.sent()).find(m => m.id === id)) }
}

export const world = {
  socket: given.socket,
  rootKey: Buffer.from(given.root_key, 'hex'),
  cliente: given.cliente,
  number: given.number, // phone number of the product's account
  moving: given.moving, // state directory and chat partners of the account to import
  files: Object.fromEntries(Object.entries(given.files).map(([type, data]) => [type, Buffer.from(data, 'base64')])),

  phone: number => new Phone(number),
  async newPhone(number, name = `phone ${number}`) {
    await control('POST', '/phones', { number, name })
    return new Phone(number)
  },
  group: (subject, members) => control('POST', '/groups', { subject, members }).then(a => a.jid),
  changeGroup: (jid, change) => control('PATCH', `/groups/${jid}`, change),
  // lids returns the LIDs of a group's members, keyed by phone number.
  lids: async jid => Object.fromEntries((await control('GET', `/groups/${jid}`)).participants.map(p => [p.phone, p.lid])),
  devices: () => control('GET', '/devices'),
  stats: () => control('GET', '/stats'),
  events: (since = 0) => control('GET', `/events?since=${since}`),
  fault: fault => control('POST', '/faults', fault),
  noFaults: () => control('DELETE', '/faults'),
  dropFiles: () => control('DELETE', '/media'), // WhatsApp deletes media after a few weeks

  // event waits for a matching referee event with a sequence number above since.
  event: (what, fits, since = 0) => until(what, async () => (await world.events(since)).find(fits)),
  // queued returns the number of stanzas that a device has not acknowledged.
  async queued(device) { return (await world.devices()).find(d => d.device === device)?.queued },

  // product is the account that the product runs. Requests go to the nodes round-robin. A message counts as received once the account has
  // sent a receipt for it.
  product: {
    turn: 0,
    call(method, path, body, ask = call) {
      const node = given.nodes[world.product.turn++ % given.nodes.length]
      return ask(method, node + path, body, { 'x-cliente-id': String(given.cliente) })
    },
    send: (to, message) => world.product.write({ to, message }),
    write: body => world.product.call('POST', '/send', body).then(a => a.message_id), // sends any message type
    // file downloads a message's file from the product and returns the headers and body.
    file: id => world.product.call('GET', `/messages/${id}/media`, undefined, request),
    // lists waits until the product lists the message in the chat and the message matches fits.
    lists: (chat, id, what = 'it', fits = () => true) => until(`the product lists ${what} of ${id}`, async () =>
      (await world.product.call('GET', `/chats/${chat}/messages`)).messages.find(m => m.id === id && fits(m))),
    status: () => world.product.call('GET', '/status'),
    received: (id, since = 0) => world.event(`the product has ${id}`,
      e => e.kind === 'receipt' && e.id === id && e.number === given.number && e.detail !== 'retry', since)
  }
}
