// The world that the checks act in, as the driver (../run.go) made it: the emulator's control API and the
// product's nodes, both by HTTP alone.

// LIMIT is how long anything may take that merely has to happen, in ms: the machine may be busy.
export const LIMIT = 45_000

const given = JSON.parse(process.env.FIDELITY)

// request returns the answer's headers, and its bytes.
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

// until asks again and again, for what has no events to wait on.
export async function until(what, ask) {
  const deadline = Date.now() + LIMIT
  for (;;) {
    const found = await ask()
    if (found) return found
    if (Date.now() > deadline) throw new Error(`not in ${LIMIT / 1000} s: ${what}`)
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
  inbox() { return control('GET', `/phones/${this.number}/inbox`) }
  sent() { return control('GET', `/phones/${this.number}/sent`) }
  calls() { return control('GET', `/phones/${this.number}/calls`) }
  shows(id) { return until(`phone ${this.number} shows ${id}`, async () => (await this.inbox()).find(m => m.id === id)) }
  copies(id) { return until(`phone ${this.number} knows that ${id} was sent`, async () => (await this.sent()).find(m => m.id === id)) }
}

export const world = {
  socket: given.socket,
  rootKey: Buffer.from(given.root_key, 'hex'),
  cliente: given.cliente,
  number: given.number, // of the cliente's phone
  moving: given.moving, // of the account that moves: its directory, and whom it chats with
  files: Object.fromEntries(Object.entries(given.files).map(([type, data]) => [type, Buffer.from(data, 'base64')])),

  phone: number => new Phone(number),
  async newPhone(number, name = `phone ${number}`) {
    await control('POST', '/phones', { number, name })
    return new Phone(number)
  },
  group: (subject, members) => control('POST', '/groups', { subject, members }).then(a => a.jid),
  changeGroup: (jid, change) => control('PATCH', `/groups/${jid}`, change),
  // lids are the members' LIDs, by number.
  lids: async jid => Object.fromEntries((await control('GET', `/groups/${jid}`)).participants.map(p => [p.phone, p.lid])),
  devices: () => control('GET', '/devices'),
  stats: () => control('GET', '/stats'),
  events: (since = 0) => control('GET', `/events?since=${since}`),
  fault: fault => control('POST', '/faults', fault),
  noFaults: () => control('DELETE', '/faults'),
  dropFiles: () => control('DELETE', '/media'), // as WhatsApp does after some weeks

  // event waits for an event of the referee that fits, after number since.
  event: (what, fits, since = 0) => until(what, async () => (await world.events(since)).find(fits)),
  // queued is how many stanzas wait to be acknowledged by a device.
  async queued(device) { return (await world.devices()).find(d => d.device === device)?.queued },

  // product is the cliente's session: a send goes through the nodes in turn, and what it has received is
  // what it has acknowledged.
  product: {
    turn: 0,
    call(method, path, body, ask = call) {
      const node = given.nodes[world.product.turn++ % given.nodes.length]
      return ask(method, node + path, body, { 'x-cliente-id': String(given.cliente) })
    },
    send: (to, message) => world.product.write({ to, message }),
    write: body => world.product.call('POST', '/send', body).then(a => a.message_id), // of any type
    // file returns the headers and the bytes with which the product serves a message's file.
    file: id => world.product.call('GET', `/messages/${id}/media`, undefined, request),
    // lists waits until the product lists a message of a chat, and it fits.
    lists: (chat, id, what = 'it', fits = () => true) => until(`the product lists ${what} of ${id}`, async () =>
      (await world.product.call('GET', `/chats/${chat}/messages`)).messages.find(m => m.id === id && fits(m))),
    status: () => world.product.call('GET', '/status'),
    received: (id, since = 0) => world.event(`the product has ${id}`,
      e => e.kind === 'receipt' && e.id === id && e.number === given.number && e.detail !== 'retry', since)
  }
}
