import type { IDataObject, IHookFunctions, IWebhookFunctions } from 'n8n-workflow';

import { Client } from '../../shared/client';
import type { Options } from './events';
import { seal, unseal } from './signature';

type Context = IHookFunctions | IWebhookFunctions;

interface Registration {
  id: string;
  sealedSecret: string;
}

/** stored returns the node's webhooks by URL. The test URL and the production URL each have their own. */
function stored(context: Context): Record<string, Registration> {
  return { ...(context.getWorkflowStaticData('node').webhooks as Record<string, Registration> | undefined) };
}

async function apiKey(context: Context): Promise<string> {
  return String((await context.getCredentials('sessionManagerApi')).apiKey ?? '').trim();
}

async function remember(context: Context, url: string, webhook: IDataObject): Promise<void> {
  const registration = { id: String(webhook.id), sealedSecret: seal(String(webhook.secret), await apiKey(context)) };
  context.getWorkflowStaticData('node').webhooks = { ...stored(context), [url]: registration };
}

async function openClient(context: Context): Promise<Client> {
  return await Client.open(context, context.getNodeParameter('account', ''));
}

function ownUrl(context: IHookFunctions): string {
  return context.getNodeWebhookUrl('default') as string;
}

/** find asks the server for the node's webhooks, because n8n doesn't save static data if it crashes or an activation fails. */
async function find(client: Client, url: string): Promise<string[]> {
  const webhooks = await client.list('/webhooks', 'webhooks');
  return webhooks.filter((webhook) => webhook.url === url).map((webhook) => String(webhook.id));
}

async function deleteAll(client: Client, ids: string[]): Promise<void> {
  for (const id of ids) {
    // A retry gets 404 if the first attempt succeeded.
    await client.request({ method: 'DELETE', path: `/webhooks/${id}`, acceptStatus: 404 });
  }
}

async function rotateSecret(client: Client, id: string): Promise<IDataObject> {
  return await client.json({ method: 'POST', path: `/webhooks/${id}/rotate-secret`, retryMs: 0 });
}

function settings(context: IHookFunctions): IDataObject {
  const options = context.getNodeParameter('options', {}) as Options;
  return {
    events: context.getNodeParameter('events') as string[],
    ignore: options.ignoreGroups ? ['@g.us'] : [],
    // The response waits for the file.
    timeout_seconds: options.downloadFile ? 60 : 0,
    burst: options.quietSeconds || options.maxSeconds ? { quiet_seconds: options.quietSeconds, max_seconds: options.maxSeconds } : null,
    unless_bot_paused: options.unlessBotPaused === true,
    enabled: true,
  };
}

/** adopt reuses an existing webhook, so that the events that queued while n8n was down are delivered. It returns false if there is none. */
export async function adopt(context: IHookFunctions): Promise<boolean> {
  const client = await openClient(context);
  const url = ownUrl(context);
  const ids = await find(client, url);
  const known: Registration | undefined = stored(context)[url];
  // A test must not receive the events of an earlier one.
  const kept = context.getMode() === 'manual' ? undefined : (ids.find((id) => id === known?.id) ?? ids[0]);
  await deleteAll(client, ids.filter((id) => id !== kept));
  if (!kept) return false;

  await client.json({ method: 'PATCH', path: `/webhooks/${kept}`, body: settings(context) });
  const hasSecret = known?.id === kept && unseal(known.sealedSecret, await apiKey(context)) !== undefined;
  if (!hasSecret) await remember(context, url, await rotateSecret(client, kept));
  return true;
}

export async function create(context: IHookFunctions): Promise<void> {
  const client = await openClient(context);
  const url = ownUrl(context);
  // If a test's webhook is left behind, its events aren't worth a day of retries.
  const attempts = context.getMode() === 'manual' ? { max_attempts: 1 } : {};
  // This route has no idempotency keys, so a retry could create a second webhook.
  const webhook = await client.json({ method: 'POST', path: '/webhooks', body: { url, ...settings(context), ...attempts }, retryMs: 0 });
  await remember(context, url, webhook);
}

export async function remove(context: IHookFunctions): Promise<void> {
  const client = await openClient(context);
  const url = ownUrl(context);
  await deleteAll(client, await find(client, url));
  const webhooks = stored(context);
  delete webhooks[url];
  context.getWorkflowStaticData('node').webhooks = webhooks;
}

/** secrets returns the secrets of the node's webhooks, except those that were stored under another API key. */
export async function secrets(context: IWebhookFunctions): Promise<string[]> {
  const key = await apiKey(context);
  return Object.values(stored(context)).flatMap(({ sealedSecret }) => unseal(sealedSecret, key) ?? []);
}

/** renewals holds the rotation that replaces each unreadable secret. Concurrent deliveries share it, so that all store the same secret. */
const renewals = new Map<string, Promise<IDataObject>>();

/**
 * renewSecrets replaces the secrets that can't be decrypted because the credential's API key has changed. n8n doesn't tell an active
 * trigger about such a change. It reports whether it replaced any.
 */
export async function renewSecrets(context: IWebhookFunctions): Promise<boolean> {
  const key = await apiKey(context);
  let renewed = false;
  for (const [url, { id, sealedSecret }] of Object.entries(stored(context))) {
    if (unseal(sealedSecret, key)) continue;
    const renewal = renewals.get(sealedSecret) ?? openClient(context).then(async (client) => await rotateSecret(client, id));
    renewals.set(sealedSecret, renewal);
    try {
      await remember(context, url, await renewal);
      renewed = true;
    } catch (error) {
      renewals.delete(sealedSecret);
      context.logger.warn("Session Manager Trigger can't renew its webhook's secret", { id, reason: (error as Error).message });
    }
  }
  return renewed;
}
