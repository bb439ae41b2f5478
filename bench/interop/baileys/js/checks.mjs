// Checks that the emulator behaves toward Baileys as WhatsApp does. The checks run in order, and each may depend on the state that
// earlier ones leave behind.
import { createHash } from 'node:crypto'
import { Companion, Curve, decryptPollVote, DisconnectReason, paired } from './companion.mjs'
import {
  filesForTheProduct, filesOfTheProduct, filesWithPhones, messagesForAPhone, messagesForTheProduct, messagesOfTheProduct
} from './exchange.mjs'
import { must, textOf, until, world } from './world.mjs'

const ANA = '5491100000001' // most checks use a companion of this phone
const BETO = '5491100000002' // a phone without companions
const CARO = '5491100000003' // another phone without companions
const DORA = '5491100000004' // requests to join a group

const OLD = [2, 3000, 1] // a client version that the "outdated" fault rejects

let ana, beto, caro, own // phones
let companion, second // linked to Ana's phone and to the product's phone, respectively
let everybody // a group

async function shown(phone, id, text) {
  const m = await phone.shows(id)
  must(m.text === text, `phone ${phone.number} shows ${JSON.stringify(m.text)} for ${id}, not ${JSON.stringify(text)}`)
  return m
}

async function got(c, id, text, from = 0) {
  const m = await c.received(id, from)
  must(textOf(m.message) === text, `${c.number} read ${JSON.stringify(m.message)} for ${id}, not ${JSON.stringify(text)}`)
  return m
}

// between runs work and returns the events that the referee recorded meanwhile.
async function between(work) {
  const before = (await world.stats()).last_event
  await work()
  return world.events(before)
}

