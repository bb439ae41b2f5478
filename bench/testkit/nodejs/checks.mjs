// run runs the checks, each a title and a function, and exits the process. The exit code is 1 if any check failed.
export async function run(checks) {
  let failed = 0
  for (const [title, check] of checks) {
    const start = performance.now()
    let failure
    try { await check() } catch (error) { failure = error }
    const took = `${Math.round(performance.now() - start)} ms`
    if (failure) failed++
    process.stdout.write(failure ? `failed  ${title} (${took})\n        ${String(failure.stack ?? failure).split('\n').slice(0, 6).join('\n        ')}\n` : `ok      ${title} (${took})\n`)
  }
  process.stdout.write(failed ? `${failed} of ${checks.length} checks failed\n` : `all ${checks.length} checks passed\n`)
  process.exit(failed ? 1 : 0)
}
