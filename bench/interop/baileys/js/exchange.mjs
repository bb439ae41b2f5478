// Checks for files and other non-text messages between a companion, phones and the product.
import { downloadMediaMessage, normalizeMessageContent } from '@whiskeysockets/baileys'
import { createHash, randomBytes } from 'node:crypto'
import { must, textOf, until, world } from './world.mjs'

const VOICE = 'audio/ogg; codecs=opus'

// Each entry has the type in the product's API, the MIME type that recipients see, and a function that builds the Baileys content.
const types = [
  ['image', 'image/jpeg', data => ({ image: data, caption: 'mirá' })],
  ['video', 'video/mp4', data => ({ video: data, caption: 'mirá' })],
  ['voice', VOICE, data => ({ audio: data, ptt: true, mimetype: VOICE, seconds: 2 })],
  ['sticker', 'image/webp', data => ({ sticker: data })],
  ['document', 'application/pdf', data => ({ document: data, mimetype: 'application/pdf', fileName: 'informe.pdf', caption: 'mirá' })]
]

const fileOf = type => world.files[type] ?? randomBytes(500_000)
const hasCaption = type => ['image', 'video', 'document'].includes(type)

export async function filesWithPhones(companion, ana, beto) {
  const file = randomBytes(1 << 20)
  const sent = await beto.shows(await companion.send(beto.jid, { document: file, fileName: 'a.bin', mimetype: 'application/octet-stream' }))
  const sum = createHash('sha256').update(file).digest('hex')
  must(sent.file.sha256 === sum && !sent.file.problem, `phone ${beto.number} found ${JSON.stringify(sent.file)}`)
  const { id } = await beto.do('messages', { to: companion.number, type: 'video', file: { data: file.toString('base64') } })
  const m = await companion.received(id)
  must((await downloadMediaMessage(m, 'buffer', {})).equals(file), 'the downloaded file differs')
  await ana.shows(id) // the phone has downloaded the file
  await world.dropFiles()
  const gone = await downloadMediaMessage(m, 'buffer', {}).catch(error => error)
  must(gone.output?.statusCode === 410, `downloading a deleted file: got ${gone}, want 410`)
  must((await downloadMediaMessage(await companion.sock.updateMediaMessage(m), 'buffer', {})).equals(file), 'the re-uploaded file differs')
}

export async function filesOfTheProduct(companion) {
  const own = world.phone(world.number)
  for (const [type, mimetype] of types) {
    const data = fileOf(type)
    const file = { data: data.toString('base64'), ...(type === 'document' ? { filename: 'informe.pdf', mimetype } : {}) }
    const id = await world.product.write({ to: companion.number, type, file, ...(hasCaption(type) ? { caption: 'mirá' } : {}) })
    const m = await companion.received(id)
    const [says] = Object.values(normalizeMessageContent(m.message)).filter(part => part?.directPath)
    must((await downloadMediaMessage(m, 'buffer', {})).equals(data), `${type}: the downloaded file differs`)
    must(says.mimetype === mimetype && Boolean(says.ptt) === (type === 'voice'), `${type}: ${JSON.stringify(says)}`)
    must((says.caption ?? '') === (hasCaption(type) ? 'mirá' : ''), `${type}: its caption is ${says.caption}`)
    must(type !== 'document' || says.fileName === 'informe.pdf', `its name is ${says.fileName}`)
    const copy = await own.copies(id)
    must(!copy.problem && !copy.file.problem, `${type}: the sender's phone reports ${copy.problem} ${copy.file.problem}`)
  }
}

export async function filesForTheProduct(companion) {
  for (const [type, mimetype, content] of types) {
    const data = fileOf(type)
    const id = await companion.send(world.phone(world.number).jid, content(data))
    const m = await world.product.lists(companion.number, id)
    must(m.type === type && (m.caption ?? '') === (hasCaption(type) ? 'mirá' : ''), `${type}: ${JSON.stringify(m)}`)
    const { headers, bytes } = await world.product.file(id)
    must(bytes.equals(data), `${type}: the served file differs`)
    must(headers.get('content-type') === mimetype, `${type}: served as ${headers.get('content-type')}`)
    const name = headers.get('content-disposition')
    must(type !== 'document' || name === 'attachment; filename=informe.pdf', `its name is served as ${name}`)
  }
}

const place = { latitude: -34.5, longitude: -58.25, name: 'acá' }
const baileysPlace = { degreesLatitude: place.latitude, degreesLongitude: place.longitude, name: place.name }
const isThere = l => Object.entries(place).every(([name, value]) => l?.[name] === value)
const caro = '5491100000003'
const vcard = `BEGIN:VCARD\nVERSION:3.0\nFN:Caro\nTEL;type=CELL;waid=${caro}:+${caro}\nEND:VCARD`
const options = ['hoy', 'nunca']