export const checks = [
  ['Baileys verifies signatures', async () => {
    const { public: key, private: secret } = Curve.generateKeyPair()
    const said = Buffer.from('this')
    const signature = Curve.sign(secret, said)
    must(Curve.verify(key, said, signature), 'a valid signature was rejected')
    must(!Curve.verify(key, Buffer.from('that'), signature), 'an invalid signature was accepted: strict.mjs was loaded too late')
  }],

  ['an unpaired socket gets responses to pings and unknown queries', async () => {
    const c = new Companion('unpaired').connect()
    await c.qr()
    const iq = (xmlns, type, content) => c.sock.query({ tag: 'iq', attrs: { to: '@s.whatsapp.net', type, xmlns }, content })
    must((await iq('w:p', 'get')).attrs.type === 'result', 'the ping failed')
    const seen = await between(async () => {
      const refused = await iq('md', 'set', [{ tag: 'nothing_known', attrs: {} }]).catch(error => error)
      must(refused instanceof Error, 'an unknown query was not rejected')
    })
    must(seen.some(e => e.kind === 'unknown'), 'the unknown query was not recorded')
    await c.end()
  }],

  ['login faults also reject a registration, with their status code and no QR code', async () => {
    for (const [fault, code] of [[{ kind: 'outdated' }, 405], [{ kind: 'fail', code: 503 }, 503]]) {
      await world.fault({ ...fault, number: '*' })
      const c = new Companion('refused')
      c.version = OLD
      c.connect()
      const ended = await c.closed()
      must(ended === code, `${fault.kind}: ended with ${ended}, not ${code}`)
      must(!c.log.some(e => e.data.qr), `${fault.kind}: a QR code was issued`)
      await world.noFaults()
      await c.end()
    }
  }],

  ['a companion pairs by QR code, restarts and logs in', async () => {
    ana = await world.newPhone(ANA, 'Ana')
    beto = await world.newPhone(BETO, 'Beto')
    caro = await world.newPhone(CARO, 'Caro')
    own = world.phone(world.number)
    companion = await paired(ANA)
    must(companion.log.some(e => e.data.isNewLogin), 'no isNewLogin event')
    must(/^\d+:1@lid$/.test(companion.creds.me.lid), `LID ${companion.creds.me.lid}`)
  }],

  ['the phone shares the app state key and its name', async () => {
    await companion.until('key and name', () => companion.creds.myAppStateKeyId && companion.creds.me.name === 'Ana')
  }],

  ['texts to and from a phone are delivered, and copied to the sender\'s phone', async () => {
    const id = await companion.text(beto.jid, 'hola Beto')
    await shown(beto, id, 'hola Beto')
    await companion.delivered(id)
    must((await ana.copies(id)).text === 'hola Beto', 'the copy on the sender\'s phone differs')
    const back = await beto.write(ANA, 'hola Ana')
    const m = await got(companion, back, 'hola Ana')
    must(m.pushName === 'Beto', `from ${m.pushName}`)
  }],

  ['texts to and from the product are delivered', async () => {
    const id = await companion.text(own.jid, 'hola producto')
    await world.product.received(id)
    await shown(own, id, 'hola producto')
    await companion.delivered(id)
    const back = await world.product.send(ANA, 'hola compañera')
    await got(companion, back, 'hola compañera')
    await shown(ana, back, 'hola compañera')
  }],

  ['group messages from a companion, the product and a phone reach all other members', async () => {
    everybody = await world.group('todos', [ANA, world.number, BETO, CARO])
    const everywhere = async (id, text, by) => {
      for (const phone of [ana, own, beto, caro]) if (phone !== by.phone) await shown(phone, id, text)
      if (!by.companion) await got(companion, id, text)
      if (!by.product) await world.product.received(id)
    }
    await everywhere(await companion.text(everybody, 'a todos'), 'a todos', { companion: true, phone: ana })
    await everywhere(await companion.text(everybody, 'otra vez'), 'otra vez', { companion: true, phone: ana })
    await everywhere(await world.product.send(everybody, 'del producto'), 'del producto', { product: true, phone: own })
    await everywhere(await beto.write(everybody, 'del teléfono'), 'del teléfono', { phone: beto })
  }],

  ['a companion\'s group message appears as sent on its phone', async () => {
    const id = await companion.text(everybody, 'lo mío')
    const copy = await ana.copies(id)
    must(copy.text === 'lo mío', `as ${JSON.stringify(copy)}`)
    must(!(await ana.inbox()).some(m => m.id === id), 'the message is also in the inbox')
  }],

  ['a phone shows a companion\'s non-text messages, reactions, edits and revocations', () => messagesForAPhone(companion, beto)],

  ['a companion receives a phone\'s reactions, edits and revocations', async () => {
    const id = await beto.write(ANA, 'del teléfono')
    const m = await got(companion, id, 'del teléfono')
    const about = async (what, body, fits) => {
      const done = (await beto.do(what, { chat: ANA, id, ...body })).id
      const read = await companion.received(done)
      must(fits(read.message), `${what}: ${JSON.stringify(read.message)}`)
    }
    const names = key => key?.id === m.key.id
    await about('react', { emoji: '🎉' }, r => r.reactionMessage?.text === '🎉' && names(r.reactionMessage.key))
    await about('edit', { text: 'mejor así' }, e => {
      const edit = (e.editedMessage?.message ?? e).protocolMessage
      return names(edit?.key) && (edit.editedMessage.conversation ?? edit.editedMessage.extendedTextMessage?.text) === 'mejor así'
    })
    await about('revoke', {}, r => names(r.protocolMessage?.key) && !r.protocolMessage.editedMessage)
  }],

  ['a companion sees its phone\'s direct and group messages as its own', async () => {
    const lids = await world.lids(everybody)
    for (const [to, chats] of [[BETO, [beto.jid, lids[BETO]]], [everybody, [everybody]]]) {
      const m = await got(companion, await ana.write(to, 'de mi teléfono'), 'de mi teléfono')
      must(m.key.fromMe && chats.includes(m.key.remoteJid), JSON.stringify(m.key))
    }
  }],

  ['a companion decrypts a phone\'s vote with the poll\'s secret', async () => {
    const id = await companion.send(beto.jid, { poll: { name: 'cuándo', values: ['hoy', 'nunca'], selectableCount: 1 } })
    await beto.shows(id)
    const vote = await companion.received((await beto.do('vote', { id, options: ['nunca'] })).id)
    const lids = await world.lids(everybody)
    const { selectedOptions } = decryptPollVote(vote.message.pollUpdateMessage.vote, {
      pollCreatorJid: lids[ANA], pollMsgId: id, voterJid: lids[BETO],
      pollEncKey: companion.sent.get(id).messageContextInfo.messageSecret
    })
    must(selectedOptions.length === 1 && createHash('sha256').update('nunca').digest().equals(selectedOptions[0]), 'the vote is for the wrong option')
  }],

  ['a companion receives read receipts, presence, typing, group changes and calls', async () => {
    const from = companion.log.length
    const event = (name, fits) => companion.until(name, log =>
      log.filter(e => e.name === name).flatMap(e => e.data).find(fits), from)
    const id = await companion.text(beto.jid, 'a leer')
    await beto.shows(id)
    await beto.do('read', { ids: [id] })
    await companion.receipt(id, ['read'])

    const before = (await world.stats()).last_event
    await companion.sock.sendPresenceUpdate('available')
    await world.event('the companion is online', e => e.kind === 'presence' && e.number === ANA, before)
    await companion.sock.presenceSubscribe(beto.jid)
    for (const [state, known] of [['online', 'available'], ['offline', 'unavailable']]) {
      await beto.do('presence', { state })
      await event('presence.update', p => p.id === beto.jid && (known === 'available' || p.presences[p.id].lastSeen) &&
        p.presences[p.id].lastKnownPresence === known)
    }
    await beto.do('typing', { to: ANA, state: 'typing' })
    await event('presence.update', p => Object.values(p.presences).some(one => one.lastKnownPresence === 'composing'))
    await companion.sock.sendPresenceUpdate('unavailable')

    await world.changeGroup(everybody, { subject: 'todas', promote: [BETO] })
    await event('groups.update', g => g.id === everybody && g.subject === 'todas')
    await event('group-participants.update', g => g.id === everybody && g.action === 'promote')

    await world.newPhone(DORA, 'Dora')
    await world.changeGroup(everybody, { approval: true, join: [DORA] })
    const request = await event('group.join-request', r => r.id === everybody && r.action === 'created')
    must(request.participantPn === `${DORA}@s.whatsapp.net`, JSON.stringify(request))
    const [turned] = await companion.sock.groupRequestParticipantsUpdate(everybody, [request.participant], 'reject')
    must(turned.status === '200', JSON.stringify(turned))

    const call = await beto.do('call', { to: ANA })
    const offer = await event('call', c => c.id === call.id && c.status === 'offer')
    await companion.sock.rejectCall(offer.id, offer.from)
    await until('the caller to see the rejection', async () => (await beto.calls()).some(c => c.id === call.id && c.state === 'rejected'))
  }],

  ['number lookup accepts formatted numbers', async () => {
    for (const written of ['+54 9 11 0000-0002', '54 (911) 0000.0002', BETO]) {
      const [found] = await companion.sock.onWhatsApp(written)
      must(found?.exists && found.jid === beto.jid, `${written}: ${JSON.stringify(found)}`)
    }
    const nobody = await companion.sock.onWhatsApp('+54 9 11 9999-9999')
    must(!nobody.some(a => a.exists), 'an unregistered number was found')
  }],

  ['a phone that lost its sessions requests a retry, which is not counted as a duplicate', async () => {
    const seen = await between(async () => {
      await beto.do('forget')
      const id = await companion.text(beto.jid, 'otra clave')
      await shown(beto, id, 'otra clave')
    })
    must(seen.some(e => e.kind === 'retry' && e.number === BETO), 'the retry request was not recorded')
    must(!seen.some(e => e.kind === 'duplicate' || e.kind === 'empty_participants'), 'the resend was recorded as a fault')
  }],

  ['a phone that lost a group\'s keys requests a retry and gets the text', async () => {
    const seen = await between(async () => {
      await beto.do('reinstall', { tell: true })
      const id = await companion.text(everybody, 'a todos, de nuevo')
      await shown(beto, id, 'a todos, de nuevo')
    })
    must(seen.some(e => e.kind === 'retry' && e.number === BETO), 'no retry was requested, so the check proves nothing')
    must(!seen.some(e => e.kind === 'duplicate'), 'the resend was recorded as a duplicate')
  }],

  ['a companion that lost its sessions recovers direct and group texts from a phone and the product', async () => {
    const forget = () => { companion.keys.forget('session'); companion.keys.forget('sender-key') }
    for (const [text, write] of [
      ['de un teléfono', () => caro.write(ANA, 'de un teléfono')],
      ['del producto', () => world.product.send(ANA, 'del producto')],
      ['de un teléfono, en el grupo', () => caro.write(everybody, 'de un teléfono, en el grupo')],
      ['del producto, en el grupo', () => world.product.send(everybody, 'del producto, en el grupo')]
    ]) {
      // Complete a round trip first. Until then, each message can start a new Signal session, which would hide the loss.
      await beto.shows(await companion.text(beto.jid, 'antes'))
      const first = await caro.write(ANA, 'antes')
      await got(companion, first, 'antes')
      const answer = await companion.text(caro.jid, 'antes')
      await caro.shows(answer)
      forget()
      const seen = await between(async () => { await got(companion, await write(), text) })
      must(!seen.some(e => e.kind === 'ratchet_fork'), `${text}: the ratchet forked`)
    }
  }],

  ['contacts learn of a second companion on the product\'s number, and both devices receive', async () => {
    second = await paired(world.number)
    // Ana's companion addresses the product by phone number and has cached its device list.
    await until('the device notification to be acknowledged', async () => (await world.queued(companion.device)) === 0)
    const seen = await between(async () => {
      const id = await companion.text(own.jid, 'a los tres')
      await got(second, id, 'a los tres')
      await world.product.received(id)
      await shown(own, id, 'a los tres')
      const phones = await beto.write(world.number, 'del teléfono a los tres')
      await got(second, phones, 'del teléfono a los tres')
      await world.product.received(phones)
    })
    must(!seen.some(e => e.kind === 'missed_devices'), 'a device was left out')
    const id = await world.product.send(BETO, 'lo que manda el producto')
    await got(second, id, 'lo que manda el producto')
    const mine = await second.text(beto.jid, 'lo que manda la segunda')
    await shown(beto, mine, 'lo que manda la segunda')
    must((await own.copies(mine)).text === 'lo que manda la segunda', 'the sender\'s phone has no copy')
  }],

  ['extra nodes of a message stanza are forwarded with the ciphertext', async () => {
    const poll = await companion.send(own.jid, { poll: { name: 'cuál', values: ['una', 'otra'], selectableCount: 1 } })
    await second.received(poll)
    await world.product.received(poll)
    const meta = second.stanza(poll).content.find(n => n.tag === 'meta')
    must(meta?.attrs.polltype === 'creation', `the poll's stanza contains ${second.stanza(poll).content.map(n => n.tag)}`)
    // Baileys adds a reporting token only to some messages, at random, so add one explicitly.
    const token = Buffer.from('sixteen bytes it')
    const reporting = { tag: 'reporting', attrs: {}, content: [{ tag: 'reporting_token', attrs: { v: '2' }, content: token }] }
    const id = await companion.sock.relayMessage(own.jid, { conversation: 'con constancia' }, { additionalNodes: [reporting] })
    await got(second, id, 'con constancia')
    await world.product.received(id)
    const beside = second.stanza(id).content.find(n => n.tag === 'reporting')
    must(beside && token.equals(beside.content[0].content), `the text's stanza contains ${second.stanza(id).content.map(n => n.tag)}`)
  }],

  ['a login delivers the offline queue, then the end marker, then new messages', async () => {
    const read = await companion.text(everybody, 'a leer entre todos')
    for (const phone of [beto, caro]) await phone.shows(read)
    await companion.end()
    await until('the socket to be gone', async () => !(await world.devices()).find(d => d.device === companion.device).connected)
    const ids = []
    for (let i = 1; i <= 12; i++) ids.push(await beto.write(ANA, `esperó ${i}`))
    ids.push(await world.product.send(ANA, 'esperó 13'))
    for (const phone of [beto, caro]) await phone.do('read', { ids: [read] }) // one receipt covers both readers
    const from = companion.log.length
    companion.connect()
    await companion.update('the end of the offline queue', u => u.receivedPendingNotifications === true, from)
    for (const [i, id] of ids.entries()) await got(companion, id, `esperó ${i + 1}`, from)
    await got(companion, await beto.write(ANA, 'nuevo'), 'nuevo', from)
    await until('the queue to be empty', async () => (await world.queued(companion.device)) === 0)
  }],

  ['a second socket of the same device replaces the first', async () => {
    const from = companion.log.length
    const copy = new Companion(ANA, companion).connect()
    await copy.opened()
    const code = await companion.closed(from)
    must(code === DisconnectReason.connectionReplaced, `ended with ${code}`)
    await copy.end()
    const again = companion.log.length
    companion.connect()
    await companion.opened(again)
    const id = await beto.write(ANA, 'sigue')
    await got(companion, id, 'sigue', again)
  }],

  ['a companion reconnects and sends after a dropped connection', async () => {
    const from = companion.log.length
    await world.fault({ kind: 'drop', number: ANA })
    await companion.closed(from)
    const again = companion.log.length
    companion.connect()
    await companion.opened(again)
    const id = await companion.text(beto.jid, 'de vuelta')
    await shown(beto, id, 'de vuelta')
  }],

  ['a rejected login closes with the right status code', async () => {
    for (const [fault, code] of [[{ kind: 'fail', code: 403 }, 403], [{ kind: 'ban' }, 402], [{ kind: 'outdated' }, 405]]) {
      await companion.end()
      companion.version = OLD
      await world.fault({ ...fault, number: ANA })
      const turn = companion.log.length
      companion.connect()
      const ended = await companion.closed(turn)
      must(ended === code, `${fault.kind}: ended with ${ended}, not ${code}`)
      await world.noFaults()
      companion.version = undefined
    }
    const again = companion.log.length
    companion.connect()
    await companion.opened(again)
  }],

  ['files are exchanged with a phone, which re-uploads an expired file', () => filesWithPhones(companion, ana, beto)],

  ['a companion downloads every type of file that the product sends', () => filesOfTheProduct(companion)],

  ['the product serves every type of file that a companion sends', () => filesForTheProduct(companion)],

  ['a companion receives the product\'s non-text messages, reactions, edits and revocations', () => messagesOfTheProduct(companion)],

  ['the product lists a companion\'s non-text messages, reactions, edits and revocations', () => messagesForTheProduct(companion)],

  ['an unlinked companion is logged out and cannot log in again', async () => {
    const from = second.log.length
    await own.unlink(second.device)
    must((await second.closed(from)) === DisconnectReason.loggedOut, 'the connection did not close with loggedOut')
    await second.end()
    const again = second.log.length
    second.connect()
    must((await second.closed(again)) === DisconnectReason.loggedOut, 'the next login did not fail with loggedOut')
    await second.end()
    const seen = await between(async () => {
      const id = await companion.text(own.jid, 'a los que quedan')
      await shown(own, id, 'a los que quedan')
      await world.product.received(id)
    })
    must(!seen.some(e => e.kind === 'missed_devices'), 'a device was left out')
  }],

  ['the referee saw no unacknowledged, unknown, duplicate or malformed stanzas', async () => {
    await until('all queues to be empty', async () => (await world.devices()).every(d => d.queued === 0))
    const stats = await world.stats()
    const bad = {}
    for (const key of ['ratchet_forks', 'duplicates', 'empty_participants']) if (stats[key]) bad[key] = stats[key]
    const faults = (await world.events()).filter(e => ['client_error', 'ratchet_fork'].includes(e.kind) ||
      (e.kind === 'unknown' && !e.detail.startsWith('unpaired')))
    must((await world.product.status()).state === 'READY', 'the product is not READY')
    must(Object.keys(bad).length === 0 && faults.length === 0, JSON.stringify({ ...bad, faults: faults.slice(0, 8) }))
  }]
]
