// Checks that a phone answers Baileys' requests for older and unreadable messages, and stays silent where real phones do.
import { buffer } from 'node:stream/consumers'
import { inflateSync } from 'node:zlib'
import { downloadContentFromMessage, processHistoryMessage, proto } from '@whiskeysockets/baileys'
import { paired } from './companion.mjs'
import { must, textOf, until, world } from './world.mjs'

const OWN = '5491154050001'
const FRIEND = '5491154050002'

let own, friend // phones
let companion // linked to the phone own
let anchor // a message from friend

/**
 * outcomeOf waits until the phone has handled a request, and returns why it stayed silent, or "answered".
 * @param {string} id
 * @returns {Promise<string>}
 */
async function outcomeOf(id) {
  const request = await until(`the phone has request ${id}`, async () => (await own.requests()).find(r => r.id === id))
  return request.silence ?? 'answered'
}

/**
 * fetchOlder requests the messages before a key, and returns the chunk as Baileys reads it.
 * @param {number} count
 * @param {proto.IMessageKey} key
 * @returns {Promise<{chats: proto.IConversation[], messages: proto.IWebMessageInfo[], syncType: number}>}
 */
async function fetchOlder(count, key) {
  const id = await companion.sock.fetchMessageHistory(count, key, anchor.messageTimestamp)
  const notice = await companion.until(`the answer to ${id}`, () => companion.messages()
    .map(m => m.message.protocolMessage?.historySyncNotification).find(n => n?.peerDataRequestSessionId === id))
  return download(notice)
}

/**
 * download returns an announced chunk as Baileys reads it.
 * @param {proto.Message.IHistorySyncNotification} notice
 * @returns {Promise<{chats: proto.IConversation[], messages: proto.IWebMessageInfo[], syncType: number}>}
 */
async function download(notice) {
  // Baileys' downloadHistory always connects to WhatsApp's real media host, so this takes the same steps with the emulator's.
  const host = (await companion.sock.refreshMediaConn()).hosts[0].hostname
  must(/^(127\.[0-9.]+|localhost):\d+$/.test(host), `the emulator announced the media host ${host}, which is not local`)
  const packed = await buffer(await downloadContentFromMessage(notice, 'md-msg-hist', { host }))
  return processHistoryMessage(proto.HistorySync.decode(inflateSync(packed)))
}

/** @returns {proto.Message.IHistorySyncNotification[]} the announcements of the full history that the companion has received */
const fullNotices = () => companion.messages().map(m => m.message.protocolMessage?.historySyncNotification)
  .filter(n => n?.syncType === proto.HistorySync.HistorySyncType.FULL)

/** @type {[string, () => Promise<void>][]} */
export const historyChecks = [
  ['the phone sends older messages page by page', async () => {
    own = await world.newPhone(OWN)
    friend = await world.newPhone(FRIEND)
    companion = await paired(OWN)
    await own.do('history', { chat: FRIEND, messages: ['one', 'two', 'three'].map(text => ({ text })) })
    anchor = await companion.received(await friend.write(OWN, 'now'))
    const { EndOfHistoryTransferType: End } = proto.Conversation

    const first = await fetchOlder(2, anchor.key)
    const texts = first.messages.map(m => textOf(m.message)).join()
    must(first.syncType === proto.HistorySync.HistorySyncType.ON_DEMAND && texts === 'three,two', `the first page has ${texts}`)
    must(first.chats[0].endOfHistoryTransferType === End.COMPLETE_ON_DEMAND_SYNC_BUT_MORE_MSG_REMAIN_ON_PRIMARY, 'no more is announced')
    const second = await fetchOlder(2, first.messages[1].key)
    must(second.messages.length === 1 && textOf(second.messages[0].message) === 'one', 'the second page lacks the oldest message')
    must(second.chats[0].endOfHistoryTransferType === End.COMPLETE_AND_NO_MORE_MESSAGE_REMAIN_ON_PRIMARY, 'more is announced')
  }],

  ['the phone ignores a request by phone number, or from a message of a linked device', async () => {
    const byNumber = await companion.sock.fetchMessageHistory(50, { ...anchor.key, remoteJid: friend.jid }, anchor.messageTimestamp)
    must(await outcomeOf(byNumber) === 'chat_not_lid', 'the request by phone number was not ignored')
    const id = await companion.text(anchor.key.remoteJid, 'from the companion')
    await own.copies(id)
    const fromOwn = await companion.sock.fetchMessageHistory(50, { ...anchor.key, id, fromMe: true }, anchor.messageTimestamp)
    must(await outcomeOf(fromOwn) === 'anchor_by_device', 'the request from the companion\'s message was not ignored')
  }],

  ['Baileys gets an unavailable message from the phone by itself', async () => {
    const { id } = await friend.do('messages', { to: OWN, text: 'from an ad', unreadable: 'unavailable' })
    must(textOf((await companion.received(id)).message) === 'from an ad', 'the copy has another text')
    must(companion.stanza(id).content[0].tag === 'unavailable', 'the message was not withheld')
  }],

  ['the phone resends a message on request, and the answers are acknowledged', async () => {
    const from = companion.log.length
    const request = await companion.sock.requestPlaceholderResend(anchor.key)
    await companion.until(`the answer to ${request}`, () => companion.messages(from)
      .some(m => m.message.protocolMessage?.peerDataOperationRequestResponseMessage?.stanzaId === request))
    must(textOf((await companion.received(anchor.key.id, from)).message) === 'now', 'the copy has another text')
    await until('an empty queue', async () => await world.queued(companion.device) === 0)
    await companion.end()
  }],

  ['the phone sends no full history to a device that does not ask', async () => {
    await own.do('history', { chat: FRIEND, count: 5000 })
    companion = await paired(OWN, undefined, { syncFullHistory: false })
    await fetchOlder(1, anchor.key) // the answer follows all chunks
    must(fullNotices().length === 0, 'a full history was announced')
    await companion.end()
  }],

  ['the phone sends the full history when Baileys asks, newest first, and queues it while Baileys is offline', async () => {
    await own.do('requests', { stop_after_chunks: 1 })
    companion = await paired(OWN, undefined, { syncFullHistory: true })
    await companion.until('the first chunk', () => fullNotices().length === 1)
    await until('an empty queue', async () => await world.queued(companion.device) === 0)
    await companion.end()
    await own.do('requests', {})
    await companion.connect().until('the last chunk', () => fullNotices().some(n => n.progress === 100))

    const [first, last] = await Promise.all(fullNotices().map(async n => (await download(n)).messages.map(m => textOf(m.message))))
    must(first.length === 5000 && first[0] === 'three', `the first chunk has ${first.length} messages, from ${first[0]}`)
    must(last.join() === 'old 3,old 2,old 1', `the last chunk has ${last}`)
    await companion.end()
  }]
]
