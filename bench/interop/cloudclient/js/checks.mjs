// Checks that the product works with a client written for Meta's Cloud API. The checks run in order, and each depends on the state that
// earlier ones leave behind.
import { WhatsAppApiError } from '@chat-adapter/whatsapp'
import { Actions, Button, Card, CardText, emoji } from 'chat'
import { adapterFor, startBot } from './bot.mjs'
import { ana, given, must, product, until } from './world.mjs'

const verifyToken = 'a token of ours'
const picture = Buffer.from(given.picture, 'base64')
let account, bot, heard, url, thread, last // the bot's state; last is the last message that it sent

// next waits for an item in list and removes it.
const next = async (what, list) => {
  await until(what, () => list.length > 0)
  return list.shift()
}
const refusal = async promise => {
  const error = await promise.then(() => undefined, error => error)
  must(error instanceof WhatsAppApiError, `no WhatsAppApiError: ${error?.stack ?? error}`)
  return error
}

export const checks = [
  ['a new key has an app secret', async () => {
    const made = await product('POST', '/keys', { name: 'bot', clientes: String(given.cliente), scopes: 'read,send' })
    must(made.status === 201 && /^[0-9a-f]{64}$/.test(made.body.app_secret), `POST /keys: ${made.status}, no app secret`)
    account = { apiUrl: given.api, accessToken: made.body.key, appSecret: made.body.app_secret, phoneNumberId: String(given.cliente), verifyToken }
    await ana.begin()
  }],
  ['the webhook is verified', async () => {
    ({ bot, heard, url } = await startBot(account))
    const webhook = { url, format: 'cloud', secret: account.appSecret }
    const refused = await product('POST', '/webhooks', { ...webhook, verify_token: 'another' })
    must(refused.status === 400, `with another token: ${refused.status}`)
    const made = await product('POST', '/webhooks', { ...webhook, verify_token: verifyToken })
    must(made.status === 201, `${made.status} ${JSON.stringify(made.body)}`)
  }],
  ['an incoming text is signed', async () => {
    const forged = await fetch(url, { method: 'POST', headers: { 'x-hub-signature-256': `sha256=${'0'.repeat(64)}` }, body: '{"entry":[]}' })
    must(forged.status === 401, `the client did not reject a forged signature: ${forged.status}`)
    const id = await ana.write({ text: 'hola, ñandú 👩‍👩‍👧 <&>' })
    const got = await next('the text', heard.messages)
    thread = got.thread
    must(got.message.text === 'hola, ñandú 👩‍👩‍👧 <&>' && got.message.id === `wamid.${btoa(id)}`, `${got.message.id}: ${got.message.text}`)
    must(got.message.author.fullName === 'Ana' && got.message.author.userId === ana.number, JSON.stringify(got.message.author))
  }],
  ['a text is sent', async () => {
    last = await thread.post({ markdown: '**hola**, Ana' })
    const shown = await ana.shows('the text', m => m.text === '*hola*, Ana')
    must(last.id === `wamid.${btoa(shown.id)}`, `${last.id} is not ${shown.id}`)
  }],
  ['a reply, a reaction and a read mark', async () => {
    const id = await ana.write({ text: '¿abren hoy?' })
    const { message } = await next('the question', heard.messages)
    await thread.markAsRead(message)
    await ana.sees(id)
    await thread.reply(message, 'sí')
    await ana.shows('a reply', m => m.text === 'sí' && m.reply_to?.id === id)
    await thread.adapter.addReaction(thread.id, message.id, emoji.thumbs_up)
    await ana.shows('a reaction', m => m.type === 'reaction' && m.text === '👍')
  }],
  ['a reaction is received and removed', async () => {
    const id = atob(last.id.slice('wamid.'.length))
    for (const [given, added] of [['👍', true], ['', false]]) {
      await ana.react(id, given)
      const event = await next('a reaction', heard.reactions)
      must(event.messageId === last.id && event.added === added && event.rawEmoji === given, `${event.messageId} ${event.rawEmoji}`)
    }
  }],
  ['a file is sent', async () => {
    await thread.post({ markdown: 'mirá', files: [{ data: picture, filename: 'a.jpg', mimeType: 'image/jpeg' }] })
    const shown = await ana.shows('a picture', m => m.type === 'image')
    must(shown.caption === 'mirá' && !shown.file.problem && shown.file.size === picture.length, JSON.stringify(shown))
  }],
  // The client downloads files only from public addresses, so this check makes the same requests itself.
  ['a file is received', async () => {
    await ana.write({ type: 'image', file: { data: given.picture, mimetype: 'image/jpeg' }, caption: 'foto' })
    const { message } = await next('the picture', heard.messages)
    const [{ type, mimeType, fetchMetadata }] = message.attachments
    must(message.text === 'foto' && type === 'image' && mimeType === 'image/jpeg', JSON.stringify(message.attachments))
    const headers = { authorization: `Bearer ${account.accessToken}` }
    const about = await (await fetch(`${given.api}/v25.0/${fetchMetadata.mediaId}`, { headers })).json()
    must(new URL(about.url).origin === new URL(given.api).origin, `the client would not send its key to ${about.url}`)
    const file = await fetch(about.url, { headers })
    must(Buffer.from(await file.arrayBuffer()).equals(picture), `the downloaded file differs: ${file.status}`)
    must((await fetch(about.url)).status === 401, 'the file is served without a key')
  }],
  ['a question with buttons is answered', async () => {
    await thread.post(Card({ title: 'Turno', children: [CardText('¿Cuándo?'), Actions([
      Button({ id: 'turno', value: 'hoy', label: 'Hoy' }), Button({ id: 'turno', value: 'luego', label: 'Mañana' })])] }))
    await ana.shows('the question', m => m.text?.includes('2. Mañana'))
    await ana.write({ text: '2' })
    const { actionId, value } = await next('the choice', heard.actions)
    must(actionId === 'turno' && value === 'luego', `${actionId}: ${value}`)
  }],
  ['errors have the codes that the client expects', async () => {
    const whatsapp = bot.getAdapter('whatsapp')
    const stranger = await refusal(whatsapp.postMessage(await whatsapp.openDM('5491100000999'), 'hola'))
    must(stranger.errorCode === 131026 && stranger.status === 400 && stranger.details, stranger.message)
    const keyless = await refusal(adapterFor({ ...account, accessToken: 'another' }).postMessage(thread.id, 'hola'))
    must(keyless.errorCode === 190 && keyless.code === 'AUTH_FAILED', keyless.message)
  }]
]
