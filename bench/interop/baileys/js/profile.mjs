// Checks for profiles, privacy settings and disappearing-message timers. They run in order and share one companion.
import { paired } from './companion.mjs'
import { LIMIT, must, until, world } from './world.mjs'

const OWNER = '5491154040001' // has two companions
const OTHER = '5491154040002' // looks at the owner's profile

let owner, other // phones
let companion, second, viewer // linked to the owner's phone (two of them) and to the other phone

/**
 * control calls the emulator's control API.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<any>}
 */
async function control(method, path, body) {
  const url = JSON.parse(process.env.FIDELITY).emulator + path
  const response = await fetch(url, { method, body: body && JSON.stringify(body), signal: AbortSignal.timeout(LIMIT) })
  must(response.ok, `${method} ${path}: ${response.status}`)
  return response.json()
}

/**
 * changeOnPhone changes the owner's profile on the phone.
 * @param {object} change
 * @returns {Promise<any>}
 */
const changeOnPhone = change => control('PATCH', `/phones/${OWNER}/profile`, change)

/**
 * failureCode waits for a query, and returns WhatsApp's error code, or undefined if the query succeeds.
 * @param {Promise<unknown>} query
 * @returns {Promise<number | undefined>}
 */
const failureCode = query => query.then(() => undefined, error => error.data)

/**
 * aboutOf returns the About text that the other phone's companion gets for a JID.
 * @param {string} jid
 * @returns {Promise<string | null>}
 */
const aboutOf = async jid => (await viewer.sock.fetchStatus(jid))[0].status.status

export const profileChecks = [
  ['an About text reaches other people as privacy allows', async () => {
    owner = await world.newPhone(OWNER)
    other = await world.newPhone(OTHER)
    companion = await paired(OWNER)
    second = await paired(OWNER)
    viewer = await paired(OTHER)
    await companion.sock.updateProfileStatus('At the beach')
    must(await aboutOf(owner.jid) === 'At the beach', 'the text is missing')
    await companion.sock.updateStatusPrivacy('contacts')
    must(await aboutOf(owner.jid) === '', 'a stranger sees the text')
    await changeOnPhone({ contacts: [OTHER] })
    must(await aboutOf(owner.jid) === 'At the beach', 'a contact does not see the text')
  }],

  ['every privacy setting is kept, and an invalid value is rejected', async () => {
    const { sock } = companion
    await sock.updateLastSeenPrivacy('none')
    await sock.updateOnlinePrivacy('match_last_seen')
    await sock.updateProfilePicturePrivacy('contacts')
    await sock.updateReadReceiptsPrivacy('none')
    await sock.updateGroupsAddPrivacy('contact_blacklist')
    await sock.updateCallPrivacy('known')
    await sock.updateMessagesPrivacy('contacts')
    must(await failureCode(sock.updateOnlinePrivacy('none')) === 400, 'an invalid value was accepted')
    const got = await second.sock.fetchPrivacySettings(true)
    const want = {
      last: 'none', online: 'match_last_seen', profile: 'contacts', status: 'contacts', readreceipts: 'none', groupadd: 'contact_blacklist',
      calladd: 'known', messages: 'contacts'
    }
    must(Object.entries(want).every(([name, value]) => got[name] === value), JSON.stringify(got))
  }],

  // updateProfilePicture needs an image library, which these checks don't install. So the phone sets the picture.
  ['a profile picture is announced, hidden and removed', async () => {
    const from = viewer.log.length
    await changeOnPhone({ picture: world.files.image.toString('base64') })
    await viewer.until('the new picture', log => log.some(e => e.name === 'contacts.update' && e.data[0].imgUrl === 'changed'), from)
    must(await viewer.sock.profilePictureUrl(owner.jid, 'image'), 'the picture has no URL')
    await companion.sock.updateProfilePicturePrivacy('none')
    must(await failureCode(viewer.sock.profilePictureUrl(owner.jid, 'image')) === 401, 'a hidden picture is visible')
    await companion.sock.removeProfilePicture(owner.jid)
    must(await failureCode(companion.sock.profilePictureUrl(owner.jid, 'image')) === 404, 'the picture was not removed')
  }],

  ['the default timer reaches the account\'s other devices and other people', async () => {
    await companion.sock.updateDefaultDisappearingMode(604800)
    await second.until('the default timer', () => second.creds.accountSettings.defaultDisappearingMode?.ephemeralExpiration === 604800)
    const [found] = await viewer.sock.fetchDisappearingDuration(owner.jid)
    must(found.disappearing_mode.duration === 604800, JSON.stringify(found))
  }],

  ['a chat\'s timer reaches both phones', async () => {
    await companion.send(other.jid, { disappearingMessagesInChat: 86400 })
    for (const [number, chat] of [[OTHER, OWNER], [OWNER, OTHER]]) {
      await until(`the timer on ${number}`, async () => (await control('GET', `/phones/${number}/timer?chat=${chat}`)).seconds === 86400)
    }
  }],

  ['Baileys and the product read the business profile that Baileys wrote', async () => {
    await changeOnPhone({ business: { categories: [{ id: '1', name: 'Bakery' }] } })
    await companion.sock.updateBussinesProfile({
      description: 'Bread', websites: ['https://bakery.example'],
      hours: { timezone: 'UTC', days: [{ day: 'mon', mode: 'specific_hours', openTimeInMinutes: '540', closeTimeInMinutes: '1110' }] }
    })
    const got = await viewer.sock.getBusinessProfile(owner.jid)
    must(got.description === 'Bread' && got.website[0] === 'https://bakery.example' && got.category === 'Bakery' &&
      got.business_hours.business_config[0].open_time === '540', JSON.stringify(got))
    const read = await world.product.call('GET', `/contacts/${OWNER}/business`)
    must(read.description === 'Bread' && read.hours[0].closes === '18:30', JSON.stringify(read))
  }],

  ['Baileys sees the About text, picture and chat timer that the product sets', async () => {
    const product = world.phone(world.number)
    await world.product.call('PATCH', '/profile', { about: 'Open today' })
    must(await aboutOf(product.jid) === 'Open today', 'the text is missing')
    await world.product.call('PUT', '/profile/picture', { file: { data: world.files.image.toString('base64') } })
    must(await viewer.sock.profilePictureUrl(product.jid, 'image'), 'the picture has no URL')
    await world.product.call('PATCH', `/chats/${OTHER}`, { disappearing_seconds: 604800 })
    await viewer.until('the timer', () => viewer.messages().some(m => m.message.protocolMessage?.ephemeralExpiration === 604800))
    await Promise.all([companion, second, viewer].map(c => c.end()))
  }]
]
