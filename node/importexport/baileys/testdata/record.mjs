// Records the state of an account that chats by Baileys' own encryption, and messages that arrive after that state was stored. It needs no
// WhatsApp. In a directory with node_modules of the version to record:
//
//   node record.mjs OUT
import fs from 'node:fs'
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'

const require = createRequire(pathToFileURL(process.cwd() + '/'))
const load = name => import(pathToFileURL(require.resolve(name)).href).then(m => ({ ...m.default, ...m }))
const { addTransactionCapability, Curve, generateSignalPubKey, useMultiFileAuthState } = await load('@whiskeysockets/baileys')
const { makeLibSignalRepository } = await load('@whiskeysockets/baileys/lib/Signal/libsignal.js')

const out = process.argv[2]
const group = '120363000000000001@g.us'
const silent = { level: 'silent', child: () => silent, trace() {}, debug() {}, info() {}, warn() {}, error() {}, fatal() {} }
for (const level of ['log', 'info', 'warn', 'debug']) console[level] = () => {} // libsignal prints keys

async function open(jid, directory) {
  const { state, saveCreds } = await useMultiFileAuthState(directory)
  const { creds } = state
  Object.assign(creds, {
    me: { id: jid, name: 'Ana' }, nextPreKeyId: 3, firstUnuploadedPreKeyId: 3,
    account: {
      details: Buffer.from('details'), accountSignatureKey: Buffer.alloc(32, 6),
      accountSignature: Buffer.alloc(64, 7), deviceSignature: Buffer.alloc(64, 8)
    }
  })
  const keys = addTransactionCapability(state.keys, silent, { maxCommitRetries: 3, delayBetweenTriesMs: 10 })
  const preKeys = { 1: Curve.generateKeyPair(), 2: Curve.generateKeyPair() }
  await keys.set({ 'pre-key': preKeys })
  const { signedIdentityKey: identity, signedPreKey: signed, registrationId } = creds
  // bundle is what WhatsApp gives to somebody who writes for the first time.
  const bundle = id => ({
    registrationId, identityKey: generateSignalPubKey(identity.public),
    signedPreKey: { keyId: signed.keyId, publicKey: generateSignalPubKey(signed.keyPair.public), signature: signed.signature },
    preKey: { keyId: id, publicKey: generateSignalPubKey(preKeys[id].public) }
  })
  return { jid, saveCreds, bundle, repository: makeLibSignalRepository({ creds, keys }, silent) }
}

const elsewhere = fs.mkdtempSync('others-')
const ana = await open('5491100000001:3@s.whatsapp.net', out)
const beto = await open('5491100000002:2@s.whatsapp.net', `${elsewhere}/beto`)
const caro = await open('5491100000003@s.whatsapp.net', `${elsewhere}/caro`)

const write = async (from, to, text) => ({ from: from.jid, text, ...await from.repository.encryptMessage({ jid: to.jid, data: Buffer.from(text) }) })
const read = (by, m) => by.repository.decryptMessage({ jid: m.from, type: m.type, ciphertext: m.ciphertext })
const writeAll = async (from, text) => ({ from: from.jid, text, type: 'skmsg', ...await from.repository.encryptGroupMessage({ group, meId: from.jid, data: Buffer.from(text) }) })
const readAll = async (by, m) => {
  const item = { groupId: group, axolotlSenderKeyDistributionMessage: m.senderKeyDistributionMessage }
  await by.repository.processSenderKeyDistributionMessage({ authorJid: m.from, item })
  await by.repository.decryptGroupMessage({ group, authorJid: m.from, msg: m.ciphertext })
}

await ana.repository.injectE2ESession({ jid: beto.jid, session: beto.bundle(1) })
await caro.repository.injectE2ESession({ jid: ana.jid, session: ana.bundle(2) })
await read(beto, await write(ana, beto, 'one'))
await read(ana, await write(beto, ana, 'two'))
const later = [await write(beto, ana, 'overtaken')]
await read(ana, await write(beto, ana, 'three'))
for (const text of ['one', 'two']) {
  await readAll(beto, await writeAll(ana, text))
  await readAll(ana, await writeAll(beto, text))
}
later.push(await write(beto, ana, 'next'), await write(caro, ana, 'first'), await writeAll(beto, 'to all'))
await ana.saveCreds()
const messages = later.map(({ from, type, text, ciphertext }) => ({ from, type, text, ciphertext: Buffer.from(ciphertext).toString('base64') }))
fs.writeFileSync(`${out}/later.json`, JSON.stringify(messages, null, 1))
fs.rmSync(elsewhere, { recursive: true })
process.exit(0)
