import './strict.mjs'
import { run } from '../../../testkit/nodejs/checks.mjs'
import { WA_CERT_DETAILS } from './companion.mjs'
import { checks } from './checks.mjs'
import { world } from './world.mjs'

WA_CERT_DETAILS.PUBLIC_KEY = world.rootKey // instead of WhatsApp's own

// Baileys leaves promises alone where its socket has ended; a failure that matters is a check's.
process.on('unhandledRejection', () => {})
await run(checks)
