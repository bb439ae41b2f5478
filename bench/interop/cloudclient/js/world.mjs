// HTTP clients for the test environment that ../run.go starts: the emulator's phones and the product's native API.

// LIMIT is the timeout for every wait, in milliseconds. It is generous because the machine may be busy.
const LIMIT = 30_000

export const given = JSON.parse(process.env.WORLD)

export function must(holds, what) {
  if (!holds) throw new Error(what)
}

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

// call returns the response's status and decoded JSON body.
async function call(method, url, body, headers = {}) {
  const answer = await fetch(url, {
    method, headers: { ...headers, 'content-type': 'application/json' }, body: body && JSON.stringify(body), signal: AbortSignal.timeout(LIMIT)
  })
  const text = await answer.text()
  return { status: answer.status, body: text && JSON.parse(text) }
}

// product calls the product's native API with the operator key.
export const product = (method, path, body) =>
  call(method, given.api + path, body, { 'x-api-key': given.operator, 'x-cliente-id': String(given.cliente) })

async function emulator(method, path, body) {
  const answer = await call(method, given.emulator + path, body)
  must(answer.status < 300, `${method} ${path}: ${answer.status} ${JSON.stringify(answer.body)}`)
  return answer.body
}

// ana is a contact who chats with the product's account.
export const ana = {
  number: '5491100000001',
  begin: () => emulator('POST', '/phones', { number: ana.number, name: 'Ana' }),
  write: message => emulator('POST', `/phones/${ana.number}/messages`, { to: given.number, ...message }).then(a => a.id),
  react: (id, emoji) => emulator('POST', `/phones/${ana.number}/react`, { id, emoji }),
  // shows waits until her phone shows a matching message.
  shows: (what, fits) => until(`the phone shows ${what}`, async () => (await emulator('GET', `/phones/${ana.number}/inbox`)).find(fits)),
  // sees waits for a read receipt for one of her messages.
  sees: id => until('a read mark', async () =>
    (await emulator('GET', '/events?since=0')).find(e => e.kind === 'receipt' && e.id === id && e.number === given.number && e.detail === 'read'))
}
