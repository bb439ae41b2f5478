import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';

const toleranceSeconds = 300;

/** isSigned reports whether a request has a recent Standard Webhooks signature made with secret. */
export function isSigned(secret: string, headers: Record<string, unknown>, body: Buffer, nowMs = Date.now()): boolean {
  const { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': signatures } = headers;
  if (typeof id !== 'string' || typeof timestamp !== 'string' || typeof signatures !== 'string') return false;
  if (!(Math.abs(nowMs / 1000 - Number(timestamp)) < toleranceSeconds)) return false;

  const key = Buffer.from(secret.replace(/^whsec_/, ''), 'base64');
  const expected = Buffer.from('v1,' + createHmac('sha256', key).update(`${id}.${timestamp}.`).update(body).digest('base64'));
  return signatures.split(' ').some((text) => Buffer.byteLength(text) === expected.length && timingSafeEqual(Buffer.from(text), expected));
}

const nonceSize = 12;
const tagSize = 16;

function sealingKey(apiKey: string): Buffer {
  return createHmac('sha256', apiKey).update('n8n webhook secret').digest();
}

/** seal encrypts a webhook's secret with the API key. A trigger can only store data in its workflow, which n8n exports unencrypted. */
export function seal(secret: string, apiKey: string): string {
  const nonce = randomBytes(nonceSize);
  const cipher = createCipheriv('aes-256-gcm', sealingKey(apiKey), nonce);
  return Buffer.concat([nonce, cipher.update(secret), cipher.final(), cipher.getAuthTag()]).toString('base64');
}

/** unseal reverses seal. It returns undefined if the secret was sealed with another API key. */
export function unseal(sealed: string, apiKey: string): string | undefined {
  try {
    const bytes = Buffer.from(sealed, 'base64');
    const decipher = createDecipheriv('aes-256-gcm', sealingKey(apiKey), bytes.subarray(0, nonceSize));
    decipher.setAuthTag(bytes.subarray(-tagSize));
    return Buffer.concat([decipher.update(bytes.subarray(nonceSize, -tagSize)), decipher.final()]).toString();
  } catch {
    return undefined;
  }
}
