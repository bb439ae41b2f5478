// Pairs an account like a gateway that stores its state in files, and exchanges messages with two contacts and a group. The files are
// then imported into the product (see ../import.go).
import './strict.mjs'
import { useMultiFileAuthState } from '@whiskeysockets/baileys'
import { paired, WA_CERT_DETAILS } from './companion.mjs'
import { must, textOf, world } from './world.mjs'

WA_CERT_DETAILS.PUBLIC_KEY = world.rootKey // trust the emulator's root key instead of WhatsApp's

const { directory, group, contacts } = world.moving
const { state, saveCreds } = await useMultiFileAuthState(directory)
const account = await paired(world.number, state)
await account.until('the key of the address book', () => account.creds.myAppStateKeyId)

const hears = async (id, text) => {
  const m = await account.received(id)
  must(textOf(m.message) === text, `${text}: ${JSON.stringify(m.message)}`)
  await world.product.received(id) // the ratchet is saved before the receipt is sent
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
