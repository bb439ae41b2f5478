// Checks that Baileys can post, receive and delete statuses through the emulator. Each check depends on the earlier ones.
import { paired } from './companion.mjs'
import { must, textOf, until, world } from './world.mjs'

const STATUS = 'status@broadcast'
const AUTHOR = '5491154080001'
const VIEWER = '5491154080002' // has a companion too
const BYSTANDER = '5491154080003'

let author, viewer, bystander // phones
let poster, reader // companions of the author and of the viewer
let posted // the first status, as Baileys returned it

/**
 * Waits until a phone lists a status that matches.
 * @param {{number: string, statuses: () => Promise<any[]>}} phone
 * @param {string} id
 * @param {(status: any) => boolean} fits
 * @returns {Promise<any>}
 */
function listed(phone, id, fits = () => true) {
  return until(`phone ${phone.number} lists the status ${id}`, async () => (await phone.statuses()).find(s => s.id === id && fits(s)))
}

/**
 * Posts content to the viewer and to the author's own devices, which Baileys doesn't add by itself.
 * @param {object} content
 * @param {object} options
 * @returns {Promise<any>}
 */
function post(content, options = {}) {
  return poster.sock.sendMessage(STATUS, content, { statusJidList: [viewer.jid, author.jid], ...options })
}

/** @type {[string, () => Promise<void>][]} */
export const storyChecks = [
  ['a text status reaches only the people in statusJidList, and no chat', async () => {
    author = await world.newPhone(AUTHOR)
    viewer = await world.newPhone(VIEWER)
    bystander = await world.newPhone(BYSTANDER)
    poster = await paired(AUTHOR)
    reader = await paired(VIEWER)
    posted = await post({ text: 'open today' }, { backgroundColor: '#112233', font: 6 })
    for (const phone of [viewer, author]) {
      const status = await listed(phone, posted.key.id)
      must(status.text === 'open today' && status.background === '#FF112233' && status.font === 'SYSTEM_BOLD' && !status.problem,
        `phone ${phone.number} shows ${JSON.stringify(status)}`)
    }
    const received = await reader.received(posted.key.id)
    must(received.key.remoteJid === STATUS && textOf(received.message) === 'open today', `Baileys read ${JSON.stringify(received)}`)
    must((await bystander.statuses()).length === 0, 'a phone that was not named has the status')
    must((await viewer.inbox()).length === 0, 'the status appears in a chat')
  }],

  ['a view reaches the author as a read receipt', async () => {
    await viewer.do('view', { id: posted.key.id })
    await poster.until('the view', log => log.filter(e => e.name === 'message-receipt.update').flatMap(e => e.data)
      .some(u => u.key.id === posted.key.id && u.key.remoteJid === STATUS && u.receipt.readTimestamp))
  }],

  ['an image status can be opened', async () => {
    const { key } = await post({ image: world.files.image, caption: 'menu' })
    const status = await listed(viewer, key.id)
    must(status.caption === 'menu' && status.file.size === world.files.image.length, `the phone shows ${JSON.stringify(status)}`)
  }],

  ['a status is deleted for its recipients', async () => {
    await post({ delete: posted.key })
    await listed(viewer, posted.key.id, s => s.revoked)
    await listed(author, posted.key.id, s => s.revoked)
  }],

  ['Baileys reads the status of a phone', async () => {
    const { id } = await bystander.do('statuses', { to: [VIEWER], text: 'from a phone' })
    must(textOf((await reader.received(id)).message) === 'from a phone', 'Baileys read another text')
  }],

  ['a status with addressing_mode gets 479, and a throttled one 429', async () => {
    const rejected = (id, code) => world.event(`the rejection of ${id}`, e => e.id === id && e.code === code)
    const id = await poster.sock.relayMessage(STATUS, posted.message, {
      statusJidList: [viewer.jid], additionalAttributes: { addressing_mode: 'lid' }
    })
    await rejected(id, 479)
    await world.fault({ kind: 'nack', number: AUTHOR, code: 429, count: 1 })
    const { key } = await post({ text: 'too many' }, { backgroundColor: '#112233' })
    await rejected(key.id, 429)
    must(!(await viewer.statuses()).some(s => s.id === id || s.id === key.id), 'a rejected status was delivered')
    await poster.end()
    await reader.end()
  }]
]
