import './strict.mjs'
import { run } from '../../../testkit/nodejs/checks.mjs'
import { appStateChecks } from './appstate.mjs'
import { WA_CERT_DETAILS } from './companion.mjs'
import { channelChecks } from './channels.mjs'
import { checks } from './checks.mjs'
import { communityChecks } from './communities.mjs'
import { historyChecks } from './history.mjs'
import { profileChecks } from './profile.mjs'
import { storyChecks } from './stories.mjs'
import { world } from './world.mjs'

WA_CERT_DETAILS.PUBLIC_KEY = world.rootKey // trust the emulator's root key instead of WhatsApp's

// Baileys leaves rejections unhandled when a socket closes. Any failure that matters also fails a check.
process.on('unhandledRejection', () => {})
await run([
  ...checks,
  ...channelChecks,
  ...historyChecks,
  ...communityChecks,
  ...storyChecks,
  ...appStateChecks,
  ...profileChecks
])
