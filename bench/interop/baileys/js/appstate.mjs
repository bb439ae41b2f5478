// Checks of app state: Baileys writes patches that the phone verifies and shows, and reads the patches of the phone.
import { deepStrictEqual as same } from 'node:assert'
import { ALL_WA_PATCH_NAMES } from '@whiskeysockets/baileys'
import { paired } from './companion.mjs'
import { must, until, world } from './world.mjs'

const SHOP = '5491154020001' // the companion's phone
const ANA = '5491154020002'
const BEN = '5491154020003'

let shop, ana, ben // phones
let companion
let written = 0 // patches that the phone should have verified

/**
 * write runs one of Baileys' functions that sends a patch, checks that the phone has verified it, and returns what the phone shows.
 * @param {(sock: import('@whiskeysockets/baileys').WASocket) => Promise<void>} send
 * @returns {Promise<Record<string, any>>}
 */
async function write(send) {
  await send(companion.sock)
  const view = await shop.appState()
  same([view.verified, view.rejected, view.problems], [++written, 0, []])
  return view
}

/**
 * modify calls chatModify, and returns the chat as the phone shows it.
 * @param {{number: string, jid: string}} person
 * @param {import('@whiskeysockets/baileys').ChatModification} modification
 * @returns {Promise<Record<string, any>>}
 */
async function modify(person, modification) {
  return (await write(sock => sock.chatModify(modification, person.jid))).chats[person.number]
}

/**
 * lastMessages returns a message range that ends at a time.
 * @param {{jid: string}} person
 * @param {number} messageTimestamp Unix seconds
 * @returns {import('@whiskeysockets/baileys').LastMessageList}
 */
const lastMessages = (person, messageTimestamp) => [{ key: { remoteJid: person.jid, id: 'LAST', fromMe: false }, messageTimestamp }]

/**
 * emits makes a change on the phone, and waits for an event of Baileys with a matching item.
 * @param {Record<string, any>} change
 * @param {string} name the event's name
 * @param {(item: any) => boolean} matches
 * @returns {Promise<void>}
 */
async function emits(change, name, matches) {
  const from = companion.log.length
  await shop.do('app-state', change)
  await companion.until(`${name} after ${JSON.stringify(change)}`,
    log => log.some(e => e.name === name && [e.data].flat().some(matches)), from)
}

/**
 * wantSynced waits until Baileys has the server's version of every collection.
 * @returns {Promise<void>}
 */
async function wantSynced() {
  await until('Baileys to have the current versions', async () => {
    const { collections } = await shop.appState()
    const stored = await companion.keys.get('app-state-sync-version', ALL_WA_PATCH_NAMES)
    return ALL_WA_PATCH_NAMES.every(name => (stored[name]?.version ?? 0) === collections[name].version)
  })
}

/**
 * resyncInFull discards Baileys' copy of all collections and fetches them again.
 * @returns {Promise<void>}
 */
async function resyncInFull() {
  await until('the queue to be empty', async () => (await world.queued(companion.device)) === 0)
  companion.keys.forget('app-state-sync-version')
  await companion.sock.resyncAppState(ALL_WA_PATCH_NAMES, false)
  await wantSynced()
}

