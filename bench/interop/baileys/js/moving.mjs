// Pairs an account as a gateway does that keeps its state in files, and has it chat with two contacts and a group. What it leaves on disk
// is moved to the product (../import.go).
import './strict.mjs'
import { useMultiFileAuthState } from '@whiskeysockets/baileys'
import { paired, WA_CERT_DETAILS } from './companion.mjs'
import { must, textOf, world } from './world.mjs'

WA_CERT_DETAILS.PUBLIC_KEY = world.rootKey // instead of WhatsApp's own

const { directory, group, contacts } = world.moving
const { state, saveCreds } = await useMultiFileAuthState(directory)
const account = await paired(world.number, state)
await account.until('the key of the address book', () => account.creds.myAppStateKeyId)

const hears = async (id, text) => {
  const m = await account.received(id)
  must(textOf(m.message) === text, `${text}: ${JSON.stringify(m.message)}`)
  await world.product.received(id) // its ratchet is stored by then
}

for (const round of ['uno', 'dos', 'tres']) {
  for (const contact of contacts.map(world.phone)) {
    await contact.shows(await account.text(contact.jid, round))
    await contact.shows(await account.text(group, `a todos ${round}`))
    await hears(await contact.write(account.number, `a vos ${round}`), `a vos ${round}`)
    await hears(await contact.write(group, `de mí ${round}`), `de mí ${round}`)
  }
}
await account.end()
Object.assign(state.creds, account.creds)
await saveCreds()
process.exit(0)
