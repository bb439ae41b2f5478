// The world that the checks act in, as the driver (../run.go) made it: the emulator's phones, and the product's own API.

// LIMIT is how long anything may take that merely has to happen, in ms: the machine may be busy.
const LIMIT = 30_000

export const given = JSON.parse(process.env.WORLD)

export function must(holds, what) {
  if (!holds) throw new Error(what)
}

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

// call returns the status of an answer and its JSON.
async function call(method, url, body, headers = {}) {
  const answer = await fetch(url, {
    method, headers: { ...headers, 'content-type': 'application/json' }, body: body && JSON.stringify(body), signal: AbortSignal.timeout(LIMIT)
  })
  const text = await answer.text()
  return { status: answer.status, body: text && JSON.parse(text) }
}

// product asks the product's own API for something, as its operator.
export const product = (method, path, body) =>
  call(method, given.api + path, body, { 'x-api-key': given.operator, 'x-cliente-id': String(given.cliente) })

async function emulator(method, path, body) {
  const answer = await call(method, given.emulator + path, body)
  must(answer.status < 300, `${method} ${path}: ${answer.status} ${JSON.stringify(answer.body)}`)
  return answer.body
}

// ana is a person who writes to the product's account.
export const ana = {
  number: '5491100000001',
  begin: () => emulator('POST', '/phones', { number: ana.number, name: 'Ana' }),
  write: message => emulator('POST', `/phones/${ana.number}/messages`, { to: given.number, ...message }).then(a => a.id),
  react: (id, emoji) => emulator('POST', `/phones/${ana.number}/react`, { id, emoji }),
  // shows waits until her phone shows a message that fits.
  shows: (what, fits) => until(`the phone shows ${what}`, async () => (await emulator('GET', `/phones/${ana.number}/inbox`)).find(fits)),
  // sees waits until her phone is told that a message of hers was read.
  sees: id => until('a read mark', async () =>
    (await emulator('GET', '/events?since=0')).find(e => e.kind === 'receipt' && e.id === id && e.number === given.number && e.detail === 'read'))
}
