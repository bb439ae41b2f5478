import { run } from '../../../testkit/nodejs/checks.mjs'
import { checks } from './checks.mjs'

await run(checks)
