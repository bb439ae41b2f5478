// Makes Baileys verify signatures. By default it accepts all of them: libsignal's verifySignature returns false for a bad one, but
// Baileys expects an exception. Import this module before Baileys, which keeps its own reference to the function.
import { createRequire } from 'node:module'

const curve = createRequire(import.meta.url)('libsignal/src/curve.js')
const verify = curve.verifySignature

curve.verifySignature = (...args) => {
  if (!verify(...args)) throw new Error('a signature does not verify')
  return true
}

// Silence the console, because libsignal logs keys. The checks write directly to standard output.
for (const level of ['log', 'info', 'warn', 'error', 'debug']) console[level] = () => {}