export const appStateChecks = [
  ['app state: the phone shows a chat that Baileys pins, archives, mutes and marks', async () => {
    [shop, ana, ben] = await Promise.all([SHOP, ANA, BEN].map(number => world.newPhone(number)))
    companion = await paired(SHOP)
    await until('the app state key', () => companion.creds.myAppStateKeyId)
    await wantSynced()
    const last = lastMessages(ana, 1_800_000_000)
    const end = Date.now() + 8 * 3600_000
    same(await modify(ana, { pin: true }), { pinned: true })
    same(await modify(ana, { pin: false }), {})
    same(await modify(ana, { archive: true, lastMessages: last }), { archived: true })
    same(await modify(ana, { archive: false, lastMessages: last }), {})
    same(await modify(ana, { mute: end }), { muted_until: end })
    same(await modify(ana, { mute: null }), {})
    same(await modify(ana, { markRead: false, lastMessages: last }), { unread: true })
    same(await modify(ana, { markRead: true, lastMessages: last }), {})
  }],

  ['app state: the phone clears and deletes a chat up to the last message that Baileys names', async () => {
    same(await modify(ben, { clear: true, lastMessages: lastMessages(ben, 1000) }), { cleared: true, removed_up_to: 1000 })
    same(await modify(ben, { delete: true, lastMessages: lastMessages(ben, 2000) }), { cleared: true, deleted: true, removed_up_to: 2000 })
  }],

  ['app state: the phone shows the stars and labels of Baileys', async () => {
    const messages = [{ id: 'STARRED', fromMe: true }]
    same((await write(sock => sock.star(ana.jid, messages, true))).starred, [{ chat: ANA, id: 'STARRED', from_me: true }])
    same((await write(sock => sock.star(ana.jid, messages, false))).starred, [])
    same((await write(sock => sock.addLabel('', { id: '1', name: 'Paid', color: 4 }))).labels, { 1: { name: 'Paid', color: 4 } })
    same((await write(sock => sock.addChatLabel(ana.jid, '1'))).chats[ANA], { labels: ['1'] })
    same((await write(sock => sock.removeChatLabel(ana.jid, '1'))).chats[ANA], {})
    same((await write(sock => sock.addLabel('', { id: '1', deleted: true }))).labels, {})
  }],

  ['app state: the phone shows the contacts and the name that Baileys saves', async () => {
    const save = (person, fullName) => write(sock => sock.addOrEditContact(person.jid, { fullName, saveOnPrimaryAddressbook: true }))
    same((await save(ana, 'Ana')).contacts, { [ANA]: 'Ana' })
    same((await save(ana, 'Ana Paz')).contacts, { [ANA]: 'Ana Paz' })
    same((await write(sock => sock.removeContact(ana.jid))).contacts, {})
    same((await write(sock => sock.updateProfileName('The Shop'))).name, 'The Shop')
  }],

  ['app state: the phone verifies the patches that it does not show', async () => {
    await write(sock => sock.addOrEditQuickReply({ shortcut: 'hi', message: 'Hello' }))
    await write(sock => sock.updateDisableLinkPreviewsPrivacy(true))
  }],

  ['app state: changes on the phone reach Baileys as events', async () => {
    const chat = { chat: ANA, by_number: true }
    await emits({ ...chat, pinned: true }, 'chats.update', c => c.id === ana.jid && c.pinned > 0)
    await emits({ ...chat, archived: true }, 'chats.update', c => c.id === ana.jid && c.archived && c.pinned === null)
    await emits({ ...chat, muted_until: -1 }, 'chats.update', c => c.id === ana.jid && c.muteEndTime === -1)
    await emits({ chat: ANA, unread: true }, 'chats.update', c => c.id.endsWith('@lid') && c.unreadCount === -1)
    await emits({ ...chat, star: { id: 'ONE', starred: true } }, 'messages.update', m => m.key.id === 'ONE' && m.update.starred)
    await emits({ label: { id: '2', name: 'Late', color: 5 } }, 'labels.edit', l => l.id === '2' && l.name === 'Late' && l.color === 5)
    await emits({ ...chat, add_labels: ['2'] }, 'labels.association', a => a.type === 'add' && a.association.chatId === ana.jid)
    await emits({ contacts: [{ number: BEN, name: 'Ben Ruiz' }] }, 'contacts.upsert', c => c.id === ben.jid && c.name === 'Ben Ruiz')
    await emits({ name: 'Corner Shop' }, 'creds.update', creds => creds.me?.name === 'Corner Shop')
    await emits({ ...chat, delete: true }, 'chats.delete', id => id === ana.jid)
  }],

  ['app state: after a full resync, the patches of Baileys still verify', async () => {
    await resyncInFull()
    must((await modify(ana, { pin: true })).pinned, 'the chat is not pinned')
    must(!(await modify(ana, { mute: null })).muted_until, 'the chat is still muted')
  }],

  ['app state: Baileys fetches missing patches in pages', async () => {
    await shop.do('app-state/faults', { hold_patches: true, page_size: 2 })
    for (let i = 0; i < 5; i++) await shop.do('app-state', { label: { id: '3', name: `Edit ${i}` } })
    const before = (await shop.appState()).collections.regular.fetches
    await shop.do('app-state/faults', { page_size: 2 })
    await wantSynced()
    same((await shop.appState()).collections.regular.fetches - before, 3)
    same((await write(sock => sock.addChatLabel(ben.jid, '3'))).chats[BEN].labels, ['3'])
  }],

  // Baileys ignores the 409 and stores the state that its patch would have produced, so only a full resync makes the next write safe.
  ['app state: a patch of Baileys that loses a race with the phone gets 409 and changes nothing', async () => {
    await shop.do('app-state/faults', { hold_patches: true })
    await shop.do('app-state', { chat: BEN, unread: true })
    await companion.sock.chatModify({ pin: true }, ben.jid)
    const view = await shop.appState()
    same([view.collections.regular_low.conflicts, view.verified, view.chats[BEN].pinned], [1, written, undefined])
    await shop.do('app-state/faults', {})
    await resyncInFull()
    const chat = await modify(ben, { pin: true })
    must(chat.pinned && chat.unread, `the phone shows ${JSON.stringify(chat)}`)
  }],

  ['app state: Baileys reads and writes with a new key', async () => {
    const old = companion.creds.myAppStateKeyId
    await shop.do('app-state', { new_key: true })
    await until('the new key', () => companion.creds.myAppStateKeyId !== old)
    await emits({ chat: BEN, by_number: true, pinned: false }, 'chats.update', c => c.id === ben.jid && c.pinned === null)
    must((await modify(ben, { pin: true })).pinned, 'the chat is not pinned')
  }],

  ['app state: a patch of Baileys with a wrong hash unlinks the device', async () => {
    const { regular_low: state } = await companion.keys.get('app-state-sync-version', ['regular_low'])
    await companion.keys.set({ 'app-state-sync-version': { regular_low: { ...state, indexValueMap: {} } } })
    const from = companion.log.length
    await companion.sock.chatModify({ pin: false }, ben.jid).catch(() => {}) // the socket may close before the response
    same(await companion.closed(from), 401)
    const view = await shop.appState()
    same([view.rejected, view.chats[BEN].pinned], [1, true])
    await companion.end()
  }]
]