export async function messagesOfTheProduct(companion) {
  const send = async body => {
    const m = await companion.received(await world.product.write({ to: companion.number, ...body }))
    return normalizeMessageContent(m.message)
  }
  const { locationMessage: there } = await send({ type: 'location', ...place })
  must(Object.entries(baileysPlace).every(([name, value]) => there?.[name] === value), JSON.stringify(there))
  const { contactMessage: card } = await send({ type: 'contact', contacts: [{ name: 'Caro', phone: caro }] })
  must(card?.displayName === 'Caro' && card.vcard.includes(`waid=${caro}:`), JSON.stringify(card))
  const asked = await send({ type: 'poll', poll: { name: 'cuándo', options } })
  const poll = asked.pollCreationMessage ?? asked.pollCreationMessageV3
  must(poll?.name === 'cuándo' && poll.options.map(o => o.optionName).join() === options.join(), JSON.stringify(asked))
  must(poll.selectableOptionsCount === 1 && asked.messageContextInfo?.messageSecret?.length === 32, JSON.stringify(asked))

  const id = await world.product.send(companion.number, 'a corregir')
  await companion.received(id)
  const about = (what, find) => companion.until(what, () => companion.messages().map(m => normalizeMessageContent(m.message)).find(find))
  const act = (method, path, body) => world.product.call(method, `/messages/${id}${path}`, body)
  await act('POST', '/reaction', { chat: companion.number, emoji: '👍' })
  await about('a reaction', m => m.reactionMessage?.key.id === id && m.reactionMessage.text === '👍')
  await act('POST', '/reaction', { chat: companion.number, emoji: '' })
  await about('no reaction', m => m.reactionMessage?.key.id === id && m.reactionMessage.text === '')
  await act('PUT', '', { chat: companion.number, message: 'corregido' })
  await about('an edit', m => m.protocolMessage?.key?.id === id && textOf(m.protocolMessage.editedMessage) === 'corregido')
  await act('DELETE', `?chat=${companion.number}`)
  await about('the revocation', m => m.protocolMessage?.key?.id === id && !m.protocolMessage.editedMessage)
}

export async function messagesForTheProduct(companion) {
  const own = world.phone(world.number)
  const send = async content => world.product.lists(companion.number, await companion.send(own.jid, content))
  const there = await send({ location: baileysPlace })
  must(there.type === 'location' && isThere(there.location), JSON.stringify(there))
  const card = await send({ contacts: { displayName: 'Caro', contacts: [{ displayName: 'Caro', vcard }] } })
  must(card.type === 'contact' && card.contacts[0].name === 'Caro' && card.contacts[0].phone === caro, JSON.stringify(card))
  for (const selectable of [1, 2]) {
    const { poll } = await send({ poll: { name: 'cuándo', values: options, selectableCount: selectable } })
    must(poll.name === 'cuándo' && poll.options.join() === options.join() && poll.selectable === selectable, JSON.stringify(poll))
  }

  const { id } = await send({ text: 'a corregir' })
  const key = { remoteJid: own.jid, fromMe: true, id }
  await companion.send(own.jid, { react: { text: '👍', key } })
  await world.product.lists(companion.number, id, 'a reaction', m => m.reactions.some(r => r.emoji === '👍'))
  await companion.send(own.jid, { react: { text: '', key } })
  await world.product.lists(companion.number, id, 'no reaction', m => m.reactions.length === 0)
  await companion.send(own.jid, { text: 'corregido', edit: key })
  await world.product.lists(companion.number, id, 'the edit', m => m.edited?.text === 'corregido')
  await companion.send(own.jid, { delete: key })
  await world.product.lists(companion.number, id, 'the revocation', m => m.revoked)
}

export async function messagesForAPhone(companion, beto) {
  const id = await companion.text(beto.jid, 'a corregir')
  const key = { remoteJid: beto.jid, fromMe: true, id }
  const becomes = (what, fits) => until(`phone ${beto.number} shows ${what}`, async () =>
    (await beto.inbox()).some(m => m.id === id && fits(m)))
  await becomes('it', m => m.text === 'a corregir')
  await companion.send(beto.jid, { react: { text: '👍', key } })
  await becomes('a reaction', m => m.reactions?.some(r => r.from === companion.number && r.emoji === '👍'))
  await companion.send(beto.jid, { react: { text: '', key } })
  await becomes('no reaction', m => m.reactions?.length === 0)
  await companion.send(beto.jid, { text: 'corregido', edit: key })
  await becomes('the edit', m => m.edited && m.text === 'corregido')
  await companion.send(beto.jid, { delete: key })
  await becomes('the revocation', m => m.revoked && m.text === '')

  const send = async content => beto.shows(await companion.send(beto.jid, content))
  const there = await send({ location: baileysPlace })
  must(there.type === 'location' && isThere(there.location), JSON.stringify(there))
  const card = await send({ contacts: { displayName: 'Caro', contacts: [{ displayName: 'Caro', vcard }] } })
  must(card.type === 'contact' && card.contacts[0].name === 'Caro', JSON.stringify(card))
  const { type, poll } = await send({ poll: { name: 'cuándo', values: options, selectableCount: 1 } })
  must(type === 'poll' && poll.name === 'cuándo' && poll.options.join() === options.join(), JSON.stringify(poll))
  const answer = await beto.write(companion.number, 'a citar')
  const quoted = await companion.received(answer)
  const m = await companion.sock.sendMessage(beto.jid, { text: 'citado' }, { quoted })
  must((await beto.shows(m.key.id)).reply_to?.id === answer, 'the reply does not quote the message')
}
