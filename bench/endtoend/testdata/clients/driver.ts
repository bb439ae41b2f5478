// Makes the calls on its standard input with the TypeScript client, and prints their results. See ../../clientfixture_test.go.
import { json } from 'node:stream/consumers'

import { Client, GatewayError, verifyWebhook } from './session-manager.js'

type Call = Record<'Route' | 'URL' | 'Account' | 'APIKey' | 'Key', string> & {
  Body: unknown
  Options: Record<string, number> | null
  Headers: Record<string, string>
  Secret: string | string[]
}

async function run(call: Call): Promise<unknown> {
  if (call.Route === 'verify') return verifyWebhook(call.Body as string, call.Headers, call.Secret)

  const { retry_seconds: retrySeconds, timeout_seconds: timeoutSeconds } = call.Options ?? {}
  const client = new Client(call.URL, { account: call.Account, key: call.APIKey, retrySeconds, timeoutSeconds })
  if (call.Route === 'send') return client.send(call.Body as object, { idempotencyKey: call.Key })

  const [method, path] = call.Route.split(' ')
  return method === 'download' ? (await client.download(path)).toString('hex') : client.request(method, path, call.Body as object)
}

const results: object[] = []
for (const call of (await json(process.stdin)) as Call[]) {
  try {
    results.push({ Value: await run(call) })
  } catch (error) {
    if (!(error instanceof GatewayError)) throw error
    results.push({ Status: error.status, Code: error.code, Unknown: error.outcomeUnknown, Key: error.idempotencyKey })
  }
}
console.log(JSON.stringify(results))
