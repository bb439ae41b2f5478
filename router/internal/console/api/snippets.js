// The code that sends a message, in each language.

/**
 * @typedef {object} Example
 * @property {string} base The node's URL, without a final slash.
 * @property {string} cliente
 * @property {string} to
 * @property {string} idempotencyKey
 * @property {boolean} needsKey Whether the code has to read an API key from the environment.
 */

/** @typedef {{code: string, file?: string, run?: string}} Snippet A command, or a file with the commands that run it. */

/** quote returns a string literal for TypeScript or Python. @param {string} text */
const quote = text => JSON.stringify(text);

/** @param {string} text */
const quoteShell = text => `'${text.replaceAll("'", "'\\''")}'`;

/** @param {string} text */
const quotePHP = text => `'${text.replace(/['\\]/g, "\\$&")}'`;

/** @param {string} base @param {string} file */
const downloadClient = (base, file, saveAs = file) => `curl -fsS ${quoteShell(`${base}/clients/${file}`)} -o ${saveAs}`;

/** @param {Example} example @returns {Snippet} */
function curl({base, cliente, to, idempotencyKey, needsKey}) {
  const lines = [
    `curl ${quoteShell(`${base}/send`)}`,
    "-sS --fail-with-body --retry 5 --retry-connrefused --max-time 30",
    needsKey && '-H "X-API-Key: $SESSION_MANAGER_API_KEY"',
    `-H 'X-Cliente-Id: ${cliente}'`,
    `-H 'Idempotency-Key: ${idempotencyKey}'`,
    "-H 'Content-Type: application/json'",
    `-d ${quoteShell(JSON.stringify({to, message: "Hello from curl"}))}`,
  ];
  return {code: lines.filter(Boolean).join(" \\\n  ")};
}

/** typescript uses .mts files, which are ES modules without a package.json. @param {Example} example @returns {Snippet} */
function typescript({base, cliente, to, idempotencyKey, needsKey}) {
  const code = `import { Client } from ${quote("./session-manager.mjs")};

const client = new Client(${quote(base)}, { account: "${cliente}"${needsKey ? ", key: process.env.SESSION_MANAGER_API_KEY" : ""} });
const sent = await client.send(
  { to: ${quote(to)}, message: "Hello from TypeScript" },
  { idempotencyKey: "${idempotencyKey}" },
);
console.log(sent);`;
  return {code, file: "send.mts", run: `${downloadClient(base, "session-manager.ts", "session-manager.mts")}\nnpx tsx send.mts`};
}

/** @param {Example} example @returns {Snippet} */
function python({base, cliente, to, idempotencyKey, needsKey}) {
  const code = `${needsKey ? "import os\n\n" : ""}from session_manager import Client

client = Client(${quote(base)}, account=${cliente}${needsKey ? ', key=os.environ["SESSION_MANAGER_API_KEY"]' : ""})
sent = client.send(
    {"to": ${quote(to)}, "message": "Hello from Python"},
    idempotency_key="${idempotencyKey}",
)
print(sent)`;
  return {code, file: "send.py", run: `${downloadClient(base, "session_manager.py")}\npython3 send.py`};
}

/** @param {Example} example @returns {Snippet} */
function php({base, cliente, to, idempotencyKey, needsKey}) {
  const code = `<?php
$request = curl_init(${quotePHP(`${base}/send`)});
curl_setopt_array($request, [
    CURLOPT_HTTPHEADER => [${needsKey ? "\n        'X-API-Key: ' . getenv('SESSION_MANAGER_API_KEY')," : ""}
        'X-Cliente-Id: ${cliente}',
        'Idempotency-Key: ${idempotencyKey}',
        'Content-Type: application/json',
    ],
    CURLOPT_POSTFIELDS => json_encode(['to' => ${quotePHP(to)}, 'message' => 'Hello from PHP']),
    CURLOPT_RETURNTRANSFER => true,
    CURLOPT_TIMEOUT => 30,
]);

foreach ([0, 1, 2, 4, 8, 16] as $delay) {
    sleep($delay);
    $body = curl_exec($request);
    $status = $body === false ? 0 : curl_getinfo($request, CURLINFO_RESPONSE_CODE);
    if (!in_array($status, [0, 429, 502, 503, 504])) {
        break;
    }
}
if ($status !== 200) {
    throw new RuntimeException(curl_error($request) ?: "HTTP $status: $body");
}
echo $body;`;
  return {code, file: "send.php", run: "php send.php"};
}

/** @type {Record<string, (example: Example) => Snippet>} */
export const snippets = {curl, TypeScript: typescript, Python: python, PHP: php};
