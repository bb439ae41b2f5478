// Checks of communities. Baileys' communityMetadata and communityFetchAllParticipating expect <community> nodes, which whatsmeow doesn't
// know and the emulator doesn't send, so these checks read communities with groupMetadata, as communityCreate itself does.
import './strict.mjs'
import logger from '@whiskeysockets/baileys/lib/Utils/logger.js'
import { paired } from './companion.mjs'
import { must, textOf, world } from './world.mjs'

logger.level = 'silent' // the community functions log to Baileys' default logger instead of the socket's

const ADMIN = '5491154070001' // has the companion
const MEMBER = '5491154070002'

let companion, member
let school // a community of the companion

/**
 * Returns the JIDs of a community's groups as the companion lists them, sorted.
 * @param {string} jid the community or one of its groups
 * @returns {Promise<string[]>}
 */
async function linkedGroups(jid) {
  return (await companion.sock.communityFetchLinkedGroups(jid)).linkedGroups.map(g => g.id).sort()
}

/**
 * Returns a community's groups as the product lists them.
 * @param {string} jid
 * @returns {Promise<{id: string, is_announcement_group: boolean}[]>}
 */
async function productSubgroups(jid) {
  return (await world.product.call('GET', `/groups/${jid}/subgroups`)).subgroups
}

/** @type {[string, () => Promise<void>][]} */
export const communityChecks = [
  ['a companion creates a community, which has an announcement group and a general chat', async () => {
    await world.newPhone(ADMIN)
    member = await world.newPhone(MEMBER)
    companion = await paired(ADMIN)
    const created = await companion.sock.communityCreate('School', 'News for parents')
    must(created.isCommunity && created.desc === 'News for parents', JSON.stringify(created))
    school = created.id
    const groups = await Promise.all((await linkedGroups(school)).map(jid => companion.sock.groupMetadata(jid)))
    must(groups.length === 2 && groups.every(g => g.linkedParent === school), JSON.stringify(groups))
    must(groups.filter(g => g.isCommunityAnnounce && g.announce).length === 1, JSON.stringify(groups))
  }],

  ['members of a group that a companion creates in a community get its announcements', async () => {
    const group = await companion.sock.communityCreateGroup('Year 1', [member.jid, world.phone(world.number).jid], school)
    must(group.linkedParent === school && group.size === 3, JSON.stringify(group))
    const listed = await productSubgroups(school)
    must(String(listed.map(g => g.id)) === String(await linkedGroups(group.id)), `the product lists ${JSON.stringify(listed)}`)
    const announcements = listed.find(g => g.is_announcement_group).id
    const id = await companion.text(announcements, 'No school today')
    await member.shows(id)
    await world.product.lists(announcements, id)
  }],

  ['a companion links and unlinks a group, and the product sees both changes', async () => {
    const group = await world.group('Year 2', [ADMIN, world.number])
    await companion.sock.communityLinkGroup(group, school)
    must((await linkedGroups(school)).includes(group), 'the group was not linked')
    must((await world.product.call('GET', `/groups/${group}`)).community === school, 'the product shows no community')
    await companion.sock.communityUnlinkGroup(group, school)
    must(!(await linkedGroups(school)).includes(group), 'the group was not unlinked')
    must((await world.product.call('GET', `/groups/${group}`)).community === null, 'the product still shows the community')
  }],

  ['a companion sees the community that the product builds, and receives its announcement', async () => {
    const club = (await world.product.call('POST', '/groups', { subject: 'Club', is_community: true })).id
    const inside = (await world.product.call('POST', '/groups', { subject: 'Chess', community: club, participants: [ADMIN] })).id
    const outside = await world.group('Choir', [world.number, MEMBER])
    await world.product.call('PUT', `/groups/${club}/subgroups/${outside}`)
    await world.product.call('DELETE', `/groups/${club}/subgroups/${inside}`)
    const announcements = (await productSubgroups(club)).find(g => g.is_announcement_group).id
    must((await companion.sock.groupMetadata(club)).isCommunity, 'the companion sees an ordinary group')
    const seen = await linkedGroups(club)
    must(String(seen) === String([announcements, outside].sort()), `the companion lists ${seen}`)
    const received = await companion.received(await world.product.send(announcements, 'Welcome'))
    must(textOf(received.message) === 'Welcome', JSON.stringify(received.message))
    await companion.end()
  }]
]
