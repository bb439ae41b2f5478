// Checks for channels, which Baileys calls newsletters. They run in order and share one channel.
import { getBinaryNodeChild, getBinaryNodeChildren } from '@whiskeysockets/baileys'
import { paired } from './companion.mjs'
import { LIMIT, must, textOf, until, world } from './world.mjs'

const OWNER = '5491154060001'
const FOLLOWER = '5491154060002'

let owner, follower // companions
let channel // as Baileys returns it on creation
let serverID // of the first post

/**
 * download fetches a URL and returns the body.
 * @param {string} url
 * @returns {Promise<Buffer>}
 */
async function download(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(LIMIT) })
  must(response.ok, `GET ${url}: ${response.status}`)
  return Buffer.from(await response.arrayBuffer())
}

/**
 * shown returns a channel with its posts, from the emulator's control API.
 * @param {string} jid
 * @returns {Promise<any>}
 */
const shown = async jid => JSON.parse((await download(`${JSON.parse(process.env.FIDELITY).emulator}/channels/${jid}`)).toString())

/**
 * reactionsToFirstPost returns the counters of the first post as Baileys fetches them, such as "👍1".
 * @returns {Promise<string>}
 */
async function reactionsToFirstPost() {
  const result = await owner.sock.newsletterFetchMessages(channel.id, 10)
  const posts = getBinaryNodeChildren(getBinaryNodeChild(getBinaryNodeChild(result, 'message_updates'), 'messages'), 'message')
  const reactions = getBinaryNodeChild(posts.find(post => post.attrs.server_id === serverID), 'reactions')
  return getBinaryNodeChildren(reactions, 'reaction').map(r => r.attrs.code + r.attrs.count).join()
}

/** @type {[string, () => Promise<void>][]} */
export const channelChecks = [
  ['a channel is created, and found by its JID and its invite code', async () => {
    await world.newPhone(OWNER)
    await world.newPhone(FOLLOWER)
    owner = await paired(OWNER)
    follower = await paired(FOLLOWER)
    channel = await owner.sock.newsletterCreate('Bakery news', 'Fresh bread')
    must(channel.name === 'Bakery news' && channel.description === 'Fresh bread' && channel.subscribers === 0, JSON.stringify(channel))
    const own = await owner.sock.newsletterMetadata('jid', channel.id)
    must(own.viewer_metadata.role === 'OWNER', `the creator sees ${JSON.stringify(own)}`)
    const found = await follower.sock.newsletterMetadata('invite', channel.invite)
    must(found.id === channel.id && found.viewer_metadata.role === 'GUEST', `the invite code leads to ${JSON.stringify(found)}`)
    const unknown = await follower.sock.newsletterMetadata('invite', '0029VaUnknown').catch(error => error)
    must(unknown.output?.statusCode === 404, `an unknown code: got ${unknown}, want 404`)
  }],

  ['followers receive posts with rising server IDs, and cannot post', async () => {
    await follower.sock.newsletterFollow(channel.id)
    const rejected = await follower.text(channel.id, 'spam')
    await world.event('the rejection of a follower\'s post', e => e.id === rejected && e.code === 403)
    const first = await follower.received(await owner.text(channel.id, 'first'))
    must(textOf(first.message) === 'first' && first.key.remoteJid === channel.id, `got ${JSON.stringify(first)}`)
    serverID = first.key.server_id
    const second = await follower.received(await owner.send(channel.id, { image: world.files.image, caption: 'second' }))
    must(Number(second.key.server_id) > Number(serverID), `the server IDs are ${serverID} and ${second.key.server_id}`)
    must((await download(second.message.imageMessage.url)).equals(world.files.image), 'the file is not the plain image')
    await until('the posts to be acknowledged', async () => await world.queued(follower.device) === 0)
  }],

  ['reactions to a post are counted, replaced and removed', async () => {
    for (const [emoji, want] of [['👍', '👍1'], ['🙏', '🙏1'], [undefined, '']]) {
      await follower.sock.newsletterReactMessage(channel.id, serverID, emoji)
      const got = await reactionsToFirstPost()
      must(got === want, `after ${emoji}: got "${got}", want "${want}"`)
    }
  }],

  ['the product follows, reads and reacts in a channel of Baileys', async () => {
    const found = await world.product.call('GET', `/channels/invite/${channel.invite}`)
    must(found.id === channel.id && found.followers === 1, `the product found ${JSON.stringify(found)}`)
    await world.product.call('PUT', `/channels/${channel.id}/follow`)
    const { messages } = await world.product.call('GET', `/channels/${channel.id}/messages`)
    must(messages.map(m => m.text ?? m.caption).join() === 'second,first' && messages[0].file_url, JSON.stringify(messages))
    await world.product.call('POST', `/messages/${serverID}/reaction`, { chat: channel.id, emoji: '😂' })
    must(await reactionsToFirstPost() === '😂1', 'Baileys does not see the reaction')
    await world.product.call('DELETE', `/channels/${channel.id}/follow`)
  }],

  ['Baileys receives the texts and files that the product posts', async () => {
    const { id: to } = await world.product.call('POST', '/channels', { name: 'Offers' })
    await follower.sock.newsletterFollow(to)
    const sent = await world.product.call('POST', '/send', { to, message: 'half price' })
    const text = await follower.received(sent.message_id)
    must(textOf(text.message) === 'half price' && Number(text.key.server_id) === sent.server_id, `got ${JSON.stringify(text)}`)
    const id = await world.product.write({ to, type: 'image', file: { data: world.files.image.toString('base64') }, convert: false })
    const { imageMessage } = (await follower.received(id)).message
    must(!imageMessage.mediaKey?.length && (await download(imageMessage.url)).equals(world.files.image), 'the file is not the plain image')
  }],

  ['a follower can unfollow a channel, and its owner cannot', async () => {
    await follower.sock.newsletterUnfollow(channel.id)
    must((await shown(channel.id)).followers.length === 0, 'the channel still has followers')
    const refused = await owner.sock.newsletterUnfollow(channel.id).catch(error => error)
    must(refused.output?.statusCode === 405, `got ${refused}, want 405`)
    await Promise.all([owner.end(), follower.end()])
  }]
]
